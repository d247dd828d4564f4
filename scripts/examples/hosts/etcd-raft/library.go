// Creating an instance of the library that depends on nothing outside the simulation.

package main

import (
	"log"
	"math"
	"os"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
	"squallhost"
)

// library is a RawNode, or a Node in its form.
type library interface {
	inspector
	Bootstrap([]raft.Peer) error
	HasReady() bool
	Ready() raft.Ready
	Advance(raft.Ready)
	Tick()
	TickQuiesced()
	Campaign() error
	Propose([]byte) error
	ProposeConfChange(pb.ConfChangeI) error
	Step(pbMessage) error
	ApplyConfChange(pb.ConfChangeI) *pb.ConfState
	Status() raft.Status
	ReadIndex([]byte)
	TransferLeader(uint64)
	ReportUnreachable(uint64)
	ReportSnapshot(uint64, raft.SnapshotStatus)
}

type inspector interface {
	BasicStatus() raft.BasicStatus
	WithProgress(func(uint64, raft.ProgressType, tracker.Progress))
}

// startChannels starts a Node. channels.go replaces it if the build has the deterministic runtime.
var startChannels = func(*squallhost.Env, *raft.Config) library {
	panic("fatal error: squall: the setting node needs a host that was built with Go 1.26 or 1.27")
}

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
	if n.Stop(); n.settings.Node {
		n.raft = startChannels(n.env, &config)
	} else {
		n.raft = checked(raft.NewRawNode(&config))
	}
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

func (s appliedStorage) Term(index uint64) (uint64, error) {
	s.race(index)
	return s.MemoryStorage.Term(index)
}

// Entries may stop early if there is a limit, as a storage does that counts sizes in its own way.
func (s appliedStorage) Entries(from, to, limit uint64) ([]pbEntry, error) {
	s.race(from - 1)
	if n := s.node; n.settings.ShortEntries && limit != math.MaxUint64 && to > from+1 && n.env.Rand.Intn(2) == 0 {
		to -= uint64(n.env.Rand.Int63n(int64(to - from)))
	}
	return s.MemoryStorage.Entries(from, to, limit)
}

// race may compact an entry after the library has checked FirstIndex, as another thread could.
func (s appliedStorage) race(index uint64) {
	if n := s.node; n.settings.RacingCompaction && index < n.log.covered && n.env.Rand.Intn(4) == 0 {
		n.compact(0)
	}
}

// quietLogger saves the time to format routine messages.
type quietLogger struct{ raft.Logger }

func (quietLogger) Infof(string, ...any) {}
