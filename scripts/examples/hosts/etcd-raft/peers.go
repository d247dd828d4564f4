// The library's messages travel as protocol buffers. Their type and term are repeated for readers.

package main

import (
	"encoding/base64"

	"../squallhost"
	pb "go.etcd.io/etcd/raft/raftpb"
)

func (n *node) send(m *pb.Message) {
	n.env.Send(squallhost.Name(m.To), m.Type.String(), `,"term":%d,"pb":"%s"`,
		m.Term, base64.StdEncoding.EncodeToString(checked(m.Marshal())))
	if m.Type == pb.MsgSnap {
		n.watchTransfer(m.To)
	}
}

func (n *node) receive(message squallhost.Message) {
	var m pb.Message
	must(m.Unmarshal(checked(base64.StdEncoding.DecodeString(message.Body.Get("pb").Text()))))
	term := n.raft.BasicStatus().Term
	if m.Term > term {
		// A new leader could replace entries that were acknowledged but are not yet traced.
		n.drain()
	}
	// The only errors are for responses from nodes that are no longer members.
	_ = n.raft.Step(m)
	if m.Term >= term && (m.Type == pb.MsgApp || m.Type == pb.MsgHeartbeat || m.Type == pb.MsgSnap) {
		n.ticker.silent = 0
	}
}
