// A package's own test, without the simulator: when all goroutines wait, the clock jumps to the next timer.
// src/maelstrom/go_tests/run.rs sets the variables, and describes the lines that a run prints.

package runtime

// Limits of a test's time: that of `go test`, and one for 6.5840, whose tester rejects a test after 120 s.
const (
	exactTestTime   = 600e9
	exactCourseTime = 150e9
)

// Work is counted in units of roughly a nanosecond of CPU time. It does not depend on the machine, or on prints.
const (
	exactSwitchWork = 3e3
	exactRestWork   = 50e3
	exactCallWork   = 100e3
	exactByteWork   = 20
	exactMostWork   = 40e9
)

// labrpc's reliable network takes no time, so clients in a loop would keep the clock still. Replies become slow while calls are
// frequent. All four are our choice; labrpc's unreliable network takes up to 27 ms.
const (
	exactQuickReply = 150e3
	exactSlowReply  = 27e6
	exactCallGap    = 5e6
	exactCallBurst  = 100 * exactCallGap
)

const (
	// exactMostDelays is MOST_DELAYS in src/maelstrom/go/delays.rs.
	exactMostDelays = 2000
	// exactLongestStall limits the sum of delays that follow each other closely, because many tests assume that a leader stays.
	exactLongestStall = 70e6
)

var exactTest struct {
	on            bool
	studentFiles  string // a path on each line
	showsPrints   bool
	isUndisturbed bool
	isOfCourse    bool

	work        int64
	delays      int
	votesAsked  int
	callsPaidAt int64 // the time by which the calls so far would be made with exactCallGap between them
	stallPaidAt int64 // the same for the delays, if each were followed by a pause of its length
	progressAt  int64 // the last time at which a loop of the test has counted on
	slowReplyAt int64
	hasTimedOut bool
	isExcusable bool
}

// exactStartTest returns false if the program is no test.
func exactStartTest() bool {
	test := &exactTest
	test.studentFiles = exactVariable("PESSIMIST_GO_STUDENT_FILES=")
	if test.studentFiles == "" {
		return false
	}

	test.on = true
	test.showsPrints = exactVariable("PESSIMIST_GO_PRINTS=") == "true"
	test.isUndisturbed = exactVariable("PESSIMIST_GO_UNDISTURBED=") == "true"
	exactPauses.areWanted = exactVariable("PESSIMIST_GO_PAUSES=") == "true"
	startingStackSize = 16 << 10 // Most goroutines use gob, and would soon copy a smaller stack.
	exact.granted = exactBoot
	// Many programs seed their random numbers from the clock.
	exact.wall = exactEpoch - exactBoot + exact.timers.below(1e6)
	return true
}

// exactJump moves the clock to the next timer. A deadline of 0 stands for none.
func exactJump(deadline int64) {
	if deadline == 0 {
		fatal("all goroutines are asleep - deadlock!")
	}
	exact.granted, exact.target = deadline, deadline
}

// exactTestAffords returns whether a test can have one more delay, and counts it if so.
func exactTestAffords(lasting int64) bool {
	test := &exactTest
	if lasting >= exactShortestPause && exactToleratesPauses() && test.delays < exactMostDelays {
		exactPauses.hasHappened = true
		test.delays++
		return true
	}

	paidAt := max(test.stallPaidAt, exact.clock) + 2*lasting
	if test.delays == exactMostDelays || paidAt-exact.clock > 2*exactLongestStall {
		return false
	}
	test.stallPaidAt = paidAt
	test.delays++
	return true
}

// PessimistWatchTest ends a test that has used up its time or its work.
func PessimistWatchTest() {
	test := &exactTest
	for reported := int64(0); test.on; timeSleep(50e6) {
		if test.work > reported+10e6 {
			reported = test.work
			exactReportWork()
		}
		if test.work > exactMostWork {
			exactEndTest("stopped")
		}

		if now := exactRunTime(); now > exactTestTime || now > exactCourseTime && test.callsPaidAt != 0 {
			// A test that still counts on is only slow.
			isSlow := now-test.progressAt < 2e9
			if isSlow && !test.isOfCourse && test.slowReplyAt != 0 {
				exactEndTest("stopped")
			}

			test.isExcusable = test.isOfCourse && (isSlow || exactPauseExcusesHang())
			exactFailTest("", "the test has not ended after "+exactText(now/1e9)+" s", PessimistWaits())
		}
	}
}

// PessimistFails ends a test at its first failure, because its cleanup often hangs after one.
func PessimistFails(sentence string) {
	if !exactTest.on {
		return
	}

	// The caller of a helper such as Fatalf says more. The line in the test itself follows.
	var calls [32]uintptr
	place, inTest := "", ""
	for _, call := range calls[:callers(0, calls[:])] {
		switch site := exactSiteOf(call); {
		case site.author < exactTester || exactHas(site.function, "Fatal"):
		case place == "":
			place = site.place
		case exactHas(site.path, "_test.go") && inTest == "":
			inTest = "\tcalled by " + site.place
		}
	}

	waits := exactStuckLocks()
	if exactTest.hasTimedOut {
		waits = PessimistWaits()
	}
	exactFailTest(place+inTest, sentence, waits)
}

func exactFailTest(place, sentence string, waits []string) {
	exactWrite("\x1eat " + place + "\n")
	for _, line := range waits {
		exactWrite("\x1ewaits " + line + "\n")
	}
	if exactTest.isExcusable {
		exactWrite("\x1eexcusable\n")
	}
	exactEndTest("failed\n" + sentence)
}

func exactEndTest(outcome string) {
	exactReportWork()
	exactWrite("\x1e" + outcome + "\n")
	exit(0)
}

func exactReportWork() {
	exactWrite("\x1ework " + exactText(exactTest.work) + " " + exactText(exactRunTime()) + "\n")
}

// PessimistSkips is called if a test skips itself.
func PessimistSkips() {
	if exactTest.on {
		exactEndTest("skipped")
	}
}

// PessimistOverLimit is called before a failure that only says that a count or a time is beyond its limit.
func PessimistOverLimit() { exactTest.isExcusable = true }

// PessimistExpectsLeader is called before a failure that a needless election can cause. Raft allows one, and a delay can start it.
func PessimistExpectsLeader() {
	// The first election of three servers asks for two votes.
	exactTest.isExcusable = exactTest.delays > 0 && exactTest.votesAsked > 2 && exactStuckLocks() == nil
}

// PessimistTimedOut is called before a failure of the course after a timeout. We have not caused it if we have lately delayed nothing, or if a lock is stuck.
func PessimistTimedOut() {
	lastDisturbance := max(exactDelays.end, exactTest.slowReplyAt)
	isDisturbed := exactPauses.hasHappened || exactRunTime()-lastDisturbance < exactLongHold
	exactTest.isExcusable = isDisturbed && exactStuckLocks() == nil
}

// PessimistShowsWaits is called before any test fails after a timeout.
func PessimistShowsWaits() { exactTest.hasTimedOut = true }

// PessimistIsCourse is called when a test creates a tester of 6.5840.
func PessimistIsCourse() { exactTest.isOfCourse = true }

// PessimistCallsFail is called by T.Fail. The package testing also calls that after a panic, whose own report says more.
func PessimistCallsFail() {
	if getg()._panic == nil {
		PessimistFails("the test has called Fail")
	}
}

// PessimistProgress is called in each round of a test's loops that count.
func PessimistProgress() { exactTest.progressAt = exactRunTime() }

// PessimistEncodes counts the work for so many bytes of gob.
func PessimistEncodes(bytes int) { exactTest.work += exactByteWork * int64(bytes) }

// PessimistHidesPrints returns whether nobody reads this run's prints.
func PessimistHidesPrints() bool { return exactTest.on && !exactTest.showsPrints }

// PessimistReply gives a reply of labrpc its latency.
func PessimistReply() {
	test := &exactTest
	if !test.on {
		return
	}

	test.work += exactCallWork
	test.callsPaidAt = max(test.callsPaidAt, exact.clock) + exactCallGap
	longest := int64(exactQuickReply)
	if test.callsPaidAt > exact.clock+exactCallBurst && !test.isUndisturbed {
		test.callsPaidAt = min(test.callsPaidAt, exact.clock+exactCallBurst+exactSlowReply)
		test.slowReplyAt = exactRunTime()
		longest = exactSlowReply
	}
	timeSleep(longest - exact.timers.below(uint64(longest/3)))
}

// PessimistKilled waits until no goroutine is delayed. The tester assumes that a server has stopped soon after its Kill.
func PessimistKilled() {
	if delays := &exactDelays; exactTest.on && exactMayWait() {
		now := exactRunTime()
		delays.start = max(delays.end, now) + exactLead
		timeSleep(delays.start - now)
	}
}
