// Taking, installing and resending snapshots.

package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"squallhost"
)

// snapshotIfDue is called between batches, when the library knows what has been applied.
func (n *node) snapshotIfDue() {
	// With snapshots on demand, the log need not keep any applied entry.
	if n.settings.Snapshots == "eager" && n.applied >= checked(n.log.FirstIndex()) {
		must(n.log.Compact(n.applied))
	}
	behind := n.applied - n.log.covered
	if behind == 0 || behind < n.snapshotInterval && !n.snapshotWanted || n.storageStall != running {
		return
	}
	n.snapshotWanted = false
	checked(n.log.CreateSnapshot(n.applied, ref(&n.members), n.store.Encode()))
	n.log.covered = n.applied
	n.log.rewrite()
	n.tracer.Snapshot(false, n.lastApplied(), n.store.Hash)
	n.compact(n.settings.CompactionMargin)
}

// compact discards the entries that the snapshot covers, except for a margin.
func (n *node) compact(margin uint64) {
	if n.log.covered >= checked(n.log.FirstIndex())+margin {
		must(n.log.Compact(n.log.covered - margin))
	}
}

func (n *node) freshSnapshot() pbSnapshot {
	return newSnapshot(n.applied, n.appliedTerm, n.members, n.store.Encode())
}

func newSnapshot(index, term uint64, members pbConfState, data []byte) pbSnapshot {
	last := &pb.SnapshotMetadata{ConfState: members, Index: put(index), Term: put(term)}
	return held(&pb.Snapshot{Data: data, Metadata: held(last)})
}

// offeredSnapshot answers the library. One that is made on demand is not always ready.
func (n *node) offeredSnapshot() (pbSnapshot, error) {
	if n.settings.Snapshots == "stored" || n.settings.Snapshots == "newer" {
		return n.log.Snapshot()
	}
	if n.applyStall != running || n.env.Rand.Intn(4) == 0 {
		return held(&pb.Snapshot{}), raft.ErrSnapshotTemporarilyUnavailable
	}
	return n.freshSnapshot(), nil
}

// sentSnapshot returns what the follower gets. A transport that moves snapshots out of band may
// send another one than the library asked for.
func (n *node) sentSnapshot(requested pbSnapshot) pbSnapshot {
	switch n.settings.Snapshots {
	case "newer":
		return n.freshSnapshot()
	case "older":
		return checked(n.log.Snapshot())
	}
	return requested
}

func (n *node) sendsStoredSnapshots() bool {
	return n.settings.Snapshots == "stored" || n.settings.Snapshots == "older"
}

func (n *node) restore(snapshot pbSnapshot) {
	n.store, n.members = squallhost.DecodeStore(snapshot.Data), snapshot.Metadata.ConfState
	n.applied, n.appliedTerm = get(snapshot.Metadata.Index), get(snapshot.Metadata.Term)
}

// install continues from a leader's snapshot, which must be durable.
func (n *node) install(snapshot pbSnapshot) {
	n.restore(snapshot)
	n.durable = n.applied
	n.tracer.Snapshot(true, n.lastApplied(), n.store.Hash)
	n.traceConfiguration()
	// The snapshot does not tell which of them took effect.
	for len(n.proposals.waiting) > 0 {
		n.answerOldest(squallhost.Indefinite)
	}
}

// snapshotTransfer is the latest snapshot sent to a follower. The library sends that follower no
// entries until the snapshot is acknowledged or reported, and the network loses messages silently.
type snapshotTransfer struct {
	to        uint64
	ticksLeft int
}

func (n *node) watchTransfer(to uint64) {
	if n.settings.ReportSent {
		n.raft.ReportSnapshot(to, raft.SnapshotFinish)
		return
	}
	for i := range n.transfers {
		if n.transfers[i].to == to {
			n.transfers[i].ticksLeft = n.ticker.electionTicks
			return
		}
	}
	n.transfers = append(n.transfers, snapshotTransfer{to, n.ticker.electionTicks})
}

// expireTransfers counts one tick. The library ignores the report if the snapshot has arrived.
func (n *node) expireTransfers() {
	waiting := n.transfers[:0]
	for _, transfer := range n.transfers {
		if transfer.ticksLeft--; transfer.ticksLeft > 0 {
			waiting = append(waiting, transfer)
		} else {
			n.raft.ReportSnapshot(transfer.to, raft.SnapshotFailure)
		}
	}
	n.transfers = waiting
}
