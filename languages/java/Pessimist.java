import java.io.*;
import java.lang.reflect.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.function.Supplier;
import java.util.regex.*;
import java.util.spi.ToolProvider;

/**
 * Write a node of a distributed system in Java. Pessimist runs it, breaks things, and shows you why.
 *
 * <p>A node extends {@link Node}. Its fields are its state, and a crash deletes them. Messages and timers are records. Fields hold numbers,
 * strings, enums, records, simple classes of your own, arrays, lists, sets, maps or null. Scenarios know votedFor as voted_for. Values are
 * copied between steps, so two fields never share one. A field named settings is a record that a scenario can change.
 *
 * <pre>
 * void onVote(String sender, Vote vote)    handles the message Vote     void whenElection(ElectionTimer timer)    handles the timer election
 * void doPut(int op, Put put)              starts an operation          Pessimist.run(Raft.class)                 is the body of main
 * </pre>
 */
public final class Pessimist {
    /**
     * One process. Its handlers return at once; messages, timers and writes take place afterwards, in their order. The lines that they print
     * with System.out are notes in the run.
     */
    public abstract static class Node {
        /** Starts the process, for the first time or after a crash. Read the disk here, and set the first timers. */
        protected void boot() {}
        /** Returns the name of this node. */
        public final String me() { return (String) step().given("me"); }
        /** Returns its group, with itself. */
        public final List<String> peers() { return nodes().get(step().group); }
        /** Returns its group, without itself. */
        public final List<String> others() { return peers().stream().filter(node -> !node.equals(me())).toList(); }
        /** Returns all groups, by their names. */
        public final Map<String, List<String>> nodes() { return cast(step().given("nodes")); }
        /** In boot(): returns a value that was written and has survived, or otherwise. It has the type of the field with this name. */
        public final <T> T disk(String name, T otherwise) { return step().read(name, otherwise); }
        /** In do...(): returns the time after which the client should give up, or null for never. */
        public final String opTimeout() { return (String) step().only("timeout", "opTimeout() works only in do...()"); }
        /** In do...(): returns whether the client may send its request again. */
        public final boolean opRetries() { return (Boolean) step().only("retry", "opRetries() works only in do...()"); }
        /** Calls the method on...() of another node that takes this message. It can be lost, delayed, duplicated or overtaken. */
        public final void send(String to, Record message) { effect("send", node(to), kind("on", message), pack(message, null)); }
        /** Calls the method when...() that takes this timer, once, after a time such as "150ms". Setting it again moves it. */
        public final void setTimer(Record timer, String after) { effect("timer", kind("when", timer), after, pack(timer, null)); }
        /** Sets a timer to a random time between two, such as "150ms" and "300ms". */
        public final void setTimer(Record timer, String least, String most) { effect("timer", kind("when", timer), List.of(least, most), pack(timer, null)); }
        /** Stops the timer with this type and these fields, if it is set. */
        public final void stopTimer(Record timer) { effect("cancel", kind("when", timer), pack(timer, null)); }
        /** Stores values on the disk, all of them or none: write("term", 3, "voted", null). A crash can lose them until sync(). */
        public final void write(Object... namesAndValues) { effect("write", step().changes(named(namesAndValues))); }
        /** Makes the writes durable. Everything that you do after it waits for the disk. */
        public final void sync() { effect("sync"); }
        /** Reports an event to the checks: fact("BecameLeader", "term", 3). */
        public final void fact(String kind, Object... namesAndValues) { effect("fact", kind, pack(named(namesAndValues), null)); }
        /** Answers a request of a built-in client. The value can be null. */
        public final void reply(String client, int op, Object value) { effect("reply", node(client), op, pack(value, null)); }
        /** Answers that the request has had no effect, and will never have one. */
        public final void refuse(String client, int op) { effect("reply", node(client), op, null, true); }
        /** Sends a built-in client to another server. */
        public final void redirect(String client, int op, String server) { effect("redirect", node(client), op, node(server)); }
        /** Ends an operation that do...() has started, with its result. */
        public final void done(int op, Object value) { effect("return", op, pack(value, null)); }
        /** Ends such an operation: it has certainly had no effect. */
        public final void fail(int op) { effect("refuse", op); }
        /** Ends such an operation: whether it has an effect is unknown. */
        public final void giveUp(int op) { effect("give_up", op); }
        /** Returns one of the items: a random one in a run, and each of them in a search. */
        public final <T> T choose(Collection<T> items) { return step().choose(items); }
        /** Returns the time of day in seconds, by this node's own clock. It can be wrong, and it can jump. */
        public final double now() { return step().clock("now"); }
        /** Returns the seconds since this machine started. This clock never jumps. */
        public final double uptime() { return step().clock("uptime"); }
    }

    /** The class that the nodes of one group run in a protocol. */
    public record InGroup(String protocol, String group, Class<? extends Node> type) {}

    /** Starts the program. Scenarios know a protocol by the name of its class: run(Raft.class), or several: run(Lamport.class, Vector.class). */
    @SafeVarargs
    public static void run(Class<? extends Node>... types) {
        var parts = new ArrayList<InGroup>();
        for (var type : types) parts.add(new InGroup(type.getSimpleName(), "", type));
        run(parts.toArray(InGroup[]::new));
    }

    /** Starts a program with a class in each group: run(new InGroup("Calls", "server", Server.class), ..). Other groups get built-in clients. */
    public static void run(InGroup... all) {
        // Some versions of Java have a console even if the input is a pipe, so this is only a hint.
        if (System.console() != null) System.err.println("Pessimist starts this program for you:  pessimist run SCENARIO --program FILE.java");
        parts = List.of(all);
        System.setOut(new PrintStream(PRINTED, true, StandardCharsets.UTF_8));
        Thread main = Thread.currentThread(), watch = new Thread(() -> watch(main));
        watch.setDaemon(true);
        watch.start();
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().forEach(line -> respond(answer(line)));
    }

    // The rest of this file talks to the simulator. You do not need it to write a protocol.

    private static final PrintStream OUT = new PrintStream(new FileOutputStream(FileDescriptor.out));
    private static final ByteArrayOutputStream PRINTED = new ByteArrayOutputStream();
    private static final Map<List<Object>, String> KINDS = new HashMap<>(); // by protocol, prefix of the handler, and type
    private static final Map<List<Object>, Method> HANDLERS = new HashMap<>(); // by the node's class, prefix and kind
    private static final Map<Class<?>, Map<String, Field>> LAYOUTS = new HashMap<>();
    private static final Map<List<Object>, List<Object>> LISTS = new HashMap<>(); // the long lists as received, by node and field
    private static final Map<Field, String> STATICS = new LinkedHashMap<>(); // their values, in an instance that checks
    private static final Comparator<Comparable<Object>> ORDER = Comparator.nullsFirst(Comparator.naturalOrder());
    private static List<InGroup> parts;
    private static volatile Step current;

    private Pessimist() {}

    /** A mistake in the program that the library has found. */
    private static final class Mistake extends RuntimeException {
        private static final long serialVersionUID = 1;

        Mistake(String text) { super(text); }
    }

    private static void require(boolean holds, Supplier<String> text) { if (!holds) throw new Mistake(text.get()); }

    @SuppressWarnings("unchecked")
    private static <T> T cast(Object value) { return (T) value; }

    private static Step step() {
        require(current != null && current.node != null, () -> "the methods of Node work only in boot() and in handlers, not in a constructor or an initializer");
        return current;
    }

    private static Map<String, Object> named(Object... pairs) {
        var values = new LinkedHashMap<String, Object>();
        for (int i = 0; i < pairs.length; i += 2) {
            require(pairs[i] instanceof String && i + 1 < pairs.length, () -> "expected a name before each value, such as \"term\", 3");
            values.put((String) pairs[i], pairs[i + 1]);
        }
        return values;
    }

    private static String node(String name) {
        require(step().groupOf(name) != null, () -> "expected the name of a node, such as " + json(step().given("me")) + ", found " + json(name));
        return name;
    }

    private static String kind(String prefix, Record value) {
        String kind = KINDS.get(List.of(step().given("protocol"), prefix, value.getClass())), type = value.getClass().getSimpleName();
        require(kind != null, () -> "no handler takes this record: expected a method " + prefix + type + (prefix.equals("on") ? "(String sender, " : "(") + type + " it)");
        return kind;
    }

    /** Adds the lines that were printed since the last effect, and then this effect, if there is one. */
    private static void effect(Object... effect) {
        var effects = step().effects;
        require(effects.size() < 100_000, () -> "this step does not end: it has 100,000 effects");
        PRINTED.toString(StandardCharsets.UTF_8).lines().filter(line -> !line.isEmpty()).forEach(line -> effects.add(List.of("note", line)));
        PRINTED.reset();
        if (effect.length > 0) effects.add(Arrays.asList(effect));
    }

    /** One question of the simulator, and its effects. */
    private static final class Step {
        final Map<String, Object> question;
        final List<Object> effects = new ArrayList<>();
        final Map<String, List<Object>> longLists = new HashMap<>();
        Map<String, Object> request; // for a random number or the clock
        String group;
        Node node;

        Step(Map<String, Object> question) { this.question = question; }

        Object given(String name) { return question.get(name); }

        Object only(String name, String otherwise) {
            require(question.containsKey(name), () -> otherwise);
            return given(name);
        }

        String groupOf(String name) {
            Map<String, List<String>> groups = cast(given("nodes"));
            return groups.keySet().stream().filter(it -> groups.get(it).contains(name)).findFirst().orElse(null);
        }

        /** Returns a value of the question, or ends the step. The simulator then repeats the step with that value. */
        <T> T needed(String name, String asked, Object how) {
            if (given(name) != null && !List.of().equals(given(name))) return cast(given(name));
            if (request == null) request = Map.of(asked, how);
            throw new Mistake("the simulator will repeat this step");
        }

        double clock(String name) { return this.<Map<String, Long>>needed("clock", "clock", true).get(name) / 1e9; }

        <T> T choose(Collection<T> items) {
            require(!items.isEmpty(), () -> "there is nothing to choose from");
            var listed = new ArrayList<>(items);
            if (items instanceof Set) listed.sort(Comparator.comparing(item -> json(pack(item, null))));
            return listed.get(this.<List<Long>>needed("chosen", "choose", listed.size()).remove(0).intValue());
        }

        <T> T read(String name, T otherwise) {
            Map<String, Object> disk = cast(only("disk", "disk() works only in boot()"));
            Field field = layout(node.getClass()).get(snake(name));
            require(field != null || otherwise != null && !(otherwise instanceof Collection || otherwise instanceof Map),
                () -> "the type of " + name + " on the disk is unknown: give it the name of a field");
            return disk.containsKey(name) ? cast(unpack(name, disk.get(name), field == null ? otherwise.getClass() : field.getGenericType())) : otherwise;
        }

        /** Packs a write. */
        Map<String, Object> changes(Map<String, Object> values) {
            values.replaceAll((name, value) -> change(name, value, null));
            return values;
        }

        /** Packs a field of a state or a write. Of a long list, only the changes are sent. */
        Object change(String name, Object value, Type type) {
            Object packed = packField(name, value, type);
            if (!(packed instanceof List<?> items)) return packed;
            var old = longLists.getOrDefault(name, List.of());
            int kept = 0;
            while (kept < old.size() && kept < items.size() && Objects.equals(old.get(kept), items.get(kept))) kept++;
            return kept == 0 ? packed : Map.of("$list", List.of(kept, items.subList(kept, items.size())));
        }

        Map<String, Object> run() throws ReflectiveOperationException {
            Map<String, Object> state = cast(Objects.requireNonNullElse(given("state"), new HashMap<>())), settings = cast(given("settings"));
            state.replaceAll((name, value) -> {
                if (!(value instanceof Map<?, ?> map && map.get("$list") instanceof List<?> change)) return value;
                var items = LISTS.computeIfAbsent(List.of(given("me"), name), key -> new ArrayList<>());
                items.subList(((Long) change.get(0)).intValue(), items.size()).clear();
                items.addAll((List<?>) change.get(1));
                longLists.put(name, items);
                return items;
            });
            group = groupOf((String) given("me"));
            var part = parts.stream().filter(it -> it.protocol.equals(given("protocol")) && List.of("", group).contains(it.group)).findFirst();
            var created = (Node) create(part.orElseThrow().type);
            var fields = new TreeMap<>(layout(created.getClass()));
            if (fields.containsKey("settings")) {
                Field field = fields.remove("settings");
                settings.keySet().retainAll(layout(field.getType()).keySet());
                field.set(created, unpack("settings", settings, field.getType()));
            }
            for (var name : state.keySet()) fields.get(name).set(created, unpack(name, state.get(name), fields.get(name).getGenericType()));
            node = created;
            handle();
            effect();
            for (var name : fields.keySet()) state.put(name, change(name, fields.get(name).get(node), fields.get(name).getGenericType()));
            return Map.of("kind", node.getClass().getSimpleName(), "state", state, "do", effects);
        }

        void handle() throws ReflectiveOperationException {
            if (given("on").equals("boot")) {
                node.boot();
                return;
            }
            String prefix = Map.of("message", "on", "timer", "when", "operation", "do").get(given("on")), kind = (String) given("kind");
            Method handler = HANDLERS.get(List.of(node.getClass(), prefix, kind));
            require(handler != null, () -> node.getClass().getSimpleName() + " has no method " + prefix + kind);
            Object taken = unpack(kind, given("with"), handler.getParameterTypes()[handler.getParameterCount() - 1]);
            if (prefix.equals("when")) handler.invoke(node, taken);
            else handler.invoke(node, given("id") instanceof Long id ? (Object) id.intValue() : given("from"), taken);
        }
    }

    private static Map<String, Object> answer(String line) {
        var step = new Step(cast(new Parser(line).value()));
        Map<String, Object> answer;
        PRINTED.reset();
        try {
            if (step.given("on").equals("start")) return declaration(step.given("check") != null);
            current = step;
            answer = step.run();
        } catch (Throwable thrown) {
            Throwable error = thrown instanceof InvocationTargetException ? thrown.getCause() : thrown;
            answer = failure(error instanceof Mistake ? error.getMessage() : error.toString().replaceFirst("^java\\.\\w+\\.", ""), error.getStackTrace());
        } finally {
            current = null;
        }
        for (var field : STATICS.keySet()) {
            String value = shown(field), name = field.getDeclaringClass().getSimpleName() + "." + field.getName();
            if (value.equals(STATICS.put(field, value))) continue;
            step.request = named("error", "this step changes the static field " + name + ", which all nodes share and no crash resets: use a field of the node");
        }
        return step.request == null ? answer : step.request;
    }

    private static synchronized void respond(Map<String, Object> answer) {
        OUT.writeBytes((json(answer) + "\n").getBytes(StandardCharsets.UTF_8));
        OUT.flush();
    }

    private static Map<String, Object> declaration(boolean checks) throws Exception {
        inspect(checks);
        var protocols = new LinkedHashMap<String, Map<String, Object>>();
        for (var part : parts) {
            var protocol = protocols.computeIfAbsent(part.protocol,
                name -> named("name", name, "groups", new ArrayList<>(), "messages", new TreeSet<>(), "timers", new TreeSet<>()));
            if (!part.group.isEmpty()) Pessimist.<List<String>>cast(protocol.get("groups")).add(part.group);
            Object node = create(part.type);
            Field field = layout(part.type).get("settings");
            if (field != null) {
                require(field.get(node) instanceof Record, () -> "the field settings must be a record with the defaults, such as new Settings(10)");
                Map<String, Object> settings = cast(protocol.computeIfAbsent("settings", key -> new TreeMap<>()));
                settings.putAll(cast(pack(field.get(node), field.getType())));
            }
            for (Class<?> type = part.type; type != Node.class; type = type.getSuperclass()) {
                for (Method method : type.getDeclaredMethods()) declare(part, method, protocol);
            }
        }
        String hint = "keep all state in the node's fields, use choose(items) and now(), and do not loop over a Set.of() or Map.of()";
        return Map.of("version", 1, "protocols", protocols.values(), "lists", true, "hint", hint);
    }

    /** Declares a method, if it is a handler. */
    private static void declare(InGroup part, Method method, Map<String, Object> protocol) {
        Matcher words = Pattern.compile("(on|when|do)([A-Z].*)").matcher(method.getName());
        if (!words.matches()) return;
        String prefix = words.group(1), kind = prefix.equals("when") ? snake(words.group(2)) : words.group(2);
        List<Class<?>> first = prefix.equals("when") ? List.of() : List.of(prefix.equals("on") ? String.class : int.class), taken = List.of(method.getParameterTypes());
        require(taken.size() == first.size() + 1 && taken.subList(0, first.size()).equals(first) && taken.get(first.size()).isRecord(),
            () -> "expected " + method.getName() + " to take (" + Map.of("on", "String sender, ", "do", "int op, ").getOrDefault(prefix, "")
                + "a record); if it is not a handler, rename it");
        method.setAccessible(true);
        Method other = HANDLERS.putIfAbsent(List.of(part.type, prefix, kind), method);
        require(other == null || List.of(other.getParameterTypes()).equals(taken), () -> "there are two methods " + method.getName() + ": rename one");
        if (prefix.equals("do")) return;
        String earlier = KINDS.put(List.of(part.protocol, prefix, taken.get(first.size())), kind);
        require(earlier == null || earlier.equals(kind), () -> "the handlers of " + earlier + " and " + kind + " take the same record: give each its own");
        Pessimist.<Set<String>>cast(protocol.get(prefix.equals("on") ? "messages" : "timers")).add(kind);
    }

    /** Converts votedFor to voted_for. */
    private static String snake(String name) { return name.replaceAll("([a-z0-9])([A-Z])", "$1_$2").toLowerCase(Locale.ROOT); }

    private static boolean isOwn(Class<?> type) { return type.getClassLoader() == Pessimist.class.getClassLoader(); }

    /** Returns the fields of a class by their names in scenarios. Those of a record are in the order of its constructor. */
    private static Map<String, Field> layout(Class<?> type) {
        return LAYOUTS.computeIfAbsent(type, key -> {
            var fields = new LinkedHashMap<String, Field>();
            if (type.isRecord()) for (var component : type.getRecordComponents()) fields.put(snake(component.getName()), null);
            for (Class<?> owner = type; owner != Object.class && owner != Record.class; owner = owner.getSuperclass()) {
                require(isOwn(owner) && !owner.isSynthetic(), () -> "expected a number, string, enum, record, class of your own, array, list, set or map, found " + type.getName());
                require(owner.getEnclosingClass() == null || Modifier.isStatic(owner.getModifiers()), () -> "declare " + type.getName() + " as a static class or a record");
                for (Field field : owner.getDeclaredFields()) {
                    if (Modifier.isStatic(field.getModifiers())) continue;
                    field.setAccessible(true);
                    require(fields.put(snake(field.getName()), field) == null, () -> type.getSimpleName() + " has two fields named " + field.getName());
                }
            }
            return fields;
        });
    }

    private static Object create(Class<?> type, Object... values) throws ReflectiveOperationException {
        var taken = layout(type).values().stream().limit(values.length).map(Field::getType).toArray(Class<?>[]::new);
        try {
            var constructor = type.getDeclaredConstructor(taken);
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (NoSuchMethodException missing) {
            throw new Mistake(type.getSimpleName() + " cannot be restored between steps: give it a constructor without parameters, or make it a record");
        }
    }

    private static Class<?> raw(Type type) {
        if (type instanceof GenericArrayType array) return raw(array.getGenericComponentType()).arrayType();
        return type instanceof ParameterizedType generic ? (Class<?>) generic.getRawType() : type instanceof Class<?> plain ? plain : Object.class;
    }

    /** Returns the type of the items, keys (0) or values (1) of a container. Null stands for a value that is never read back. */
    private static Type inner(Type type, int index) {
        if (type == null || raw(type).isArray()) return type instanceof GenericArrayType array ? array.getGenericComponentType() : type == null ? null : raw(type).componentType();
        return type instanceof ParameterizedType generic ? generic.getActualTypeArguments()[index] : Object.class;
    }

    /** Returns an empty container of this type. A Set or Map of strings, numbers or enums is sorted. */
    private static Object container(Type type, Class<?> sort) {
        Class<?> key = raw(inner(type, 0));
        boolean sorts = SortedSet.class.isAssignableFrom(raw(type)) || SortedMap.class.isAssignableFrom(raw(type))
            || key.isEnum() || !isOwn(key) && Comparable.class.isAssignableFrom(key);
        List<Object> candidates = List.of(new ArrayList<>(), new LinkedList<>(), new ArrayDeque<>(),
            sorts ? new TreeSet<>(ORDER) : new HashSet<>(), new HashSet<>(), sorts ? new TreeMap<>(ORDER) : new HashMap<>(), new HashMap<>());
        for (Object it : candidates) if (raw(type).isInstance(it) && sort.isInstance(it)) return it;
        throw new Mistake("expected a List, Deque, Set or Map, found the type " + type.getTypeName());
    }

    private static Object packField(String name, Object value, Type type) {
        try {
            return pack(value, type);
        } catch (Mistake mistake) {
            throw new Mistake(name + ": " + mistake.getMessage());
        } catch (StackOverflowError endless) {
            throw new Error("a value contains itself, so it cannot be kept between steps");
        }
    }

    /** Converts a value to JSON. It refuses one that unpack() could not restore from the declared type. */
    private static Object pack(Object value, Type type) {
        if (value == null || value instanceof String || value instanceof Boolean || value instanceof Long) return value;
        if (value instanceof Integer || value instanceof Short || value instanceof Byte) return ((Number) value).longValue();
        if (value instanceof Double || value instanceof Float) {
            require(Double.isFinite(((Number) value).doubleValue()), () -> "expected a finite number, found " + value);
            return ((Number) value).doubleValue();
        }
        if (value instanceof Collection || value instanceof Map) return packContainer(value, type);
        Class<?> own = value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
        boolean isText = value instanceof Enum || value instanceof Character;
        Map<String, Field> layout = isText || own.isArray() ? Map.of() : layout(own);
        require(type == null || raw(type) == own || type == char.class,
            () -> "only the declared type " + raw(type).getSimpleName() + " is known in the next step, so it cannot hold a " + own.getSimpleName());
        if (isText) return value instanceof Enum<?> constant ? constant.name() : value.toString();
        if (own.isArray()) {
            var items = new ArrayList<>();
            for (int i = 0; i < Array.getLength(value); i++) items.add(pack(Array.get(value, i), inner(type, 0)));
            return items;
        }
        var fields = new HashMap<String, Object>();
        layout.forEach((name, field) -> fields.put(name, packField(name, get(field, value), field.getGenericType())));
        return fields;
    }

    private static Object packContainer(Object value, Type type) {
        if (type != null) {
            Object restored = container(type, value instanceof Map ? Map.class : value instanceof Set ? Set.class : Collection.class);
            Object order = value instanceof SortedSet<?> set ? set.comparator() : value instanceof SortedMap<?, ?> map ? map.comparator() : ORDER;
            boolean losesOrder = (value instanceof SortedSet || value instanceof SortedMap) && !(restored instanceof SortedSet || restored instanceof SortedMap);
            require(!(losesOrder || order != null && order != ORDER || value instanceof LinkedHashSet || value instanceof LinkedHashMap || value instanceof PriorityQueue),
                () -> "the order of this " + value.getClass().getSimpleName() + " cannot be kept between steps: use a List, or declare a TreeSet or TreeMap without a comparator");
        }
        var items = new ArrayList<>();
        if (value instanceof Collection<?> all) {
            for (Object item : all) items.add(pack(item, inner(type, 0)));
            return value instanceof Set ? Map.of("$set", items) : items;
        }
        var fields = new HashMap<>();
        ((Map<?, ?>) value).forEach((key, item) -> fields.put(pack(key, inner(type, 0)), pack(item, inner(type, 1))));
        require(fields.size() == ((Map<?, ?>) value).size(), () -> "two keys of this map have the same value: use records as keys");
        if (fields.keySet().stream().allMatch(key -> key instanceof String name && !name.startsWith("$"))) return fields;
        fields.forEach((key, item) -> items.add(Arrays.asList(key, item)));
        return Map.of("$map", items);
    }

    private static Object get(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException error) {
            throw new IllegalStateException(error);
        }
    }

    /** Converts a value from JSON to a type; name is for the message if it does not fit. A whole number in an Object is an Integer if it fits. */
    private static Object unpack(String name, Object value, Type type) {
        Class<?> wanted = java.lang.invoke.MethodType.methodType(raw(type)).wrap().returnType();
        Map<?, ?> fields = value instanceof Map<?, ?> map ? map : Map.of();
        if (fields.containsKey("$tuple")) return unpack(name, fields.get("$tuple"), type);
        if (value == null && !raw(type).isPrimitive()) return null;
        if (value instanceof Long whole) {
            for (Number it : new Number[] {whole.intValue(), whole, whole.shortValue(), whole.byteValue(), whole.doubleValue(), whole.floatValue()}) {
                if (wanted.isInstance(it) && it.longValue() == whole) return it;
            }
        } else if (value instanceof Double real && wanted == Float.class) {
            return real.floatValue();
        } else if (value instanceof String text && wanted == Character.class && text.length() == 1) {
            return text.charAt(0);
        } else if (wanted.isEnum()) {
            for (Object constant : wanted.getEnumConstants()) if (((Enum<?>) constant).name().equals(value)) return constant;
            throw new Mistake(name + ": expected one of " + Arrays.toString(wanted.getEnumConstants()) + ", found " + json(value));
        } else if (value instanceof List<?> items && wanted.isArray()) {
            Object array = Array.newInstance(wanted.componentType(), items.size());
            for (int i = 0; i < items.size(); i++) Array.set(array, i, unpack(name, items.get(i), inner(type, 0)));
            return array;
        } else if (value instanceof Map && isOwn(wanted)) {
            return unpackObject(name, fields, wanted);
        } else if ((value instanceof List || value instanceof Map) && (wanted == Object.class || Iterable.class.isAssignableFrom(wanted) || Map.class.isAssignableFrom(wanted))) {
            return unpackContainer(name, value, fields, type);
        } else if (wanted.isInstance(value)) {
            return value;
        }
        throw new Mistake(name + ": expected a value of type " + wanted.getSimpleName() + ", found " + json(value));
    }

    private static Object unpackContainer(String name, Object value, Map<?, ?> fields, Type type) {
        if ((value instanceof List ? value : fields.get("$set")) instanceof List<?> items) {
            Collection<Object> all = cast(container(type, value == items ? Collection.class : Set.class));
            for (Object item : items) all.add(unpack(name, item, inner(type, 0)));
            return all;
        }
        Map<Object, Object> all = cast(container(type, Map.class));
        List<List<?>> pairs = cast(fields.containsKey("$map") ? fields.get("$map") : fields.keySet().stream().map(key -> Arrays.asList(key, fields.get(key))).toList());
        for (var pair : pairs) all.put(unpack(name, pair.get(0), inner(type, 0)), unpack(name, pair.get(1), inner(type, 1)));
        return all;
    }

    private static Object unpackObject(String name, Map<?, ?> fields, Class<?> type) {
        var layout = layout(type);
        require(layout.keySet().equals(fields.keySet()), () -> name + " has the fields " + fields.keySet() + ", but " + type.getName() + " has " + layout.keySet());
        var values = new ArrayList<>();
        layout.forEach((key, field) -> values.add(unpack(key, fields.get(key), field.getGenericType())));
        try {
            if (type.isRecord()) return create(type, values.toArray());
            Object object = create(type);
            for (Field field : layout.values()) field.set(object, values.remove(0));
            return object;
        } catch (ReflectiveOperationException error) {
            throw new Mistake(name + ": " + type.getSimpleName() + " cannot be restored: " + Objects.requireNonNullElse(error.getCause(), error));
        }
    }

    private static String json(Object value) { return json(value, new StringBuilder()).toString(); }

    private static StringBuilder json(Object value, StringBuilder out) {
        if (value instanceof String text) {
            out.append('"');
            for (char letter : text.toCharArray()) {
                if (letter < ' ' || letter == '"' || letter == '\\' || Character.isSurrogate(letter)) out.append(String.format("\\u%04x", (int) letter));
                else out.append(letter);
            }
            return out.append('"');
        }
        int start = out.length() + 1;
        if (value instanceof Map<?, ?> fields) {
            out.append('{');
            fields.forEach((name, item) -> json(item, json(name, out.append(out.length() > start ? "," : "")).append(':')));
            return out.append('}');
        }
        if (!(value instanceof Collection<?> items)) return out.append(value);
        out.append('[');
        for (Object item : items) json(item, out.append(out.length() > start ? "," : ""));
        return out.append(']');
    }

    /** Reads the JSON that the simulator writes. */
    private static final class Parser {
        final String line;
        int at;

        Parser(String line) { this.line = line; }

        /** Skips separators, and returns whether a list or an object has a further item. */
        boolean hasMore() {
            while (" ,:".indexOf(line.charAt(at)) >= 0) at++;
            return "]}".indexOf(line.charAt(at)) < 0;
        }

        Object value() {
            hasMore();
            int start = at;
            char first = line.charAt(at++);
            if (first == '"') return text();
            if (first == '[' || first == '{') {
                var items = new ArrayList<>();
                while (hasMore()) items.add(value());
                at++;
                return first == '[' ? items : named(items.toArray());
            }
            while (" ,]}".indexOf(line.charAt(at)) < 0) at++;
            String word = line.substring(start, at);
            if (Character.isLetter(first)) return first == 'n' ? null : Boolean.valueOf(word);
            return word.contains(".") || word.contains("e") ? (Object) Double.valueOf(word) : (Object) Long.valueOf(word);
        }

        String text() {
            var text = new StringBuilder();
            for (char letter; (letter = line.charAt(at++)) != '"'; ) {
                if (letter != '\\') text.append(letter);
                else if (line.charAt(at++) == 'u') text.append((char) Integer.parseInt(line, at, at += 4, 16));
                else text.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(line.charAt(at - 1))));
            }
            return text.toString();
        }
    }

    /** Describes an error, with the program's own lines that led to it. */
    private static Map<String, Object> failure(String text, StackTraceElement[] stack) {
        var own = Arrays.stream(stack).filter(it -> it.getModuleName() == null && it.getFileName() != null && !it.getFileName().equals("Pessimist.java"))
            .filter(it -> !it.getMethodName().equals("main")).limit(3).toList();
        String lines = "", at = null;
        for (var frame : own) {
            String place = frame.getFileName() + ":" + frame.getLineNumber();
            lines = "\n  " + place + "  " + frame.getMethodName() + lines;
            if (at == null) at = place;
        }
        return named("error", text + lines, "at", at);
    }

    /** Reports a step that does not end, shortly before the simulator would give up on it. */
    private static void watch(Thread main) {
        String patience = String.valueOf(System.getenv("PESSIMIST_PATIENCE"));
        Step step = null;
        for (int ticks = 0, limit = 7 * (patience.matches("[1-9]\\d{0,7}") ? Integer.parseInt(patience) : 5); ticks < limit; ticks++) {
            java.util.concurrent.locks.LockSupport.parkNanos(100_000_000);
            if (step == null || step != current) ticks = 0;
            step = current;
        }
        var answer = failure("this step does not end: a handler must return at once", main.getStackTrace());
        answer.put("endless", true);
        respond(answer);
        Runtime.getRuntime().halt(1);
    }

    /** Returns the value of a static field as a text, so that a change can be seen. */
    private static String shown(Field field) {
        try {
            return json(pack(get(field, null), null));
        } catch (Mistake | Error unsupported) {
            return String.valueOf(get(field, null));
        }
    }

    /** Looks at the program's compiled classes: it remembers their static fields, and refuses calls that would make a run impossible to repeat. */
    private static void inspect(boolean checks) throws Exception {
        Path folder = Path.of(Pessimist.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        for (String file : new TreeSet<>(List.of(Objects.requireNonNullElse(folder.toFile().list(), new String[0])))) {
            if (!file.endsWith(".class") || file.matches("Pessimist[.$].*")) continue;
            // The disassembler takes long to start, so it only gets classes that mention one of these names.
            String bytes = Files.readString(folder.resolve(file), StandardCharsets.ISO_8859_1);
            if (Pattern.compile("[rR]andom|shuffle|currentTimeMillis|nanoTime|java/time/|java/util/(Date|Timer|concurrent)|java/lang/Thread").matcher(bytes).find()) {
                refuseCalls(folder.resolve(file));
            }
            for (Field field : checks ? Class.forName(file.replaceFirst("\\.class$", "")).getDeclaredFields() : new Field[0]) {
                if (Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && field.trySetAccessible()) STATICS.put(field, shown(field));
            }
        }
    }

    /** Java cannot replace its clock, and a repeated step would mostly see the same second. */
    private static void refuseCalls(Path file) {
        var listing = new StringWriter();
        ToolProvider.findFirst("javap").ifPresent(it -> it.run(new PrintWriter(listing), new PrintWriter(Writer.nullWriter()), "-c", "-l", "-p", file.toString()));
        String random = "(?:Strict)?Math\\.random|\\w*Random\\.(?:\"<init>\"(?=:\\(\\))|current)|UUID\\.randomUUID|Collections\\.shuffle(?=:\\(Ljava/util/List;\\))";
        String clock = "System\\.(?:currentTimeMillis|nanoTime)|\\w+\\.now|Date\\.\"<init>\"(?=:\\(\\))|Thread\\.(?:sleep|start)|Timer\\.schedule\\w*|Executors\\.\\w+";
        String call = "(\\d+): invoke.* java/[a-z/]+/(?:(" + random + ")|(" + clock + ")):(?s:.*?)LineNumberTable:((?:\\s+line \\d+: \\d+)+)";
        Matcher found = Pattern.compile(call).matcher(listing.toString());
        if (!found.find()) return;
        String line = Pattern.compile("(\\d+): (\\d+)").matcher(found.group(4)).results()
            .filter(it -> Integer.parseInt(it.group(2)) <= Integer.parseInt(found.group(1))).reduce((earlier, later) -> later).orElseThrow().group(1);
        String name = Objects.requireNonNullElse(found.group(2), found.group(3)).replaceFirst("(\\w+)\\.\"<init>\"", "new $1");
        throw new Mistake(name + "() differs each time, so nobody could repeat a run: use " + (found.group(2) == null ? "now() or setTimer(timer, after)" : "choose(items)")
            + "\n  " + listing.toString().split("\"")[1] + ":" + line);
    }
}
