//! The periodic calls that an application must make if it disables openraft's own.

use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use openraft::errors::Fatal;
use openraft::vote::{RaftLeaderId, RaftVote};
use openraft::Config;
use squall_host::tokio::{sleep, spawn};
use squall_host::{now, random, Start};

use crate::settings::REVERSIONS;
use crate::{Application, Raft, Types};

/// Spawns the tasks that the settings need. Each ends when openraft stops.
pub fn begin<A: Application>(raft: &Raft<A>, start: &Start) {
    let config = raft.config();
    if !config.enable_elect {
        spawn(campaign(raft.clone()));
    }
    let steps_down = start.flag("manual_step_down");
    let permits = start.choice("log_reversion", &REVERSIONS) == "next";
    if !config.enable_tick || !config.enable_heartbeat || steps_down || permits {
        spawn(lead(raft.clone(), steps_down, permits));
    }
}

async fn pause(config: &Config) {
    let millis = 1 + random() % config.heartbeat_interval;
    sleep(Duration::from_millis(millis)).await;
}

/// Like openraft, it awaits the end of the leader's lease, and then a random timeout.
async fn campaign<A: Application>(raft: Raft<A>) -> Result<(), Fatal<A::Types>> {
    let config = raft.config();
    let (min, max) = (config.election_timeout_min, config.election_timeout_max);
    let after = |lease| now() + Duration::from_millis(lease + min + random() % (max - min));
    let (mut heard, mut due, mut timer) = (None, after(0), false);
    loop {
        pause(config).await;
        let state = raft.with_raft_state(|it| (it.vote_last_modified(), it.vote_ref().clone()));
        let (modified, vote) = state.await?;
        // Only openraft's timer ends a leader's failed transfer, or knows that a candidate has lost
        // to a longer log and must wait, even after it has voted for another candidate.
        let own = vote.leader_id().term() > 0 && vote.leader_id().node_id() == raft.node_id();
        timer = own || timer && !vote.is_committed();
        raft.runtime_config().elect(timer);
        if std::mem::replace(&mut heard, modified) != modified {
            due = after(if vote.is_committed() { max } else { 0 });
        } else if now() >= due && !timer {
            due = after(0);
            let pre_vote = config.enable_pre_vote == Some(true);
            raft.trigger().elect(pre_vote).await?;
        }
    }
}

async fn lead<C: Types, A: Application<Types = C>>(
    raft: Raft<A>,
    steps_down: bool,
    permits: bool,
) -> Result<(), Fatal<C>> {
    let (config, trigger) = (raft.config(), raft.trigger());
    loop {
        pause(config).await;
        let metrics = raft.metrics().borrow_watched().clone();
        let (members, leads) = (metrics.membership_config, metrics.state.is_leader());
        metrics.running_state?;
        #[cfg(not(feature = "alpha"))]
        if !config.enable_tick {
            trigger.tick().await?;
        }
        if leads && !config.enable_heartbeat {
            trigger.heartbeat().await?;
        }
        let nodes = Vec::from_iter(members.membership().nodes().map(|node| *node.0));
        for node in nodes.iter().filter(|_| leads && permits) {
            // This fails if the leader or the members have changed meanwhile.
            let _ = trigger.allow_next_revert(node, true).await?;
        }
        if leads && steps_down && !nodes.contains(&metrics.id) && random() % 8 == 0 {
            let (vote, removal) = (Some(metrics.vote), members.log_id().clone());
            trigger.refresh_server_state(vote, removal).await?;
        }
    }
}
