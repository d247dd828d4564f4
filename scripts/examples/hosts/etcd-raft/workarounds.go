package main

import (
	pb "go.etcd.io/etcd/raft/raftpb"
	"squallhost"
)

// workarounds shield the library from its known defects (docs/found.md).
type workarounds struct {
	autoLeave       bool // Leave joint configurations explicitly.
	unsavedSnapshot bool // Do not campaign while a received snapshot is unsaved.
	unappliedChange bool // Do not campaign while a committed change is unapplied.
	overtakenChange bool // Accept no snapshot while a change from a Ready is unapplied.
	earlyAdvance    bool // Apply a change before Advance.
	removedLeader   bool // Hand over before leaving, and restart a removed leader.
	repeatedRead    bool // Use the context of a read only once.
	forwardedTwice  bool // Do not forward a peer's read or transfer.
	singleVoter     bool // Sync committed entries before anything reveals them.
	window          bool // Do not rely on MaxInflightMsgs.
	newMember       bool // Take a snapshot after each change.
	changeCommit    bool // Sync the commit index before applying a change.
}

func (w *workarounds) switches() map[string]*bool {
	return map[string]*bool{
		"fix_auto_leave":       &w.autoLeave,
		"fix_unsaved_snapshot": &w.unsavedSnapshot,
		"fix_unapplied_change": &w.unappliedChange,
		"fix_overtaken_change": &w.overtakenChange,
		"fix_early_advance":    &w.earlyAdvance,
		"fix_removed_leader":   &w.removedLeader,
		"fix_repeated_read":    &w.repeatedRead,
		"fix_forwarded_twice":  &w.forwardedTwice,
		"fix_single_voter":     &w.singleVoter,
		"fix_window":           &w.window,
		"fix_new_member":       &w.newMember,
		"fix_change_commit":    &w.changeCommit,
	}
}

// offerWorkarounds adds the switches, whose value "auto" follows the setting `workarounds`. So half
// of the sampled runs can meet the known defects, and the others look past them.
func offerWorkarounds() {
	choices["workarounds"] = []any{true, false}
	for name := range new(workarounds).switches() {
		choices[name] = []any{"auto"}
	}
	// Every application needs these two, so failures without them say nothing about the library.
	choices["fix_new_member"], choices["fix_change_commit"] = []any{true}, []any{true}
}

func readWorkarounds(settings squallhost.JSON) (w workarounds) {
	all, switches := settings.Get("workarounds").Bool(), w.switches()
	settings.Each(func(name, value squallhost.JSON) bool {
		if on := switches[string(name)]; on != nil {
			*on = value.Bool() || all && value.Text() == "auto"
		}
		return true
	})
	return w
}

// mayCampaign tells whether the library may get input that can begin an election.
func (n *node) mayCampaign() bool {
	if n.leads() {
		return true
	}
	if n.fix.unsavedSnapshot && n.receivedSnapshot > n.applied {
		return false
	}
	if commit := n.raft.BasicStatus().Commit; n.fix.unappliedChange && commit > n.applied {
		// Unsaved entries may be changes too.
		return commit <= n.log.hardState().Commit && !hasConfChange(n.log.between(n.applied, commit))
	}
	return true
}

// withholds tells whether a workaround treats a peer's message as lost.
func (n *node) withholds(m *pb.Message) bool {
	switch m.Type {
	case pb.MsgTimeoutNow:
		// Without lag, the change is applied before the requests for votes leave.
		return n.lags() && !n.mayCampaign()
	case pb.MsgSnap:
		return n.fix.overtakenChange &&
			(hasConfChange(n.committed) || n.batch != nil && hasConfChange(n.batch.CommittedEntries))
	case pb.MsgProp:
		return n.mayBeLeaving()
	case pb.MsgTransferLeader:
		return n.fix.forwardedTwice && !n.leads()
	case pb.MsgReadIndex:
		return n.fix.forwardedTwice && !n.leads() || n.fix.repeatedRead && !n.reads.isNew(m.Entries[0].Data)
	}
	return false
}

// mayBeLeaving tells whether a leader may be about to apply its own removal. Its log must not grow
// then: the last other voter may need its vote, and could not get it with a shorter log.
func (n *node) mayBeLeaving() bool {
	return n.fix.removedLeader && n.leads() &&
		(!contains(n.members.Voters, n.id) || n.isNewLeader() && hasConfChange(n.log.after(n.applied)))
}

// resignIfRemoved restarts the library on a leader that is no longer a voter. It would otherwise
// keep its followers from electing another, and etcd stops such a server too.
func (n *node) resignIfRemoved() {
	if n.fix.removedLeader && !contains(n.members.Voters, n.id) && !contains(n.members.VotersOutgoing, n.id) &&
		n.leads() {
		n.startRaft()
	}
}
