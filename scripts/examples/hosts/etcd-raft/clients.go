// Serving mutations, which go through the log.

package main

import (
	"encoding/binary"
	"time"

	pb "go.etcd.io/etcd/raft/raftpb"
	"squallhost"
)

// serial identifies a proposal or a round of reads in the whole cluster. Those of a node increase,
// also across restarts.
type serial uint64

const serialSize = 8

func firstSerial(id uint64, life int) serial { return serial(id<<40 | uint64(life)<<26) }
func (s serial) origin() uint64              { return uint64(s >> 40) }
func (s serial) bytes() []byte               { return binary.LittleEndian.AppendUint64(nil, uint64(s)) }

// readSerial returns 0 for no data.
func readSerial(data []byte) serial {
	if len(data) < serialSize {
		return 0
	}
	return serial(binary.LittleEndian.Uint64(data))
}

type proposals struct {
	last    serial
	entries []pbEntry  // Not yet proposed.
	fresh   []proposal // The clients of these entries.
	waiting []proposal // Oldest first.
}

type proposal struct {
	request squallhost.Request
	serial  serial
	term    uint64
	expires time.Duration
}

// expiry returns when to give up on a request that is forwarded now, and may get lost.
func (n *node) expiry() time.Duration {
	return n.env.Now + 4*time.Duration(n.ticker.electionTicks)*n.ticker.interval
}

func (n *node) serveMutation(m squallhost.Message) {
	if !squallhost.Mutates(m.Type) {
		n.env.Respond(m.Request(), squallhost.Unsupported)
		return
	}
	p := &n.proposals
	var command []byte
	if p.last++; n.settings.Forwarding {
		command = p.last.bytes()
	}
	p.entries = append(p.entries, held(&pb.Entry{Data: append(command, m.Body...)}))
	p.fresh = append(p.fresh, proposal{request: m.Request(), serial: p.last, expires: n.expiry()})
	if !n.settings.BatchProposals {
		n.propose()
	}
}

// propose submits the collected entries. The library has to refuse them if it cannot serve.
func (n *node) propose() {
	p := &n.proposals
	var accepted bool
	switch {
	case len(p.entries) == 0 || n.mayBeLeaving():
	case len(p.entries) == 1:
		accepted = n.raft.Propose(p.entries[0].Data) == nil
	default:
		accepted = n.proposeAll(append([]pbEntry(nil), p.entries...))
	}
	for _, each := range p.fresh {
		if each.term = n.term(); accepted {
			p.waiting = append(p.waiting, each)
		} else {
			n.env.Respond(each.request, squallhost.Unavailable)
		}
	}
	p.entries, p.fresh = p.entries[:0], p.fresh[:0]
}

// proposeAll tells whether the library accepts the entries in one message.
func (n *node) proposeAll(entries []pbEntry) bool {
	return n.raft.Step(held(&pb.Message{Type: put(pb.MsgProp), From: put(n.id), Entries: entries})) == nil
}

// answerProposals is called for each applied entry. Without forwarding, entries need no serials,
// because the commands of a term are its leader's proposals in order.
func (n *node) answerProposals(r result) {
	if n.settings.Forwarding && r.serial.origin() != n.id {
		return
	}
	for len(n.proposals.waiting) > 0 {
		oldest := n.proposals.waiting[0]
		wanted, reached := oldest.term, r.term
		if n.settings.Forwarding {
			wanted, reached = uint64(oldest.serial), uint64(r.serial)
		}
		if wanted == reached && r.response != (squallhost.Response{}) {
			n.answerOldest(r.response)
		}
		if wanted >= reached {
			return
		}
		// Neither terms nor executed serials ever decrease, so it can no longer take effect.
		n.answerOldest(squallhost.Unavailable)
	}
}

func (n *node) answerOldest(response squallhost.Response) {
	n.env.Respond(n.proposals.waiting[0].request, response)
	n.proposals.waiting = n.proposals.waiting[1:]
}

func (n *node) expireProposals() {
	for n.settings.Forwarding && len(n.proposals.waiting) > 0 && n.proposals.waiting[0].expires < n.env.Now {
		n.answerOldest(squallhost.Indefinite)
	}
}
