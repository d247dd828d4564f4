// Serving reads with ReadIndex.

package main

import (
	"fmt"
	"time"

	"go.etcd.io/etcd/raft"
	"squallhost"
)

type reads struct {
	waiting []read // Oldest first.
	last    serial // The context of the latest round.
	seen    map[serial]bool
}

type read struct {
	request        squallhost.Request
	key            string
	term           uint64
	forwarded      bool
	first, last    serial // The rounds that were begun for it.
	index          uint64 // What must be applied first; 0 until a quorum has confirmed a round.
	retry, expires time.Duration
}

func (n *node) serveRead(m squallhost.Message) {
	status := n.raft.BasicStatus()
	forwarded := status.RaftState != raft.StateLeader
	if forwarded && (!n.settings.FollowerReads || status.Lead == raft.None) || n.mayBeLeaving() || n.mayReadStale() {
		n.env.Respond(m.Request(), squallhost.Unavailable)
		return
	}
	n.reads.waiting = append(n.reads.waiting, read{request: m.Request(), key: string(m.Body.Get("key")),
		term: get(status.Term), forwarded: forwarded, expires: n.expiry()})
}

// requestReadIndex begins one round for all new reads, and repeats those that may have been lost.
func (n *node) requestReadIndex() {
	next, requested := n.reads.last+1, serial(0)
	for i := range n.reads.waiting {
		r := &n.reads.waiting[i]
		switch {
		case r.first == 0:
			r.first, r.last = next, next
		case !n.settings.RetryReads || r.index != 0 || n.env.Now < r.retry || n.env.Now > r.expires:
			continue
		case n.fix.repeatedRead:
			r.last = next
		}
		if r.retry = n.env.Now + 3*n.ticker.interval; r.last != requested {
			requested = r.last
			n.raft.ReadIndex(requested.bytes())
		}
	}
	if requested == next {
		n.reads.last = next
	}
}

// isNew tells whether a peer's request has this context for the first time.
func (r *reads) isNew(context []byte) bool {
	round := readSerial(context)
	known := r.seen[round]
	r.seen[round] = true
	return !known
}

func (n *node) confirmReads(states []raft.ReadState) {
	for _, state := range states {
		round := readSerial(state.RequestCtx)
		if round.origin() != n.id {
			panic(fmt.Sprintf("the library returns the result of a ReadIndex call of n%d", round.origin()))
		}
		for i := range n.reads.waiting {
			if r := &n.reads.waiting[i]; r.index == 0 && r.first <= round && round <= r.last {
				r.index = state.Index
			}
		}
	}
}

func (n *node) answerReads() {
	if len(n.reads.waiting) == 0 {
		return
	}
	waiting, status := n.reads.waiting[:0], n.raft.BasicStatus()
	for _, r := range n.reads.waiting {
		switch {
		case r.index != 0 && r.index <= n.applied:
			n.env.Respond(r.request, n.store.Read(r.key))
		case r.forwarded && r.expires < n.env.Now,
			// The library forgets its rounds when it stops leading.
			!r.forwarded && (status.RaftState != raft.StateLeader || r.term != get(status.Term)):
			n.env.Respond(r.request, squallhost.Unavailable)
		default:
			waiting = append(waiting, r)
		}
	}
	n.reads.waiting = waiting
}
