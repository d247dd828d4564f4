// Reflection lets one host serve many versions of the library, and read the private state that
// traces need. The host never writes that state.

package rafthost

import (
	"fmt"
	"reflect"
	"strings"
	"sync"

	"github.com/hashicorp/raft"
)

func hasOption(name string) bool {
	return reflect.ValueOf(raft.Config{}).FieldByName(name).IsValid() ||
		reflect.ValueOf(raft.NetworkTransportConfig{}).FieldByName(name).IsValid()
}

// setOption does nothing if this version lacks the option.
func setOption(config any, name string, value any) {
	if field := reflect.ValueOf(config).Elem().FieldByName(name); field.IsValid() {
		field.Set(reflect.ValueOf(value))
	}
}

// private points into a running library. Its getters would not do: they omit the match indices,
// switch goroutines, and wait for locks that a stalled goroutine may hold.
type private struct {
	state                       *raft.RaftState
	term, commit, applied       *uint64
	latest, committed           *raft.Configuration
	latestIndex, committedIndex *uint64
	goroutines                  *sync.WaitGroup

	commitment reflect.Value // A pointer, which is nil unless the node leads.
	tally      *tally
}

// tally is a leader's count of replicas in one term. Its commit index starts at 0.
type tally struct {
	address uintptr
	commit  *uint64
	matches *matches
}

type matches = map[raft.ServerID]uint64

func privateState(r *raft.Raft) private {
	root := reflect.ValueOf(r)
	return private{
		state:          pointer[raft.RaftState](root, "state"),
		term:           pointer[uint64](root, "currentTerm"),
		commit:         pointer[uint64](root, "commitIndex"),
		applied:        pointer[uint64](root, "lastApplied"),
		latest:         pointer[raft.Configuration](root, "configurations.latest"),
		committed:      pointer[raft.Configuration](root, "configurations.committed"),
		latestIndex:    pointer[uint64](root, "configurations.latestIndex"),
		committedIndex: pointer[uint64](root, "configurations.committedIndex"),
		goroutines:     pointer[sync.WaitGroup](root, "routinesGroup"),
		commitment:     field(root, "leaderState.commitment"),
	}
}

// currentTally returns nil outside the leader's loop.
func (p *private) currentTally() *tally {
	address := p.commitment.Pointer()
	if address == 0 {
		return nil
	}
	if p.tally == nil || p.tally.address != address {
		p.tally = &tally{address, pointer[uint64](p.commitment, "commitIndex"),
			pointer[matches](p.commitment, "matchIndexes")}
	}
	return p.tally
}

func field(value reflect.Value, path string) reflect.Value {
	for _, name := range strings.Split(path, ".") {
		if value = reflect.Indirect(value).FieldByName(name); !value.IsValid() {
			panic(fmt.Sprintf("the library has no field %s; adapt library.go of the host", path))
		}
	}
	return value
}

func pointer[T any](root reflect.Value, path string) *T {
	value := field(root, path)
	if value.Type().PkgPath() == "sync/atomic" {
		value = field(value, "v")
	}
	if value.Type() != reflect.TypeOf(new(T)).Elem() {
		panic(fmt.Sprintf("the library's field %s is a %s; adapt library.go of the host", path, value.Type()))
	}
	return (*T)(value.Addr().UnsafePointer())
}
