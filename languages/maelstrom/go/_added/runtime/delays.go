// Delays of goroutines. On a busy machine, a goroutine can lose the processor at any moment. Here it can at a point: a lock, an
// operation on a channel, or a reading of the clock. src/maelstrom/go/delays.rs describes the variables that ask for delays.

package runtime

const (
	// exactLengths is the number of lengths of a random delay. They double from 1 µs to 4 ms.
	exactLengths = 13
	// exactLabLengths is the same for a Raft, from 250 µs to 64 ms. Its races need a further message, and those are rare.
	exactLabLengths = 9
	// exactSlack is the longest time between the `from` that we report for a delay and the delay itself.
	exactSlack = 1e6
	// exactOwn begins the names of the files that we add to a program.
	exactOwn = "pessimist_"
	// exactEpoch is the time of day at which a run begins: the first of January 2026.
	exactEpoch = 1767225600e9
)

var exactDelays struct {
	random exactRandom // only for delays, so that the run stays the same if they are listed
	oneIn  uint64
	listed string // the lines `FROM LASTING FILE:LINE`, in the order of time
	taken  [2048]bool
	start  int64
	exempt guintptr
	// The last time at which a goroutine has passed a line, by the line's number. Lines that share an entry only get less slack.
	passed [4096]int64
	// The number of random delays so far, by the same numbers.
	drawn [4096]uint64
}

// exactLines has the lines of recent program counters. The file is empty if the line is not the program's.
var exactLines [1024]struct {
	call uintptr
	file string
	line int
}

func exactPlanDelays(random exactRandom) {
	oneIn, _ := exactNumber(exactVariable("PESSIMIST_GO_DELAY_ONE_IN="))
	exactDelays.random = random
	exactDelays.oneIn = uint64(oneIn)
	exactDelays.start = max(exactRunTime(), 0)
	exactDelays.listed = exactVariable("PESSIMIST_GO_DELAYS=")
}

// exactRunTime returns the time of day since the beginning of the run.
func exactRunTime() int64 { return exact.clock + exact.wall - exactEpoch }

// PessimistPoint is a place at which a goroutine may be delayed.
func PessimistPoint() {
	if !exactPass() {
		return
	}
	// Each pass has a time of its own, by which a list can name it.
	exact.clock++
	delays, now := &exactDelays, exactRunTime()
	if delays.oneIn == 0 && delays.listed == "" || now < delays.start || delays.exempt.ptr() == getg() {
		return
	}
	file, line := exactCaller()
	if file == "" || len(file) > len(exactOwn) && file[:len(exactOwn)] == exactOwn {
		return
	}
	// An early `from` still finds this pass if shrinking moves it a little.
	passed := &delays.passed[line%len(delays.passed)]
	from := min(max(now-exactSlack, (*passed+now)/2+1, delays.start), now)
	*passed = now
	lasting := exactListedDelay(now, file, line)
	if lasting == 0 && delays.oneIn != 0 {
		lasting = exactRandomDelay(line)
	}
	if lasting != 0 {
		place := file + ":" + exactText(int64(line))
		exactWrite("\x1edelay " + exactText(from) + " " + exactText(lasting) + " " + place + "\n")
		timeSleep(lasting)
		exactWrite("\x1eresume " + place + "\n")
	}
}

// exactRandomDelay draws the length of a delay at a line; 0 if there is none.
func exactRandomDelay(line int) int64 {
	delays := &exactDelays
	drawn := &delays.drawn[line%len(delays.drawn)]
	switch {
	case delays.random.below(delays.oneIn*(1+*drawn)) != 0:
		return 0
	case !exactLab.on:
		return 1e3 << delays.random.below(exactLengths)
	}
	// Each delay makes the next one at its line less likely. So rare lines get their share, and a loop that polls gets few.
	*drawn++
	return 250e3 << delays.random.below(exactLabLengths)
}

func exactText(number int64) string {
	var digits [20]byte
	return string(itoa(digits[:], uint64(number)))
}

// exactListedDelay takes the first listed delay that is due at this line, and returns its length; 0 if there is none.
func exactListedDelay(now int64, file string, line int) int64 {
	for index, rest := 0, exactDelays.listed; rest != ""; index++ {
		var from, lasting int64
		if from, rest = exactNumber(rest); from > now {
			break
		}
		lasting, rest = exactNumber(rest[1:])
		end := 1
		for rest[end] != '\n' {
			end++
		}
		if !exactDelays.taken[index] && rest[1:end] == file+":"+exactText(int64(line)) {
			exactDelays.taken[index] = true
			return lasting
		}
		rest = rest[end+1:]
	}
	return 0
}

// exactCaller returns the innermost line outside of Go's library, with its file's name. The name is empty if there is none.
func exactCaller() (file string, line int) {
	var calls [24]uintptr
	// A few calls are usually enough, and each costs time.
	for _, depth := range [...]int{5, len(calls)} {
		for _, call := range calls[:callers(0, calls[:depth])] {
			known := &exactLines[call%uintptr(len(exactLines))]
			if known.call != call {
				own, _ := FuncForPC(calls[0] - 1).FileLine(calls[0] - 1)
				library := exactFolder(exactFolder(own)) // This file is in the folder src/runtime.
				path, line := FuncForPC(call - 1).FileLine(call - 1)
				known.call, known.file, known.line = call, path[len(exactFolder(path)):], line
				if len(path) >= len(library) && path[:len(library)] == library || exactLab.on && exactIsHelper(known.file, call) {
					known.file = ""
				}
			}
			if known.file != "" {
				return known.file, known.line
			}
		}
	}
	return "", 0
}

// exactFolder returns the folder of a file or a folder, with a slash at its end.
func exactFolder(path string) string {
	end := len(path) - 1
	for end > 0 && path[end-1] != '/' {
		end--
	}
	return path[:max(end, 0)]
}
