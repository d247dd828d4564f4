// Package rafthost runs an unchanged hashicorp/raft, with its goroutines and its NetworkTransport, in
// Squall's simulator. An application supplies its state machine, and optionally its log store.
//
// Goroutines switch only inside the tested packages or when they block, so the host needs no locks
// except around syncs.
package rafthost

import (
	"maps"

	"github.com/hashicorp/raft"
	"squallhost"
	"squallhost/sim"
)

// Machine is an application's FSM with a translation of Squall's requests. It may also implement
// raft.BatchingFSM or raft.ConfigurationStore.
type Machine interface {
	raft.FSM
	// Command returns the data of the entry for a request. For a read it may return nil, and the host
	// then calls Read after a barrier.
	Command(request squallhost.JSON) []byte
	// Response translates the result of Apply.
	Response(request squallhost.JSON, result any) squallhost.Response
	// Read answers from the current state. The key is a JSON text.
	Read(key string) squallhost.Response
}

// Application is the code under test besides the library.
type Application struct {
	// NewMachine returns an empty state machine for each start of the library.
	NewMachine func(*sim.Node) Machine
	// OpenLog optionally recovers a log store from the node's files (Start.Files), once per life. The
	// store must use the node's Write and Sync instead of real files.
	OpenLog func(*sim.Node) raft.LogStore
	// Workloads are those that the machine serves. The default is "lin-kv".
	Workloads []string
	// Packages are import paths, or "main", whose locks, channels and atomics also switch goroutines.
	Packages []string
	// ExposeLibrary also samples the settings that trigger the library's known defects, and that run
	// no further code of the application.
	ExposeLibrary bool
}

// Serve speaks the protocol until the input ends.
func Serve(application Application) {
	if application.NewMachine == nil {
		panic("rafthost: the Application needs NewMachine")
	}
	hello := squallhost.Hello{
		Workloads: application.Workloads,
		Traces: []string{"init", "hard_state", "role", "append", "durable", "commit", "apply", "snapshot",
			"configuration"},
		Faults: []string{"partition", "packet", "ramp", "pause", "clock", "kill",
			"power", "disk", "member", "transfer", "heal-quorum"},
		Features: map[string]any{
			"check_quorum": true,
			// Squall takes a node's promise to last for the declared timeout, unless the node dies.
			"stickiness": map[string]any{"unequal_timeouts": false, "quick_restart": false},
			"responses":  true,
			"read_index": true,
			// VerifyLeader breaks `read-quorum` in almost every run, which would hide all else.
			"leases": map[string]any{"reads": "verify", "strict_reads": false},
		},
		ElectionTimeoutMs: int(2 * timeout.Milliseconds()),
		Connections:       true,
		IndependentSyncs:  true,
		Procedures:        true,
		Stalls:            []string{"apply"},
		Actions:           actionNames(),
	}
	if declareSettings(&hello); !application.ExposeLibrary {
		maps.Copy(hello.Settings, cautious)
	}
	tested := append([]string{"github.com/hashicorp/raft"}, application.Packages...)
	sim.Serve(hello, tested, func(env *sim.Node) sim.Handler { return startNode(env, application) })
}

// must makes an unexpected error a crash of the node.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

func checked[T any](value T, err error) T {
	must(err)
	return value
}
