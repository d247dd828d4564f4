//go:build squall

package sim

import (
	"runtime"
	"runtime/debug"

	"squallhost"
)

// Background has the goroutines of a library for one life of a plain squallhost.Node. They run only
// within Run, switch only when they block, and must not use timers.
type Background struct {
	world  *runtime.SimNode
	failed bool
}

// The runtime collects between calls of Run instead of automatically. Other nodes need the usual pace.
var pausedGCPercent = -1

// NewBackground returns one without goroutines. The node's Stop must call its Stop.
func NewBackground(env *squallhost.Env) *Background {
	b := &Background{world: runtime.NewSimNode(env.Rand.Uint64())}
	b.world.OnPoint = func(uintptr) {}
	b.world.OnPanic = func(cause any) {
		b.failed = true
		(&Node{Env: env}).crash(cause)
	}
	return b
}

// Run starts a goroutine, and returns once all are blocked. A panic in any of them ends the step.
func (b *Background) Run(run func()) {
	if pausedGCPercent < 0 {
		pausedGCPercent = debug.SetGCPercent(-1)
	}
	b.world.Enter(0)
	go run()
	b.world.Run()
	if b.world.Leave(); b.failed {
		b.Stop()
		panic("a goroutine has panicked")
	}
}

// Stop frees the goroutines.
func (b *Background) Stop() {
	if b.world.Kill(); pausedGCPercent >= 0 {
		debug.SetGCPercent(pausedGCPercent)
		pausedGCPercent = -1
	}
}
