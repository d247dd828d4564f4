//! Serves Maelstrom's requests, with the kind of read that the setting `reads` selects.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::StreamExt;
use openraft::errors::{ClientWriteError, RaftError};
use openraft::raft::linearizable_read::LinearizerOption;
use openraft::ReadPolicy;
use squall_host::tokio::{call, sleep, timeout};
use squall_host::{error, fields, reply, Message, Start, Value};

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
        }
    }

    pub async fn serve(self: Arc<Self>, request: Message) {
        let response = if request.kind() != "read" || self.reads == "log" {
            match &self.batch {
                Some(batch) => return self.propose_batch(batch, request).await,
                None => self.propose(&request.body).await,
            }
        } else if self.confirm_read().await {
            self.application.read(&request.body)
        } else {
            error(11, "no leader confirmed the read")
        };
        reply(&request, response);
    }

    async fn propose(&self, request: &Value) -> Value {
        match self.raft.client_write(A::command(request)).await {
            Ok(result) => A::response(request, result.data),
            Err(RaftError::APIError(refusal)) => Self::failure(refusal),
            Err(fatal) => panic!("openraft stopped: {fatal}"),
        }
    }

    /// The first request to wake proposes all that have arrived meanwhile.
    async fn propose_batch(&self, batch: &Mutex<Vec<Message>>, request: Message) {
        batch.lock().unwrap().push(request);
        sleep(Duration::from_millis(5)).await;
        let requests = std::mem::take(&mut *batch.lock().unwrap());
        let commands = Vec::from_iter(requests.iter().map(|request| A::command(&request.body)));
        let results = version::write_many(&self.raft, commands).await;
        let mut results = results.expect("openraft stopped");
        for request in requests {
            let result = results.next().await.expect("each write has a result");
            let response = match result.expect("openraft stopped") {
                Ok(result) => A::response(&request.body, result.response),
                Err(refusal) => Self::failure(refusal),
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
        let option = match (self.reads, self.raft.current_leader().await) {
            ("follower", Some(leader)) if leader != *self.raft.node_id() => {
                return timeout(self.limit, self.follow(leader)).await == Ok(Some(()));
            }
            ("lease", _) if self.renew_lease => LinearizerOption::new(None, true),
            ("lease", _) => ReadPolicy::LeaseRead.into(),
            _ => ReadPolicy::ReadIndex.into(),
        };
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
