//! Compares openraft's state with what it was told, because its next input often hides an omission.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use openraft::errors::Fatal;
use openraft::vote::{RaftLeaderId, RaftVote};
use openraft::{Instant as _, LogIdOptionExt};
use squall_host::tokio::{sleep, spawn, syncing, timeout};
use squall_host::{random, stalled, Log, Start};
use tokio::time::Instant;
use validit::Validate;

use crate::tracer::{self, Refusal};
use crate::types::vote;
use crate::{Application, Raft, Types};

/// openraft may need this many turns of its main loop to take notice.
const TURNS: u32 = 4;
/// A call that needs no peer must return within this many election timeouts of an idle disk.
const PATIENCE: u32 = 6;

/// `marks` has indices that were applied and durable, of which `mark` is the latest.
pub async fn run<C: Types, A: Application<Types = C>>(
    raft: Raft<A>,
    (marks, mut mark): (Log, u64),
) -> Result<(), Fatal<C>> {
    spawn(check_recovery(raft.clone(), mark));
    let (config, mut metrics, began) = (raft.config(), raft.metrics(), Instant::now());
    loop {
        sleep(Duration::from_millis(
            1 + random() % config.election_timeout_min,
        ))
        .await;
        let applied = metrics.borrow_watched().last_applied.index().unwrap_or(0);
        let kept = tracer::with(|tracer| tracer.durable.min(applied));
        if kept > std::mem::replace(&mut mark, kept) {
            marks.append(&kept.to_le_bytes());
        }
        let (flushed, refusal) = tracer::with(|tracer| (tracer.reported, tracer.refusal.take()));
        // An earlier instance may have stopped before it could act on a response.
        let refusal = refusal.filter(|refusal| refusal.asked > began);
        for turn in 0.. {
            drop(metrics.borrow_and_update());
            let omitted = omission(&raft, flushed, refusal).await?;
            // In both cases, a notification can be arbitrarily late.
            let late = stalled("threads") || config.notification_channel_size == Some(1);
            let Some(omitted) = omitted.filter(|_| !late) else {
                break;
            };
            assert!(turn < TURNS, "openraft ignores {omitted}");
            let _ = metrics.changed().await;
            sleep(Duration::from_millis(1)).await;
        }
    }
}

async fn omission<C: Types, A: Application<Types = C>>(
    raft: &Raft<A>,
    flushed: u64,
    refusal: Option<Refusal>,
) -> Result<Option<&'static str>, Fatal<C>> {
    let state = raft.with_raft_state(|state| {
        state.validate().expect("openraft's state is invalid");
        (
            state.vote_ref().clone(),
            state.vote_last_modified().map(|at| at.elapsed()),
        )
    });
    let (own, age) = state.await?;
    let quiet = Duration::from_millis(raft.config().election_timeout_min);
    // Any change of the vote, or a message of the leader, ends a campaign.
    let campaigns = |refusal: &Refusal| match refusal.candidacy {
        Some(candidacy) => candidacy == vote::<C>(&own),
        None => age >= Some(Instant::now() - refusal.asked + quiet),
    };
    let known = raft
        .watch_log_progress()
        .get()
        .and_then(|point| point.last_log_id);
    let (reported, refreshed) = tracer::with(|tracer| (tracer.reported, tracer.refreshed));
    Ok(if known.index().unwrap_or(0) < flushed.min(reported) {
        Some("a completed append")
    } else if refusal
        .filter(campaigns)
        .is_some_and(|it| it.term > own.leader_id().term())
        && !refreshed
    {
        Some("the later term of a response")
    } else {
        None
    })
}

/// A peer repeats a call that gets no response, so nothing else would reveal a lost one.
pub async fn returns<T>(start: Arc<Start>, call: impl Future<Output = T>) -> T {
    let (mut call, mut idle) = (std::pin::pin!(call), 0);
    while start.flag("audit") {
        if let Ok(result) = timeout(start.timing("election_max_ms"), &mut call).await {
            return result;
        }
        let busy = syncing() || ["threads", "storage", "apply"].into_iter().any(stalled);
        idle = if busy { 0 } else { idle + 1 };
        assert!(idle < PATIENCE, "a call of openraft does not return");
    }
    call.await
}

async fn check_recovery<A: Application>(raft: Raft<A>, mark: u64) {
    if let Ok(metrics) = raft.wait_for_recovery(None).await {
        let applied = metrics.last_applied.index().unwrap_or(0);
        assert!(applied >= mark, "wait_for_recovery returned too early");
    }
}
