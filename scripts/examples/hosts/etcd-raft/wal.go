package main

import (
	"math"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"squallhost"
)

const walFile = "wal"

// wal is the library's storage with a copy in one file of records. The first record has the
// snapshot, and each later one the hard state and entries of one Ready.
//
// A record survives whole or not at all, so a commit index never gets ahead of the entries or lags
// behind the one that came with them.
type wal struct {
	*raft.MemoryStorage
	env  *squallhost.Env
	file *squallhost.Log
}

// openWAL reads the files of an earlier life. The caller must call rewrite before it relies on the
// result or saves anything: after a kill or a failed sync, data can be readable but not durable.
func openWAL(env *squallhost.Env, files map[string][]byte) wal {
	file, records := squallhost.RecoverLog(env, files, walFile)
	w := wal{raft.NewMemoryStorage(), env, file}
	for i, record := range records {
		w.replay(record, i == 0)
	}
	return w
}

func (w wal) replay(record []byte, hasSnapshot bool) {
	var snapshot pb.Snapshot
	var state pb.HardState
	var entries []pb.Entry
	if hasSnapshot {
		must(snapshot.Unmarshal(squallhost.TakeField(&record)))
	}
	must(state.Unmarshal(squallhost.TakeField(&record)))
	for len(record) > 0 {
		var entry pb.Entry
		must(entry.Unmarshal(squallhost.TakeField(&record)))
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
func (w wal) save(ready *raft.Ready, sync, async bool) stage {
	w.remember(ready.Snapshot, ready.HardState, ready.Entries)
	if !raft.IsEmptySnap(ready.Snapshot) {
		w.rewrite()
	} else if sync {
		w.file.Append(encodeRecord(nil, w.hardState(), ready.Entries))
		if async {
			w.env.SyncAsync(walFile, 1)
			return syncing
		}
		w.file.Sync()
	}
	return saved
}

// rewrite atomically and durably replaces the file with the snapshot and what follows it.
func (w wal) rewrite() {
	snapshot := checked(w.Snapshot())
	w.file.Replace(encodeRecord(&snapshot, w.hardState(), w.after(snapshot.Metadata.Index)))
}

func (w wal) hardState() pb.HardState {
	state, _, err := w.InitialState()
	return checked(state, err)
}

// after returns the entries above index, which must not be compacted.
func (w wal) after(index uint64) []pb.Entry { return w.between(index, math.MaxUint64) }

// between is like after, but ends at `last`.
func (w wal) between(index, last uint64) []pb.Entry {
	if stored := checked(w.LastIndex()); stored < last {
		last = stored
	}
	if index >= last {
		return nil
	}
	return checked(w.Entries(index+1, last+1, math.MaxUint64))
}

func encodeRecord(snapshot *pb.Snapshot, state pb.HardState, entries []pb.Entry) []byte {
	record := make([]byte, 0, 256)
	if snapshot != nil {
		record = squallhost.AppendField(record, checked(snapshot.Marshal()))
	}
	record = squallhost.AppendField(record, checked(state.Marshal()))
	for i := range entries {
		record = squallhost.AppendField(record, checked(entries[i].Marshal()))
	}
	return record
}
