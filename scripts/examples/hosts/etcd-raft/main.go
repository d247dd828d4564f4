// A host that runs etcd's raft library in Squall's simulator (docs/reference/lockstep.md).
package main

import "squallhost"

// stickiness has the settings with which a node that hears its leader grants no vote.
var stickiness = map[string]any{"check_quorum": true}

func main() {
	offerWorkarounds()
	offerNewerOptions()
	squallhost.Serve(squallhost.Hello{
		Workloads: squallhost.StoreWorkloads,
		Traces: []string{"init", "hard_state", "role", "append", "durable", "commit", "apply", "snapshot",
			"configuration"},
		Features: map[string]any{
			"pre_vote":     map[string]any{"pre_vote": true},
			"check_quorum": map[string]any{"check_quorum": true},
			"stickiness":   stickiness,
			"read_index":   true,
			"leases":       map[string]any{"read_only": "lease"},
			"responses":    true,
		},
		Faults: []string{"partition", "packet", "ramp", "pause", "clock", "kill",
			"power", "disk", "member", "transfer", "duplicate", "heal-quorum"},
		Stalls:           []string{"storage", "apply"},
		Actions:          actions,
		Procedures:       true,
		Settings:         choices,
		SettingScopes:    scopes,
		SettingExcludes:  exclusions,
		SettingsIfAbsent: ifAbsent,
	}, newNode)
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
