//! Connects the state machine and the log store to Squall's clients.

use std::sync::{Arc, Mutex};

use futures_util::FutureExt;
use openraft::impls::{BasicNode, ProgressResponder};
use openraft::raft::ClientWriteResult;
use squall_host::{Start, Store, Value};
use squall_openraft::{Application, Responder};

use super::{machine, store, C};

pub struct Host {
    values: Arc<Mutex<Store>>,
    responders: bool,
}

impl Application for Host {
    type Types = C;
    type Log = store::LogStore;
    type Machine = machine::Machine;

    fn open(start: &Start) -> (Self, Self::Log, Self::Machine) {
        let machine = machine::Machine::open(start);
        let host = Host {
            values: machine.values.clone(),
            responders: start.flag("responders"),
        };
        (host, store::LogStore::open(start), machine)
    }

    fn command(request: &Value) -> Value {
        request.clone()
    }

    fn response(_: &Value, result: Value) -> Value {
        result
    }

    fn responder(&self) -> Option<Responder<C>> {
        let (responder, commit, result) = self
            .responders
            .then(ProgressResponder::<C, ClientWriteResult<C>>::new)?;
        let checked = async {
            let (commit, result) = (commit.await.ok(), result.await.ok()?);
            if let Ok(applied) = &result {
                assert_eq!(
                    commit,
                    Some(applied.log_id),
                    "on_commit named another entry"
                );
            }
            Some(result)
        };
        Some((responder, checked.boxed()))
    }

    fn read(&self, request: &Value) -> Value {
        self.values.lock().unwrap().read(request)
    }

    fn digest(&self) -> u64 {
        self.values.lock().unwrap().hash
    }

    fn address(number: u64) -> BasicNode {
        BasicNode::new(number)
    }

    fn snapshot_to_bytes(snapshot: String) -> Vec<u8> {
        snapshot.into()
    }

    fn snapshot_from_bytes(bytes: Vec<u8>) -> String {
        String::from_utf8(bytes).expect("a snapshot is JSON")
    }
}
