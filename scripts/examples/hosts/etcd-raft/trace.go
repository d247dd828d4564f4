// What the node tells Squall about itself (docs/reference/trace-format.md).

package main

import (
	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/tracker"
	"squallhost"
)

type role struct {
	state        raft.StateType
	term, leader uint64
}

var roleNames = [...]string{
	raft.StateFollower:     "follower",
	raft.StatePreCandidate: "pre_candidate",
	raft.StateCandidate:    "candidate",
	raft.StateLeader:       "leader",
}

func (n *node) role() role {
	status := n.raft.BasicStatus()
	return role{status.RaftState, get(status.Term), status.Lead}
}

// match returns what a leader knows about its voters.
func (n *node) match() (match []squallhost.Match) {
	if n.leads() {
		match = make([]squallhost.Match, 0, len(n.members.Voters))
		n.raft.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
			if !progress.IsLearner {
				match = append(match, squallhost.Match{Node: id, Index: progress.Match})
			}
		})
	}
	return match
}

func (n *node) traceInit() {
	state, last := n.log.hardState(), checked(n.log.LastIndex())
	n.durable = last
	n.tracer.Init(get(state.Term), get(state.Vote), n.lastApplied(),
		squallhost.Position{Term: checked(n.log.Term(last)), Index: last}, n.store.Hash)
	n.traceConfiguration()
}

func (n *node) traceRole(r role) {
	n.tracedRole = r
	n.tracer.Role(roleNames[r.state], r.term, r.leader)
}

func (n *node) traceAppend(b *batch) {
	if b.appended || len(b.Entries) == 0 {
		return
	}
	b.appended = true
	// If the end of a batch was replaced before Advance, the library offers its beginning again.
	entries := b.Entries
	for old := n.tracedEntries; n.lagged && len(old) > 1 && len(entries) > 1 &&
		get(old[0].Index) == get(entries[0].Index) && get(old[0].Term) == get(entries[0].Term); {
		old, entries = old[1:], entries[1:]
	}
	n.tracedEntries = b.Entries
	terms := make([]uint64, 0, 16)
	for i := range entries {
		terms = append(terms, get(entries[i].Term))
	}
	n.tracer.Append(get(entries[0].Index), terms...)
}

// traceSaved must precede applying a change, while the voters are still those that committed it.
func (n *node) traceSaved(b *batch) {
	n.tracer.HardState(get(b.state.Term), get(b.state.Vote))
	n.traceDurable(b)
	n.traceCommit(b)
}

func (n *node) traceDurable(b *batch) {
	if n.traceAppend(b); len(b.Entries) > 0 {
		last := ref(&b.Entries[len(b.Entries)-1])
		n.durable = get(last.Index)
		n.tracer.Durable(squallhost.Position{Term: get(last.Term), Index: get(last.Index)})
	}
}

func (n *node) traceCommit(b *batch) {
	// If the voters have changed since a commit, the match indices no longer justify it.
	if !raft.IsEmptyHardState(b.HardState) && (b.match == nil || get(b.state.Commit) > n.priorCommit) {
		n.tracedCommit = get(b.state.Commit)
		n.tracer.Commit(n.tracedCommit, get(b.state.Term), b.match...)
	}
}

// traceLearnedCommit reports a commit index that a storage thread has reached, unless it is known.
func (n *node) traceLearnedCommit(index uint64) {
	if index > n.tracedCommit && n.tracedRole.state != raft.StateLeader {
		n.tracedCommit = index
		n.tracer.Commit(index, n.tracedRole.term)
	}
}

// traceConfiguration reports the membership, which in this library takes effect when it is applied.
func (n *node) traceConfiguration() {
	n.tracer.Configuration(n.applied, n.members.Voters, n.members.VotersOutgoing, n.members.Learners)
}

// reportMembers calls nothing settled while Squall takes a deposed leader for the current one.
func (n *node) reportMembers() {
	n.tracer.Members(n.members.Voters, n.members.Learners, n.changePending() || n.role() != n.tracedRole)
}
