// Serving clients. Each request has its own goroutine.

package rafthost

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/hashicorp/raft"
	"squallhost"
)

func (n *node) serve(r *instance, m squallhost.Message) {
	var response squallhost.Response
	var err error
	var command []byte
	if m.Type != "read" || n.settings.Reads == "log" {
		command = r.machine.own.Command(m.Body)
	}
	switch {
	case n.settings.AskFirst && r.State() != raft.Leader:
		err = raft.ErrNotLeader
	case m.Type == "read" && command == nil:
		if err = n.confirmRead(r); err == nil {
			response = r.machine.own.Read(string(m.Body.Get("key")))
		}
	default:
		future := n.apply(r, command)
		if err = n.await(r, future); err == nil {
			response = r.machine.own.Response(m.Body, future.Response())
		} else if m.Type != "read" && !precedesAppend(err) {
			n.fail(m, indefinite, err)
			return
		}
	}
	if err != nil {
		n.fail(m, unavailable, err)
		return
	}
	n.Respond(m.Request(), response)
}

func (n *node) apply(r *instance, command []byte) raft.ApplyFuture {
	if n.settings.Extensions {
		return r.ApplyLog(raft.Log{Data: command, Extensions: extensionOf(command)}, n.enqueueLimit())
	}
	return r.Apply(command, n.enqueueLimit())
}

// extensionOf is empty for some commands, so that a reused buffer would show.
func extensionOf(command []byte) []byte {
	sum := crc32.ChecksumIEEE(command)
	return binary.LittleEndian.AppendUint32(nil, sum)[:sum%5]
}

// confirmRead returns nil once the state machine has all writes that finished before the call.
func (n *node) confirmRead(r *instance) error {
	term := *r.term
	if n.settings.Reads != "verify" || r.readyTerm != term {
		err := n.await(r, r.Barrier(n.enqueueLimit()))
		if err == nil {
			r.readyTerm = term
		}
		return err
	}
	// Only the leader acknowledges writes, and it has applied them by then. Consul reads this way.
	err := n.await(r, r.VerifyLeader())
	if err == nil && *r.term != term {
		return raft.ErrLeadershipLost
	}
	return err
}

// await waits for a future. The library abandons some of them when it shuts down.
func (n *node) await(r *instance, future raft.Future) error {
	if !n.settings.FixShutdown {
		return future.Error()
	}
	done := make(chan error, 1)
	go func() { done <- future.Error() }()
	select {
	case err := <-done:
		return err
	case <-r.stopped:
		return raft.ErrRaftShutdown
	}
}

func precedesAppend(err error) bool {
	return errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrEnqueueTimeout) ||
		errors.Is(err, raft.ErrLeadershipTransferInProgress)
}

// Maelstrom's error codes.
const (
	unavailable = 11 // The request never takes effect.
	indefinite  = 13
)

// fail quotes the library, so that reports show its reason.
func (n *node) fail(m squallhost.Message, code int, err error) {
	n.Reply(m.Request(), "error", fmt.Sprintf(`,"code":%d,"text":%q`, code, err))
}
