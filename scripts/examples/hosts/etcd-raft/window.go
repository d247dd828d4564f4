package main

import (
	"fmt"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

// windowMargin allows for a window that the library has reset between two batches.
const windowMargin = 8

// watchWindows checks MaxInflightMsgs against the messages of each Ready. A follower's window has
// the last index of every append that was streamed to it, and neither acknowledged nor sent again.
func (n *node) watchWindows(messages []pbMessage) {
	if n.fix.window {
		return
	}
	for i := range messages {
		m := ref(&messages[i])
		if get(m.Type) != pb.MsgApp || len(m.Entries) == 0 {
			continue
		}
		window := n.windows[get(m.To)]
		if len(window) > 0 && window[len(window)-1] != get(m.Index) {
			window = window[:0]
		}
		if window = append(window, get(m.Index)+uint64(len(m.Entries))); len(window) > n.settings.MaxInflight {
			window = n.unacknowledged(get(m.To), window)
		}
		if len(window) > n.settings.MaxInflight+windowMargin {
			panic(fmt.Sprintf("the library has %d appends in flight to n%d, but MaxInflightMsgs is %d",
				len(window), get(m.To), n.settings.MaxInflight))
		}
		n.windows[get(m.To)] = window
	}
}

func (n *node) unacknowledged(follower uint64, window []uint64) (rest []uint64) {
	n.raft.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
		if id == follower && progress.State == tracker.StateReplicate {
			for rest = window; len(rest) > 0 && rest[0] <= progress.Match; {
				rest = rest[1:]
			}
		}
	})
	return rest
}
