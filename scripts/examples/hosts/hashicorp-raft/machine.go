// The state machine.

package main

import (
	"io"

	"github.com/hashicorp/raft"
	"squallhost"
)

type machine struct {
	node    *node
	store   squallhost.Store
	applied uint64
}

type batchingMachine struct{ *machine }
type configurationMachine struct{ *machine }

// variant adds one of the optional interfaces, for each of which the library has its own code.
func (m *machine) variant() raft.FSM {
	switch m.node.settings.Machine {
	case "batching":
		return batchingMachine{m}
	case "configurations":
		return configurationMachine{m}
	}
	return m
}

func (m *machine) Apply(entry *raft.Log) any {
	m.node.Apply.Wait()
	m.node.traceState()
	m.store.Digest(entry.Term, entry.Data)
	m.node.traceApply(m, entry)
	return m.store.Execute(entry.Data)
}

func (m batchingMachine) ApplyBatch(entries []*raft.Log) []any {
	responses := make([]any, len(entries))
	for i, entry := range entries {
		if entry.Type == raft.LogCommand {
			responses[i] = m.Apply(entry)
		}
	}
	return responses
}

func (m configurationMachine) StoreConfiguration(uint64, raft.Configuration) { m.node.Apply.Wait() }

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	m.node.Apply.Wait()
	return &image{m.node, m.store.Encode()}, nil
}

func (m *machine) Restore(source io.ReadCloser) error {
	data, err := io.ReadAll(source)
	if err != nil {
		return err
	}
	restored := decodeImage(data)
	if m.node.current != nil {
		m.node.Apply.Wait()
		m.node.traceInstall(m, restored)
	}
	m.restore(restored)
	return nil
}

func (m *machine) restore(s state) { m.store, m.applied = s.store, s.last.Index }

// state is the content of a snapshot. It includes the position, which Restore is not told.
type state struct {
	last  squallhost.Position
	store squallhost.Store
}

// image is a snapshot that is not yet stored.
type image struct {
	node *node
	data []byte
}

func (i *image) Persist(to raft.SnapshotSink) error {
	last := positionOf(to.ID())
	data := append(appendNumbers(nil, last.Term, last.Index), i.data...)
	if _, err := to.Write(data); err != nil {
		return err
	}
	if err := to.Close(); err != nil {
		return err
	}
	i.node.tracer.Snapshot(false, last, decodeImage(data).store.Hash)
	return nil
}

func (i *image) Release() {}

func decodeImage(data []byte) (s state) {
	s.last.Term = takeNumber(&data)
	s.last.Index = takeNumber(&data)
	s.store = squallhost.DecodeStore(data)
	return s
}
