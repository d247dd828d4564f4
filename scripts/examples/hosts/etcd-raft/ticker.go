package main

import (
	"time"

	"../squallhost"
)

// ticker turns the node's clock into the library's ticks. As in etcd, a tick is one heartbeat
// interval, and the library draws election timeouts between the shortest one and twice that.
//
// A follower sleeps through the ticks at which it cannot time out, and catches up when it wakes.
type ticker struct {
	interval      time.Duration
	electionTicks int
	next          time.Duration // The time of the next tick.
	silent        int           // At least the ticks since the library reset its election timer.
	planned       int           // The ticks until the deadline, which is the last of them.
}

func newTicker(env *squallhost.Env, start squallhost.Start) ticker {
	interval := time.Duration(start.HeartbeatMs) * time.Millisecond
	return ticker{
		interval:      interval,
		electionTicks: (start.ElectionMinMs + start.HeartbeatMs - 1) / start.HeartbeatMs,
		// Nodes that tick in phase would often split the vote.
		next: env.Now + 1 + time.Duration(env.Rand.Int63n(int64(interval))),
	}
}

// due returns the number of ticks to deliver. Like time.Ticker, it drops those that the node missed
// because it was paused or waited for its disk.
func (t *ticker) due(now time.Duration) int {
	if now < t.next {
		return 0
	}
	ticks := int((now-t.next)/t.interval) + 1
	t.next += time.Duration(ticks) * t.interval
	if ticks > t.planned {
		return t.planned
	}
	return ticks
}

// deadline returns the time of the first tick that may have an effect.
func (t *ticker) deadline(leads bool) time.Duration {
	t.planned = t.electionTicks - t.silent
	if leads || t.planned < 1 {
		t.planned = 1
	}
	return t.next + time.Duration(t.planned-1)*t.interval
}
