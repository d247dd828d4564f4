//! What an operator sees and does: metrics, membership changes, transfers and triggers.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use openraft::entry::RaftPayload;
use openraft::type_config::alias::NodeOf;
use openraft::vote::{RaftLeaderId, RaftVote};
use openraft::{ChangeMembers, Membership, Precondition, RaftMetrics, ServerState};
use squall_host::tokio::{sleep, spawn};
use squall_host::{json, number, random, trace, Message, Start, Value};
use tokio::task::JoinHandle;

use crate::audit::returns;
use crate::clients::READS;
use crate::tracer::{self, Members};
use crate::types::{members, position, vote};
use crate::{restarts, Application, Raft, Types};

pub const ACTIONS: [&str; 15] = [
    "elect",
    "heartbeat",
    "snapshot",
    "purge",
    "blank",
    "reset_backoff",
    "refresh",
    "purge_part",
    "suspend_timer",
    "switch_pre_vote",
    "shutdown",
    "store_error",
    "force_election",
    "hand_over",
    "move",
];

/// These disturb no leader, so `stray_calls` makes them in any state.
pub const HARMLESS: [&str; 6] = [
    "heartbeat",
    "snapshot",
    "purge_part",
    "blank",
    "move",
    "inspect",
];

/// Reports what only the metrics show, and ends joint configurations, until openraft stops.
pub async fn observe<C: Types, A: Application<Types = C>>(raft: Raft<A>) {
    let (mut metrics, mut finishing) = (raft.metrics(), None::<JoinHandle<()>>);
    loop {
        if let Err(error) = &metrics.borrow_watched().running_state {
            return restarts::check_stop("stopped", error);
        }
        let joint = report(&metrics.borrow_watched());
        if joint && finishing.as_ref().is_none_or(JoinHandle::is_finished) {
            finishing = Some(spawn(leave_joint(raft.clone())));
        }
        metrics.changed().await.expect("openraft stopped");
    }
}

/// Returns whether the node leads a committed joint configuration.
fn report<C: Types>(now: &RaftMetrics<C>) -> bool {
    let (used, vote) = (members::<C>(&now.membership_config), vote::<C>(&now.vote));
    let (leads, joint) = (now.state == ServerState::Leader, !used.outgoing.is_empty());
    let committed = *now.membership_config.log_id() <= now.local_committed;
    report_members(now, 0);

    // A leader may resign, or resume after a restart, without a new vote.
    if vote.elected && vote.node == now.id && tracer::with(|tracer| tracer.vote == vote) {
        match leads {
            true => trace::role("leader", vote.term, vote.node),
            false => trace::role("follower", vote.term, 0),
        }
    }
    // The traces have the membership of the stores, so check that openraft uses the same.
    let applied = position::<C>(now.last_applied.as_ref());
    if applied.index > 0 && now.last_log_index == Some(applied.index) {
        let agrees = |stored: &Members| *stored == used;
        let agrees = tracer::with(|tracer| tracer.members_at(applied).is_none_or(agrees));
        assert!(agrees, "openraft uses a membership that is not its latest");
    }
    leads && joint && committed
}

/// A change is pending from its call on, because it may wait in openraft's queue for a slow disk.
/// Squall could otherwise replace a server that the change is about to add.
fn report_members<C: Types>(now: &RaftMetrics<C>, new_calls: i64) {
    let calls = tracer::with(|tracer| {
        tracer.changes += new_calls;
        tracer.changes
    });
    assert!(calls >= 0, "a call ended twice");
    let used = members::<C>(&now.membership_config);
    let committed = *now.membership_config.log_id() <= now.local_committed;
    // A sole founder can lead before the metrics show its first membership.
    let pending = calls > 0 || !committed || !used.outgoing.is_empty() || used.voters.is_empty();
    trace::members(&used.voters, &used.learners, pending);
}

async fn pending<A: Application, T>(raft: &Raft<A>, call: impl Future<Output = T>) -> T {
    report_members(&raft.metrics().borrow_watched(), 1);
    let result = call.await;
    report_members(&raft.metrics().borrow_watched(), -1);
    result
}

/// openraft leaves it to the application to complete a change that an earlier leader began.
async fn leave_joint<C: Types, A: Application<Types = C>>(raft: Raft<A>) {
    sleep(Duration::from_millis(raft.config().heartbeat_interval)).await;
    let now = current(&raft);
    if !now.outgoing.is_empty() {
        let change = ChangeMembers::ReplaceAllVoters(now.voters.into_iter().collect());
        let _ = raft.change_membership(change, true).await;
    }
}

fn current<C: Types, A: Application<Types = C>>(raft: &Raft<A>) -> Members {
    members::<C>(&raft.metrics().borrow_watched().membership_config)
}

fn node(name: &Value) -> u64 {
    number(name.as_str().unwrap_or_default())
}

/// Squall repeats its requests, so refusals are ignored.
pub async fn operate<A: Application>(raft: Raft<A>, request: Message, start: Arc<Start>) {
    let body = &request.body;
    match body["name"].as_str().unwrap_or(request.kind()) {
        "change_members" => change_members(&raft, body, &start).await,
        "transfer" => drop(raft.trigger().transfer_leader(node(&body["to"])).await),
        name => act(raft, name, start).await,
    }
}

pub async fn act<A: Application>(raft: Raft<A>, name: &str, start: Arc<Start>) {
    let trigger = raft.trigger();
    // Without a pre-vote, a follower campaigns even while the leader relies on its lease.
    let leases = start.choice("reads", &READS) == "lease";
    match name {
        "force_election" => drop(trigger.elect(leases).await),
        "hand_over" => drop(trigger.transfer_leader(any(&current(&raft).voters)).await),
        "move" => move_node(&raft).await,
        "inspect" => {
            let _ = returns(start.clone(), raft.get_snapshot()).await;
            let machine = raft.with_state_machine(|_| Box::pin(async {}));
            let _ = returns(start.clone(), machine).await;
            if raft.is_initialized().await.unwrap_or(false) {
                let again = raft.initialize(founders::<A>(&start)).await;
                assert!(again.is_err(), "openraft was initialized twice");
            }
        }
        "elect" => drop(
            trigger
                .elect(leases || raft.config().enable_pre_vote == Some(true))
                .await,
        ),
        "heartbeat" => drop(trigger.heartbeat().await),
        "snapshot" => drop(trigger.snapshot().await),
        "purge" => drop(trigger.purge_log(u64::MAX - 1).await),
        "blank" => drop(raft.write_blank().await),
        "reset_backoff" => drop(trigger.reset_backoff(current(&raft).voters).await),
        "refresh" => {
            tracer::with(|tracer| tracer.refreshed = true);
            drop(trigger.refresh_server_state(None, None).await);
        }
        "purge_part" => {
            let last = raft.metrics().borrow_watched().last_log_index.unwrap_or(0);
            drop(trigger.purge_log(last.saturating_sub(random() % 32)).await);
        }
        "suspend_timer" => suspend_timer(&raft).await,
        // With `enable_pre_vote`, the host has promised pre-votes.
        "switch_pre_vote" if raft.config().enable_pre_vote != Some(true) => {
            raft.runtime_config().pre_vote(random() % 2 == 0);
        }
        "shutdown" if start.flag("shutdowns") => {
            restarts::allow_stop(true);
            raft.run(); // Otherwise `observe` might never see it stop.
            raft.shutdown().await.expect("openraft does not panic");
        }
        "store_error" if start.flag("store_errors") => {
            restarts::fail_stores_for(start.timing("election_min_ms"));
        }
        _ => {}
    }
}

pub fn founders<A: Application>(start: &Start) -> BTreeMap<u64, NodeOf<A::Types>> {
    let founder = |name: &String| (number(name), Default::default());
    start.nodes.iter().map(founder).collect()
}

/// Returns 0, which names no node, if there is none.
fn any(nodes: &[u64]) -> u64 {
    *nodes
        .get(random() as usize % nodes.len().max(1))
        .unwrap_or(&0)
}

/// Once the new address is committed, this node no longer reaches the peer at the old one.
async fn move_node<C: Types, A: Application<Types = C>>(raft: &Raft<A>) {
    let (now, guards) = (current(raft), guards(raft, true));
    let id = any(&[now.voters, now.learners].concat());
    let old = raft
        .metrics()
        .borrow_watched()
        .membership_config
        .get_node(&id)
        .cloned();
    let change = ChangeMembers::SetNodes([(id, A::address(random()))].into());
    if now.outgoing.is_empty()
        && raft
            .change_membership_if(change, true, guards)
            .await
            .is_ok()
    {
        // A node that is added again has the default address.
        let old = old.filter(|old| *old != C::Node::default());
        tracer::with(|tracer| tracer.moved.extend(old.map(|old| json!(old).to_string())));
    }
}

/// It is brief, because Squall expects progress after any action.
async fn suspend_timer<A: Application>(raft: &Raft<A>) {
    let (timer, config, switches) = (random() % 3, raft.config(), raft.runtime_config());
    let enable = |enabled| match timer {
        0 => switches.tick(enabled && config.enable_tick),
        1 => switches.heartbeat(enabled && config.enable_heartbeat),
        _ => switches.elect(enabled && config.enable_elect),
    };
    enable(false);
    let millis = random() % config.election_timeout_max;
    sleep(Duration::from_millis(millis)).await;
    enable(true);
}

/// Makes the next step towards the requested membership: adds nodes, removes learners, or changes
/// the voters.
async fn change_members<C: Types, A: Application<Types = C>>(
    raft: &Raft<A>,
    request: &Value,
    start: &Start,
) {
    let now = current(raft);
    // openraft would join a third set of voters to a joint configuration, which no trace can
    // express. Guards keep a change from meeting one that this node has not shown yet.
    let joint = !now.outgoing.is_empty();
    let overlaps = joint || tracer::with(|tracer| tracer.changes > 0);
    let relative = !joint && start.flag("relative_changes");
    let guards = guards(raft, overlaps || relative || start.flag("guarded_changes"));
    let mut voters = BTreeSet::from_iter(now.voters.clone());
    let mut nodes = BTreeSet::from_iter([&now.voters[..], &now.outgoing, &now.learners].concat());
    let (mut added, mut removed, mut retain) = (BTreeMap::new(), BTreeSet::new(), false);
    for change in request["changes"].as_array().expect("changes is a list") {
        let id = node(&change["node"]);
        voters.remove(&id);
        voters.extend((change["to"] == "voter").then_some(id));
        retain |= change["to"] == "learner";
        if change["to"] == "none" {
            nodes.remove(&id);
            removed.extend(now.learners.contains(&id).then_some(id));
        } else if nodes.insert(id) {
            added.insert(id, C::Node::default());
        }
    }
    let third = joint && !voters.iter().eq(&now.voters) && !voters.iter().eq(&now.outgoing);
    let change = if start.flag("batch_changes") && !third {
        ChangeMembers::Batch(vec![
            ChangeMembers::AddNodes(added),
            ChangeMembers::ReplaceAllVoters(voters),
            ChangeMembers::RemoveNodes(removed),
        ])
    } else if !added.is_empty() && start.flag("blocking_learners") {
        let (id, node) = added.pop_first().expect("it is not empty");
        return drop(raft.add_learner(id, node, true).await);
    } else if !added.is_empty() {
        ChangeMembers::AddNodes(added)
    } else if !removed.is_empty() {
        ChangeMembers::RemoveNodes(removed)
    } else {
        // This needs no joint configuration, unless openraft refuses it.
        if start.flag("direct_changes") {
            let new = Membership::new_with_defaults(vec![voters.clone()], nodes);
            let appended = raft.append_membership(new, C::Payload::blank(), guards.clone());
            if pending(raft, appended).await.is_ok() {
                return;
            }
        }
        match (third, relative) {
            (true, _) => return,
            (_, true) => difference(&now.voters.into_iter().collect(), &voters),
            _ => ChangeMembers::ReplaceAllVoters(voters),
        }
    };
    let _ = match guards.is_empty() {
        true => pending(raft, raft.change_membership(change, retain)).await,
        false => pending(raft, raft.change_membership_if(change, retain, guards)).await,
    };
}

fn difference<N: openraft::Node>(
    old: &BTreeSet<u64>,
    new: &BTreeSet<u64>,
) -> ChangeMembers<u64, N> {
    let (add, remove) = (ChangeMembers::AddVoterIds, ChangeMembers::RemoveVoters);
    match (new - old, old - new) {
        (added, removed) if removed.is_empty() => add(added),
        (added, removed) if added.is_empty() => remove(removed),
        (added, removed) => ChangeMembers::Batch(vec![add(added), remove(removed)]),
    }
}

/// A guarded change needs the leader and the membership that it was derived from.
fn guards<A: Application>(raft: &Raft<A>, guarded: bool) -> Vec<Precondition<A::Types>> {
    if !guarded {
        return Vec::new();
    }
    let now = raft.metrics().borrow_watched().clone();
    vec![
        Precondition::CommittedLeaderId {
            committed_leader_id: now.vote.leader_id().to_committed(),
        },
        Precondition::LastMembershipLogId {
            last_membership_log_id: now.membership_config.log_id().clone(),
        },
    ]
}
