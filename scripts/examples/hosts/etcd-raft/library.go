// Creating a RawNode that depends on nothing outside the simulation.

package main

import (
	"fmt"
	"log"
	"math/rand"
	"os"
	"sync"
	_ "unsafe" // For go:linkname.

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// The library draws election timeouts from a private generator that it seeds with the time. The
// layout must match its lockedRand.
//
//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand *struct {
	mu   sync.Mutex
	rand *rand.Rand
}

// lendRand must precede calls to the library whenever another node may have run.
func (n *node) lendRand() { globalRand.rand = n.env.Rand }

// startRaft creates a follower from the storage and what has been applied.
func (n *node) startRaft() {
	config := raft.Config{
		ID:                        n.id,
		HeartbeatTick:             1,
		ElectionTick:              n.ticker.electionTicks,
		Storage:                   appliedStorage{n.log.MemoryStorage, n.members},
		Applied:                   n.applied,
		MaxSizePerMsg:             n.settings.MaxSizePerMsg,
		MaxUncommittedEntriesSize: n.settings.MaxUncommitted,
		MaxInflightMsgs:           n.settings.MaxInflight,
		CheckQuorum:               n.settings.CheckQuorum,
		PreVote:                   n.settings.PreVote,
		DisableProposalForwarding: true,
	}
	switch n.settings.ReadOnly {
	case "safe":
	case "lease":
		// The library has no leases without CheckQuorum.
		config.ReadOnlyOption, config.CheckQuorum = raft.ReadOnlyLeaseBased, true
	default:
		panic(fmt.Sprintf("read_only is %q, not safe or lease", n.settings.ReadOnly))
	}
	logger := &raft.DefaultLogger{Logger: log.New(os.Stderr, n.env.Name+" ", 0)}
	if config.Logger = (quietLogger{logger}); n.settings.Verbose {
		config.Logger = logger
	}
	n.raft = checked(raft.NewRawNode(&config))
}

// appliedStorage gives the library the membership as of Config.Applied instead of the snapshot's.
type appliedStorage struct {
	*raft.MemoryStorage
	members pb.ConfState
}

func (s appliedStorage) InitialState() (pb.HardState, pb.ConfState, error) {
	state, _, err := s.MemoryStorage.InitialState()
	return state, s.members, err
}

// quietLogger saves the time to format routine messages.
type quietLogger struct{ raft.Logger }

func (quietLogger) Infof(string, ...any)    {}
func (quietLogger) Warningf(string, ...any) {}
