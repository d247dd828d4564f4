package squallhost

import "strconv"

// Position identifies a log entry.
type Position struct{ Term, Index uint64 }

// Match is the last index that a leader knows to be durable on a node.
type Match struct{ Node, Index uint64 }

// Tracer writes the trace events of one life (docs/reference/trace-format.md). It remembers what
// Squall knows, so a state may be reported more often than it changes. Persist, then trace, then send.
type Tracer struct {
	env              *Env
	role             role
	term, vote       uint64
	commit           uint64
	voters, learners []uint64
	pending, members bool // The latter: Squall knows a membership.
	peaks            map[string]uint64

	// Applied entries that wait to share one event.
	first         uint64
	terms, hashes []uint64
}

type role struct {
	name         string
	term, leader uint64
}

// NewTracer returns the only Tracer of a life.
func NewTracer(env *Env) *Tracer { return &Tracer{env: env, peaks: map[string]uint64{}} }

func (t *Tracer) event(kind string) *Body { return t.env.Body("squall", kind) }

// Init reports the recovered state, with the snapshot's hash. It must be the first event.
func (t *Tracer) Init(term, vote uint64, snapshot, last Position, hash uint64) {
	t.term, t.vote, t.commit = term, vote, snapshot.Index
	t.event("init").Uint("term", term).Uint("vote", vote).
		Uint("snapshot_term", snapshot.Term).Uint("snapshot_index", snapshot.Index).
		Uint("last_term", last.Term).Uint("last_index", last.Index).Raw("hash", appendHash(nil, hash)).Send()
}

// Role reports "follower", "pre_candidate", "candidate" or "leader". An unknown leader is 0.
func (t *Tracer) Role(name string, term, leader uint64) {
	if now := (role{name, term, leader}); now != t.role {
		t.role = now
		t.event("role").Text("role", name).Uint("term", term).Uint("leader", leader).Send()
	}
}

// HardState reports the durable term and vote.
func (t *Tracer) HardState(term, vote uint64) {
	if term != t.term || vote != t.vote {
		t.term, t.vote = term, vote
		t.event("hard_state").Uint("term", term).Uint("vote", vote).Send()
	}
}

// Append reports the terms of entries that replace the log from the index `first` on.
func (t *Tracer) Append(first uint64, terms ...uint64) {
	if len(terms) > 0 {
		t.event("append").Uint("first", first).Uints("terms", terms).Send()
	}
}

// Durable reports the last durable entry.
func (t *Tracer) Durable(last Position) {
	t.event("durable").Uint("term", last.Term).Uint("index", last.Index).Send()
}

// Commit reports the commit index and the node's term. A leader adds a Match for every voter.
func (t *Tracer) Commit(index, term uint64, match ...Match) {
	if index == t.commit {
		return
	}
	t.commit = index
	event := t.event("commit").Uint("index", index).Uint("term", term).Open("match")
	for _, m := range match {
		event.Uint(strconv.FormatUint(m.Node, 10), m.Index)
	}
	event.Close().Send()
}

// Apply reports an applied entry and the hash after it (see Store.Digest).
func (t *Tracer) Apply(entry Position, hash uint64) {
	if len(t.terms) == 0 || entry.Index != t.first+uint64(len(t.terms)) {
		t.env.release()
		t.first, t.env.held = entry.Index, t.writeApplied
	}
	t.terms, t.hashes = append(t.terms, entry.Term), append(t.hashes, hash)
}

func (t *Tracer) writeApplied() {
	event := t.event("apply").Uint("first", t.first).Uints("terms", t.terms)
	event.with(appendArray(event.named("hashes"), t.hashes, appendHash)).Send()
	t.terms, t.hashes = t.terms[:0], t.hashes[:0]
}

// Snapshot reports a durable snapshot, which was installed from a leader or else taken locally.
func (t *Tracer) Snapshot(installed bool, last Position, hash uint64) {
	t.event("snapshot").Bool("installed", installed).Uint("term", last.Term).Uint("index", last.Index).
		Raw("hash", appendHash(nil, hash)).Send()
}

// Configuration reports the active membership: after Init, an installed Snapshot, and each change.
func (t *Tracer) Configuration(index uint64, voters, outgoing, learners []uint64) {
	t.event("configuration").Uint("index", index).Uints("voters", voters).Uints("outgoing", outgoing).
		Uints("learners", learners).Send()
}

// Members calls Env.Members if anything has changed.
func (t *Tracer) Members(voters, learners []uint64, pending bool) {
	if !t.members || pending != t.pending || !equal(voters, t.voters) || !equal(learners, t.learners) {
		t.members, t.pending = true, pending
		t.voters, t.learners = append(t.voters[:0], voters...), append(t.learners[:0], learners...)
		t.env.Members(voters, learners, pending)
	}
}

// Bound reports the use of a resource, which must not exceed a limit that is fixed for this life.
func (t *Tracer) Bound(what string, value, limit uint64) {
	if value > t.peaks[what] {
		t.peaks[what] = value
		t.event("bound").Text("what", what).Uint("value", value).Uint("limit", limit).Send()
	}
}

func appendHash(out []byte, hash uint64) []byte {
	out = append(out, '"')
	for shift := 60; shift >= 0; shift -= 4 {
		out = append(out, "0123456789abcdef"[hash>>shift&15])
	}
	return append(out, '"')
}

func equal(a, b []uint64) bool {
	for i := range a {
		if i == len(b) || a[i] != b[i] {
			return false
		}
	}
	return len(a) == len(b)
}
