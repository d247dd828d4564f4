//go:build squall

// Package lab runs a solution of the Raft lab of MIT's course 6.5840, formerly 6.824. It uses
// reflection, because the solution's types differ by edition. hosts/mit-lab/build connects it.
package lab

import (
	"fmt"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"squallhost"
	"squallhost/sim"
)

// electionMs is the solution's longest election timeout. The build measures it, and links again.
var electionMs = "1000"

// protocol keeps the descriptor of the standard output open.
var protocol = os.Stdout

// A solution may print, or give os.Stdout to a logger, while its packages initialize. The build makes
// each of them import this one, so that it initializes first.
func init() {
	os.Stdout = os.Stderr
	runtime.KeepAlive(protocol)
}

// Inspects is set in the replay that explains a failure. It has one life of one node.
var Inspects = os.Getenv("SQUALL_INSPECT") != ""

var inspected *sim.Node

// Before precedes each assignment to one of Raft's variables, if Inspects is set.
// It returns nil if Make merely initializes the variable. Overwriting a restored value may be a bug.
func Before(value any) any {
	old := reflect.ValueOf(value)
	if inspected == nil || calledBy("Solution.start") && (inspected.Start.Life == 1 || !old.IsValid() || old.IsZero()) {
		return nil
	}
	return sim.Before(value, 1)
}

// calledBy tells whether this method of the package is on the stack.
func calledBy(method string) bool {
	var callers [32]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if frame.Function == "squallhost/lab."+method {
			return true
		}
	}
	return false
}

// Assigned follows it. For an element of a collection, it gets the index and the collection's size.
func Assigned(variable, name string, index any, size int, before, now any) {
	// The name of a channel or a flag may resemble that of an index, as applyCh does.
	value := sim.Plain(now)
	isIndex := value.CanInt() || value.CanUint() || value.Kind() == reflect.Slice
	if before == nil || strings.HasSuffix(variable, "_index") && !isIndex {
		return
	}
	// Reports omit appends, which mostly copy the leader's entries. Start creates one, which may be wrong.
	if variable == "log_end" && calledBy("(*service).handle") {
		variable = "log"
	}
	assignment := sim.Assignment{Variable: variable, Name: name, Old: before.(sim.Assignee), New: now}
	peers, peer := inspected.Start.Founders, reflect.ValueOf(index)
	if peer.CanInt() && size <= len(peers) && uint64(peer.Int()) < uint64(len(peers)) {
		assignment.Peer = peers[peer.Int()]
	}
	inspected.Assigned(assignment)
}

// Returning is deferred first in each RPC handler, so that its stack has the return statement.
func Returning() {
	if inspected != nil && inspected.Inspected {
		inspected.NotePoint()
	}
}

// WithoutSocket replaces http.ListenAndServe, with which solutions offer their profiles. A real socket
// would block the simulator. The argument keeps the solution's import in use.
func WithoutSocket(any) func(address string, handler any) error {
	return func(string, any) error { select {} }
}

// Solution is what the build has found out.
type Solution struct {
	Make          any // func(peers, me, persister, applyCh)
	MakePersister any // func() *Persister
	Name          string
	Packages      []string
	// AsksFirst: the service offers each snapshot to CondInstallSnapshot, as in 2021 and 2022.
	AsksFirst bool
	// MayRepeat: applyCh may deliver an entry again, as until 2021.
	MayRepeat bool
	// MayWrap: the persister may hold the service's snapshot in any form, as until 2021.
	MayWrap bool
}

// hasSnapshots is false in the edition of 2020, where each solution invented its own way to deliver them.
func (s Solution) hasSnapshots() bool {
	return s.snapshotGap() == ""
}

// snapshotGap names the first missing part of the course's interface for snapshots, if any.
func (s Solution) snapshotGap() string {
	create := reflect.TypeOf(s.Make)
	for _, name := range []string{"SnapshotValid", "Snapshot", "SnapshotIndex", "SnapshotTerm"} {
		wanted, _ := reflect.TypeOf(delivery{}).FieldByName(name)
		if field, found := create.In(3).Elem().FieldByName(name); !found || !field.Type.ConvertibleTo(wanted.Type) {
			return "ApplyMsg lacks " + name + " " + strings.Replace(wanted.Type.String(), "uint8", "byte", 1)
		}
	}
	if !create.Out(0).Implements(reflect.TypeOf((*interface{ Snapshot(int, []byte) })(nil)).Elem()) {
		return "Raft lacks the method Snapshot(int, []byte)"
	}
	return ""
}

// Peer is the part of a ClientEnd that carries its calls.
type Peer struct {
	node *sim.Node
	name string
}

// Call has the contract of ClientEnd.Call.
func (p *Peer) Call(method string, args, reply any) bool {
	return p.node.Call(p.name, method, args, reply)
}

type persister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

// Disk is the part of a Persister that makes its content durable. It is nil until that was restored.
type Disk struct {
	node *sim.Node
}

// Saving begins a method that changes the persister. Defer the function that it returns.
func (d *Disk) Saving(p persister) func() {
	if d == nil {
		return func() {}
	}
	d.node.Storage.Wait()
	return func() {
		d.node.Atomically(func() { d.node.Save(stateFile, p.ReadRaftState(), p.ReadSnapshot()) })
	}
}

const stateFile = "raft"

// restore returns the solution's own persister, with the content of the node's disk.
func (s Solution) restore(node *sim.Node) reflect.Value {
	p := reflect.ValueOf(s.MakePersister).Call(nil)[0]
	state, snapshot := node.Load(stateFile, 0), node.Load(stateFile, 1)
	switch saver := p.Interface().(type) {
	case interface{ Save([]byte, []byte) }:
		saver.Save(state, snapshot)
	case interface{ SaveStateAndSnapshot([]byte, []byte) }:
		saver.SaveStateAndSnapshot(state, snapshot)
	default:
		panic("fatal error: squall: the Persister has neither Save nor SaveStateAndSnapshot")
	}
	p.Elem().FieldByName("Squall").Set(reflect.ValueOf(&Disk{node}))
	return p
}

// dropEmpty turns empty slices into nil, as the course's encoding does. Solutions rely on that.
func dropEmpty(value reflect.Value) {
	switch value.Kind() {
	case reflect.Pointer:
		dropEmpty(value.Elem())
	case reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			dropEmpty(value.Field(i))
		}
	case reflect.Slice:
		if value.Len() == 0 && value.CanSet() {
			value.SetZero()
		}
	default:
	}
}

func (s Solution) start(node *sim.Node) sim.Handler {
	if Inspects {
		inspected = node
	}
	settings := squallhost.JSON(node.Start.Settings)
	node.CallTimeout = time.Duration(settings.Get("rpc_timeout_ms").Int()) * time.Millisecond
	// The course's Persister is in memory. With a sync for each save, a burst of retries might never end.
	node.SavesAtOnce = true
	node.Received = func(value any) { dropEmpty(reflect.ValueOf(value)) }
	create := reflect.ValueOf(s.Make)
	peers := reflect.MakeSlice(create.Type().In(0), 0, len(node.Start.Founders))
	for _, name := range node.Start.Founders {
		end := reflect.New(peers.Type().Elem().Elem())
		end.Elem().FieldByName("Squall").Set(reflect.ValueOf(&Peer{node, name}))
		peers = reflect.Append(peers, end)
	}
	stored := s.restore(node)
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, create.Type().In(3).Elem()), 0)
	service := newService(s, node, applyCh, stored.Interface().(persister).ReadSnapshot())
	me := reflect.ValueOf(int(squallhost.ID(node.Name)) - 1)
	service.attach(create.Call([]reflect.Value{peers, me, stored, applyCh})[0].Interface())
	node.MarkSaved() // Make has restored the variables.
	return service.handle
}

// Serve speaks the lock-step protocol until the input ends.
func Serve(solution Solution) {
	// The linker drops a package that has only types and constants.
	solution.Packages = slices.DeleteFunc(solution.Packages, func(name string) bool { return !runtime.SimHasFunction(name + ".") })
	timeout, err := strconv.Atoi(electionMs)
	if err == nil {
		err = sim.OwnGlobals(solution.Packages)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "mit-lab:", err)
		os.Exit(1)
	}
	if !solution.hasSnapshots() {
		solution.Name += " (without snapshots, because " + solution.snapshotGap() + ")"
	}
	sim.Serve(squallhost.Hello{
		Library:           solution.Name,
		ElectionTimeoutMs: timeout,
		Traces:            []string{"apply", "snapshot"},
		Faults:            []string{"partition", "packet", "pause", "clock", "kill"},
		Stalls:            []string{"apply"},
		Limits:            &squallhost.Limits{NodesMin: 3},
		// If a follower stores a repeated entry twice, the traces of applyCh show that.
		Variants: map[string]any{"entries_by_index": true},
		Settings: map[string][]any{"snapshot_every": {10, 3, 50, 0}, "rpc_timeout_ms": {1000, 300, 3000}},
	}, solution.Packages, solution.start)
}
