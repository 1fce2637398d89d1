// Changes long lists in ways that the library could miss, and checks in the next step that every change has arrived.
import java.util.*;

public class Lists extends Pessimist.Node {
    record Entry(int term, Object command, List<Integer> votes) {}
    record Tick() {}
    record Tail(List<Entry> entries) {}

    static class Cell {
        int count;
        long[] marks = {1000};
        Map<String, Integer> seen = new TreeMap<>();

        @Override
        public String toString() { return count + Arrays.toString(marks) + seen; }
    }

    List<Entry> log = new ArrayList<>();
    List<Cell> cells = new ArrayList<>();
    List<Cell> alias = new ArrayList<>();
    Deque<String> queue = new ArrayDeque<>();
    double[] numbers = new double[20];
    int expected;

    @Override
    protected void boot() {
        log = disk("log", log);
        cells = disk("cells", cells);
        finish();
    }

    void whenTick(Tick tick) {
        assert checksum() == expected;

        // choose() abandons the step and repeats it, so these changes must not count twice.
        cells.get(3).count += 200;
        log.get(2).votes().add(log.size());
        change(choose(List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11)), Math.floorMod(expected, 20));
        write("log", log, "cells", cells);
        sync();

        // The disk must not get this change.
        cells.get(3).count -= 200;
        try {
            fact("Refused", "log", log, "number", Double.NaN);
        } catch (RuntimeException refused) {
            System.out.println("checksum " + checksum());
        }
        finish();
    }

    void change(int how, int index) {
        switch (how) {
            case 0 -> log.subList(index, log.size()).clear();
            case 1 -> log = log.subList(1, log.size());
            case 2 -> log.set(index, log.get(2));
            case 3 -> cells.set(index, cells.get(3));
            case 4 -> alias = cells;
            case 5 -> cells.get(index).marks[0]++;
            case 6 -> cells.get(index).seen.merge(me(), 1, Integer::sum);
            case 7 -> Collections.reverse(cells);
            case 8 -> queue.add(queue.remove());
            case 9 -> numbers[index] += 0.5;
            case 10 -> send(others().get(0), new Tail(log.subList(17, 20)));
            default -> {
                if (log.get(index).command() instanceof Collection<?> items) items.clear();
                if (log.get(index).command() instanceof Map<?, ?> map) map.clear();
            }
        }
    }

    void onTail(String sender, Tail tail) {
        assert checksum() == expected;
        log.addAll(tail.entries());
        finish();
    }

    /** Makes the lists long again, and remembers their content. */
    void finish() {
        while (log.size() < 20) log.add(new Entry(log.size(), newCommands().get(log.size() % 5), new ArrayList<>()));
        while (cells.size() < 20) cells.add(new Cell());
        while (queue.size() < 20) queue.add("item " + queue.size());

        expected = checksum();
        setTimer(new Tick(), "1ms");
    }

    static List<Object> newCommands() {
        return List.of("é\t\"", 1L << 40, new ArrayList<>(List.of(1, List.of(2))), new HashMap<>(Map.of("key", 1)), new HashSet<>(Set.of(3)));
    }

    int checksum() { return List.of(log, cells, alias, queue, Arrays.toString(numbers)).toString().hashCode(); }

    public static void main(String[] arguments) { Pessimist.run(Lists.class); }
}
