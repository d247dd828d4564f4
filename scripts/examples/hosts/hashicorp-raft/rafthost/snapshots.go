// A SnapshotStore that orders and discards snapshots as the library's FileSnapshotStore does.

package rafthost

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
	"squallhost"
)

type snapshotStore struct {
	node     *node
	writer   sync.Mutex
	file     *squallhost.Log
	retained []snapshot // Newest first.
	created  int

	failNext, failClose bool // The next Write or Close of a sink fails.
}

type snapshot struct {
	meta raft.SnapshotMeta
	data []byte
}

func openSnapshots(n *node) *snapshotStore {
	file, records := squallhost.OpenLog(n.Node, n.Start.Files, "snapshots")
	s := &snapshotStore{node: n, file: file, retained: make([]snapshot, len(records))}
	for i, record := range records {
		must(json.Unmarshal(squallhost.TakeField(&record), &s.retained[i].meta))
		s.retained[i].data = record
	}
	return s
}

// newest returns the empty state if there is no snapshot.
func (s *snapshotStore) newest() state {
	if len(s.retained) == 0 {
		return state{}
	}
	return decodeImage(s.retained[0].data)
}

func (s *snapshotStore) List() (list []*raft.SnapshotMeta, _ error) {
	for _, each := range s.retained {
		meta := each.meta
		list = append(list, &meta)
	}
	return unlessFailing(s.node, listSnapshots, list)
}

func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	if s.node.fails(openSnapshot) {
		return nil, nil, errInjected
	}
	for _, each := range s.retained {
		if each.meta.ID == id {
			return &each.meta, io.NopCloser(bytes.NewReader(each.data)), nil
		}
	}
	return nil, nil, fmt.Errorf("there is no snapshot %s", id)
}

func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration,
	membersIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	if s.node.fails(createSnapshot) {
		return nil, errInjected
	}
	s.created++
	id := fmt.Sprintf("%d-%d-%d.%d", term, index, s.node.Start.Life, s.created)
	return &sink{store: s, snapshot: snapshot{meta: raft.SnapshotMeta{Version: version, ID: id, Index: index,
		Term: term, Configuration: members.Clone(), ConfigurationIndex: membersIndex}}}, nil
}

func positionOf(id string) (last squallhost.Position) {
	checked(fmt.Sscanf(id, "%d-%d-", &last.Term, &last.Index))
	return last
}

func (s *snapshotStore) add(added snapshot) {
	s.writer.Lock()
	defer s.writer.Unlock()
	all := append([]snapshot{added}, s.retained...)
	slices.SortStableFunc(all, func(a, b snapshot) int {
		return cmp.Or(cmp.Compare(b.meta.Term, a.meta.Term), cmp.Compare(b.meta.Index, a.meta.Index))
	})
	all = all[:min(len(all), s.node.settings.Retain)]
	var records [][]byte
	for _, each := range all {
		records = append(records, append(squallhost.AppendField(nil, checked(json.Marshal(each.meta))), each.data...))
	}
	s.file.Replace(records...)
	s.retained = all
}

type sink struct {
	snapshot
	store  *snapshotStore
	closed bool
}

func (s *sink) ID() string { return s.meta.ID }

func (s *sink) Write(data []byte) (int, error) {
	if s.store.failNext {
		s.store.failNext = false
		return 0, errDiskFull
	}
	s.data = append(s.data, data...)
	return len(data), nil
}

func (s *sink) Cancel() error {
	s.closed = true
	return nil
}

func (s *sink) Close() error {
	if !s.closed && s.store.failClose {
		s.closed, s.store.failClose = true, false
		return errDiskFull
	}
	if !s.closed {
		s.closed, s.meta.Size = true, int64(len(s.data))
		s.store.node.storeSnapshot(s.snapshot)
	}
	return nil
}
