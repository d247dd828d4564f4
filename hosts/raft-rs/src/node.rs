//! One incarnation of a node, and the inputs that it gives the library.

use std::{collections::BTreeSet, time::Duration};

use raft::prelude::{MessageType::*, *};
use squall_host::trace::{self, Position};
use squall_host::{base64, error, now, number, random, Journal, Pending, Start, Store};

use crate::limits::Limits;
use crate::members::trace_configuration;
use crate::storage::{content, decode, image, Disk};

const HARMLESS: [&str; 7] = [
    "snapshot",
    "request_snapshot",
    "unreachable",
    "ping",
    "resize_window",
    "resize_ready",
    "free_buffers",
];

pub struct Node {
    pub raw: RawNode<Disk>,
    pub advance: &'static str,
    /// The numbers of the last asynchronous sync that began, and of the last that finished.
    pub syncing: u64,
    pub synced: u64,
    /// The sync that each Ready awaits, with its number and its persisted messages.
    pub unsaved: Vec<(u64, u64, Vec<Message>)>,
    pub pending: Pending,
    pub start: Start,
    /// From a Ready, and not yet applied.
    pub committed: Vec<Entry>,
    /// The last applied entry, with the members and the data after it.
    pub applied: Position,
    pub members: ConfState,
    pub store: Store,
    pub limits: Limits,
    /// The term and leader after the last input, and when a leader was last known.
    leader: (u64, u64),
    led: Duration,
    seen_reads: BTreeSet<u64>,
    /// The peers whose window an action has set to 0.
    closed: Vec<u64>,
    next_tick: Duration,
}

impl Node {
    pub fn new(start: Start) -> Node {
        let mut journal = Journal::open(&start);
        // Later members learn the founders from a snapshot at index 1, or else know them already.
        let index = u64::from(!start.flag("empty_log"));
        if (start.body["join"] != true || index == 0) && journal.last().index == 0 {
            let founders = ConfState::from((start.nodes.iter().map(|name| number(name)), []));
            let first = Position { term: index, index };
            journal.install(image(first, &founders, &Store::default()));
        }
        let (applied, members, store) = content(&decode(&journal.snapshot().data));
        let disk = Disk {
            journal,
            fetches: start.flag("async_fetch").then(Default::default),
            snapshot_wanted: false.into(),
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        trace_configuration(applied.index, &members);
        let config = crate::config(&start, applied.index);
        Node {
            raw: RawNode::new(&config, disk, &logger).unwrap(),
            limits: Limits {
                message: [config.max_size_per_msg, u64::MAX]
                    [usize::from(start.flag("batch_append"))],
                ready: config.max_committed_size_per_ready,
                uncommitted: config.max_uncommitted_size,
                windows: Default::default(),
            },
            leader: (0, 0),
            led: now(),
            advance: start.choice("advance", &["all", "append", "async"]),
            syncing: 0,
            synced: 0,
            unsaved: Vec::new(),
            pending: Pending::new(&start, 2 * start.timing("election_max_ms")),
            // Nodes that tick in phase would often split the vote.
            next_tick: now() + start.timing("heartbeat_ms") * (random() % 100) as u32 / 100,
            start,
            committed: Vec::new(),
            applied,
            members,
            store,
            seen_reads: BTreeSet::new(),
            closed: Vec::new(),
        }
    }

    pub fn leads(&self) -> bool {
        self.raw.raft.state == raft::StateRole::Leader
    }

    fn ids(&self) -> Vec<u64> {
        self.raw.raft.prs().iter().map(|(id, _)| *id).collect()
    }

    /// Traces what the next Ready may no longer show. A follower's commit index must wait for the
    /// entries of that Ready.
    pub fn observe(&self, log_is_traced: bool) {
        let raft = &self.raw.raft;
        let role = ["follower", "candidate", "leader", "pre_candidate"][raft.state as usize];
        // With the workaround, a single voter does not act as the leader before its term is saved.
        let held =
            self.start.flag("fix_unsaved_term") && !raft.store().journal.has_saved(raft.term);
        if !(held && self.leads()) {
            trace::role(role, raft.term, raft.leader_id);
        }
        let decided = self.leads() && raft.commit_to_current_term();
        if decided || log_is_traced {
            let peers = raft.prs().iter().filter(|_| decided);
            let matched = peers.map(|(id, progress)| (*id, progress.matched));
            trace::commit(raft.raft_log.committed, raft.term, &matched.collect());
        }
    }

    fn may_campaign(&self) -> bool {
        let log = &self.raw.raft.raft_log;
        let unsaved =
            self.members.voters.len() == 1 && !self.leads() && log.persisted < log.last_index();
        (log.applied >= self.applied.index || !self.start.flag("fix_unsaved_snapshot"))
            && !(unsaved && self.start.flag("fix_unsaved_entries"))
    }

    fn receive(&mut self, m: Message) {
        let withheld = match m.msg_type {
            MsgTimeoutNow => !self.may_campaign(),
            MsgTransferLeader => self.start.flag("fix_forwarded_twice") && !self.leads(),
            MsgReadIndex if self.start.flag("fix_repeated_read") => {
                !self.seen_reads.insert(Pending::id(&m.entries[0].data))
            }
            // The library would drop acknowledged entries for a snapshot that it no longer wants.
            MsgSnapshot if self.start.flag("fix_snapshot_request") => {
                m.get_snapshot().get_metadata().index < self.raw.raft.pending_request_snapshot
            }
            _ => false,
        };
        let (raft, start) = (&mut self.raw.raft, &self.start);
        let usual = (raft.priority, raft.pre_vote);
        if m.term > raft.term && start.flag("fix_snapshot_request") {
            raft.pending_request_snapshot = raft::INVALID_INDEX;
        }
        let stuck = raft.term == 0 || now() > self.led + 3 * start.timing("election_max_ms");
        if stuck
            && matches!(m.msg_type, MsgRequestVote | MsgRequestPreVote)
            && start.flag("fix_priority")
        {
            raft.priority = 0;
        }
        // With pre-votes, the library tells a leader of an earlier term.
        raft.pre_vote |=
            m.term < raft.term && !raft.promotable() && start.flag("fix_silent_learner");
        // The only errors are for dropped proposals, and for responses from former members.
        let _ = withheld || self.raw.step(m).is_ok();
        (self.raw.raft.priority, self.raw.raft.pre_vote) = usual;
    }

    fn serve(&mut self, request: squall_host::Message) {
        let (reads, command) = (request.kind() == "read", request.body.to_string());
        let setting = ["forwarding", "follower_reads"][usize::from(reads)];
        let serves = self.leads() || self.start.flag(setting) && self.raw.raft.leader_id != 0;
        let id = self.pending.add(request);
        let context = id.to_le_bytes().to_vec();
        if serves && reads {
            self.raw.read_index(context);
        } else if !serves || self.raw.propose(context, command.into_bytes()).is_err() {
            self.pending.respond(id, error(11, "not serving"));
        } else if self.leads() {
            self.limits.check_proposals(&self.raw.raft);
        }
    }

    fn act(&mut self, name: &str) {
        let ids = self.ids();
        let member = *ids.get(random() as usize % ids.len().max(1)).unwrap_or(&0);
        let eligible = self.raw.raft.promotable() || !self.start.flag("fix_nonvoter_campaign");
        let (campaigns, raw) = (eligible && self.may_campaign(), &mut self.raw);
        let priority = self.start.count("priority") as i64;
        match name {
            "snapshot" => raw.store().snapshot_wanted.set(true),
            "request_snapshot" if self.start.flag("ask_snapshots") => _ = raw.request_snapshot(),
            "campaign" if campaigns => _ = raw.campaign(),
            "hand_over" => raw.transfer_leader(member),
            "unreachable" if member != raw.raft.id => raw.report_unreachable(member),
            "ping" => raw.ping(),
            "resize_window" => self.resize(member, 1 << (random() % 9)),
            "resize_ready" => {
                self.limits.ready = 1 << (random() % 16);
                raw.raft.set_max_committed_size_per_ready(self.limits.ready);
            }
            "skip_commits" => raw.skip_bcast_commit(random() % 2 == 0),
            "free_buffers" => raw.raft.maybe_free_inflight_buffers(),
            "group_commit" => {
                raw.raft.enable_group_commit(true);
                let groups = Vec::from_iter(ids.iter().map(|id| (*id, 1 + random() % 2)));
                raw.raft.assign_commit_groups(&groups);
            }
            "clear_groups" => raw.raft.clear_commit_group(),
            "close_window" => {
                self.resize(member, 0);
                self.closed.push(member);
            }
            "check_quorum" => raw.raft.set_check_quorum(true),
            "set_priority" => raw.set_priority(priority * (random() as i64 % 2)),
            "abort_transfer" => raw.raft.abort_leader_transfer(),
            _ => {}
        }
    }

    fn resize(&mut self, id: u64, window: usize) {
        self.raw.raft.adjust_max_inflight_msgs(id, window);
        if let Some(peer) = self.raw.raft.prs().get(id) {
            self.limits.windows.insert(id, (window, peer.ins.count()));
        }
    }

    /// They are most frequent after a change of leader, when the state is least settled.
    fn make_stray_calls(&mut self) {
        let leader = (self.raw.raft.term, self.raw.raft.leader_id);
        let changed = std::mem::replace(&mut self.leader, leader) != leader;
        if self.start.flag("stray_calls") && (changed || random() % 64 == 0) {
            let chosen = HARMLESS.iter().filter(|_| random() % 3 == 0);
            chosen.for_each(|name| self.act(name));
        }
    }

    fn tick(&mut self) {
        let ticks = self.start.count("heartbeat_ticks") as u32;
        self.next_tick = now() + self.start.timing("heartbeat_ms") / ticks;
        // The library awaits the outcome of each snapshot that was sent, and ignores other reports.
        if random() % 4 == 0 && self.raw.raft.msgs.is_empty() {
            let status = [SnapshotStatus::Finish, SnapshotStatus::Failure][random() as usize % 2];
            (self.ids().into_iter()).for_each(|id| self.raw.report_snapshot(id, status));
        }
        if self.may_campaign() {
            self.raw.tick();
        }
        // These results of actions can prevent progress, so they must not last.
        let (raft, usual) = (&mut self.raw.raft, crate::config(&self.start, 0));
        let changed = raft.group_commit() || raft.check_quorum != usual.check_quorum;
        if (changed || !self.closed.is_empty()) && random() % 4 == 0 {
            raft.enable_group_commit(false);
            raft.set_check_quorum(usual.check_quorum);
            let closed = std::mem::take(&mut self.closed);
            closed
                .into_iter()
                .for_each(|id| self.resize(id, usual.max_inflight_msgs));
        }
        // A request can keep the leader from committing the requested entry of its own term, so
        // both sides give up. Any other request must succeed.
        if self.start.flag("fix_snapshot_request") && random() % 8 == 0 {
            let raft = &mut self.raw.raft;
            if raft.raft_log.last_term() == raft.term {
                raft.pending_request_snapshot = raft::INVALID_INDEX;
            }
            for (_, peer) in raft.mut_prs().iter_mut() {
                peer.pending_request_snapshot = raft::INVALID_INDEX;
            }
        }
        self.leave_explicitly();
    }

    fn after_input(&mut self) {
        self.observe(false);
        self.make_stray_calls();
        let raft = &self.raw.raft;
        if raft.leader_id != 0 {
            self.led = now();
        }
        if raft.snap().is_some() {
            self.limits.windows.clear();
        }
        self.limits.check_windows(raft);
        self.choose_batching();
        match random() % 4 {
            _ if !self.start.flag("batch_inputs") => self.drain(),
            0 => self.apply(),
            1 => self.finish_syncs(),
            _ => {}
        }
    }

    /// The library would add entries to an empty append that is already queued.
    fn choose_batching(&mut self) {
        let is_empty = |m: &Message| m.msg_type == MsgAppend && m.entries.is_empty();
        let risky = self.start.flag("fix_empty_batch") && self.raw.raft.msgs.iter().any(is_empty);
        (self.raw).set_batch_append(self.start.flag("batch_append") && !risky);
    }
}

impl squall_host::Node for Node {
    fn step(&mut self, inbox: Vec<squall_host::Message>) -> Option<Duration> {
        let fetched = self.raw.store().fetches.as_ref().map(|all| all.take());
        for context in fetched.unwrap_or_default() {
            match &self.raw.store().fetches {
                Some(all) if self.start.flag("slow_fetch") && random() % 4 != 0 => {
                    all.borrow_mut().push(context)
                }
                _ => self.raw.on_entries_fetched(context),
            }
            self.choose_batching();
        }
        for message in inbox {
            match (&message.src[..1], message.kind()) {
                ("n", _) => self.receive(decode(&base64::decode(message.text("pb")))),
                ("c", _) => self.serve(message),
                (_, "synced") => self.synced = self.raw.mut_store().journal.synced(&message)?,
                (_, "action") => self.act(message.text("name")),
                (_, "transfer") if self.leads() => self.raw.transfer_leader(message.node("to")),
                (_, "change_members") => self.change_members(message.body["changes"].as_array()?),
                _ => {}
            }
            self.after_input();
        }
        if now() >= self.next_tick {
            self.tick();
            self.after_input();
        }
        self.drain();
        self.snapshot_if_due();
        (self.pending).serve_reads(self.applied.index, |body| self.store.read(body));
        self.pending.expire();
        let (c, changing) = (&self.members, self.is_changing());
        trace::members(&c.voters, &c.learners, changing);
        Some(self.next_tick)
    }
}
