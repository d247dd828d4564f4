// The library's view of a LogStore, which adds traces and failures.

package rafthost

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

// entries is a log in memory.
type entries struct {
	byIndex     map[uint64]*raft.Log // An installed snapshot can leave a gap.
	first, last uint64               // Both are 0 without entries.
}

func newEntries() entries { return entries{byIndex: map[uint64]*raft.Log{}} }

func (s *entries) insert(entry *raft.Log) {
	if s.first == 0 || entry.Index < s.first {
		s.first = entry.Index
	}
	s.byIndex[entry.Index], s.last = entry, max(s.last, entry.Index)
}

func (s *entries) remove(from, to uint64) {
	for index := max(from, s.first); index <= min(to, s.last); index++ {
		delete(s.byIndex, index)
	}
	if len(s.byIndex) == 0 {
		s.first, s.last = 0, 0
		return
	}
	for s.byIndex[s.first] == nil {
		s.first++
	}
	for s.byIndex[s.last] == nil {
		s.last--
	}
}

// logStore keeps the terms and types of the entries, because traces must not wait for the store.
type logStore struct {
	raft.LogStore
	entries
	node                   *node
	failNext, failDeletion bool
	failures               int
}

func newLogStore(n *node, own raft.LogStore) *logStore {
	s := &logStore{LogStore: own, entries: newEntries(), node: n}
	n.Atomically(func() {
		for index, last := max(1, checked(own.FirstIndex())), checked(own.LastIndex()); index <= last; index++ {
			var entry raft.Log
			if err := own.GetLog(index, &entry); !errors.Is(err, raft.ErrLogNotFound) {
				must(err)
				s.remember(&entry)
			}
		}
	})
	return s
}

func (s *logStore) remember(entry *raft.Log) {
	s.insert(&raft.Log{Index: entry.Index, Term: entry.Term, Type: entry.Type})
}

func (s *logStore) IsMonotonic() bool {
	own, declares := s.LogStore.(interface{ IsMonotonic() bool })
	return declares && own.IsMonotonic()
}

func (s *logStore) FirstIndex() (uint64, error) {
	return unlessFailing(s.node, readBounds, checked(s.LogStore.FirstIndex()))
}

func (s *logStore) LastIndex() (uint64, error) {
	return unlessFailing(s.node, readBounds, checked(s.LogStore.LastIndex()))
}

func (s *logStore) GetLog(index uint64, entry *raft.Log) error {
	if s.node.fails(readEntry) {
		s.failures++
		return errInjected
	}
	return s.LogStore.GetLog(index, entry)
}

func (s *logStore) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s *logStore) StoreLogs(entries []*raft.Log) error {
	switch {
	case len(entries) == 0:
		return nil
	case s.failNext && entries[0].Index > 1:
		s.failNext = false
		s.failures++
		return errDiskFull
	case s.IsMonotonic() && s.last > 0 && entries[0].Index != s.last+1:
		return fmt.Errorf("entry %d cannot follow entry %d", entries[0].Index, s.last)
	}
	s.node.traceAppend(entries)
	// The trace cannot take an append back, and a simulated disk never gives a store a reason to fail.
	must(s.LogStore.StoreLogs(entries))
	s.node.traceState()
	for _, entry := range entries {
		s.remember(entry)
	}
	s.node.tracer.Durable(position(entries[len(entries)-1]))
	return nil
}

func (s *logStore) DeleteRange(from, to uint64) error {
	if s.failDeletion {
		s.failDeletion = false
		s.failures++
		return errDiskFull
	}
	must(s.LogStore.DeleteRange(from, to))
	s.node.traceState()
	s.remove(from, to)
	return nil
}
