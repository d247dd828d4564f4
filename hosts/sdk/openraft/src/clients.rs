//! Serves Maelstrom's requests, with the kind of read that the setting `reads` selects.

use std::future::Future;
use std::iter::zip;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::{stream, StreamExt};
use openraft::errors::ClientWriteError;
use openraft::raft::linearizable_read::LinearizerOption;
use openraft::raft::ClientWriteResult;
use openraft::type_config::alias::DOf;
use openraft::{ReadPolicy, ServerState};
use squall_host::tokio::{call, sleep, timeout};
use squall_host::{error, fields, random, reply, Message, Start, Value};

use crate::peers::{body, parse};
use crate::{tracer, version, Application, Raft};

pub const READS: [&str; 4] = ["index", "lease", "log", "follower"];

pub struct Clients<A: Application> {
    raft: Raft<A>,
    application: Arc<A>,
    reads: &'static str,
    /// How long a follower waits for a read. openraft itself must end every other request.
    limit: Duration,
    /// A read with an expired lease sends heartbeats, instead of failing.
    renew_lease: bool,
    /// The requests of the next batch, with the setting `batch_writes`.
    batch: Option<Mutex<Vec<Message>>>,
    batch_responders: bool,
    impatient: bool,
}

/// An impatient application drops some calls before they return.
pub async fn abandon<T>(call: impl Future<Output = T>, impatient: bool) -> Option<T> {
    match impatient && random() % 16 == 0 {
        true => timeout(Duration::from_millis(random() % 10), call)
            .await
            .ok(),
        false => Some(call.await),
    }
}

impl<A: Application> Clients<A> {
    pub fn new(start: &Start, raft: Raft<A>, application: Arc<A>) -> Self {
        Clients {
            raft,
            application,
            reads: start.choice("reads", &READS),
            limit: start.timing("election_max_ms"),
            renew_lease: start.flag("renew_lease"),
            batch: start.flag("batch_writes").then(Mutex::default),
            batch_responders: start.flag("batch_responders"),
            impatient: start.flag("impatient"),
        }
    }

    pub async fn serve(self: Arc<Self>, request: Message) {
        let writes = request.kind() != "read" || self.reads == "log";
        if let Some(batch) = self.batch.as_ref().filter(|_| writes) {
            return self.propose_batch(batch, request).await;
        }
        let response = async {
            if writes {
                let result = self.write(A::command(&request.body)).await;
                self.response(&request.body, result).await
            } else if self.confirm_read().await {
                self.application.read(&request.body)
            } else {
                error(11, "no leader confirmed the read")
            }
        };
        let response = abandon(response, self.impatient).await;
        reply(&request, response.unwrap_or_else(|| error(13, "abandoned")));
    }

    async fn response(
        &self,
        request: &Value,
        result: Option<ClientWriteResult<A::Types>>,
    ) -> Value {
        match result {
            Some(Ok(result)) => A::response(request, result.data),
            Some(Err(refusal)) => Self::failure(refusal),
            None => self.stopped().await,
        }
    }

    async fn write(&self, command: DOf<A::Types>) -> Option<ClientWriteResult<A::Types>> {
        let Some((responder, result)) = self.application.responder() else {
            return match self.raft.client_write(command).await {
                Ok(result) => Some(Ok(result)),
                Err(error) => error.into_api_error().map(Err),
            };
        };
        let submitted = match random() % 2 {
            0 => self.raft.client_write_ff(command, Some(responder)).await,
            _ => self.raft.write(command).responder(responder).await,
        };
        submitted.ok()?;
        result.await
    }

    /// A write may lack a result only if openraft stops. Otherwise it fails the check `unanswered`.
    async fn stopped(&self) -> Value {
        let _ = (self.raft.wait(None).state(ServerState::Shutdown, "write")).await;
        error(13, "openraft stopped")
    }

    /// The first request to wake proposes all that have arrived meanwhile.
    async fn propose_batch(&self, batch: &Mutex<Vec<Message>>, request: Message) {
        batch.lock().unwrap().push(request);
        sleep(Duration::from_millis(5)).await;
        let requests = std::mem::take(&mut *batch.lock().unwrap());
        let commands = Vec::from_iter(requests.iter().map(|request| A::command(&request.body)));
        let responder = |_| {
            self.batch_responders
                .then(|| self.application.responder())?
        };
        let responders = Option::<Vec<_>>::from_iter(requests.iter().map(responder));
        if let Some(responders) = responders.filter(|_| self.batch_responders) {
            let (responders, results): (Vec<_>, Vec<_>) = responders.into_iter().unzip();
            let writes = zip(commands, responders.into_iter().map(Some)).collect();
            version::submit_many(&self.raft, writes).await;
            for (request, result) in zip(requests, results) {
                reply(&request, self.response(&request.body, result.await).await);
            }
            return;
        }
        let results = version::write_many(&self.raft, commands).await;
        let mut results = results.unwrap_or_else(|_| stream::empty().boxed()).fuse();
        for request in requests {
            let response = match results.next().await {
                Some(Ok(Ok(result))) => A::response(&request.body, result.response),
                Some(Ok(Err(refusal))) => Self::failure(refusal),
                _ => self.stopped().await,
            };
            reply(&request, response);
        }
    }

    fn failure(refusal: ClientWriteError<A::Types>) -> Value {
        match refusal {
            ClientWriteError::ForwardToLeader(_) => error(11, "not the leader"),
            ClientWriteError::PreconditionFailed(_) => error(11, "another leadership has begun"),
            _ => error(13, "the entry may still commit"),
        }
    }

    async fn confirm_read(&self) -> bool {
        let mut option = match (self.reads, self.raft.current_leader().await) {
            ("follower", Some(leader)) if leader != *self.raft.node_id() => {
                return timeout(self.limit, self.follow(leader)).await == Ok(Some(()));
            }
            ("lease", _) if self.renew_lease => LinearizerOption::new(None, true),
            ("lease", _) => ReadPolicy::LeaseRead.into(),
            _ => ReadPolicy::ReadIndex.into(),
        };
        if self.impatient && random() % 8 == 0 {
            option = option.with_wait_timeout(Duration::from_millis(random() % 10));
        }
        version::confirm(&self.raft, option).await
    }

    /// Returns once this node has applied the leader's read index.
    async fn follow(&self, leader: u64) -> Option<()> {
        let term = tracer::with(|tracer| tracer.vote.term);
        let request = body("read_index", &(), fields::read_request(term, 0));
        let response = call(&format!("n{leader}"), request, self.limit).await;
        let index = parse::<Option<u64>>(&response.ok()?)?;
        let wait = self.raft.wait(None);
        wait.applied_index_at_least(Some(index), "read")
            .await
            .ok()?;
        Some(())
    }
}
