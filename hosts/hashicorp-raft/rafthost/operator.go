// Membership changes, transfers and the other calls of an operator. Squall repeats a request until it
// is done, so errors need no handling.

package rafthost

import (
	"math/rand"
	"reflect"
	"slices"

	"github.com/hashicorp/raft"
	"squallhost"
)

// actions are legal on any node at any time.
var actions = map[string]func(*node, *instance){
	"snapshot":      func(_ *node, r *instance) { r.Snapshot() },
	"export":        func(_ *node, r *instance) { export(r.Snapshot()) },
	"barrier":       func(n *node, r *instance) { r.Barrier(n.enqueueLimit()) },
	"verify":        func(_ *node, r *instance) { r.VerifyLeader() },
	"step-down":     (*node).stepDown,
	"stats":         func(_ *node, r *instance) { r.Stats() },
	"close-streams": func(_ *node, r *instance) { r.transport.CloseStreams() },
	"fail-append":   func(n *node, _ *instance) { n.logs.failNext = n.settings.StoreErrors },
	"fail-snapshot": func(n *node, _ *instance) { n.snapshots.failNext = n.settings.StoreErrors },
	"fail-delete":   func(n *node, _ *instance) { n.logs.failDeletion = n.settings.StoreErrors },
	"fail-vote":     func(n *node, _ *instance) { n.votes.failNext = n.settings.StoreErrors },
	"fail-close":    func(n *node, _ *instance) { n.snapshots.failClose = n.settings.StoreErrors },
	"fail-read":     func(n *node, _ *instance) { n.arm(n.settings.ReadErrors, storeCalls) },
	"fail-machine":  func(n *node, _ *instance) { n.arm(n.settings.MachineErrors, machineCalls) },
	"move":          (*node).move,
	"restore":       (*node).restoreBackup,
	"restart":       (*node).restart,
	"recover":       func(n *node, r *instance) { r.recovers = true; n.restart(r) },
	"reload":        (*node).reload,
}

func actionNames() (names []string) {
	_, reloads := reflect.TypeOf(new(raft.Raft)).MethodByName("ReloadableConfig")
	for name := range actions {
		if name != "reload" || reloads {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func (n *node) operate(r *instance, m squallhost.Message) {
	switch m.Type {
	case "action":
		// A plan from another version of the library may name an action that this one lacks.
		if name := m.Body.Get("name").Text(); slices.Contains(actionNames(), name) {
			actions[name](n, r)
		}
	case "transfer":
		to := m.Body.Get("to").Text()
		if voters, _ := split(r.latest.Servers); !n.settings.FixTarget || slices.Contains(voters, squallhost.ID(to)) {
			r.LeadershipTransferToServer(raft.ServerID(to), n.address(to))
		}
	case "change_members":
		if r.changing > 0 {
			return
		}
		changes := m.Changes()
		if n.settings.Changes == "serial" {
			changes = changes[:min(1, len(changes))]
		}
		r.changing = len(changes)
		for _, change := range changes {
			go n.changeMember(r, change)
		}
	}
}

// recoverCluster replaces the log of a stopped instance by a snapshot. The library implicitly commits
// all entries, and gives the members the index 1, so the host calls it only if both are true already.
// No entry remains, which other runs would not expect.
func (n *node) recoverCluster(r *instance) {
	if n.settings.TrailingLogs > 0 || *r.latestIndex != 1 || n.traced.applied < n.logs.last {
		return
	}
	fsm := &machine{node: n, own: n.application.NewMachine(n.Node)}
	err := raft.RecoverCluster(n.config(), fsm, n.logs, n.votes, n.snapshots, r.transport, *r.latest)
	if !n.settings.StoreErrors {
		n.expectFailure(err)
	}
}

// stepDown lets the library choose a successor.
func (n *node) stepDown(r *instance) {
	if _, learners := split(r.latest.Servers); !n.settings.FixTarget || len(learners) == 0 {
		r.LeadershipTransfer()
	}
}

func (n *node) changeMember(r *instance, change squallhost.Change) {
	id, address, limit := raft.ServerID(change.Node), n.address(change.Node), n.enqueueLimit()
	var previous uint64
	if n.settings.Changes == "conditional" {
		previous = *r.latestIndex
	}
	servers := r.latest.Servers
	member := slices.ContainsFunc(servers, func(s raft.Server) bool { return s.ID == id })
	var future raft.Future
	switch {
	case change.To == "none":
		future = r.RemoveServer(id, previous, limit)
	case change.To == "learner" && member:
		future = r.DemoteVoter(id, previous, limit)
	case change.To == "learner" || (!member && n.settings.ViaNonvoter):
		future = r.AddNonvoter(id, address, previous, limit)
	default:
		future = r.AddVoter(id, address, previous, limit)
	}
	_ = future.Error()
	r.changing--
}

// move gives a member another address. Older protocols identify a member by its address, so there
// the deprecated calls repeat the configuration instead.
func (n *node) move(r *instance) {
	if !n.settings.Moves || len(r.latest.Servers) == 0 || r.changing > 0 {
		return
	}
	member, add := r.latest.Servers[rand.Intn(len(r.latest.Servers))], r.AddNonvoter
	// For a voter, AddNonvoter too changes only the address.
	if member.Suffrage == raft.Voter && rand.Intn(2) == 0 {
		add = r.AddVoter
	}
	r.changing++
	if n.settings.ProtocolVersion < 3 {
		_ = r.AddPeer(member.Address).Error()
		_ = r.RemovePeer("n99").Error()
	} else {
		_ = add(member.ID, withPort(string(member.ID), rand.Intn(100)), *r.latestIndex, n.enqueueLimit()).Error()
	}
	r.changing--
}

// reload changes options of the running library, within the timing that the host has declared.
func (n *node) reload(r *instance) {
	library := reflect.ValueOf(r.Raft)
	old := library.MethodByName("ReloadableConfig").Call(nil)[0]
	config := reflect.New(old.Type())
	config.Elem().Set(old)
	setOption(config.Interface(), "TrailingLogs", n.settings.TrailingLogs+uint64(rand.Intn(3)))
	setOption(config.Interface(), "SnapshotThreshold", 1+n.Start.SnapshotInterval>>rand.Intn(4))
	heartbeat := timeout + milliseconds(rand.Intn(20))
	election := heartbeat
	if n.settings.UnequalTimeouts {
		heartbeat, election = n.sampleTimeouts()
		setOption(config.Interface(), "SnapshotInterval", milliseconds(n.settings.SnapshotMs>>rand.Intn(3)))
	}
	setOption(config.Interface(), "HeartbeatTimeout", heartbeat)
	setOption(config.Interface(), "ElectionTimeout", election)
	err, _ := library.MethodByName("ReloadConfig").Call([]reflect.Value{config.Elem()})[0].Interface().(error)
	must(err)
}
