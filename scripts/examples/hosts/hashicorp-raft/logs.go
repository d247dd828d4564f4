// The LogStore and the StableStore. As in raft-boltdb, a file has one writer at a time, and each call
// is atomic and becomes visible only after its sync.

package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/hashicorp/raft"
	"squallhost"
)

// The first byte of a record.
const (
	entriesRecord byte = iota
	deletionRecord
	keyRecord
)

// The library's keys.
const (
	termKey      = "CurrentTerm"
	voteTermKey  = "LastVoteTerm"
	candidateKey = "LastVoteCand"
)

var errDiskFull = errors.New("the disk is full")

type journal struct {
	node   *node
	writer sync.Mutex
	file   *squallhost.Log
}

func (n *node) openStores() {
	n.logs, n.votes = &logStore{entries: map[uint64]*raft.Log{}}, &stableStore{values: map[string][]byte{}}
	n.logs.journal = n.openJournal("log")
	n.votes.journal = n.logs.journal
	if !n.settings.OneFile {
		n.votes.journal = n.openJournal("votes")
	}
}

func (n *node) openJournal(name string) *journal {
	file, records := squallhost.OpenLog(n.Node, n.Start.Files, name)
	j := &journal{node: n, file: file}
	for _, record := range records {
		j.replay(record)
	}
	return j
}

func (j *journal) commit(record []byte) {
	j.writer.Lock()
	defer j.writer.Unlock()
	j.file.Append(record)
	j.file.Sync()
	j.node.traceState()
	j.replay(record)
}

func (j *journal) replay(record []byte) {
	switch rest := record[1:]; record[0] {
	case entriesRecord:
		for len(rest) > 0 {
			j.node.logs.insert(&raft.Log{Index: takeNumber(&rest), Term: takeNumber(&rest),
				Type: raft.LogType(takeNumber(&rest)), Data: squallhost.TakeField(&rest)})
		}
	case deletionRecord:
		j.node.logs.remove(takeNumber(&rest), takeNumber(&rest))
	case keyRecord:
		key := squallhost.TakeField(&rest)
		j.node.votes.values[string(key)] = rest
	}
}

func appendNumbers(record []byte, numbers ...uint64) []byte {
	for _, number := range numbers {
		record = binary.AppendUvarint(record, number)
	}
	return record
}

// takeNumber returns 0 for an empty record.
func takeNumber(record *[]byte) uint64 {
	number, size := binary.Uvarint(*record)
	*record = (*record)[size:]
	return number
}

type logStore struct {
	*journal
	entries     map[uint64]*raft.Log // An installed snapshot can leave a gap.
	first, last uint64               // Both are 0 without entries.
	failNext    bool
	failures    int
}

func (s *logStore) insert(entry *raft.Log) {
	if s.first == 0 || entry.Index < s.first {
		s.first = entry.Index
	}
	s.entries[entry.Index], s.last = entry, max(s.last, entry.Index)
}

func (s *logStore) remove(from, to uint64) {
	for index := max(from, s.first); index <= min(to, s.last); index++ {
		delete(s.entries, index)
	}
	if len(s.entries) == 0 {
		s.first, s.last = 0, 0
		return
	}
	for s.entries[s.first] == nil {
		s.first++
	}
	for s.entries[s.last] == nil {
		s.last--
	}
}

func (s *logStore) FirstIndex() (uint64, error) { return s.first, nil }
func (s *logStore) LastIndex() (uint64, error)  { return s.last, nil }

// IsMonotonic tells newer versions of the library that the store refuses gaps.
func (s *logStore) IsMonotonic() bool { return s.node.settings.Monotonic }

func (s *logStore) GetLog(index uint64, entry *raft.Log) error {
	// A real store takes a lock here.
	s.node.Yield()
	stored := s.entries[index]
	if stored == nil {
		return raft.ErrLogNotFound
	}
	*entry = *stored
	return nil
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
	record := []byte{entriesRecord}
	for _, entry := range entries {
		record = appendNumbers(record, entry.Index, entry.Term, uint64(entry.Type))
		record = squallhost.AppendField(record, entry.Data)
	}
	s.node.traceAppend(entries)
	s.commit(record)
	s.node.tracer.Durable(position(entries[len(entries)-1]))
	return nil
}

func (s *logStore) DeleteRange(from, to uint64) error {
	s.commit(appendNumbers([]byte{deletionRecord}, from, to))
	return nil
}

type stableStore struct {
	*journal
	values map[string][]byte
}

func (s *stableStore) Get(key []byte) ([]byte, error)       { return s.values[string(key)], nil }
func (s *stableStore) GetUint64(key []byte) (uint64, error) { return s.number(string(key)), nil }

func (s *stableStore) Set(key, value []byte) error {
	s.commit(append(squallhost.AppendField([]byte{keyRecord}, key), value...))
	// The library writes a vote's term first, and its candidate second.
	if s.term() != s.node.traced.term || string(key) == candidateKey {
		s.node.traced.term = s.term()
		s.node.tracer.HardState(s.term(), s.vote())
	}
	return nil
}

func (s *stableStore) SetUint64(key []byte, value uint64) error {
	return s.Set(key, appendNumbers(nil, value))
}

func (s *stableStore) number(key string) uint64 {
	value := s.values[key]
	return takeNumber(&value)
}

func (s *stableStore) term() uint64 { return s.number(termKey) }

// vote returns the candidate of the current term, or 0.
func (s *stableStore) vote() uint64 {
	if name := s.values[candidateKey]; len(name) > 0 && s.number(voteTermKey) == s.term() {
		return squallhost.ID(string(name))
	}
	return 0
}
