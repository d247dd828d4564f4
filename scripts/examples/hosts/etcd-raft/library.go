// Creating a RawNode that depends on nothing outside the simulation.

package main

import (
	"log"
	"os"
	"reflect"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// option returns a field that only newer versions of the library have.
func option(config *raft.Config, name string) reflect.Value {
	return reflect.ValueOf(config).Elem().FieldByName(name)
}

func offerNewerOptions() {
	if option(&raft.Config{}, "MaxInflightBytes").IsValid() {
		choices["max_inflight_bytes"] = []any{0, 256, 4096}
	}
	if option(&raft.Config{}, "StepDownOnRemoval").IsValid() {
		choices["step_down_on_removal"] = []any{false, true}
	}
}

// startRaft creates a follower from the storage and what has been applied.
func (n *node) startRaft() {
	config := raft.Config{
		ID:                        n.id,
		HeartbeatTick:             n.settings.HeartbeatTicks,
		ElectionTick:              n.ticker.electionTicks,
		Storage:                   appliedStorage{n.log.MemoryStorage, n},
		Applied:                   n.applied,
		MaxSizePerMsg:             n.settings.MaxSizePerMsg,
		MaxCommittedSizePerReady:  n.settings.MaxCommitted,
		MaxUncommittedEntriesSize: n.settings.MaxUncommitted,
		MaxInflightMsgs:           n.settings.MaxInflight,
		CheckQuorum:               n.settings.CheckQuorum,
		PreVote:                   n.settings.PreVote == true || n.settings.PreVote == "mixed" && n.env.Rand.Intn(2) == 0,
		DisableProposalForwarding: !n.settings.Forwarding,
	}
	if n.settings.ReadOnly == "lease" {
		// The library has no leases without CheckQuorum.
		config.ReadOnlyOption, config.CheckQuorum = raft.ReadOnlyLeaseBased, true
	}
	if field := option(&config, "MaxInflightBytes"); field.IsValid() && n.settings.MaxInflightBytes >= config.MaxSizePerMsg {
		field.SetUint(n.settings.MaxInflightBytes)
	}
	if field := option(&config, "StepDownOnRemoval"); field.IsValid() {
		field.SetBool(n.settings.StepDownOnRemoval)
	}
	logger := &raft.DefaultLogger{Logger: log.New(os.Stderr, n.env.Name+" ", 0)}
	if config.Logger = (quietLogger{logger}); n.settings.Verbose {
		config.Logger = logger
	}
	n.raft = checked(raft.NewRawNode(&config))
	n.traceRole(n.role())
}

// appliedStorage gives the library the membership as of Config.Applied instead of the snapshot's.
type appliedStorage struct {
	*raft.MemoryStorage
	node *node
}

func (s appliedStorage) InitialState() (pb.HardState, pb.ConfState, error) {
	state, _, err := s.MemoryStorage.InitialState()
	return state, s.node.members, err
}

func (s appliedStorage) Snapshot() (pb.Snapshot, error) { return s.node.offeredSnapshot() }

// snapshotOf returns the snapshot of a MsgSnap, which is a pointer since 3.6.
func snapshotOf(m *pb.Message) *pb.Snapshot {
	if pointer, newer := any(&m.Snapshot).(**pb.Snapshot); newer {
		return *pointer
	}
	return any(&m.Snapshot).(*pb.Snapshot)
}

// quietLogger saves the time to format routine messages.
type quietLogger struct{ raft.Logger }

func (quietLogger) Infof(string, ...any) {}
