// Pauses: delays that outlast a timeout, so that a client retries or a leader is replaced while its request is under way.
// Many tests assume that a leader stays. Those of a service on an unreliable network cannot, so only they get pauses.

package runtime

// All are our choice.
const (
	// A pause lasts from 128 ms to 2 s.
	exactShortestPause = 128e6
	exactPauseLengths  = 5
	// The mean time between two pauses at one line of the service, and at one of its Raft.
	exactServiceGap = 12e9
	exactRaftGap    = 40e9
	// exactLastPause leaves a test enough time to end.
	exactLastPause = 20e9
)

// An exactPass is the last time at which one kind of goroutine has passed a line. Its first function tells the kind.
type exactPass struct {
	function uintptr
	time     int64
}

var exactPauses struct {
	areWanted     bool
	isUnreliable  bool
	hasService    bool
	hasShards     bool
	hasHappened   bool
	lockFreeUntil int64 // no holder of a lock is paused before this time
}

// PessimistReliable is called when the tester makes its network reliable or not.
func PessimistReliable(isReliable bool) { exactPauses.isUnreliable = !isReliable }

// PessimistCalls is called with the method of each RPC.
func PessimistCalls(method string) {
	if exactHas(method, "Vote") {
		exactTest.votesAsked++
	}
	exactPauses.hasService = exactPauses.hasService || exactIndex(method, "Raft.") != 0
	exactPauses.hasShards = exactPauses.hasShards || exactHas(method, "Shard")
}

// exactPauseExcusesHang returns whether the test may have stopped a group whose shards a pause has kept from moving.
func exactPauseExcusesHang() bool {
	return exactPauses.hasHappened && exactPauses.hasShards && exactStuckLocks() == nil
}

func exactToleratesPauses() bool { return exactPauses.isUnreliable && exactPauses.hasService }

// PessimistPointInLock is called before a lock is released. A pause there stops a whole server.
func PessimistPointInLock() {
	if exactToleratesPauses() {
		PessimistPoint()
	}
}

// exactRandomPause draws the length of a pause at a line; 0 if there is none. Its chance grows with the time since the last pass, so
// a rare path, such as the move of a shard, gets as many pauses as a frequent one.
func exactRandomPause(site *exactSite) int64 {
	if !exactPauses.areWanted || !exactToleratesPauses() || exactRunTime() > exactLastPause {
		return 0
	}

	gap := uint64(exactServiceGap)
	if exactIndex(site.place, "raft") == 0 {
		gap = exactRaftGap
	}
	if exactDelays.random.below(gap) >= exactNotePass(site) {
		return 0
	}

	lasting := int64(exactShortestPause) << exactDelays.random.below(exactPauseLengths)
	if exactHoldsLock() {
		// With several stopped servers, the service would hardly work.
		if exactRunTime() < exactPauses.lockFreeUntil {
			return 0
		}
		exactPauses.lockFreeUntil = exactRunTime() + lasting
	}
	return lasting
}

// exactNotePass returns the time since a goroutine like the current one has last passed a line; 0 if none has.
func exactNotePass(site *exactSite) int64 {
	own := exactPass{getg().startpc, exactRunTime()}
	for index, last := range site.passes {
		if last.function == own.function {
			site.passes[index] = own
			return own.time - last.time
		}
	}
	site.passes = append(site.passes, own)
	return 0
}
