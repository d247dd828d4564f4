// Throughput of etcd's raft library with three in-memory nodes in one process. Prints commands per second of wall time.
//
//	etcd_raft_bench core|threads CLIENTS SECONDS COMMAND-BYTES
//
// "core" drives three RawNodes on one goroutine, as core_bench does. "threads" runs three raft.Nodes, as
// api_node_bench does. A command is one entry and is done when the leader has applied it. Its client then proposes the
// next one at once, without a goroutine of its own.
//
// The library is used in its fastest way: all waiting commands share one MsgProp, messages are sent before the log is
// written and are not serialized, and the garbage collector runs rarely.
package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"os"
	"runtime/debug"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const (
	leaderID           = 1
	entriesPerSnapshot = 10000
	tickInterval       = 50 * time.Millisecond
)

var voters = pb.ConfState{Voters: []uint64{1, 2, 3}}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// replica is a log and an application that adds up the first byte of each command.
type replica struct {
	log           *raft.MemoryStorage
	snapshot, sum uint64
}

func newReplica(id int) (*replica, *raft.Config) {
	r := &replica{log: raft.NewMemoryStorage(), snapshot: 1}
	check(r.log.ApplySnapshot(pb.Snapshot{Metadata: pb.SnapshotMetadata{Index: 1, Term: 1, ConfState: voters}}))
	return r, &raft.Config{
		ID: uint64(id), HeartbeatTick: 1, ElectionTick: 100, Storage: r.log, Applied: 1,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
}

// handle stores and applies. It returns the number of applied commands, and whether a term's first entry was applied.
// It passes each applied command to onApplied, unless that is nil.
func (r *replica) handle(ready *raft.Ready, onApplied func([]byte)) (commands int, elected bool) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		check(r.log.ApplySnapshot(ready.Snapshot))
		r.snapshot = ready.Snapshot.Metadata.Index
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		check(r.log.SetHardState(ready.HardState))
	}
	check(r.log.Append(ready.Entries))
	applied := r.snapshot
	for i := range ready.CommittedEntries {
		entry := &ready.CommittedEntries[i]
		applied = entry.Index
		if len(entry.Data) == 0 {
			elected = true
		} else {
			r.sum += uint64(entry.Data[0])
			commands++
			if onApplied != nil {
				onApplied(entry.Data)
			}
		}
	}
	if applied >= r.snapshot+entriesPerSnapshot {
		_, err := r.log.CreateSnapshot(applied, &voters, strconv.AppendUint(nil, r.sum, 10))
		check(err)
		// Entries since the previous snapshot stay, so that a slow follower needs no snapshot.
		if err := r.log.Compact(r.snapshot); err != raft.ErrCompacted {
			check(err)
		}
		r.snapshot = applied
	}
	return commands, elected
}

var command []byte

func proposal(commands int) pb.Message {
	entries := make([]pb.Entry, commands)
	for i := range entries {
		entries[i].Data = command
	}
	return pb.Message{Type: pb.MsgProp, From: leaderID, Entries: entries}
}

func measureCore(clients int, duration time.Duration) float64 {
	var replicas [3]*replica
	var nodes [3]*raft.RawNode
	for i := range nodes {
		var config *raft.Config
		var err error
		replicas[i], config = newReplica(i + 1)
		nodes[i], err = raft.NewRawNode(config)
		check(err)
	}
	leader := nodes[leaderID-1]
	check(leader.Campaign())
	var network []pb.Message
	done, idle := 0, 0
	begin := time.Now()
	for round := 0; round%100 != 0 || time.Since(begin) < duration; round++ {
		if idle > 0 {
			check(leader.Step(proposal(idle)))
			idle = 0
		}
		for i, node := range nodes {
			if !node.HasReady() {
				continue
			}
			ready := node.Ready()
			commands, elected := replicas[i].handle(&ready, nil)
			network = append(network, ready.Messages...)
			node.Advance(ready)
			if node == leader {
				done += commands
				if idle = commands; elected {
					idle = clients
				}
			}
		}
		for i := range network {
			check(nodes[network[i].To-1].Step(network[i]))
		}
		network = network[:0]
	}
	return float64(done) / time.Since(begin).Seconds()
}

// requests adds what api::Node includes and raft.Node leaves to its user: any goroutine may propose, and each command
// has its own callback. As in etcd's server, an id in the entry identifies the request.
type requests struct {
	lock    sync.Mutex
	lastID  uint64
	waiting map[uint64]func()
	queue   []pb.Entry
}

func (r *requests) propose(command []byte, done func()) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.lastID++
	r.waiting[r.lastID] = done
	data := append(make([]byte, 0, len(command)+8), command...)
	r.queue = append(r.queue, pb.Entry{Data: binary.LittleEndian.AppendUint64(data, r.lastID)})
}

func (r *requests) complete(data []byte) {
	id := binary.LittleEndian.Uint64(data[len(data)-8:])
	r.lock.Lock()
	done := r.waiting[id]
	delete(r.waiting, id)
	r.lock.Unlock()
	done()
}

// flush proposes all queued commands in one message.
func (r *requests) flush(node raft.Node) {
	r.lock.Lock()
	entries := r.queue
	r.queue = make([]pb.Entry, 0, len(entries))
	r.lock.Unlock()
	if len(entries) > 0 {
		check(node.Step(context.Background(), pb.Message{Type: pb.MsgProp, Entries: entries}))
	}
}

// serve handles the output of one node until the process ends.
func serve(id int, r *replica, nodes *[3]raft.Node, clients int, done *atomic.Int64) {
	node := nodes[id-1]
	// Step only hands the message to the receiver's goroutine, which never blocks, so no queue is needed.
	send := func(messages []pb.Message) {
		for i := range messages {
			check(nodes[messages[i].To-1].Step(context.Background(), messages[i]))
			if messages[i].Type == pb.MsgSnap {
				node.ReportSnapshot(messages[i].To, raft.SnapshotFinish)
			}
		}
	}
	open := requests{waiting: map[uint64]func(){}}
	var next func()
	next = func() {
		done.Add(1)
		open.propose(command, next)
	}
	for ready := range node.Ready() {
		if id != leaderID {
			r.handle(&ready, nil)
			send(ready.Messages)
			node.Advance()
			continue
		}
		send(ready.Messages)
		if _, elected := r.handle(&ready, open.complete); elected {
			for i := 0; i < clients; i++ {
				open.propose(command, next)
			}
		}
		open.flush(node)
		node.Advance()
	}
}

func measureThreads(clients int, duration time.Duration) float64 {
	var replicas [3]*replica
	var nodes [3]raft.Node
	for i := range nodes {
		var config *raft.Config
		replicas[i], config = newReplica(i + 1)
		nodes[i] = raft.RestartNode(config)
	}
	var done atomic.Int64
	for i := range nodes {
		go serve(i+1, replicas[i], &nodes, clients, &done)
	}
	go func() {
		for range time.Tick(tickInterval) {
			for _, node := range nodes {
				node.Tick()
			}
		}
	}()
	check(nodes[leaderID-1].Campaign(context.Background()))
	begin := time.Now()
	time.Sleep(duration)
	if nodes[leaderID-1].Status().Lead != leaderID {
		log.Fatal("the leader changed during the measurement")
	}
	return float64(done.Load()) / time.Since(begin).Seconds()
}

func main() {
	modes := map[string]func(int, time.Duration) float64{"core": measureCore, "threads": measureThreads}
	if len(os.Args) != 5 || modes[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "etcd_raft_bench core|threads CLIENTS SECONDS COMMAND-BYTES")
		os.Exit(64)
	}
	clients, err := strconv.Atoi(os.Args[2])
	check(err)
	seconds, err := strconv.Atoi(os.Args[3])
	check(err)
	size, err := strconv.Atoi(os.Args[4])
	check(err)
	command = bytes.Repeat([]byte("1"), size)
	debug.SetGCPercent(800)
	fmt.Printf("%.0f\n", modes[os.Args[1]](clients, time.Duration(seconds)*time.Second))
}
