// build-go adds this file to Go's runtime, and go_overlay.py inserts the calls to it. It gives each
// node a clock, random numbers and a run queue. It needs GOMAXPROCS=1 and no automatic collection.
//
// Invariant: of the driver, which speaks the protocol, and all goroutines of nodes, exactly one has
// the turn. It keeps it through preemptions and system calls, so these change nothing.

package runtime

import (
	"internal/stringslite"
	"unsafe"
)

// SimNode is one life of a node. Its hooks run in the goroutine that they concern.
type SimNode struct {
	OnPoint func(pc uintptr) // At each lock and channel operation, with the address of the call.
	OnPanic func(cause any)  // Nothing of the node runs afterwards.
	Atomics bool             // OnPoint also precedes each operation of sync/atomic.

	// OnSend precedes each send statement, but only if SimInspects is set.
	OnSend func(channel, element unsafe.Pointer)

	bubble       synctestBubble // Only for its clock and timers, and to mark goroutines.
	random, salt uint64
	failed       bool
	locals       map[uintptr]*simLocal
	holders      map[simLock][]simHolder
}

// SimGoroutine is part of each goroutine.
type SimGoroutine struct {
	Atomic int32 // While positive, OnPoint is not called.
	Points int32 // For OnPoint to count; blocking resets it.
	waits  bool  // It needs the turn before it can run.

	since   int64 // When it last blocked.
	awaited simLock
}

type simLocal struct {
	key   unsafe.Pointer // Prevents the reuse of the address.
	value any
}

var (
	simNode     *SimNode // The node that is taking a step.
	simDriver   guintptr
	simReady    [1 << 20]guintptr // The scheduler may not allocate.
	simCount    uint64
	simRandom   uint64 // The generator outside of nodes.
	simChannels uintptr
)

func NewSimNode(seed uint64) *SimNode {
	n := new(SimNode)
	n.random, n.bubble.id, n.locals = seed, bubbleGen.Add(1), map[uintptr]*simLocal{}
	if SimInspects {
		n.holders = map[simLock][]simHolder{}
	}
	return n
}

// Enter sets the clock, and makes the caller the driver: a part of the node that must not block.
func (n *SimNode) Enter(now int64) {
	simDriver.set(getg())
	simNode, getg().bubble, n.bubble.now = n, &n.bubble, now
	n.salt = SimRand() | 1<<63
}

// Run runs due timers and goroutines until all are blocked or one has panicked.
func (n *SimNode) Run() {
	for !n.failed {
		systemstack(func() { n.bubble.timers.check(n.bubble.now, &n.bubble) })
		if simCount == 0 {
			return
		}
		SimYield()
	}
}

// Leave undoes Enter, and returns the time of the next timer, or 0.
func (n *SimNode) Leave() (wake int64) {
	simNode, getg().bubble, simCount = nil, nil, 0
	timers := &n.bubble.timers
	if timers.zombies.Load() > 16 {
		timers.lock()
		timers.adjust(n.bubble.now, true)
		timers.unlock()
	}
	// The top of the heap may be a timer that was stopped or postponed.
	for _, entry := range timers.heap {
		if t := entry.timer; t.state&timerZombie == 0 && (wake == 0 || t.when < wake) {
			wake = t.when
		}
	}
	if gcController.heapLive.Load() > 2*gcController.heapMarked+24<<20 {
		GC()
	}
	return wake
}

// SimRand serves the scheduler, select, timers, math/rand and crypto/rand.
func SimRand() uint64 {
	if getg().bubble == nil {
		return simDraw(&simRandom)
	}
	return simDraw(&simNode.random)
}

func simDraw(state *uint64) uint64 {
	*state += 0x9e3779b97f4a7c15
	x := *state
	x = (x ^ x>>32) * 0xd6e8feb86659fd93
	x = (x ^ x>>32) * 0xd6e8feb86659fd93
	return x ^ x>>32
}

func simBelow(limit uint32) uint32 { return uint32(SimRand() >> 32 * uint64(limit) >> 32) }

// simSalt seeds maps and their iteration. It draws nothing, because global caches make their maps
// only in the first run of a process.
//
//go:nosplit
func simSalt() uint64 {
	if getg().bubble == nil {
		return 1 << 63
	}
	return simNode.salt
}

// SimLocal returns the current node's own variable for a global object, or nil outside of nodes.
func SimLocal(key unsafe.Pointer) *any {
	if getg().bubble == nil {
		return nil
	}
	local := simNode.locals[uintptr(key)]
	if local == nil {
		local = new(simLocal)
		local.key, simNode.locals[uintptr(key)] = key, local
	}
	return &local.value
}

// SimSelf returns the state of the calling goroutine.
func SimSelf() *SimGoroutine { return &getg().sim }

// SimHasFunction tells whether the name of any function of the program starts like this.
func SimHasFunction(prefix string) bool {
	names := firstmoduledata.funcnametab
	return stringslite.Index(unsafe.String(&names[0], len(names)), "\x00"+prefix) >= 0
}

// SimYield passes the turn to any ready goroutine, possibly the caller.
func SimYield() { mcall(simYielded) }

func simYielded(gp *g) {
	casgstatus(gp, _Grunning, _Grunnable)
	dropg()
	gp.sim.waits = gp != simDriver.ptr()
	simHold(gp)
	simPassTurn()
	schedule()
}

// simHold keeps a goroutine that became ready out of Go's run queue until it gets the turn.
func simHold(gp *g) bool {
	if !gp.sim.waits {
		return false
	}
	if simNode == nil || gp.bubble != &simNode.bubble {
		fatal("squall: a goroutine was woken from outside its node; nodes must not share locks or channels")
	}
	if simCount == uint64(len(simReady)) {
		fatal("squall: a node has over a million runnable goroutines")
	}
	simReady[simCount].set(gp)
	simCount++
	return true
}

func simPassTurn() {
	next := simDriver.ptr()
	if simCount > 0 && !simNode.failed {
		chosen := &simReady[simDraw(&simNode.random)%simCount]
		simCount--
		next, *chosen = chosen.ptr(), simReady[simCount]
	}
	next.sim.waits = false
	runqput(getg().m.p.ptr(), next, false)
}

// simParked passes the turn, unless the goroutine waits for the collector or the operating system.
func simParked(gp *g) {
	if why := gp.waitreason; gp.bubble != nil && (why.isIdleInSynctest() || why.isSyncWait() || why.isChanWait()) {
		if gp == simDriver.ptr() {
			throw("squall: the driver blocked")
		}
		gp.sim.waits, gp.sim.Points, gp.sim.since = true, 0, gp.bubble.now
		simPassTurn()
	}
}

func simOwns(gp *g) bool { return gp.bubble != nil && gp == gp.m.curg && gp != simDriver.ptr() }

func simPoint(pc uintptr) {
	if gp := getg(); simOwns(gp) && gp.sim.Atomic == 0 {
		simNode.OnPoint(pc)
	}
}

// SimLockPoint skips global locks: all nodes share them, and they often guard a cache whose use
// depends on earlier runs.
func SimLockPoint(lock unsafe.Pointer, pc uintptr) {
	if uintptr(lock) < firstmoduledata.noptrdata || uintptr(lock) >= firstmoduledata.end {
		simPoint(pc)
	}
}

// SimAtomicPoint skips global variables, as SimLockPoint does.
func SimAtomicPoint(address unsafe.Pointer, pc uintptr) {
	if getg().bubble != nil && simNode.Atomics {
		SimLockPoint(address, pc)
	}
}

// simFail ends the node instead of the process. It returns only outside of nodes.
func simFail(cause any) {
	if gp := getg(); simOwns(gp) {
		gp.sim.Atomic++
		simNode.OnPanic(cause)
		simNode.failed = true
		block()
	}
}

// Kill frees the node's goroutines without running them or their deferred calls.
func (n *SimNode) Kill() {
	systemstack(func() {
		// Waiters refer to each other, so all leave their queues before any is freed.
		for _, gp := range allgs {
			if gp.bubble == &n.bubble {
				simLeaveQueues(gp)
			}
		}
		for _, gp := range allgs {
			if gp.bubble == &n.bubble && gp.lockedm == 0 {
				simFree(gp)
			}
		}
	})
}

// simLeaveQueues matters for queues that outlive the node: of semaphores and of global channels.
func simLeaveQueues(gp *g) {
	for s := gp.waiting; s != nil; s = s.waitlink {
		c := s.c.get()
		if c == nil {
			address := (*uint32)(s.elem.get())
			for root := semtable.rootFor(address); ; root.nwait.Add(-1) {
				if waiter, _, _ := root.dequeue(address); waiter == nil {
					return
				}
			}
		}
		head := s
		for head.prev != nil {
			head = head.prev
		}
		if head == c.sendq.first {
			c.sendq.dequeueSudoG(s)
		} else {
			c.recvq.dequeueSudoG(s)
		}
		s.elem.set(nil)
	}
}

func simFree(gp *g) {
	processor := getg().m.p.ptr()
	if gp._panic != nil && !gp._panic.goexit {
		runningPanicDefers.Add(-1)
	}
	gp.bubble, gp.waiting, gp.timer, gp._defer, gp._panic = nil, nil, nil, nil, nil
	gp.param, gp.labels, gp.coroarg, gp.sched.ctxt = nil, nil, nil, nil
	gp.activeStackChans, gp.waitreason = false, waitReasonZero
	gp.selectDone.Store(0)
	casgstatus(gp, readgstatus(gp), _Gdead)
	gcController.addScannableStack(processor, -int64(gp.stack.hi-gp.stack.lo))
	gfput(processor, gp)
}
