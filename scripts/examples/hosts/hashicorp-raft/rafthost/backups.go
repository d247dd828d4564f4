// Exporting a snapshot, and giving it back to Restore. By design, the leader then commits ahead of its
// followers. That is safe, and invisible to clients, only if it is the only voter and the backup is
// current. In all other cases the backup's reader fails, after the library has aborted its requests.

package rafthost

import (
	"bytes"
	"io"

	"github.com/hashicorp/raft"
	"squallhost"
)

// export returns nil if the library takes no snapshot, or a newer one has replaced it.
func export(future raft.SnapshotFuture) (*raft.SnapshotMeta, []byte) {
	if future.Error() != nil {
		return nil, nil
	}
	meta, source, err := future.Open()
	if err != nil {
		return nil, nil
	}
	defer source.Close()
	return meta, checked(io.ReadAll(source))
}

type backup struct {
	state    // With the position that the library will give it.
	node     *node
	instance *instance
	source   io.Reader
	accepted bool
}

func (n *node) restoreBackup(r *instance) {
	if !n.settings.Restores || *r.state != raft.Leader {
		return
	}
	meta, data := export(r.Snapshot())
	if meta == nil || n.restoring != nil {
		return
	}
	b := &backup{state: decodeImage(data), node: n, instance: r}
	// A backup from another cluster can have any index.
	meta.Index = max(n.logs.last, n.traced.applied) + uint64(n.Rand.Intn(3))
	b.last = squallhost.Position{Term: *r.term, Index: meta.Index + 1}
	data = b.encode()
	b.source, meta.Size, n.restoring = bytes.NewReader(data), int64(len(data)), b
	_ = r.Restore(meta, b, n.enqueueLimit())
	n.restoring = nil
}

// Read runs in the library's main loop, so the log cannot change until the restore has ended.
func (b *backup) Read(buffer []byte) (int, error) {
	n, r := b.node, b.instance
	n.traceState()
	voters, _ := split(r.latest.Servers)
	b.accepted = len(voters) == 1 && *r.state == raft.Leader && *r.term == b.last.Term &&
		r.machine.digest.Hash == b.hash && r.machine.applied == n.traced.applied &&
		n.logs.last <= n.traced.applied && n.traced.applied < b.last.Index
	if !b.accepted {
		return 0, errInjected
	}
	return b.source.Read(buffer)
}

// storeSnapshot traces the indices that Restore skips as empty entries, which the only voter commits.
func (n *node) storeSnapshot(s snapshot) {
	b := n.restoring
	if b == nil || !b.accepted || positionOf(s.meta.ID) != b.last || n.traced.applied >= b.last.Index {
		n.snapshots.add(s)
		return
	}
	var skipped []*raft.Log
	for index := n.traced.applied + 1; index <= b.last.Index; index++ {
		skipped = append(skipped, &raft.Log{Index: index, Term: b.last.Term})
	}
	n.traceAppend(skipped)
	n.snapshots.add(s)
	n.tracer.Durable(b.last)
	n.traced.commit, n.traced.applied = b.last.Index, b.last.Index
	n.tracer.Commit(b.last.Index, b.last.Term, squallhost.Match{Node: squallhost.ID(n.Name), Index: b.last.Index})
	for _, entry := range skipped {
		n.tracer.Apply(position(entry), b.hash)
	}
}
