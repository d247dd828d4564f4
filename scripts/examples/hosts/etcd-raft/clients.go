// Serving clients: mutations go through the log, and reads use ReadIndex.

package main

import (
	"encoding/binary"

	"../squallhost"
	"go.etcd.io/etcd/raft"
)

// clients holds the requests that wait for a response, oldest first.
type clients struct {
	proposals []proposal
	reads     []read
	rounds    uint64 // The number of ReadIndex calls.
}

type proposal struct {
	request squallhost.Request
	term    uint64
}

type read struct {
	request squallhost.Request
	key     string
	term    uint64
	round   uint64 // The first ReadIndex call after its arrival.
	index   uint64 // What must be applied first; 0 until a quorum has confirmed the round.
}

func (n *node) reply(to squallhost.Request, r response) { n.env.Reply(to, r.kind, r.members) }

func (n *node) serve(m squallhost.Message) {
	c, request, term := &n.clients, m.Request(), n.raft.BasicStatus().Term
	switch {
	case !n.leads() || n.inheritedChangePending():
		n.reply(request, unavailable)
	case m.Type == "read":
		c.reads = append(c.reads, read{request, string(m.Body.Get("key")), term, c.rounds + 1, 0})
	case m.Type != "write" && m.Type != "cas" && m.Type != "append" && m.Type != "add":
		n.reply(request, unsupported)
	case n.raft.Propose(append([]byte(nil), m.Body...)) != nil:
		// Without forwarding, a dropped proposal has entered no log.
		n.reply(request, unavailable)
	default:
		c.proposals = append(c.proposals, proposal{request, term})
	}
}

// answerProposals is called for each applied entry, with an empty response if it was no command.
// Entries need no ids, because the commands of a term are its leader's proposals in order.
func (n *node) answerProposals(term uint64, r response) {
	c := &n.clients
	// Terms never decrease along the log, so these can no longer commit.
	for ; len(c.proposals) > 0 && c.proposals[0].term < term; c.proposals = c.proposals[1:] {
		n.reply(c.proposals[0].request, unavailable)
	}
	if len(c.proposals) > 0 && c.proposals[0].term == term && r != (response{}) {
		n.reply(c.proposals[0].request, r)
		c.proposals = c.proposals[1:]
	}
}

// requestReadIndex starts one round for all reads that have none.
func (n *node) requestReadIndex() {
	c := &n.clients
	if len(c.reads) > 0 && c.reads[len(c.reads)-1].round > c.rounds {
		c.rounds++
		n.raft.ReadIndex(binary.LittleEndian.AppendUint64(nil, c.rounds))
	}
}

func (c *clients) confirm(states []raft.ReadState) {
	for _, state := range states {
		round := binary.LittleEndian.Uint64(state.RequestCtx)
		for i := range c.reads {
			if c.reads[i].round == round {
				c.reads[i].index = state.Index
			}
		}
	}
}

func (n *node) answerReads() {
	waiting := n.clients.reads[:0]
	for _, r := range n.clients.reads {
		switch {
		case r.index != 0 && r.index <= n.applied:
			n.reply(r.request, n.store.read(r.key))
		case !n.leads() || r.term != n.raft.BasicStatus().Term:
			// The library forgets its rounds when it stops leading.
			n.reply(r.request, unavailable)
		default:
			waiting = append(waiting, r)
		}
	}
	n.clients.reads = waiting
}
