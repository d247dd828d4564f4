// The way of a Ready to Advance. The library keeps getting input wherever it waits.

package main

import (
	"go.etcd.io/etcd/raft"
	"squallhost"
)

// batch is a Ready with the library's state at that moment.
type batch struct {
	raft.Ready
	role  role
	state pbHardState
	match []squallhost.Match

	stage                  stage
	appended, sent, queued bool // Each can happen before or after the sync.
}

type stage int

const (
	unsaved stage = iota
	syncing
	saved
	published
)

// stall is the state of the storage or of the state machine.
type stall int

const (
	running stall = iota
	stopped
	// Only snapshots and membership changes get stuck. A node that stops altogether rarely
	// receives one, because it no longer responds.
	selective
)

func (s stall) blocks(special bool) bool { return s == stopped || s == selective && special }

func (n *node) lags() bool {
	return n.batch != nil || len(n.committed) > 0 || len(n.threads.writes) > 0
}

// drain handles every Ready as far as syncs and stalls allow.
func (n *node) drain() {
	if n.settings.AsyncWrites {
		n.runThreads()
	} else {
		n.runBatches()
	}
	if !n.lags() {
		n.resignIfRemoved()
	}
	n.answerReads()
	n.reportMembers()
}

func (n *node) runBatches() {
	if n.batch == nil {
		n.apply()
		n.snapshotIfDue()
	}
	for (n.batch != nil || n.takeReady()) && n.handle(n.batch) {
		n.raft.Advance(n.batch.Ready)
		n.batch = nil
		n.snapshotIfDue()
	}
	n.lagged = n.batch != nil
}

func (n *node) takeReady() bool {
	if !n.raft.HasReady() {
		return false
	}
	n.batch = &n.batchMemory
	*n.batch = batch{Ready: n.raft.Ready(), role: n.role(), state: n.raft.BasicStatus().HardState}
	if n.proposedChange = false; !raft.IsEmptyHardState(n.batch.HardState) {
		n.batch.match = n.match()
	}
	n.watchWindows(n.batch.Messages)
	return true
}

// handle continues with a batch, and tells whether Advance may follow.
func (n *node) handle(b *batch) bool {
	installs, changes := !raft.IsEmptySnap(b.Snapshot), hasConfChange(b.CommittedEntries)
	if b.stage == unsaved {
		if !installs && !changes {
			n.anticipate(b)
		}
		// The library does not ask to sync a commit index. But a restart must not undo a membership
		// change, since the operator may dispose of a removed node at once.
		sync := b.MustSync || installs || changes && n.fix.changeCommit
		if sync && n.storageStall.blocks(installs || changes) || installs && n.applyStall != running {
			return false
		}
		if installs {
			n.apply()
		}
		b.stage = n.log.save(&b.Ready, sync, n.settings.AsyncSync)
	}
	if b.stage == syncing {
		return false
	}
	if b.stage == saved {
		n.publish(b)
	}
	n.apply()
	return !n.fix.earlyAdvance || !hasConfChange(n.committed)
}

// anticipate does what need not wait for the sync (dissertation §10.2.1).
func (n *node) anticipate(b *batch) {
	sends := n.settings.SendEarly && b.role.state == raft.StateLeader
	if len(b.Entries) == 0 || !sends && !n.settings.ApplyEarly || hasConfChange(n.committed) {
		return
	}
	if stored := n.log.hardState(); get(stored.Term) != get(b.state.Term) || get(stored.Vote) != get(b.state.Vote) ||
		n.fix.singleVoter && get(b.state.Commit) >= get(b.Entries[0].Index) {
		return
	}
	n.traceRole(b.role)
	n.traceAppend(b)
	if sends {
		n.sendAll(b)
	}
	if n.settings.ApplyEarly {
		n.queueCommitted(b)
		n.apply()
	}
}

// publish traces a saved batch, and then reveals it.
func (n *node) publish(b *batch) {
	b.stage = published
	n.traceRole(b.role)
	if !raft.IsEmptySnap(b.Snapshot) {
		n.install(b.Snapshot)
	}
	n.traceSaved(b)
	n.sendAll(b)
	n.queueCommitted(b)
	n.confirmReads(b.ReadStates)
}

func (n *node) sendAll(b *batch) {
	if b.sent {
		return
	}
	b.sent = true
	for i := range b.Messages {
		m := ref(&b.Messages[i])
		stale := get(m.Term) != 0 && get(m.Term) < get(b.state.Term)
		if !stale || !n.lagged || n.settings.StaleMessages {
			n.send(m)
		}
	}
}

func (n *node) queueCommitted(b *batch) {
	if !b.queued {
		b.queued, n.committed = true, append(n.committed, b.CommittedEntries...)
	}
}
