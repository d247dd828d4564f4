// The library's view of the application's state machine, which adds stalls, hashes and traces.

package rafthost

import (
	"bytes"
	"encoding/binary"
	"io"
	"time"

	"github.com/hashicorp/raft"
	"squallhost"
)

type machine struct {
	node    *node
	own     Machine
	digest  squallhost.Store // Only for its hash.
	applied uint64
}

type batchingMachine struct{ *machine }
type configurationMachine struct{ *machine }

// variant adds one of the optional interfaces, for each of which the library has its own code. If the
// application implements neither, a setting decides.
func (m *machine) variant() raft.FSM {
	kind := m.node.settings.Machine
	switch m.own.(type) {
	case raft.BatchingFSM:
		kind = "batching"
	case raft.ConfigurationStore:
		kind = "configurations"
	}
	switch kind {
	case "batching":
		return batchingMachine{m}
	case "configurations":
		return configurationMachine{m}
	}
	return m
}

// admit precedes the execution of each command.
func (m *machine) admit(entry *raft.Log) {
	m.node.Apply.Wait()
	m.node.traceState()
	if m.node.settings.Extensions && !bytes.Equal(entry.Extensions, extensionOf(entry.Data)) {
		panic("the library has changed the extensions of an entry")
	}
	m.digest.Digest(entry.Term, entry.Data)
	m.node.traceApply(m, entry)
}

func (m *machine) Apply(entry *raft.Log) any {
	m.admit(entry)
	return m.own.Apply(entry)
}

func (m batchingMachine) ApplyBatch(entries []*raft.Log) []any {
	own, batches := m.own.(raft.BatchingFSM)
	responses := make([]any, len(entries))
	for i, entry := range entries {
		if entry.Type == raft.LogCommand && batches {
			m.admit(entry)
		} else if entry.Type == raft.LogCommand {
			responses[i] = m.Apply(entry)
		}
	}
	if batches {
		return own.ApplyBatch(entries)
	}
	return responses
}

func (m configurationMachine) StoreConfiguration(index uint64, members raft.Configuration) {
	m.node.Apply.Wait()
	if own, stores := m.own.(raft.ConfigurationStore); stores {
		own.StoreConfiguration(index, members)
	}
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	if m.node.Apply.Wait(); m.node.fails(takeSnapshot) {
		return nil, errInjected
	}
	own, err := m.own.Snapshot()
	return &image{own, m.node, m.digest.Hash}, err
}

func (m *machine) Restore(source io.ReadCloser) error {
	data, err := io.ReadAll(source)
	if err != nil {
		return err
	}
	if m.node.fails(restoreSnapshot) {
		return errInjected
	}
	restored := decodeImage(data)
	if m.node.current != nil {
		m.node.Apply.Wait()
		m.node.traceInstall(m, restored)
	}
	return m.restore(restored)
}

func (m *machine) restore(s state) error {
	m.digest.Hash, m.applied = s.hash, s.last.Index
	return m.own.Restore(io.NopCloser(bytes.NewReader(s.data)))
}

// state is the content of a snapshot. It includes the position, which Restore is not told.
type state struct {
	last squallhost.Position
	hash uint64
	data []byte // What the application wrote.
}

// image is a snapshot that is not yet stored.
type image struct {
	raft.FSMSnapshot
	node *node
	hash uint64
}

func (i *image) Persist(to raft.SnapshotSink) error {
	// Commands that are applied meanwhile must not reach the snapshot.
	if delay := i.node.settings.PersistMs; delay > 0 {
		time.Sleep(milliseconds(delay))
	}
	last := positionOf(to.ID())
	if to.(*sink).data = (state{last: last, hash: i.hash}).encode(); i.node.fails(persistSnapshot) {
		return errInjected
	}
	if err := i.FSMSnapshot.Persist(to); err != nil {
		return err
	}
	if err := to.Close(); err != nil {
		return err
	}
	i.node.tracer.Snapshot(false, last, i.hash)
	return nil
}

func (s state) encode() []byte {
	return append(binary.LittleEndian.AppendUint64(appendNumbers(nil, s.last.Term, s.last.Index), s.hash), s.data...)
}

func decodeImage(data []byte) (s state) {
	s.last.Term = takeNumber(&data)
	s.last.Index = takeNumber(&data)
	s.hash, s.data = binary.LittleEndian.Uint64(data), data[8:]
	return s
}
