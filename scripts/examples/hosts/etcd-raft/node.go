package main

import (
	"encoding/json"
	"time"

	"../squallhost"
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// node is one life of a server: it feeds a RawNode and carries out what that asks for.
type node struct {
	env              *squallhost.Env
	id               uint64
	settings         settings
	snapshotInterval uint64

	raft   *raft.RawNode
	ticker ticker
	log    wal

	// The state as of the last applied entry.
	store       store
	members     pb.ConfState
	applied     uint64
	appliedTerm uint64

	clients   clients
	transfers []snapshotTransfer
	traced    traced
}

func newNode(env *squallhost.Env, start squallhost.Start) squallhost.Node {
	n := &node{
		env:              env,
		id:               squallhost.ID(env.Name),
		snapshotInterval: start.SnapshotInterval,
		ticker:           newTicker(env, start),
		log:              openWAL(env, start.Files),
	}
	must(json.Unmarshal(start.Settings, &n.settings))
	if !start.Join && checked(n.log.LastIndex()) == 0 {
		n.bootstrap(start.Founders)
	}
	n.log.rewrite()
	n.restore(checked(n.log.Snapshot()))
	n.traceInit()
	n.lendRand()
	n.startRaft()
	n.traceRole()
	n.traceCommit()
	n.drain()
	return n
}

// bootstrap gives all founders the same first snapshot, as the library recommends. Later members
// learn the membership from a snapshot too, because the log begins after it.
func (n *node) bootstrap(founders []string) {
	first := pb.SnapshotMetadata{Index: 1, Term: 1}
	for _, name := range founders {
		first.ConfState.Voters = append(first.ConfState.Voters, squallhost.ID(name))
	}
	n.log.remember(pb.Snapshot{Metadata: first}, pb.HardState{Term: 1, Commit: 1}, nil)
}

// Step stores the results of all messages with one sync, unless the role changes between them.
func (n *node) Step(inbox []squallhost.Message) time.Duration {
	n.lendRand()
	// Ticks come first, because those that a follower slept through preceded the messages.
	for ticks := n.ticker.due(n.env.Now); ticks > 0; ticks-- {
		n.ticker.silent++
		n.raft.Tick()
		n.expireTransfers()
		n.drainIfRoleChanged()
	}
	for _, m := range inbox {
		switch {
		case m.Src == "squall":
			n.operate(m)
		case m.Src[0] == 'n':
			n.receive(m)
		default:
			n.serve(m)
		}
		n.drainIfRoleChanged()
	}
	n.requestReadIndex()
	n.drain()
	return n.ticker.deadline(n.leads())
}

func (n *node) leads() bool { return n.raft.BasicStatus().RaftState == raft.StateLeader }

// drainIfRoleChanged keeps traces complete: a Ready shows only the last of several roles.
func (n *node) drainIfRoleChanged() {
	if n.role() != n.traced.role {
		n.drain()
	}
}

// drain handles every Ready, after which all committed entries are applied.
func (n *node) drain() {
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		n.handle(&ready)
		n.raft.Advance(ready)
	}
	n.resignIfRemoved()
	n.answerReads()
	n.reportMembers()
}

// handle persists, then traces, then sends.
func (n *node) handle(ready *raft.Ready) {
	// The library does not ask to sync a commit index. But a restart must not undo a membership
	// change, since the operator may dispose of a removed node at once.
	changesMembers := hasConfChange(ready.CommittedEntries)
	n.log.save(ready, ready.MustSync || changesMembers)
	n.traceRole()
	if !raft.IsEmptySnap(ready.Snapshot) {
		n.install(ready.Snapshot)
	}
	n.traceSaved(ready.Entries)
	n.traceCommit()
	for i := range ready.Messages {
		n.send(&ready.Messages[i])
	}
	n.apply(ready.CommittedEntries)
	n.clients.confirm(ready.ReadStates)
	// A new member rejects any snapshot whose membership lacks it.
	if changesMembers || n.snapshotDue() {
		n.takeSnapshot()
	}
}

func (n *node) apply(entries []pb.Entry) {
	if len(entries) == 0 {
		return
	}
	hashes := make([]uint64, len(entries))
	responses := make([]response, len(entries))
	for i := range entries {
		entry := &entries[i]
		if entry.Type == pb.EntryConfChange {
			n.applyConfChange(entry)
		} else if len(entry.Data) > 0 {
			responses[i] = n.store.execute(entry.Data)
		}
		n.store.digest(entry)
		hashes[i], n.applied, n.appliedTerm = n.store.hash, entry.Index, entry.Term
	}
	n.traceApply(entries, hashes)
	for i := range entries {
		n.answerProposals(entries[i].Term, responses[i])
	}
}
