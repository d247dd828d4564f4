//! Checks that the library keeps its configured limits. A single entry may exceed each of them.

use std::collections::BTreeMap;

use protobuf::Message as _;
use raft::{prelude::*, GetEntriesContext};

use crate::storage::Disk;

pub struct Limits {
    /// It is unlimited with `batch_append`.
    pub message: u64,
    pub ready: u64,
    pub uncommitted: u64,
    /// The window that an action gave each peer, and the messages in flight at the last check.
    pub windows: BTreeMap<u64, (usize, usize)>,
}

fn fits(entries: &[Entry], limit: u64) -> bool {
    entries.len() < 2
        || entries
            .iter()
            .map(|it| u64::from(it.compute_size()))
            .sum::<u64>()
            <= limit
}

impl Limits {
    pub fn check_ready(&self, committed: &[Entry], messages: &[Message]) {
        assert!(
            fits(committed, self.ready),
            "a Ready exceeds max_committed_size_per_ready"
        );
        let fit = messages.iter().all(|m| fits(&m.entries, self.message));
        assert!(fit, "a message exceeds max_size_per_msg");
    }

    pub fn check_proposals(&self, raft: &Raft<Disk>) {
        let (log, context) = (&raft.raft_log, GetEntriesContext::empty(false));
        if self.uncommitted < 1 << 20 {
            let entries = log.entries(log.committed + 1, None, context).unwrap();
            let own = entries
                .iter()
                .filter(|it| it.term == raft.term && !it.data.is_empty());
            let sizes = Vec::from_iter(own.map(|it| it.data.len() as u64));
            let fit = sizes.len() < 2 || sizes.iter().sum::<u64>() <= self.uncommitted;
            assert!(fit, "the proposals exceed max_uncommitted_size");
        }
    }

    /// A window that was reduced may stay overfull, but must not grow.
    pub fn check_windows(&mut self, raft: &Raft<Disk>) {
        for (id, (window, before)) in &mut self.windows {
            let count = raft.prs().get(*id).map_or(0, |peer| peer.ins.count());
            assert!(
                count <= *window.max(before),
                "a peer exceeds its max_inflight_msgs"
            );
            *before = count;
        }
    }
}
