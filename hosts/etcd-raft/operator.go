// Messages from Squall: completions, stalls, and the requests of its operator.

package main

import (
	pb "go.etcd.io/etcd/raft/raftpb"
	"squallhost"
)

// operate may ignore a transfer or a change that is not possible now, because it is repeated.
func (n *node) operate(m squallhost.Message) {
	// The decisions below read the stored log and the applied membership.
	n.drain()
	switch m.Type {
	case "synced":
		if n.settings.AsyncWrites {
			n.threads.stage = saved
		} else {
			n.batch.stage = saved
		}
	case "stall":
		n.setStall(m.Stall())
	case "action":
		n.act(m.Body.Get("name").Text(), m.Body.Get("seed").Uint())
	case "transfer":
		if n.leads() {
			n.raft.TransferLeader(squallhost.ID(m.Body.Get("to").Text()))
		}
	case "change_members":
		if n.mayChange() {
			n.changeMembers(m.Changes())
		}
	}
}

func (n *node) setStall(s squallhost.Stall) {
	state := running
	if s.On {
		state = [...]stall{stopped, selective}[s.Seed&1]
	}
	if s.Part == "apply" {
		n.applyStall = state
	} else {
		n.storageStall = state
	}
}

var actions = []string{"snapshot", "compact", "campaign", "unreachable", "hand_over", "empty_change",
	"rejected_change", "empty_proposal"}

// act makes a call that is legal on any node at any time. The library may refuse it.
func (n *node) act(name string, seed uint64) {
	members := append(append([]uint64{n.id}, n.members.Voters...), n.members.Learners...)
	member := members[seed%uint64(len(members))]
	switch name {
	case "snapshot":
		n.snapshotWanted = true
	case "compact":
		n.compact(0)
	case "campaign":
		if n.mayCampaign() {
			_ = n.raft.Campaign()
		}
	case "unreachable":
		if member != n.id {
			n.raft.ReportUnreachable(member)
		}
	case "hand_over":
		n.raft.TransferLeader(member)
	case "forget_leader":
		if n.settings.ForgetLeader {
			must(n.raft.(leaderForgetter).ForgetLeader())
		}
	case "empty_change":
		if n.mayChange() {
			n.proposeChange(&pb.ConfChange{Type: put(pb.ConfChangeUpdateNode), NodeID: put(member)})
		}
	case "rejected_change":
		// It changes nothing, so a follower may forward it, and the network may duplicate it.
		if n.mayChange() || !n.leads() {
			n.proposeChange(&pb.ConfChange{Type: put(pb.ConfChangeRemoveNode), NodeID: put(member),
				Context: []byte(rejections[seed>>8&1])})
		}
	case "empty_proposal":
		if !n.mayBeLeaving() {
			_ = n.raft.Propose(nil)
		}
	}
}
