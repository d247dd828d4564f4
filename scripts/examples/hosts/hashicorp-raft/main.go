// A host that runs an unchanged hashicorp/raft, with its goroutines and its NetworkTransport, in
// Squall's simulator (docs/reference/lockstep.md).
//
// Goroutines switch only inside the library or when they block, so the host needs no locks except
// around syncs.
package main

import (
	"squallhost"
	"squallhost/sim"
)

func main() {
	hello := squallhost.Hello{
		Workloads: squallhost.StoreWorkloads,
		Traces: []string{"init", "hard_state", "role", "append", "durable", "commit", "apply", "snapshot",
			"configuration"},
		Faults: []string{"partition", "packet", "ramp", "pause", "clock", "kill",
			"power", "disk", "member", "transfer", "heal-quorum"},
		Features: map[string]any{
			"check_quorum": true,
			"stickiness":   true,
			"responses":    true,
			"read_index":   true,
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
	declareSettings(&hello)
	sim.Serve(hello, []string{"github.com/hashicorp/raft"}, startNode)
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
