package main

import (
	"math"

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
	zeroSize        bool // Never leave both MaxSizePerMsg and MaxCommittedSizePerReady 0.
	unsavedVote     bool // Request votes only once the candidate's own vote is durable.
	singleRead      bool // A single voter accepts reads only once it has committed an entry of its term.
}

// workaround is a switch, and the minor versions of the library that need it.
type workaround struct {
	on           *bool
	since, fixed int
}

const unfixed = math.MaxInt

func (w *workarounds) switches() map[string]workaround {
	return map[string]workaround{
		"fix_auto_leave":       {&w.autoLeave, 4, 5},
		"fix_unsaved_snapshot": {&w.unsavedSnapshot, 4, 5},
		"fix_unapplied_change": {&w.unappliedChange, 4, 5},
		"fix_forwarded_twice":  {&w.forwardedTwice, 4, 5},
		"fix_single_voter":     {&w.singleVoter, 4, 6},
		"fix_window":           {&w.window, 4, 6},
		"fix_repeated_read":    {&w.repeatedRead, 4, 7},
		"fix_overtaken_change": {&w.overtakenChange, 4, unfixed},
		"fix_early_advance":    {&w.earlyAdvance, 4, unfixed},
		"fix_removed_leader":   {&w.removedLeader, 4, unfixed},
		"fix_new_member":       {&w.newMember, 4, unfixed},
		"fix_change_commit":    {&w.changeCommit, 4, unfixed},
		"fix_unsaved_vote":     {&w.unsavedVote, 6, unfixed},
		"fix_single_read":      {&w.singleRead, 6, unfixed},
		"fix_zero_size":        {&w.zeroSize, 6, unfixed},
	}
}

// offerWorkarounds adds the switches, whose value "auto" follows the setting `workarounds`. So half
// of the sampled runs can meet the known defects, and the others look past them. "auto" leaves out
// those that this version does not need, which would only hide a regression.
func offerWorkarounds() {
	choices["workarounds"], choices["obsolete_workarounds"] = []any{true, false}, []any{false}
	for name := range new(workarounds).switches() {
		choices[name] = []any{"auto"}
	}
	// Every application needs these two, so failures without them say nothing about the library.
	choices["fix_new_member"], choices["fix_change_commit"] = []any{true}, []any{true}
	// This defect ends a run at once.
	choices["fix_zero_size"] = []any{true, true, true, "auto"}
}

func readWorkarounds(settings squallhost.JSON) (w workarounds) {
	enabled, obsolete := settings.Get("workarounds").Bool(), settings.Get("obsolete_workarounds").Bool()
	switches := w.switches()
	settings.Each(func(name, value squallhost.JSON) bool {
		if each, known := switches[string(name)]; known {
			needed := each.since <= minorVersion && minorVersion < each.fixed
			*each.on = value.Bool() || value.Text() == "auto" && enabled && (needed || obsolete)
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
	if commit := n.commit(); n.fix.unappliedChange && commit > n.applied {
		// Unsaved entries may be changes too.
		return commit <= get(n.log.hardState().Commit) && !hasConfChange(n.log.between(n.applied, commit))
	}
	return true
}

// withholds tells whether a workaround treats a peer's message as lost.
func (n *node) withholds(m *pb.Message) bool {
	switch get(m.Type) {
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
		return n.fix.forwardedTwice && !n.leads() || n.mayReadStale() ||
			n.fix.repeatedRead && !n.reads.isNew(m.Entries[0].Data)
	}
	return false
}

// mayBeLeaving tells whether a leader may be about to apply its own removal. Its log must not grow
// then: the last other voter may need its vote, and could not get it with a shorter log.
func (n *node) mayBeLeaving() bool {
	return n.fix.removedLeader && n.leads() &&
		(!contains(n.members.Voters, n.id) || n.isNewLeader() && hasConfChange(n.log.after(n.applied)))
}

// mayReadStale tells whether the library would return a commit index from before a restart.
func (n *node) mayReadStale() bool {
	return n.fix.singleRead && len(n.members.Voters) == 1 && n.isNewLeader()
}

// resignIfRemoved restarts the library on a leader that is no longer a voter. It would otherwise
// keep its followers from electing another, and etcd stops such a server too.
func (n *node) resignIfRemoved() {
	if n.fix.removedLeader && !contains(n.members.Voters, n.id) && !contains(n.members.VotersOutgoing, n.id) &&
		n.leads() {
		n.startRaft()
	}
}
