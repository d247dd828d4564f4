// The library's messages travel as protocol buffers. The standard fields repeat their content
// for Squall's rules (docs/reference/messages.md).

package main

import (
	"bytes"
	"hash/crc32"
	"strconv"

	pb "go.etcd.io/etcd/raft/raftpb"
	"squallhost"
)

// describe adds the members of the object `raft`, except for the term.
func describe(b *squallhost.Body, m *pb.Message) {
	switch get(m.Type) {
	case pb.MsgVote, pb.MsgPreVote:
		b.Text("kind", "vote_request").Bool("pre_vote", get(m.Type) == pb.MsgPreVote).
			Bool("transfer", len(m.Context) > 0).Uint("log_index", get(m.Index)).Uint("log_term", get(m.LogTerm))
	case pb.MsgVoteResp, pb.MsgPreVoteResp:
		b.Text("kind", "vote_response").Bool("pre_vote", get(m.Type) == pb.MsgPreVoteResp).
			Bool("granted", !get(m.Reject))
	case pb.MsgApp:
		b.Text("kind", "append_request").Uint("log_index", get(m.Index)).Uint("log_term", get(m.LogTerm)).
			Uint("commit", get(m.Commit)).Raw("entries", squallhost.Array(m.Entries, standardEntry))
	case pb.MsgAppResp:
		// A response without an index only tells a deposed leader the new term.
		if b.Text("kind", "append_response"); !get(m.Reject) && get(m.Index) != 0 {
			b.Bool("granted", true).Uint("index", get(m.Index))
		}
	case pb.MsgHeartbeat:
		b.Text("kind", "heartbeat").Uint("commit", get(m.Commit)).Uint("token", token(m.Context))
	case pb.MsgHeartbeatResp:
		b.Text("kind", "heartbeat_response").Bool("granted", true).Uint("token", token(m.Context))
	case pb.MsgReadIndex:
		b.Text("kind", "read_request").Uint("token", token(m.Entries[0].Data))
	case pb.MsgReadIndexResp:
		b.Text("kind", "read_response").Bool("granted", true).Uint("index", get(m.Index)).
			Uint("token", token(m.Entries[0].Data))
	case pb.MsgSnap:
		last := ref(&snapshotOf(m).Metadata)
		b.Text("kind", "snapshot").Uint("log_index", get(last.Index)).Uint("log_term", get(last.Term))
	case pb.MsgTimeoutNow:
		b.Text("kind", "transfer")
	default:
		b.Text("kind", "other")
	}
}

func standardEntry(out []byte, entry pbEntry) []byte {
	out = strconv.AppendUint(append(out, `{"term":`...), get(entry.Term), 10)
	out = strconv.AppendUint(append(out, `,"data":`...), uint64(crc32.ChecksumIEEE(entry.Data)), 10)
	return append(out, '}')
}

func token(context []byte) uint64 { return uint64(readSerial(context)) }

func (n *node) send(m *pb.Message) {
	// A deposed leader must not substitute a snapshot from a later term.
	if get(m.Type) == pb.MsgSnap && n.appliedTerm <= get(m.Term) {
		snapshot := snapshotOf(m)
		sent := n.sentSnapshot(held(snapshot))
		snapshot.Data, snapshot.Metadata = sent.Data, sent.Metadata
	}
	// Forwarded requests have no term.
	term := get(m.Term)
	if term == 0 {
		term = n.tracedRole.term
	}
	body := n.env.Body(squallhost.Name(get(m.To)), get(m.Type).String()).Uint("term", term)
	describe(body.Open("raft"), m)
	body.Uint("term", term).Close().Base64("pb", marshal(m)).Send()
	if get(m.Type) == pb.MsgSnap {
		n.watchTransfer(get(m.To))
	} else if n.settings.Unreachable > 0 && n.env.Rand.Intn(n.settings.Unreachable) == 0 {
		// A send that times out may still arrive.
		n.raft.ReportUnreachable(get(m.To))
	}
}

func (n *node) receive(message squallhost.Message) {
	// `pb` is the last member, and base64 has no colon.
	last := message.Body[bytes.LastIndexByte(message.Body, ':')+1 : len(message.Body)-1]
	m := unmarshal(last.Base64(), &pb.Message{})
	term := n.term()
	if get(m.Term) > term && !n.settings.BatchMessages {
		n.drain()
	}
	if n.withholds(m) {
		return
	}
	// The only errors are for dropped proposals, and responses from nodes that are no longer members.
	_ = n.raft.Step(held(m))
	if get(m.Type) == pb.MsgSnap {
		n.receivedSnapshot = n.commit()
	}
	kind := get(m.Type)
	if get(m.Term) >= term && (kind == pb.MsgApp || kind == pb.MsgHeartbeat || kind == pb.MsgSnap) {
		n.ticker.silent = 0
	}
}
