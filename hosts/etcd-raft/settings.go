package main

import (
	"encoding/json"
	"fmt"

	"squallhost"
)

// settings choose among the library's options and the legal ways to call it.
type settings struct {
	PreVote           any    `json:"pre_vote"` // A Boolean, or "mixed" as in a rolling upgrade.
	CheckQuorum       bool   `json:"check_quorum"`
	HeartbeatTicks    int    `json:"heartbeat_ticks"`
	MaxInflight       int    `json:"max_inflight"`
	MaxSizePerMsg     uint64 `json:"max_size_per_msg"`
	MaxCommitted      uint64 `json:"max_committed_size"`   // Per Ready; 0 is MaxSizePerMsg.
	MaxUncommitted    uint64 `json:"max_uncommitted_size"` // 0 is unlimited.
	MaxInflightBytes  uint64 `json:"max_inflight_bytes"`   // Since 3.6; 0 is unlimited.
	StepDownOnRemoval bool   `json:"step_down_on_removal"` // Since 3.6.
	FitMessages       bool   `json:"fit_messages"`         // Lower MaxSizePerMsg, so that MaxInflightBytes applies.
	TrustChanges      bool   `json:"trust_changes"`        // Since 3.6; DisableConfChangeValidation, unless eager.
	ForgetLeader      bool   `json:"forget_leader"`        // Since 3.6; enables the action.
	ReadOnly          string `json:"read_only"`
	Verbose           bool   `json:"verbose"` // The library logs to stderr.

	Node          bool   `json:"node"`           // Instead of a RawNode; see channels.go.
	Bootstrap     string `json:"bootstrap"`      // What holds the founders.
	ResumeApplied bool   `json:"resume_applied"` // Config.Applied may be beyond the snapshot.
	AsyncSync     bool   `json:"async_sync"`     // The library gets input while a Ready is synced.
	SendEarly     bool   `json:"send_early"`     // A leader sends before it syncs.
	ApplyEarly    bool   `json:"apply_early"`    // A node applies before it syncs.
	AsyncWrites   bool   `json:"async_writes"`   // Since 3.6; see threads.go.
	BatchMessages bool   `json:"batch_messages"` // All input of a step shares a Ready, even across terms.
	StaleMessages bool   `json:"stale_messages"` // Messages are sent even if a later term has begun.

	Forwarding     bool `json:"forwarding"`      // Followers propose too.
	BatchProposals bool `json:"batch_proposals"` // Those of one step share a message.
	FollowerReads  bool `json:"follower_reads"`  // Followers call ReadIndex too.
	RetryReads     bool `json:"retry_reads"`     // ReadIndex is repeated until it has a result.

	Joint        string `json:"joint"`         // See transitions.
	EagerChanges bool   `json:"eager_changes"` // The library has to refuse overlapping changes.
	DirectVoters bool   `json:"direct_voters"` // A new voter does not first catch up as a learner.
	SelfRemoval  bool   `json:"self_removal"`  // A leader proposes its own removal or demotion.

	CompactionMargin uint64 `json:"compaction_margin"` // Entries kept for slow followers.
	RacingCompaction bool   `json:"racing_compaction"` // Reads of the storage can return ErrCompacted.
	ShortEntries     bool   `json:"short_entries"`     // They can return fewer entries than would fit.
	Snapshots        string `json:"snapshots"`         // See offeredSnapshot and sentSnapshot.
	ReportSent       bool   `json:"report_sent"`       // A snapshot counts as finished once it is sent.
	Unreachable      int    `json:"unreachable"`       // One in so many sends is reported as failed.
}

// choices has the default first. A repeated value is sampled more often.
var choices = map[string][]any{
	"pre_vote":             {true, true, false, false, "mixed"},
	"check_quorum":         {true, true, true, false},
	"heartbeat_ticks":      {1, 1, 1, 2},
	"max_inflight":         {256, 1, 2, 8},
	"max_size_per_msg":     {1 << 20, 0, 256, 4096},
	"max_committed_size":   {0, 1, 200, 1 << 20},
	"max_uncommitted_size": {0, 100, 1000, 1 << 20},
	"max_inflight_bytes":   {0},
	"step_down_on_removal": {false},
	"fit_messages":         {true},
	"read_only":            rarely("safe", "lease"),
	"verbose":              {false},
	"bootstrap":            {"snapshot", "entries"},
	"resume_applied":       {false, true},
	"async_sync":           {false, true},
	"send_early":           {false, true},
	"apply_early":          {false, true},
	"batch_messages":       {false, true},
	"stale_messages":       {true},
	"forwarding":           {false, false, true},
	"batch_proposals":      {false, true},
	"follower_reads":       {false, true},
	"retry_reads":          {false, true},
	"joint":                {"off", "auto", "implicit", "explicit"},
	"eager_changes":        {false, true},
	"direct_voters":        {false, false, true},
	"self_removal":         {false, false, false, true},
	"compaction_margin":    {20, 0, 3, 100},
	"racing_compaction":    {false, false, true},
	"short_entries":        {false, false, true},
	"snapshots":            {"stored", "fresh", "newer", "older", "eager"},
	"report_sent":          {false, true},
	"unreachable":          {0, 0, 10, 100},
}

// ifAbsent has the behaviour from before a setting existed, where that is not its default.
var ifAbsent = map[string]any{"workarounds": false, "fix_removed_leader": true, "fix_window": true,
	"fix_zero_size": false, "fix_single_read": false, "fix_unsaved_vote": false,
	"obsolete_workarounds": true, "fit_messages": false, "stale_messages": false}

// rarely suits a value that excludes most faults.
func rarely(usual, rare any) (values []any) {
	for len(values) < 24 {
		values = append(values, usual)
	}
	return append(values, rare)
}

var scopes = map[string]string{
	"max_inflight":       "node",
	"max_size_per_msg":   "start",
	"max_committed_size": "start",
	"resume_applied":     "start",
	"async_sync":         "node",
	"send_early":         "node",
	"apply_early":        "node",
}

var exclusions = []squallhost.Exclusion{
	// A leader that hears nobody keeps the others from electing a new one.
	{Settings: map[string]any{"check_quorum": false}, Faults: []string{"heal-quorum"}},
	// The new voter may be one that stays broken.
	{Settings: map[string]any{"direct_voters": true}, Faults: []string{"heal-quorum"}},
	// The lease has no expiry: it lasts until the leader notices that it is deposed.
	{Settings: map[string]any{"read_only": "lease"}, Faults: []string{"partition", "packet", "ramp", "message",
		"pause", "clock", "disk", "stall", "member", "transfer", "action"}},
}

// readSettings supplies the values that a recorded input may lack, and refuses unknown words.
func readSettings(given []byte) (s settings, fix workarounds) {
	all := append(make([]byte, 0, 2*len(given)), '{')
	values := map[string]squallhost.JSON{}
	squallhost.JSON(given).Each(func(name, value squallhost.JSON) bool {
		values[string(name)] = value
		if listed := choices[string(name)]; value[0] == '"' && listed != nil && !isListed(listed, value.Text()) {
			panic(fmt.Sprintf("the host has no value %s for the setting %s", value, name))
		}
		return true
	})
	for name, listed := range choices {
		if values[name] == nil {
			value, differs := ifAbsent[name]
			if !differs {
				value = listed[0]
			}
			all = fmt.Appendf(all, "%q:%s,", name, checked(json.Marshal(value)))
		}
	}
	all = append(all, given[1:]...)
	must(json.Unmarshal(all, &s))
	// A plan for a newer version may ask for features that this one lacks.
	s.AsyncWrites = s.AsyncWrites && choices["async_writes"] != nil
	s.ForgetLeader = s.ForgetLeader && choices["forget_leader"] != nil
	// Node.Step does not report dropped proposals, so only serials can match a batch with its results.
	s.BatchProposals = s.BatchProposals && (s.Forwarding || !s.Node)
	return s, readWorkarounds(all)
}

func isListed(values []any, word string) bool {
	for _, value := range values {
		if value == word {
			return true
		}
	}
	return false
}
