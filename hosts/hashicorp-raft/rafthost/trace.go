// What the node tells Squall about itself (docs/reference/trace-format.md). The library reports few
// of its changes, so the host looks for them before each effect and after each step.

package rafthost

import (
	"slices"

	"github.com/hashicorp/raft"
	"squallhost"
)

// traced is what Squall has been told in this life, which may span several instances.
type traced struct {
	term, commit, applied uint64
	snapshot              uint64 // The index of the one that was last restored, also at a start.
	leader, leaderTerm    uint64 // The last leader whose request the node accepted.

	members          []raft.Server
	membersIndex     uint64 // 0 if an append or a snapshot has replaced their entry.
	voters, learners []uint64
	matches          matches // As the leader counted them under these members.
}

func position(entry *raft.Log) squallhost.Position {
	return squallhost.Position{Term: entry.Term, Index: entry.Index}
}

func (n *node) traceInit() {
	snapshot := n.snapshots.newest()
	last := snapshot.last
	if n.logs.last > last.Index {
		last = position(n.logs.byIndex[n.logs.last])
	}
	index := snapshot.last.Index
	n.traced = traced{term: n.votes.term(), commit: index, applied: index, snapshot: index}
	n.tracer.Init(n.votes.term(), n.votes.vote(), snapshot.last, last, snapshot.hash)
}

// traceState reports all that has changed. It never blocks.
func (n *node) traceState() {
	r := n.current
	if r == nil {
		return
	}
	n.traceRole(r)
	pending := *r.latestIndex != *r.committedIndex || r.changing > 0
	if count := r.currentTally(); count != nil && *r.state == raft.Leader {
		n.traceLeader(r, count)
		pending = pending || *count.commit == 0 || n.membersChanged(r)
	} else {
		n.traceMembers(r)
		pending = pending || *r.state == raft.Leader
	}
	// A new instance starts with the commit index 0, and a leader's tally is ahead of its index.
	if *r.commit > n.traced.commit || *r.commit < r.lastCommit {
		n.traced.commit = *r.commit
		n.tracer.Commit(*r.commit, *r.term)
	}
	r.lastCommit = *r.commit
	n.tracer.Members(n.traced.voters, n.traced.learners, pending)
	// The state machine sees only commands, but a snapshot may end at any entry.
	for r.machine.applied < *r.applied {
		entry := n.logs.byIndex[r.machine.applied+1]
		if entry == nil || entry.Type == raft.LogCommand {
			break
		}
		n.traceApply(r.machine, entry)
	}
}

func (n *node) traceRole(r *instance) {
	// A live bootstrap stores its term and its entry before it adopts that term.
	term := max(*r.term, min(n.traced.term, 1))
	// A learner may campaign until it knows that its demotion is committed. Squall does not know that
	// a new instance has forgotten the commit index.
	excused := *r.commit < n.traced.membersIndex && n.traced.membersIndex <= n.traced.commit &&
		slices.Contains(n.traced.learners, squallhost.ID(n.Name))
	// A candidate stays one while it installs snapshots, so the end of its excuse is no new campaign.
	excused = excused || term > 0 && term == r.excusedIn
	if *r.state != raft.Candidate {
		r.idleTerm, r.excusedIn = term, 0
	} else if excused {
		r.excusedIn = term
	}
	switch state := *r.state; {
	case state == raft.Leader:
		n.tracer.Role("leader", term, squallhost.ID(n.Name))
	case state == raft.Candidate && !excused && n.settings.PreVote && term == r.idleTerm:
		n.tracer.Role("pre_candidate", term, 0)
	case state == raft.Candidate && !excused:
		n.tracer.Role("candidate", term, 0)
	case term == n.traced.leaderTerm:
		n.tracer.Role("follower", term, n.traced.leader)
	default:
		n.tracer.Role("follower", term, 0)
	}
}

// traceLeader reports each commit under the members that decided it. The tally adopts new voters a
// little later than the rest of the library, and then leaves its former map unchanged.
func (n *node) traceLeader(r *instance, count *tally) {
	if n.membersChanged(r) {
		voters, _ := split(r.latest.Servers)
		if len(voters) == len(*count.matches) {
			if majorityHolds(n.traced.matches, *count.commit) {
				n.traceCertificate(r, *count.commit)
			}
			n.traceMembers(r)
		}
	}
	n.traced.matches = *count.matches
	n.traceCertificate(r, *count.commit)
}

func majorityHolds(all matches, index uint64) bool {
	holders := 0
	for _, match := range all {
		if match >= index {
			holders++
		}
	}
	return 2*holders > len(all)
}

func (n *node) traceCertificate(r *instance, index uint64) {
	t := &n.traced
	// The tally of a removed leader goes on until the main loop notices. Only what that loop commits
	// afterwards counts against the node.
	if t.commit >= t.membersIndex && !slices.Contains(t.voters, squallhost.ID(n.Name)) {
		if r.lastCommit < t.membersIndex {
			return
		}
		index = *r.commit
	}
	if index <= t.commit {
		return
	}
	var all []squallhost.Match
	for id, match := range t.matches {
		all = append(all, squallhost.Match{Node: squallhost.ID(string(id)), Index: match})
	}
	slices.SortFunc(all, func(a, b squallhost.Match) int { return int(a.Node) - int(b.Node) })
	t.commit = index
	n.tracer.Commit(index, *r.term, all...)
}

// membersChanged compares addresses, because a snapshot can replace a configuration by an equal one.
func (n *node) membersChanged(r *instance) bool {
	now, told := r.latest.Servers, n.traced.members
	return len(now) > 0 && (len(told) == 0 || &now[0] != &told[0])
}

func (n *node) traceMembers(r *instance) {
	t := &n.traced
	if !n.membersChanged(r) {
		return
	}
	// Squall learns of a truncation only from the append that follows it.
	if *r.latestIndex < t.membersIndex && n.logs.last < t.membersIndex {
		return
	}
	// One append can bring several configurations, and a truncation can return to the last but one.
	if t.membersIndex < *r.committedIndex && *r.committedIndex < *r.latestIndex {
		voters, learners := split(r.committed.Servers)
		n.tracer.Configuration(*r.committedIndex, voters, nil, learners)
	}
	t.members, t.membersIndex = r.latest.Servers, *r.latestIndex
	t.voters, t.learners = split(t.members)
	n.tracer.Configuration(t.membersIndex, t.voters, nil, t.learners)
}

func split(servers []raft.Server) (voters, learners []uint64) {
	for _, server := range servers {
		if id := squallhost.ID(string(server.ID)); server.Suffrage == raft.Voter {
			voters = append(voters, id)
		} else {
			learners = append(learners, id)
		}
	}
	slices.Sort(voters)
	slices.Sort(learners)
	return voters, learners
}

func (n *node) traceAppend(entries []*raft.Log) {
	n.traceState()
	if n.current != nil {
		// By now, a leader's tally must have adopted the last configuration.
		n.traceMembers(n.current)
	}
	// A delayed request can store entries that a snapshot has replaced, which changes nothing.
	for len(entries) > 0 && entries[0].Index <= n.traced.snapshot {
		entries = entries[1:]
	}
	if len(entries) == 0 {
		return
	}
	terms := make([]uint64, len(entries))
	for i, entry := range entries {
		terms[i] = entry.Term
	}
	n.tracer.Append(entries[0].Index, terms...)
	if entries[0].Index <= n.traced.membersIndex {
		n.traced.members, n.traced.membersIndex = nil, 0
	}
}

// replays tells whether a new instance only repeats what an earlier one has applied.
func (n *node) replays(m *machine, index uint64) bool {
	return m.applied < n.traced.applied && m.applied <= index && index <= n.traced.applied
}

func (n *node) traceApply(m *machine, entry *raft.Log) {
	if !n.replays(m, entry.Index) {
		n.traced.applied = entry.Index
		n.tracer.Apply(position(entry), m.digest.Hash)
	}
	m.applied = entry.Index
}

func (n *node) traceInstall(m *machine, s state) {
	n.traceState()
	t := &n.traced
	n.tracer.Snapshot(!n.replays(m, s.last.Index), s.last, s.hash)
	t.snapshot, t.membersIndex = s.last.Index, 0
	t.applied, t.commit = max(t.applied, t.snapshot), max(t.commit, t.snapshot)
}
