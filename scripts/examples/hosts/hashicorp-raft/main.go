// The host for hashicorp/raft, with the SDK's key-value store as its application.
package main

import (
	"io"

	"github.com/hashicorp/raft"
	"hashicorp-raft/rafthost"
	"squallhost"
	"squallhost/sim"
)

func main() {
	rafthost.Serve(rafthost.Application{
		Workloads:     squallhost.StoreWorkloads,
		NewMachine:    func(*sim.Node) rafthost.Machine { return new(machine) },
		ExposeLibrary: true,
	})
}

type machine struct{ store squallhost.Store }

func (m *machine) Command(request squallhost.JSON) []byte { return request }
func (m *machine) Apply(entry *raft.Log) any              { return m.store.Execute(entry.Data) }
func (m *machine) Read(key string) squallhost.Response    { return m.store.Read(key) }

func (m *machine) Response(_ squallhost.JSON, result any) squallhost.Response {
	return result.(squallhost.Response)
}

// hashSize is the length of the hash that begins an encoded Store. The host keeps its own.
const hashSize = 8

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	return image(m.store.Encode()[hashSize:]), nil
}

func (m *machine) Restore(source io.ReadCloser) error {
	data, err := io.ReadAll(source)
	m.store = squallhost.DecodeStore(append(make([]byte, hashSize), data...))
	return err
}

type image []byte

func (i image) Persist(to raft.SnapshotSink) error {
	_, err := to.Write(i)
	return err
}

func (image) Release() {}
