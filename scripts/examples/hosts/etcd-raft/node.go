package main

import (
	"time"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"squallhost"
)

// node is one life of a server: it feeds the library and carries out what that asks for.
type node struct {
	env              *squallhost.Env
	id               uint64
	settings         settings
	fix              workarounds
	snapshotInterval uint64

	raft   library
	ticker ticker
	log    *wal

	batch                    *batch    // Between Ready and Advance.
	batchMemory              batch     // Saves an allocation for each Ready.
	lagged                   bool      // The library got input while a batch waited.
	committed                []pbEntry // From a Ready, and not yet applied.
	storageStall, applyStall stall
	threads                  threads // Replace the batch with AsyncStorageWrites.

	// What the library may hold although no Ready has shown it.
	receivedSnapshot uint64
	proposedChange   bool

	// The state as of the last applied entry.
	store       squallhost.Store
	members     pbConfState
	applied     uint64
	appliedTerm uint64

	proposals      proposals
	reads          reads
	transfers      []snapshotTransfer
	snapshotWanted bool
	windows        map[uint64][]uint64 // See watchWindows.

	tracer        *squallhost.Tracer
	tracedRole    role
	tracedEntries []pbEntry // Of the latest batch that had any.
	durable       uint64    // The last index that was traced as durable.
	tracedCommit  uint64
	priorCommit   uint64 // The commit index when the membership last changed.
}

func newNode(env *squallhost.Env, start squallhost.Start) squallhost.Node {
	n := &node{
		env:              env,
		id:               squallhost.ID(env.Name),
		snapshotInterval: start.SnapshotInterval,
		log:              openWAL(env, start.Files),
		windows:          map[uint64][]uint64{},
		tracer:           squallhost.NewTracer(env),
	}
	n.settings, n.fix = readSettings(start.Settings)
	n.ticker = newTicker(env, start, n.settings.HeartbeatTicks)
	n.proposals.last = firstSerial(n.id, start.Life)
	n.reads = reads{last: n.proposals.last, seen: map[serial]bool{}}
	founds := !start.Join && checked(n.log.LastIndex()) == 0
	if founds && n.settings.Bootstrap == "snapshot" {
		n.foundBySnapshot(start.Founders)
	}
	n.log.rewrite()
	n.restore(checked(n.log.Snapshot()))
	n.traceInit()
	state := n.log.hardState()
	if known := n.log.between(n.applied, get(state.Commit)); n.settings.ResumeApplied && !hasConfChange(known) {
		n.committed = append(n.committed, known...)
		n.apply()
	}
	lendRand(env.Rand)
	n.startRaft()
	n.tracedCommit, n.threads.synced = get(state.Commit), get(state.Commit)
	n.tracer.Commit(n.tracedCommit, get(state.Term))
	if founds && n.settings.Bootstrap == "entries" {
		n.foundByEntries(start.Founders)
	}
	n.drain()
	return n
}

// foundBySnapshot gives all founders the same first snapshot, as the library recommends. Later
// members learn the membership from a snapshot too, because the log begins after it.
func (n *node) foundBySnapshot(founders []string) {
	members, one := &pb.ConfState{}, put(uint64(1))
	for _, name := range founders {
		members.Voters = append(members.Voters, squallhost.ID(name))
	}
	n.log.remember(newSnapshot(1, 1, held(members), nil), held(&pb.HardState{Term: one, Commit: one}), nil)
}

// foundByEntries begins the log with a change for each founder, as raft.StartNode does.
func (n *node) foundByEntries(founders []string) {
	peers, voters := make([]raft.Peer, len(founders)), make([]uint64, len(founders))
	for i, name := range founders {
		peers[i].ID, voters[i] = squallhost.ID(name), squallhost.ID(name)
	}
	must(n.raft.Bootstrap(peers))
	// Unlike later changes, these take effect before they are applied.
	n.tracer.Configuration(0, voters, nil, nil)
}

// Step stores the results of all messages with one sync. Without batch_messages, each role has its own.
func (n *node) Step(inbox []squallhost.Message) time.Duration {
	lendRand(n.env.Rand)
	// Ticks come first, because those that a follower slept through preceded the messages.
	for ticks := n.ticker.due(n.env.Now); ticks > 0; ticks-- {
		if n.ticker.silent++; n.mayCampaign() {
			n.raft.Tick()
		} else {
			n.raft.TickQuiesced()
		}
		n.expireTransfers()
		n.drainIfRoleChanged()
		n.leaveJoint()
	}
	for _, m := range inbox {
		switch {
		case m.Src == "squall":
			n.operate(m)
		case m.Src[0] == 'n':
			n.receive(m)
		case m.Type == "read":
			n.serveRead(m)
		default:
			n.serveMutation(m)
		}
		n.drainIfRoleChanged()
	}
	n.propose()
	n.requestReadIndex()
	n.drain()
	n.expireProposals()
	return n.ticker.deadline(n.leads() || len(n.reads.waiting) > 0)
}

// Stop frees the goroutine of a Node.
func (n *node) Stop() {
	if running, has := n.raft.(squallhost.Stopper); has {
		running.Stop()
	}
}

func (n *node) leads() bool { return n.raft.BasicStatus().RaftState == raft.StateLeader }

func (n *node) term() uint64   { return get(n.raft.BasicStatus().Term) }
func (n *node) commit() uint64 { return get(n.raft.BasicStatus().Commit) }

func (n *node) drainIfRoleChanged() {
	if !n.settings.BatchMessages && n.role() != n.tracedRole {
		n.drain()
	}
}
