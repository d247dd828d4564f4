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
	env     *squallhost.Env
	file    *squallhost.Log
	covered uint64 // The index of the snapshot.
}

// openWAL reads the files of an earlier life. The caller must call rewrite before it relies on the
// result or saves anything: after a kill or a failed sync, data can be readable but not durable.
func openWAL(env *squallhost.Env, files map[string][]byte) *wal {
	file, records := squallhost.RecoverLog(env, files, walFile)
	w := &wal{MemoryStorage: raft.NewMemoryStorage(), env: env, file: file}
	must(w.SetHardState(held(&pb.HardState{})))
	for i, record := range records {
		w.replay(record, i == 0)
	}
	// The apply thread can take a snapshot before the append thread has stored its commit index.
	if state := w.hardState(); get(state.Commit) < w.covered {
		must(w.SetHardState(held(&pb.HardState{Term: state.Term, Vote: state.Vote, Commit: put(w.covered)})))
	}
	return w
}

func (w *wal) replay(record []byte, hasSnapshot bool) {
	var snapshot pbSnapshot
	var entries []pbEntry
	if hasSnapshot {
		snapshot = held(unmarshal(squallhost.TakeField(&record), &pb.Snapshot{}))
	}
	state := held(unmarshal(squallhost.TakeField(&record), &pb.HardState{}))
	for len(record) > 0 {
		entries = append(entries, held(unmarshal(squallhost.TakeField(&record), &pb.Entry{})))
	}
	w.remember(snapshot, state, entries)
}

// remember changes only the memory. Each argument may be empty.
func (w *wal) remember(snapshot pbSnapshot, state pbHardState, entries []pbEntry) {
	if !raft.IsEmptySnap(snapshot) {
		must(w.ApplySnapshot(snapshot))
		w.covered = get(snapshot.Metadata.Index)
	}
	if !raft.IsEmptyHardState(state) {
		must(w.SetHardState(state))
	}
	must(w.Append(entries))
}

// save stores a Ready, durably if it has a snapshot or if sync is set. Otherwise it has no entries,
// and its commit index can wait for the next record.
func (w *wal) save(ready *raft.Ready, sync, async bool) stage {
	w.remember(ready.Snapshot, ready.HardState, ready.Entries)
	if !raft.IsEmptySnap(ready.Snapshot) {
		w.rewrite()
	} else if sync {
		w.record(ready.Entries)
		return w.sync(async)
	}
	return saved
}

// record appends the entries and the latest hard state to the file.
func (w *wal) record(entries []pbEntry) { w.file.Append(encodeRecord(nil, w.hardState(), entries)) }

func (w *wal) sync(async bool) stage {
	if async {
		w.env.SyncAsync(walFile, 1)
		return syncing
	}
	w.file.Sync()
	return saved
}

// rewrite atomically and durably replaces the file with the snapshot and what follows it.
func (w *wal) rewrite() {
	snapshot := checked(w.Snapshot())
	w.file.Replace(encodeRecord(ref(&snapshot), w.hardState(), w.after(w.covered)))
}

func (w *wal) hardState() pbHardState {
	state, _, err := w.InitialState()
	return checked(state, err)
}

// after returns the entries above index, which must not be compacted.
func (w *wal) after(index uint64) []pbEntry { return w.between(index, math.MaxUint64) }

// between is like after, but ends at `last`.
func (w *wal) between(index, last uint64) []pbEntry {
	if stored := checked(w.LastIndex()); stored < last {
		last = stored
	}
	if index >= last {
		return nil
	}
	return checked(w.Entries(index+1, last+1, math.MaxUint64))
}

func encodeRecord(snapshot *pb.Snapshot, state pbHardState, entries []pbEntry) []byte {
	record := make([]byte, 0, 256)
	if snapshot != nil {
		record = squallhost.AppendField(record, marshal(snapshot))
	}
	record = squallhost.AppendField(record, marshal(ref(&state)))
	for i := range entries {
		record = squallhost.AppendField(record, marshal(ref(&entries[i])))
	}
	return record
}
