package main

import (
	"encoding/binary"
	"hash/crc32"
	"math"

	"../squallhost"
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const (
	walFile     = "wal"
	nextWALFile = "wal.next"
	headerSize  = 8
)

// wal is the library's storage with a copy in one file of records. The first record has the
// snapshot, and each later one the hard state and entries of one Ready.
//
// A record is a checksum, a length and that many bytes of protocol buffers, each after its length.
// It survives whole or not at all, so a commit index never gets ahead of the entries or lags behind
// the one that came with them.
type wal struct {
	*raft.MemoryStorage
	env *squallhost.Env
}

// openWAL reads the files of an earlier life. The caller must call rewrite before it relies on the
// result or saves anything: after a kill or a failed sync, data can be readable but not durable.
func openWAL(env *squallhost.Env, files map[string][]byte) wal {
	w := wal{raft.NewMemoryStorage(), env}
	if _, found := files[nextWALFile]; found {
		env.Remove(nextWALFile)
	}
	// A bad record was never synced, so neither was anything after it.
	for data, first := files[walFile], true; len(data) >= headerSize; first = false {
		end := headerSize + int(binary.LittleEndian.Uint32(data[4:]))
		// The checksum covers the length, so that zeros are no valid record.
		if end > len(data) || crc32.ChecksumIEEE(data[4:end]) != binary.LittleEndian.Uint32(data) {
			break
		}
		w.replay(data[headerSize:end], first)
		data = data[end:]
	}
	return w
}

func (w wal) replay(record []byte, hasSnapshot bool) {
	var snapshot pb.Snapshot
	var state pb.HardState
	var entries []pb.Entry
	if hasSnapshot {
		must(snapshot.Unmarshal(takeField(&record)))
	}
	must(state.Unmarshal(takeField(&record)))
	for len(record) > 0 {
		var entry pb.Entry
		must(entry.Unmarshal(takeField(&record)))
		entries = append(entries, entry)
	}
	w.remember(snapshot, state, entries)
}

// remember changes only the memory. Each argument may be empty.
func (w wal) remember(snapshot pb.Snapshot, state pb.HardState, entries []pb.Entry) {
	if !raft.IsEmptySnap(snapshot) {
		must(w.ApplySnapshot(snapshot))
	}
	if !raft.IsEmptyHardState(state) {
		must(w.SetHardState(state))
	}
	must(w.Append(entries))
}

// save stores a Ready, durably if it has a snapshot or if sync is set. Otherwise it has no entries,
// and its commit index can wait for the next record.
func (w wal) save(ready *raft.Ready, sync bool) {
	w.remember(ready.Snapshot, ready.HardState, ready.Entries)
	if !raft.IsEmptySnap(ready.Snapshot) {
		w.rewrite()
	} else if sync {
		w.env.Write(walFile, encodeRecord(nil, w.hardState(), ready.Entries))
		w.env.Sync(walFile)
	}
}

// rewrite atomically and durably replaces the file with the snapshot and what follows it.
func (w wal) rewrite() {
	snapshot := checked(w.Snapshot())
	record := encodeRecord(&snapshot, w.hardState(), w.after(snapshot.Metadata.Index))
	w.env.Write(nextWALFile, record)
	w.env.Sync(nextWALFile)
	w.env.Rename(nextWALFile, walFile)
	w.env.SyncDirectory()
}

func (w wal) hardState() pb.HardState {
	state, _, err := w.InitialState()
	return checked(state, err)
}

// after returns the entries above index, which must not be compacted.
func (w wal) after(index uint64) []pb.Entry {
	last := checked(w.LastIndex())
	if index >= last {
		return nil
	}
	return checked(w.Entries(index+1, last+1, math.MaxUint64))
}

func encodeRecord(snapshot *pb.Snapshot, state pb.HardState, entries []pb.Entry) []byte {
	record := make([]byte, headerSize, 256)
	if snapshot != nil {
		record = appendField(record, checked(snapshot.Marshal()))
	}
	record = appendField(record, checked(state.Marshal()))
	for i := range entries {
		record = appendField(record, checked(entries[i].Marshal()))
	}
	binary.LittleEndian.PutUint32(record[4:], uint32(len(record)-headerSize))
	binary.LittleEndian.PutUint32(record, crc32.ChecksumIEEE(record[4:]))
	return record
}

func appendField[T string | []byte](out []byte, field T) []byte {
	return append(binary.AppendUvarint(out, uint64(len(field))), field...)
}

// takeField removes from data what appendField added, and returns it.
func takeField(data *[]byte) []byte {
	size, begin := binary.Uvarint(*data)
	end := begin + int(size)
	field := (*data)[begin:end]
	*data = (*data)[end:]
	return field
}
