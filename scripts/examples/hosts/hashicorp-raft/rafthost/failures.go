// Transient errors of the stores' reads and of the state machine. A failed call changes nothing.

package rafthost

import (
	"errors"
	"runtime"
	"slices"
	"strings"
)

type call int

const (
	readEntry call = iota
	readBounds
	readVote
	listSnapshots
	openSnapshot
	createSnapshot
	takeSnapshot
	persistSnapshot
	restoreSnapshot
)

var (
	storeCalls   = []call{readEntry, readEntry, readBounds, readVote, listSnapshots, openSnapshot, createSnapshot}
	machineCalls = []call{takeSnapshot, persistSnapshot, restoreSnapshot, restoreSnapshot}
	errInjected  = errors.New("a transient failure")
)

func (n *node) arm(enabled bool, calls []call) {
	if enabled {
		n.armed[calls[n.Rand.Intn(len(calls))]] = true
	}
}

// fails tells whether this call fails. It waits for a later one where the library panics by design: if
// it cannot read an entry that it must apply, or cannot load the snapshot of Restore.
func (n *node) fails(c call) bool {
	if !n.armed[c] || c == readEntry && calledBy("processLogs", "liveBootstrap", "NewRaft") ||
		(c == openSnapshot || c == restoreSnapshot) && n.restoring != nil {
		return false
	}
	delete(n.armed, c)
	n.injected++
	return true
}

func unlessFailing[T any](n *node, c call, result T) (none T, _ error) {
	if n.fails(c) {
		return none, errInjected
	}
	return result, nil
}

// expectFailure makes an error a crash unless a failure explains it. Each failure explains one error.
func (n *node) expectFailure(err error) {
	if err != nil {
		if n.explained++; n.explained > n.injected {
			must(err)
		}
	}
}

func calledBy(functions ...string) bool {
	callers := make([]uintptr, 16)
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers)])
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if slices.Contains(functions, frame.Function[strings.LastIndexByte(frame.Function, '.')+1:]) {
			return true
		}
	}
	return false
}
