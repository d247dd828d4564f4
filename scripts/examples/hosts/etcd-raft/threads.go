// AsyncStorageWrites: the library sends work to an append thread and an apply thread instead of
// waiting for Advance. Each works in order, and independently of the other.

package main

import (
	"math"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"squallhost"
)

// The addresses of the threads, which versions before 3.6 do not declare.
const appendThread, applyThread uint64 = math.MaxUint64, math.MaxUint64 - 1

type threads struct {
	writes  []*write
	started int    // The first so many writes share the current sync.
	stage   stage  // Of those writes.
	dirty   bool   // The storage has changes that are not durable.
	synced  uint64 // The durable commit index.

	applyResponses []pbMessage // For the entries in node.committed.
}

// write is one MsgStorageAppend.
type write struct {
	batch
	responses []pbMessage
}

func (w *write) installs() bool { return !raft.IsEmptySnap(w.Snapshot) }

// runThreads works as far as syncs and stalls allow.
func (n *node) runThreads() {
	for n.dispatch() || n.settings.ApplyEarly && n.runApply() || n.runAppend() || n.runApply() {
	}
}

// dispatch distributes the messages of one Ready.
func (n *node) dispatch() bool {
	if !n.takeReady() {
		return false
	}
	b, t := n.batch, &n.threads
	n.batch = nil
	// A follower's entries are traced when they are written. A leader may commit its own earlier.
	leads := b.role.state == raft.StateLeader
	for i := 0; leads && i < len(t.writes); i++ {
		n.traceAppend(&t.writes[i].batch)
	}
	if n.traceRole(b.role); leads {
		n.traceAppend(b)
		n.limitOwnMatch(b.match)
		n.traceCommit(b)
	}
	var deferred []pbMessage
	for i := range b.Messages {
		switch m := ref(&b.Messages[i]); {
		case n.fix.unsavedVote && get(m.Type) == pb.MsgVote:
			// The write of the candidate's own vote comes later in the same Ready.
			deferred = append(deferred, held(m))
		case get(m.To) == appendThread:
			w := &write{batch{state: b.state, appended: leads}, append(deferred, responsesOf(m)...)}
			w.Entries, w.HardState = m.Entries, hardStateOf(m)
			if snapshot := snapshotOf(m); snapshot != nil {
				w.Snapshot = held(snapshot)
			}
			t.writes = append(t.writes, w)
		case get(m.To) == applyThread:
			n.committed = append(n.committed, m.Entries...)
			t.applyResponses = append(t.applyResponses, responsesOf(m)...)
		default:
			n.send(m)
		}
	}
	n.confirmReads(b.ReadStates)
	return true
}

// limitOwnMatch makes a leader's match index true. The library begins it at the end of its log, even
// if that is unsaved. Those entries are of earlier terms, so no commit can depend on them.
func (n *node) limitOwnMatch(match []squallhost.Match) {
	for i := range match {
		if match[i].Node == n.id && match[i].Index > n.durable {
			match[i].Index = n.durable
		}
	}
}

// runAppend begins or finishes one group of writes, and tells whether it did.
func (n *node) runAppend() bool {
	switch t := &n.threads; t.stage {
	case syncing:
		return false
	case saved:
		n.finishWrites()
		return true
	}
	n.snapshotIfDue()
	return n.startWrites()
}

// startWrites stores all queued writes with one sync. A snapshot is stored alone.
func (n *node) startWrites() bool {
	t := &n.threads
	group, changes := t.writes, n.awaitsCommitSync()
	for i, w := range group {
		if w.installs() {
			if group = group[:i]; i == 0 {
				group = t.writes[:1]
			}
			break
		}
	}
	installs := len(group) > 0 && group[0].installs()
	if len(group) == 0 && !(changes && t.dirty) || n.storageStall.blocks(installs || changes) ||
		installs && n.applyStall != running {
		return false
	}
	sync := changes
	for _, w := range group {
		n.log.remember(w.Snapshot, w.HardState, w.Entries)
		if !installs && len(w.Entries) > 0 {
			n.log.record(w.Entries)
		}
		t.dirty = t.dirty || installs || len(w.Entries) > 0 || !raft.IsEmptyHardState(w.HardState)
		// The library requires durability only before responses.
		sync = sync || len(w.responses) > 0
	}
	t.started, t.stage = len(group), saved
	if installs {
		n.log.rewrite()
		t.dirty = false
	} else if sync && t.dirty {
		n.log.record(nil)
		t.stage, t.dirty = n.log.sync(true), false
	}
	return true
}

// finishWrites traces the stored writes and delivers their responses.
func (n *node) finishWrites() {
	t := &n.threads
	for _, w := range t.writes[:t.started] {
		if !t.dirty {
			n.tracer.HardState(get(w.state.Term), get(w.state.Vote))
		}
		if w.installs() {
			// The snapshot overtakes the apply thread, whose responses are still due.
			n.committed = nil
			n.install(w.Snapshot)
		}
		n.traceDurable(&w.batch)
		n.traceLearnedCommit(get(w.state.Commit))
		n.deliver(w.responses)
	}
	if t.writes, t.stage = t.writes[t.started:], unsaved; !t.dirty {
		state := n.log.hardState()
		t.synced = get(state.Commit)
		n.tracer.HardState(get(state.Term), get(state.Vote))
	}
}

// runApply tells whether it has applied the queued entries.
func (n *node) runApply() bool {
	t := &n.threads
	if len(t.applyResponses) == 0 || n.applyStall.blocks(hasConfChange(n.committed)) || n.awaitsCommitSync() {
		return false
	}
	if len(n.committed) > 0 {
		n.traceLearnedCommit(get(n.committed[len(n.committed)-1].Index))
	}
	n.apply()
	n.deliver(t.applyResponses)
	t.applyResponses = nil
	return true
}

// awaitsCommitSync tells whether a restart would undo a change that is about to be applied.
func (n *node) awaitsCommitSync() bool {
	for _, entry := range n.committed {
		if n.fix.changeCommit && get(entry.Type) != pb.EntryNormal && get(entry.Index) > n.threads.synced {
			return true
		}
	}
	return false
}

func (n *node) deliver(responses []pbMessage) {
	for i := range responses {
		if m := ref(&responses[i]); get(m.To) != n.id {
			n.send(m)
		} else {
			// This fails only for a node that is no longer a member.
			_ = n.raft.Step(held(m))
		}
	}
}

// writesChange tells whether a membership change waits for the append thread.
func (t *threads) writesChange() bool {
	for _, w := range t.writes {
		if hasConfChange(w.Entries) {
			return true
		}
	}
	return false
}
