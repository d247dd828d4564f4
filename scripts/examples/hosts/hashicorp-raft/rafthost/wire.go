// Each RPC travels as one message, whose standard fields repeat its content for Squall's rules
// (docs/reference/messages.md). The library's bytes stay as they are.

package rafthost

import (
	"fmt"
	"hash/crc32"

	"github.com/hashicorp/raft"
	"squallhost"
	"squallhost/sim"
)

// rpcKind has the message type of a request, and the standard kinds of it and its response.
type rpcKind struct{ name, request, response string }

var (
	appendEntries   = &rpcKind{"AppendEntries", "append_request", "append_response"}
	heartbeat       = &rpcKind{"Heartbeat", "heartbeat", "heartbeat_response"}
	requestVote     = &rpcKind{"RequestVote", "vote_request", "vote_response"}
	requestPreVote  = &rpcKind{"RequestPreVote", "vote_request", "vote_response"}
	installSnapshot = &rpcKind{"InstallSnapshot", "snapshot", "snapshot_response"}
	timeoutNow      = &rpcKind{"TimeoutNow", "transfer", "other"}
	unknownRPC      = &rpcKind{"Unknown", "unknown", "unknown"}

	// By the first byte of a request.
	rpcKinds = []*rpcKind{appendEntries, requestVote, installSnapshot, timeoutNow, requestPreVote}
)

// harmless describes a message that the rules ignore.
const harmless = `,"raft":{"kind":"other"}`

// rpc has the fields of all requests and responses, and of an entry.
type rpc struct {
	kind              *rpcKind
	term, commit      uint64
	log               squallhost.Position
	entries           packed
	count             int // Of the entries.
	data              []byte
	granted, transfer bool
	failures          int // Of the receiver's log store, before this request.
}

func decodeFields(fields packed) (r rpc) {
	fields.eachField(func(name []byte, value packed) {
		switch string(name) {
		case "Term":
			r.term = value.number()
		case "LeaderCommitIndex":
			r.commit = value.number()
		case "PrevLogEntry", "LastLogIndex":
			r.log.Index = value.number()
		case "PrevLogTerm", "LastLogTerm":
			r.log.Term = value.number()
		case "Entries":
			r.entries = value
			_, _, r.count = value.shape()
		case "Data":
			r.data = value.bytes()
		case "Success", "Granted":
			r.granted = value.isTrue()
		case "LeadershipTransfer":
			r.transfer = value.isTrue()
		}
	})
	return r
}

func decodeRequest(data []byte) rpc {
	r := decodeFields(data[1:])
	r.kind = unknownRPC
	if int(data[0]) < len(rpcKinds) {
		r.kind = rpcKinds[data[0]]
	}
	if r.kind == appendEntries && r.log.Index == 0 && r.count == 0 && r.commit == 0 {
		r.kind = heartbeat
	}
	return r
}

// wire is one end of a connection. The dialer sends requests, and its peer responds in order.
type wire struct {
	*sim.Conn
	node       *node
	partial    packed // The written part of an RPC.
	token      uint64 // Of the last RPC that this end sent.
	unanswered []rpc
	streaming  bool // The rest of the dialer's data is a snapshot.
}

func newWire(n *node, conn *sim.Conn) *wire {
	w := &wire{Conn: conn, node: n, token: uint64(crc32.ChecksumIEEE([]byte(conn.ID))) << 16}
	conn.State = w
	return w
}

// Write waits for the end of an RPC, which the library's buffer may split. An RPC has two values:
// its type or its error, and then its fields.
func (w *wire) Write(data []byte) (int, error) {
	w.node.traceState()
	if w.Dialed && w.streaming {
		return w.Conn.Write(data)
	}
	w.partial = append(w.partial, data...)
	if w.partial.skip(2) == nil {
		return len(data), nil
	}
	if w.Dialed && w.node.settings.FixDeposed && w.isOutdated(decodeRequest(w.partial)) {
		return 0, raft.ErrLeadershipLost
	}
	_, err := w.Conn.Write(w.partial)
	w.partial = w.partial[:0]
	return len(data), err
}

// isOutdated recognizes replication that has outlived its leader's term. It would send a later log
// and commit index under that term.
func (w *wire) isOutdated(r rpc) bool {
	return (r.kind == appendEntries || r.kind == installSnapshot) && r.term < w.node.votes.term()
}

func observe(conn *sim.Conn, data []byte) {
	if w := conn.State.(*wire); !w.Dialed && !w.streaming {
		request := decodeRequest(data)
		request.failures = w.node.logs.failures
		w.unanswered, w.streaming = append(w.unanswered, request), request.kind == installSnapshot
	}
}

func label(conn *sim.Conn, data []byte) (kind, members string) {
	w := conn.State.(*wire)
	if w.Dialed && w.streaming {
		return "SnapshotData", harmless
	}
	w.token++
	if w.Dialed {
		return w.labelRequest(decodeRequest(data))
	}
	if len(w.unanswered) == 0 {
		return unknownRPC.name, ""
	}
	request := w.unanswered[0]
	w.unanswered = w.unanswered[1:]
	return w.labelResponse(request, decodeFields(packed(data).skip(1)))
}

func (w *wire) commonFields(kind string, term uint64) []byte {
	return fmt.Appendf(make([]byte, 0, 192), `,"raft":{"kind":"%s","term":%d,"token":%d`, kind, term, w.token)
}

func (w *wire) labelRequest(r rpc) (kind, members string) {
	out := w.commonFields(r.kind.request, r.term)
	if r.kind != heartbeat && r.kind != timeoutNow {
		out = fmt.Appendf(out, `,"log_index":%d,"log_term":%d`, r.log.Index, r.log.Term)
	}
	switch r.kind {
	case requestVote, requestPreVote:
		out = fmt.Appendf(out, `,"pre_vote":%t,"transfer":%t`, r.kind == requestPreVote, r.transfer)
	case installSnapshot:
		w.streaming = true
	case appendEntries:
		out = fmt.Appendf(out, `,"commit":%d,"entries":[`, r.commit)
		separator := ""
		r.entries.eachElement(func(fields packed) {
			entry := decodeFields(fields)
			out = fmt.Appendf(out, `%s{"term":%d,"data":%d}`, separator, entry.term, crc32.ChecksumIEEE(entry.data))
			separator = ","
		})
		out = append(out, ']')
	}
	return r.kind.name, string(append(out, '}'))
}

func (w *wire) labelResponse(request, r rpc) (kind, members string) {
	// Squall does not know of the store's failure, and would take this for a rejection of the position.
	if (request.count > 0 || w.node.settings.ReadErrors && request.kind == appendEntries) && !r.granted &&
		request.failures != w.node.logs.failures {
		return request.kind.name + "Response", harmless
	}
	out := w.commonFields(request.kind.response, r.term)
	if r.granted {
		out = append(out, `,"granted":true`...)
	}
	switch {
	case request.kind == requestPreVote:
		out = append(out, `,"pre_vote":true`...)
	case request.kind != requestVote && r.granted:
		w.node.traced.leader, w.node.traced.leaderTerm = squallhost.ID(w.Peer), request.term
		if request.kind != heartbeat {
			out = fmt.Appendf(out, `,"index":%d`, request.log.Index+uint64(request.count))
		}
	}
	return request.kind.name + "Response", string(append(out, '}'))
}
