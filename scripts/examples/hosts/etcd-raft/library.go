// Creating a RawNode that depends on nothing outside the simulation.

package main

import (
	"log"
	"os"

	"go.etcd.io/etcd/raft"
)

// startRaft creates a follower from the storage and what has been applied.
func (n *node) startRaft() {
	preVote := n.settings.PreVote == true || n.settings.PreVote == "mixed" && n.env.Rand.Intn(2) == 0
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
		PreVote:                   preVote,
		DisableProposalForwarding: !n.settings.Forwarding,
	}
	if n.settings.ReadOnly == "lease" {
		// The library has no leases without CheckQuorum.
		config.ReadOnlyOption, config.CheckQuorum = raft.ReadOnlyLeaseBased, true
	}
	if limit := n.settings.MaxInflightBytes; n.settings.FitMessages && limit != 0 && limit < config.MaxSizePerMsg {
		config.MaxSizePerMsg = limit
	}
	if n.settings.MaxInflightBytes >= config.MaxSizePerMsg {
		setOption(&config, "MaxInflightBytes", n.settings.MaxInflightBytes)
	}
	if n.fix.zeroSize && config.MaxSizePerMsg == 0 && config.MaxCommittedSizePerReady == 0 {
		config.MaxCommittedSizePerReady = 1
	}
	setOption(&config, "StepDownOnRemoval", n.settings.StepDownOnRemoval)
	setOption(&config, "AsyncStorageWrites", n.settings.AsyncWrites)
	setOption(&config, "DisableConfChangeValidation", n.settings.TrustChanges && !n.settings.EagerChanges)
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

func (s appliedStorage) InitialState() (pbHardState, pbConfState, error) {
	state, _, err := s.MemoryStorage.InitialState()
	return state, s.node.members, err
}

func (s appliedStorage) Snapshot() (pbSnapshot, error) { return s.node.offeredSnapshot() }

// quietLogger saves the time to format routine messages.
type quietLogger struct{ raft.Logger }

func (quietLogger) Infof(string, ...any) {}
