//! Serves Maelstrom's requests, with the kind of read that the setting `reads` selects.

use std::sync::Arc;
use std::time::Duration;

use openraft::errors::{ClientWriteError, RaftError};
use openraft::ReadPolicy;
use squall_host::tokio::{call, timeout};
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
}

impl<A: Application> Clients<A> {
    pub fn new(start: &Start, raft: Raft<A>, application: Arc<A>) -> Self {
        Clients {
            raft,
            application,
            reads: start.choice("reads", &READS),
            limit: start.timing("election_max_ms"),
        }
    }

    pub async fn serve(self: Arc<Self>, request: Message) {
        let response = if request.kind() != "read" || self.reads == "log" {
            self.propose(&request.body).await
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
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_))) => {
                error(11, "not the leader")
            }
            Err(_) => error(13, "the entry may still commit"),
        }
    }

    async fn confirm_read(&self) -> bool {
        let policy = match (self.reads, self.raft.current_leader().await) {
            ("follower", Some(leader)) if leader != *self.raft.node_id() => {
                return timeout(self.limit, self.follow(leader)).await == Ok(Some(()));
            }
            ("lease", _) => ReadPolicy::LeaseRead,
            _ => ReadPolicy::ReadIndex,
        };
        version::confirm(&self.raft, policy).await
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
