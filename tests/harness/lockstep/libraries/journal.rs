//! A single node on `Journal` and `Pending`, with syncs that block nothing.

use std::collections::BTreeMap;
use std::time::Duration;

use squall_host::journal::{Entry, HardState, Snapshot};
use squall_host::{json, serve, trace, Journal, Message, Node, Pending, Start, Store, Value};

struct Single {
    journal: Journal,
    pending: Pending,
    store: Store,
    applied: u64,
    /// The last index of each sync.
    syncs: BTreeMap<u64, u64>,
    waits: bool,
}

impl Single {
    fn new(start: Start) -> Self {
        let mut journal = Journal::open(&start);
        let (term, vote, commit) = (journal.hard_state().term + 1, 1, 0);
        trace::configuration(0, &[1], &[], &[]);
        journal.set_hard_state(HardState { term, vote, commit });
        journal.sync();
        trace::role("leader", term, 1);
        let mut node = Single {
            pending: Pending::new(&start, Duration::from_millis(500)),
            store: Store::decode(&journal.snapshot().data).unwrap_or_default(),
            applied: journal.snapshot().last.index,
            syncs: BTreeMap::new(),
            waits: start.flag("waits"),
            journal,
        };
        node.propose(json!([0, null]));
        node
    }

    fn propose(&mut self, proposal: Value) {
        let (term, data) = (self.journal.hard_state().term, proposal.to_string().into());
        let index = self.journal.last().index + 1;
        self.journal.append(index, vec![Entry { term, data }]);
        self.syncs.insert(self.journal.begin_sync(), index);
        if !self.waits {
            self.commit(index);
        }
    }

    fn commit(&mut self, last: u64) {
        for index in self.applied + 1..=last {
            let term = self.journal.hard_state().term;
            trace::commit(last, term, &[(1, last)].into());
            let data = &self.journal.entry(index).unwrap().data;
            let (id, command): (u64, Value) = serde_json::from_slice(data).unwrap();
            self.pending.respond(id, self.store.apply(&command));
            let (last, hash) = (self.journal.position(index).unwrap(), self.store.hash);
            trace::apply(last, hash);
            self.applied = index;
            if index % 20 == 0 {
                let data = self.store.encode();
                self.journal.save_snapshot(Snapshot { last, hash, data });
                self.journal.compact(index - 3);
            }
        }
    }
}

impl Node for Single {
    fn step(&mut self, inbox: Vec<Message>) -> Option<Duration> {
        for message in inbox {
            if let Some(id) = self.journal.synced(&message) {
                self.commit(self.syncs[&id]);
            } else if message.kind() == "read" {
                let id = self.pending.add(message);
                self.pending.confirm_read(id, self.journal.last().index);
            } else if message.kind() == "install" {
                let (last, hash) = (trace::Position { term: 1, index: 9 }, 0);
                let data = self.store.encode();
                self.journal.install(Snapshot { last, hash, data });
            } else if message.src != "squall" {
                let command = message.body.clone();
                let id = self.pending.add(message);
                self.propose(json!([id, command]));
            }
        }
        let store = &self.store;
        (self.pending).serve_reads(self.applied, |request| store.read(request));
        self.pending.expire()
    }
}

fn main() {
    let hello = json!({
        "faults": ["kill", "power", "disk"], "features": ["responses"], "settings": {"waits": [true]},
        "traces": ["init", "hard_state", "role", "append", "durable", "commit", "apply", "snapshot",
            "configuration"],
    });
    serve(hello, Single::new);
}
