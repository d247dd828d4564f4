// Membership changes.

package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
	"squallhost"
)

// transitions has the values of the setting `joint`, except for "off": one node at a time.
var transitions = map[string]pb.ConfChangeTransition{
	"auto":     pb.ConfChangeTransitionAuto,
	"implicit": pb.ConfChangeTransitionJointImplicit,
	"explicit": pb.ConfChangeTransitionJointExplicit,
}

func (n *node) mayChange() bool {
	return n.leads() && (!n.changePending() || n.settings.EagerChanges && !n.mayBeLeaving())
}

// changeMembers begins the changes that are possible, or the first of them.
func (n *node) changeMembers(changes []squallhost.Change) {
	progress := n.raft.Status().Progress
	var steps []pbConfChangeSingle
	leaves := false
	for _, c := range changes {
		id := squallhost.ID(c.Node)
		if kind, possible := n.nextChange(progress, id, c.To); id == n.id && c.To != "voter" &&
			(n.fix.removedLeader || !n.settings.SelfRemoval) {
			leaves = true
		} else if step := held(&pb.ConfChangeSingle{Type: put(kind), NodeID: put(id)}); possible &&
			n.keepsVoter(append(steps, step)) {
			steps = append(steps, step)
		}
	}
	switch transition, joint := transitions[n.settings.Joint]; {
	case len(steps) > 0 && joint:
		change := &pb.ConfChangeV2{Transition: put(transition), Changes: steps}
		if leavesItself, _ := change.EnterJoint(); leavesItself && n.fix.autoLeave {
			change.Transition = put(pb.ConfChangeTransitionJointExplicit)
		}
		n.proposeChange(change)
	case len(steps) > 0:
		n.proposeChange(&pb.ConfChange{Type: steps[0].Type, NodeID: steps[0].NodeID})
	case leaves:
		n.handOver(progress)
	}
}

// keepsVoter tells whether the steps leave a voter, which the application must ensure.
func (n *node) keepsVoter(steps []pbConfChangeSingle) bool {
	voters := len(n.members.Voters)
	for _, step := range steps {
		if get(step.Type) == pb.ConfChangeAddNode {
			voters++
		} else if contains(n.members.Voters, get(step.NodeID)) {
			voters--
		}
	}
	return voters > 0
}

// proposeChange ignores a refusal, because the change is requested again.
func (n *node) proposeChange(change pb.ConfChangeI) {
	times := 1
	// Each refused copy becomes an empty entry, so bursts must not follow each other.
	if n.settings.EagerChanges && !n.changeUnapplied() {
		times += n.env.Rand.Intn(8)
	}
	if times > 1 && n.settings.BatchProposals && n.settings.BatchMessages {
		kind, data, err := pb.MarshalConfChange(change)
		must(err)
		entries := make([]pbEntry, times)
		for i := range entries {
			entries[i] = held(&pb.Entry{Type: put(kind), Data: data})
		}
		n.proposedChange = n.proposeAll(entries) || n.proposedChange
		return
	}
	for ; times > 0; times-- {
		n.proposedChange = n.raft.ProposeConfChange(change) == nil || n.proposedChange
	}
}

// leaveJoint ends a joint configuration that the library does not leave by itself.
func (n *node) leaveJoint() {
	if len(n.members.VotersOutgoing) > 0 && !get(n.members.AutoLeave) && n.leads() && !n.changeUnapplied() {
		n.proposeChange(&pb.ConfChangeV2{})
	}
}

// handOver leaves the leader's own demotion or removal to a successor.
func (n *node) handOver(progress map[uint64]tracker.Progress) {
	successor := raft.None
	for _, id := range n.members.Voters {
		if id != n.id && progress[id].Match > progress[successor].Match {
			successor = id
		}
	}
	if successor != raft.None {
		n.raft.TransferLeader(successor)
	}
}

// nextChange returns the step that brings a node closer to the place `to`.
func (n *node) nextChange(progress map[uint64]tracker.Progress, id uint64, to string) (pb.ConfChangeType, bool) {
	known, member := progress[id]
	switch {
	case to == "none":
		return pb.ConfChangeRemoveNode, member
	case to == "voter" && n.settings.DirectVoters:
		return pb.ConfChangeAddNode, !member || known.IsLearner
	case to == "learner" || !member:
		return pb.ConfChangeAddLearnerNode, !known.IsLearner
	default:
		return pb.ConfChangeAddNode, known.IsLearner && known.Match >= n.applied
	}
}

// rejections are the contexts of changes that the state machine rejects, in the two legal ways.
var rejections = [...]string{"skip", "clear"}

func (n *node) applyConfChange(entry *pb.Entry) {
	var change pb.ConfChangeI
	if get(entry.Type) == pb.EntryConfChangeV2 {
		change = unmarshal(entry.Data, &pb.ConfChangeV2{})
	} else {
		change = unmarshal(entry.Data, &pb.ConfChange{})
	}
	switch string(change.AsV2().Context) {
	case "skip":
		return
	case "clear":
		// With trust_changes, it can reach a joint configuration, which admits no simple change.
		if n.settings.TrustChanges && len(n.members.VotersOutgoing) > 0 {
			return
		}
		change = &pb.ConfChange{Type: put(pb.ConfChangeRemoveNode), NodeID: put(raft.None)}
	}
	n.priorCommit = n.commit()
	n.members = held(n.raft.ApplyConfChange(change))
	// A new member rejects any snapshot whose membership lacks it.
	n.snapshotWanted = n.snapshotWanted || n.fix.newMember && n.sendsStoredSnapshots()
}

// changePending tells whether the membership may change without another request.
func (n *node) changePending() bool { return len(n.members.VotersOutgoing) > 0 || n.changeUnapplied() }

// changeUnapplied is true for a new leader too, because a predecessor's entry may still replace its own.
func (n *node) changeUnapplied() bool {
	return n.proposedChange || n.isNewLeader() || hasConfChange(n.log.after(n.applied)) ||
		n.batch != nil && hasConfChange(n.batch.Entries) || n.threads.writesChange()
}

func (n *node) isNewLeader() bool { return n.leads() && n.appliedTerm < n.term() }

func hasConfChange(entries []pbEntry) bool {
	for i := range entries {
		if get(entries[i].Type) != pb.EntryNormal {
			return true
		}
	}
	return false
}

func contains(ids []uint64, id uint64) bool {
	for _, each := range ids {
		if each == id {
			return true
		}
	}
	return false
}
