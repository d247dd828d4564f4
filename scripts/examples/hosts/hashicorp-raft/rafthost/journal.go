// The default LogStore, and the StableStore. As in raft-boltdb, a file has one writer at a time, and
// each call is atomic and becomes visible only after its sync.

package rafthost

import (
	"encoding/binary"
	"errors"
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
	logs   *journalLog
}

func (n *node) openStores() {
	n.votes = &stableStore{values: map[string][]byte{}}
	if open := n.application.OpenLog; open != nil {
		n.votes.journal = n.openJournal("rafthost-votes", nil)
		n.logs = newLogStore(n, open(n.Node))
		return
	}
	logs := &journalLog{entries: newEntries()}
	logs.journal = n.openJournal("log", logs)
	n.votes.journal = logs.journal
	if !n.settings.OneFile {
		n.votes.journal = n.openJournal("votes", nil)
	}
	n.logs = newLogStore(n, logs)
}

func (n *node) openJournal(name string, logs *journalLog) *journal {
	file, records := squallhost.OpenLog(n.Node, n.Start.Files, name)
	j := &journal{node: n, file: file, logs: logs}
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
	j.replay(record)
}

func (j *journal) replay(record []byte) {
	switch rest := record[1:]; record[0] {
	case entriesRecord:
		for len(rest) > 0 {
			entry := &raft.Log{Index: takeNumber(&rest), Term: takeNumber(&rest),
				Type: raft.LogType(takeNumber(&rest)), Data: squallhost.TakeField(&rest)}
			if j.node.settings.Extensions {
				entry.Extensions = squallhost.TakeField(&rest)
			}
			j.logs.insert(entry)
		}
	case deletionRecord:
		j.logs.remove(takeNumber(&rest), takeNumber(&rest))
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

type journalLog struct {
	*journal
	entries
}

func (s *journalLog) FirstIndex() (uint64, error) { return s.first, nil }
func (s *journalLog) LastIndex() (uint64, error)  { return s.last, nil }

// IsMonotonic tells newer versions of the library that the store refuses gaps.
func (s *journalLog) IsMonotonic() bool { return s.node.settings.Monotonic }

func (s *journalLog) GetLog(index uint64, entry *raft.Log) error {
	// A real store takes a lock here.
	s.node.Yield()
	stored := s.byIndex[index]
	if stored == nil {
		return raft.ErrLogNotFound
	}
	*entry = *stored
	return nil
}

func (s *journalLog) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s *journalLog) StoreLogs(entries []*raft.Log) error {
	record := []byte{entriesRecord}
	for _, entry := range entries {
		record = appendNumbers(record, entry.Index, entry.Term, uint64(entry.Type))
		if record = squallhost.AppendField(record, entry.Data); s.node.settings.Extensions {
			record = squallhost.AppendField(record, entry.Extensions)
		}
	}
	s.commit(record)
	return nil
}

func (s *journalLog) DeleteRange(from, to uint64) error {
	s.commit(appendNumbers([]byte{deletionRecord}, from, to))
	return nil
}

type stableStore struct {
	*journal
	values   map[string][]byte
	failNext bool
}

func (s *stableStore) Get(key []byte) ([]byte, error) {
	return unlessFailing(s.node, readVote, s.values[string(key)])
}

func (s *stableStore) GetUint64(key []byte) (uint64, error) {
	return unlessFailing(s.node, readVote, s.number(string(key)))
}

func (s *stableStore) Set(key, value []byte) error {
	// The library handles a failed write of a vote, but panics by design if it cannot store its term.
	if s.failNext && string(key) == candidateKey {
		s.failNext = false
		return errDiskFull
	}
	s.commit(append(squallhost.AppendField([]byte{keyRecord}, key), value...))
	s.node.traceState()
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
	if address := s.values[candidateKey]; len(address) > 0 && s.number(voteTermKey) == s.term() {
		return squallhost.ID(nameAt(string(address)))
	}
	return 0
}
