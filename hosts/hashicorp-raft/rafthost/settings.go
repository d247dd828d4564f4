// The library's options and the ways to call it. The defaults avoid its known defects where an
// application can (docs/found.md), and the swarm samples the other values.

package rafthost

import (
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	"squallhost"
)

// timeout is the library's usual and longest HeartbeatTimeout and ElectionTimeout. It is fixed, because
// the library backs off for up to 10 s whatever its timeouts, and Squall's bounds must allow for that.
const timeout = 500 * time.Millisecond

// settings are the choices of one life. Each has its values: the default first, and likelier ones
// repeated. It may have a scope, and need an option that only some versions of the library have.
type settings struct {
	// Options of Config.
	TrailingLogs     uint64 `json:"trailing_logs" values:"[10240,0,2,20]"`
	MaxAppendEntries int    `json:"max_append_entries" values:"[64,1,3,1024]" scope:"start"`
	CommitMs         int    `json:"commit_ms" values:"[100,30,400]" scope:"start"`
	LeaseMs          int    `json:"lease_ms" values:"[250,500]"`
	SnapshotMs       int    `json:"snapshot_ms" values:"[500,100,3000]" scope:"start"`
	ProtocolVersion  int    `json:"protocol_version" values:"[3,3,3,3,3,3,3,3,3,3,3,3,3,3,3,3,3,3,2,1]"`
	ShutdownOnRemove bool   `json:"shutdown_on_remove" values:"[false,true]"`
	RestoreOnStart   bool   `json:"restore_on_start" values:"[true,false]" scope:"start"`
	Notify           bool   `json:"notify" values:"[false,true]" scope:"start"`
	BatchApply       bool   `json:"batch_apply" values:"[false,true]" scope:"start" needs:"BatchApplyCh"`
	PreVote          bool   `json:"pre_vote" values:"[true,false]" scope:"start" needs:"PreVoteDisabled"`
	UnequalTimeouts  bool   `json:"unequal_timeouts" values:"[false,false,true]"` // See sampleTimeouts.

	// The transport. On the fast path, heartbeats bypass the library's main loop.
	FastPath    bool `json:"fast_path" values:"[false,false,false,true]"`
	Pipeline    bool `json:"pipeline" values:"[true,false]" scope:"start"`
	MaxPool     int  `json:"max_pool" values:"[3,1]" scope:"start"`
	RPCMs       int  `json:"rpc_ms" values:"[2000,500,4000]"`
	MaxInFlight int  `json:"max_in_flight" values:"[2,3,130,1]" scope:"start" needs:"MaxRPCsInFlight"`
	NewTimes    bool `json:"new_time_format" values:"[false,true]" scope:"start" needs:"MsgpackUseNewTimeFormat"`
	Ports       bool `json:"ports" values:"[false,true]"` // A server's address differs from its id.
	Moves       bool `json:"moves" values:"[false,true]"` // An action changes addresses.
	Provider    bool `json:"address_provider" values:"[false,true]" scope:"start"`

	// The stores, and the optional interfaces of the state machine.
	LogCache      int    `json:"log_cache" values:"[0,4,512]" scope:"start"`
	OneFile       bool   `json:"one_file" values:"[true,false]" scope:"node"` // For the log and the votes.
	Monotonic     bool   `json:"monotonic" values:"[false,true]" scope:"node" needs:"MaxRPCsInFlight"`
	Retain        int    `json:"retain" values:"[2,1]" scope:"start"`          // Snapshots.
	PersistMs     int    `json:"persist_ms" values:"[0,50,500]" scope:"start"` // Between Snapshot and Persist.
	Machine       string `json:"machine" values:"[\"plain\",\"batching\",\"configurations\"]" scope:"start"`
	StoreErrors   bool   `json:"store_errors" values:"[false,false,true]"` // Actions can make a write fail.
	ReadErrors    bool   `json:"read_errors" values:"[false,false,true]"`  // See failures.go.
	MachineErrors bool   `json:"machine_errors" values:"[false,false,true]"`

	// The application's calls.
	Reads        string `json:"reads" values:"[\"barrier\",\"verify\",\"verify\",\"log\"]"`
	AskFirst     bool   `json:"ask_first" values:"[true,false]" scope:"start"` // State precedes Apply.
	EnqueueMs    int    `json:"enqueue_ms" values:"[0,5,1000]" scope:"start"`  // 0 is unlimited.
	Bootstrap    string `json:"bootstrap" values:"[\"resumable\",\"before\",\"live\"]"`
	Changes      string `json:"changes" values:"[\"serial\",\"conditional\",\"concurrent\"]"`
	ViaNonvoter  bool   `json:"via_nonvoter" values:"[true,false]"`
	QuickRestart bool   `json:"quick_restart" values:"[false,false,true]"`         // NewRaft follows Shutdown at once.
	Extensions   bool   `json:"extensions" values:"[false,true]"`                  // ApplyLog replaces Apply.
	Restores     bool   `json:"restores" values:"[false,false,true]"`              // See backups.go.
	Observe      bool   `json:"observe" values:"[false,false,true]" scope:"start"` // See watchers.go.
	Inspect      bool   `json:"inspect" values:"[false,false,true]" scope:"start"` // GetConfiguration precedes NewRaft.

	// Workarounds.
	FixDeposed  bool `json:"fix_deposed" values:"[true,true,true,false]"`  // See isOutdated.
	FixTarget   bool `json:"fix_target" values:"[true,true,true,false]"`   // No transfers to nonvoters.
	FixShutdown bool `json:"fix_shutdown" values:"[true,true,true,false]"` // See await.

	FixSecondShutdown bool `json:"fix_second_shutdown" values:"[true]"` // See restart.

	StrictReads bool `json:"strict_reads" values:"[false]"` // `read-quorum` applies to VerifyLeader.
	Verbose     bool `json:"verbose" values:"[false]"`      // The library also logs routine events.
}

// cautious has the values that are sampled without Application.ExposeLibrary.
var cautious = map[string][]any{"fast_path": {false}, "store_errors": {false}, "reads": {"barrier", "log"},
	"fix_deposed": {true}, "fix_target": {true}, "fix_shutdown": {true}, "bootstrap": {"resumable"},
	"read_errors": {false}, "machine_errors": {false}, "restores": {false}, "moves": {false}, "extensions": {false}}

func declareSettings(hello *squallhost.Hello) {
	hello.Settings, hello.SettingScopes = map[string][]any{}, map[string]string{}
	for _, field := range reflect.VisibleFields(reflect.TypeOf(settings{})) {
		if option := field.Tag.Get("needs"); option != "" && !hasOption(option) {
			continue
		}
		var values []any
		must(json.Unmarshal([]byte(field.Tag.Get("values")), &values))
		name := field.Tag.Get("json")
		hello.Settings[name] = values
		if scope := field.Tag.Get("scope"); scope != "" {
			hello.SettingScopes[name] = scope
		}
	}
	if hasOption("PreVoteDisabled") {
		hello.Features["pre_vote"] = map[string]any{"pre_vote": true}
	}
	// A founder that hears of a term before its bootstrap knows no members until a leader reaches it.
	hello.SettingExcludes = append(hello.SettingExcludes, squallhost.Exclusion{
		Settings: map[string]any{"bootstrap": "live"}, Faults: []string{"heal-quorum"}})
	// These versions have neither nonvoters nor transfers.
	for _, version := range []int{2, 1} {
		hello.SettingExcludes = append(hello.SettingExcludes, squallhost.Exclusion{
			Settings: map[string]any{"protocol_version": version}, Faults: []string{"member", "transfer", "operator"}})
	}
}

// readSettings refuses an unknown word, which would otherwise select some behaviour silently.
func readSettings(given []byte) (s settings) {
	must(json.Unmarshal(given, &s))
	all := reflect.ValueOf(s)
	for i := 0; i < all.NumField(); i++ {
		if value := all.Field(i); value.Kind() == reflect.String {
			tag, word := all.Type().Field(i).Tag, strconv.Quote(value.String())
			if !strings.Contains(tag.Get("values"), word) {
				panic("the host has no value " + word + " for the setting " + tag.Get("json"))
			}
		}
	}
	return s
}

func milliseconds(count int) time.Duration { return time.Duration(count) * time.Millisecond }

func (n *node) enqueueLimit() time.Duration { return milliseconds(n.settings.EnqueueMs) }

// sampleTimeouts returns a HeartbeatTimeout and an ElectionTimeout, which the library requires to be
// in this order, and no shorter than the lease.
func (n *node) sampleTimeouts() (heartbeat, election time.Duration) {
	between := func(low time.Duration) time.Duration {
		return low + (timeout-low)*time.Duration(n.Rand.Intn(3))/2
	}
	heartbeat = between(n.lease)
	return heartbeat, between(heartbeat)
}

func (n *node) config() *raft.Config {
	s, c := &n.settings, raft.DefaultConfig()
	c.LocalID, c.Logger = raft.ServerID(n.Name), n.logger
	c.ProtocolVersion = raft.ProtocolVersion(s.ProtocolVersion)
	c.HeartbeatTimeout, c.ElectionTimeout = timeout, timeout
	if s.UnequalTimeouts {
		c.HeartbeatTimeout, c.ElectionTimeout = n.sampleTimeouts()
	}
	c.LeaderLeaseTimeout, c.CommitTimeout = n.lease, milliseconds(s.CommitMs)
	c.SnapshotInterval, c.SnapshotThreshold = milliseconds(s.SnapshotMs), n.Start.SnapshotInterval
	c.TrailingLogs, c.MaxAppendEntries = s.TrailingLogs, s.MaxAppendEntries
	c.ShutdownOnRemove, c.NoSnapshotRestoreOnStart = s.ShutdownOnRemove, !s.RestoreOnStart
	setOption(c, "BatchApplyCh", s.BatchApply)
	setOption(c, "PreVoteDisabled", !s.PreVote)
	return c
}
