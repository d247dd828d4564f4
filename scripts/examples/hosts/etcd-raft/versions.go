// What only some versions of the library have. The build script selects the files that differ.

package main

import (
	"reflect"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// minorVersion is 4 for 3.4. A checkout between two releases counts as the one whose API it has.
var minorVersion = func() int {
	switch path := reflect.TypeOf(raft.Config{}).PkgPath(); {
	case pointerFields:
		return 7
	case option(&raft.Config{}, "StepDownOnRemoval").IsValid():
		return 6
	case path[len(path)-len("/v3"):] == "/v3":
		return 5
	}
	return 4
}()

// option returns a field that only newer versions of the library have.
func option(config *raft.Config, name string) reflect.Value {
	return reflect.ValueOf(config).Elem().FieldByName(name)
}

// setOption does nothing if the library lacks the option.
func setOption(config *raft.Config, name string, value any) {
	if field := option(config, name); field.IsValid() {
		field.Set(reflect.ValueOf(value))
	}
}

type leaderForgetter interface{ ForgetLeader() error }

// offerNewerOptions samples the features of 3.6, if the library has them.
func offerNewerOptions() {
	offer := func(name, setting string, values ...any) {
		if option(&raft.Config{}, name).IsValid() {
			choices[setting] = values
		}
	}
	offer("MaxInflightBytes", "max_inflight_bytes", 0, 0, 256, 4096)
	offer("StepDownOnRemoval", "step_down_on_removal", false, true)
	offer("AsyncStorageWrites", "async_writes", false, true)
	offer("DisableConfChangeValidation", "trust_changes", false, false, true)
	if _, forgets := any(&raft.RawNode{}).(leaderForgetter); forgets {
		choices["forget_leader"] = []any{false, false, true}
		actions = append(actions, "forget_leader")
		stickiness["forget_leader"] = false
	}
}

// responsesOf returns what a storage thread must deliver after it has handled the message.
func responsesOf(m *pb.Message) []pbMessage {
	return reflect.ValueOf(m).Elem().FieldByName("Responses").Interface().([]pbMessage)
}

// hardStateOf returns the hard state of a MsgStorageAppend, which is empty if it has not changed.
func hardStateOf(m *pb.Message) pbHardState {
	state := &pb.HardState{Term: m.Term, Commit: m.Commit}
	reflect.ValueOf(&state.Vote).Elem().Set(reflect.ValueOf(m).Elem().FieldByName("Vote"))
	return held(state)
}

// snapshotOf returns the snapshot of a message. Since 3.6, that is a pointer, and may be nil.
func snapshotOf(m *pb.Message) *pb.Snapshot {
	if pointer, newer := any(&m.Snapshot).(**pb.Snapshot); newer {
		return *pointer
	}
	return any(&m.Snapshot).(*pb.Snapshot)
}
