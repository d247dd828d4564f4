// Starting and restarting the library.

package rafthost

import (
	"errors"
	"net"
	"os"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"squallhost"
	"squallhost/sim"
)

// node is one life of a server.
type node struct {
	*sim.Node
	application Application
	settings    settings
	lease       time.Duration
	logger      hclog.Logger
	tracer      *squallhost.Tracer
	traced      traced
	logs        *logStore
	votes       *stableStore
	snapshots   *snapshotStore
	listener    net.Listener
	accepted    chan net.Conn
	armed       map[call]bool // The next of these calls fails.
	injected    int           // The failures in this life.
	explained   int           // The errors that they have caused at starts.
	restoring   *backup       // While Restore runs.
	current     *instance     // Nil while the library starts.
}

// instance is the library from NewRaft to Shutdown.
type instance struct {
	*raft.Raft
	private
	machine    *machine
	transport  *transport
	stopped    chan struct{} // Closed when the shutdown is complete.
	stopping   bool
	recovers   bool   // RecoverCluster follows the shutdown.
	readyTerm  uint64 // As leader of this term, it has applied all earlier entries.
	changing   int    // The number of unfinished membership changes.
	lastCommit uint64 // The commit index when the host last looked.
	idleTerm   uint64 // Its term when it was last no candidate.
	excusedIn  uint64 // The term of a candidacy that is not traced; see traceRole.
}

func startNode(env *sim.Node, application Application) sim.Handler {
	n := &node{Node: env, application: application, tracer: squallhost.NewTracer(env.Env), armed: map[call]bool{}}
	n.settings = readSettings(env.Start.Settings)
	n.lease = milliseconds(n.settings.LeaseMs)
	if n.settings.UnequalTimeouts {
		n.lease >>= n.Rand.Intn(2)
	}
	// Reports quote the warnings, with Squall's own times.
	logging := hclog.LoggerOptions{Output: os.Stderr, Level: hclog.Warn, TimeFormat: " "}
	if n.settings.Verbose {
		logging = hclog.LoggerOptions{Name: n.Name, Output: os.Stderr, Level: hclog.Debug}
	}
	n.logger = hclog.New(&logging)
	n.openStores()
	n.snapshots = openSnapshots(n)
	n.traceInit()
	n.AfterStep = n.traceState
	n.listen()
	n.startLibrary()
	return n.handle
}

func (n *node) handle(m squallhost.Message) {
	running := n.current != nil && *n.current.state != raft.Shutdown
	switch {
	case m.Src != "squall" && running:
		n.serve(n.current, m)
	case m.Src != "squall":
		n.fail(m, unavailable, raft.ErrRaftShutdown)
	case running:
		n.operate(n.current, m)
	}
}

func (n *node) startLibrary() {
	r := &instance{transport: newTransport(n), stopped: make(chan struct{})}
	r.machine = &machine{node: n, own: n.application.NewMachine(n.Node)}
	config := n.config()
	if n.settings.Notify {
		config.NotifyCh = n.watchLeadership(r)
	}
	if newest := n.snapshots.newest(); !n.settings.RestoreOnStart && newest.last.Index > 0 {
		must(r.machine.restore(newest))
	}
	var logs raft.LogStore = n.logs
	if n.settings.LogCache > 0 {
		logs = checked(raft.NewLogCache(n.settings.LogCache, logs))
	}
	if !n.Start.Join {
		n.bootstrap(config, r.transport)
	}
	offline := n.inspect()
	// The library's goroutines must not run before the host can trace them.
	n.Atomically(func() {
		for r.Raft == nil {
			library, err := raft.NewRaft(config, r.machine.variant(), logs, n.votes, n.snapshots, r.transport)
			r.Raft = library
			n.expectFailure(err)
		}
		if n.injected > 0 && r.LastIndex() < n.traced.applied {
			panic("NewRaft has started from an older snapshot, and lost applied entries")
		}
		n.traced.snapshot = max(n.traced.snapshot, r.machine.applied)
		r.private = privateState(r.Raft)
		if offline != nil && n.injected == 0 && !slices.Equal(offline, r.latest.Servers) {
			panic("GetConfiguration and NewRaft have read different members from the same stores")
		}
		r.RegisterObserver(raft.NewObserver(nil, false, func(*raft.Observation) bool {
			n.traceState()
			if *r.state == raft.Shutdown && !r.stopping {
				go n.restart(r)
			}
			return false
		}))
		n.current = r
	})
	n.traceState()
	if n.settings.Observe {
		n.observe(r)
	}
	if live := !n.Start.Join && n.settings.Bootstrap == "live"; live && n.isHalfFounded() {
		go func() { checkResumed(r.BootstrapCluster(n.founders()).Error()) }()
	} else if live {
		go r.BootstrapCluster(n.founders())
	}
}

// isHalfFounded tells whether the only founder has a term but no members, which no peer can supply.
func (n *node) isHalfFounded() bool {
	return len(n.Start.Founders) == 1 && n.votes.term() > 0 && n.logs.last == 0 && len(n.snapshots.retained) == 0
}

// checkResumed gives this outage a symptom of its own, so that its label hides no other.
func checkResumed(err error) {
	if errors.Is(err, raft.ErrCantBootstrap) {
		panic("an interrupted BootstrapCluster cannot be repeated")
	}
}

// inspect may read the members from the stores, without a running instance.
func (n *node) inspect() []raft.Server {
	if !n.settings.Inspect {
		return nil
	}
	_, unconnected := raft.NewInmemTransport(n.address(n.Name))
	fsm := &machine{node: n, own: n.application.NewMachine(n.Node)}
	members, err := raft.GetConfiguration(n.config(), fsm, n.logs, n.votes, n.snapshots, unconnected)
	n.expectFailure(err)
	return members.Servers
}

func (n *node) founders() (c raft.Configuration) {
	for _, name := range n.Start.Founders {
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(name), Address: n.address(name)})
	}
	return c
}

func (n *node) bootstrap(config *raft.Config, transport raft.Transport) {
	var votes raft.StableStore = n.votes
	switch n.settings.Bootstrap {
	case "live":
		return
	case "resumable":
		// After a crash between its two writes, BootstrapCluster would see the term and refuse.
		if n.votes.term() == 0 {
			must(n.votes.SetUint64([]byte(termKey), 1))
		}
		votes = raft.NewInmemStore()
	}
	err := raft.BootstrapCluster(config, n.logs, votes, n.snapshots, transport, n.founders())
	if !errors.Is(err, raft.ErrCantBootstrap) {
		n.expectFailure(err)
	} else if n.isHalfFounded() {
		checkResumed(err)
	}
}

// restart shuts the library down, unless it has done so itself, and starts it on the same stores.
func (n *node) restart(r *instance) {
	if r.stopping {
		return
	}
	r.stopping = true
	must(r.Shutdown().Error())
	// Only the first call of Shutdown returns a future that waits.
	if n.settings.FixSecondShutdown {
		r.goroutines.Wait()
	}
	must(r.transport.Close())
	n.traceState()
	n.current = nil
	close(r.stopped)
	if r.recovers {
		n.recoverCluster(r)
	}
	if !n.settings.QuickRestart {
		time.Sleep(timeout)
	}
	n.startLibrary()
}
