use std::collections::BTreeMap;
use std::time::Duration;

use crate::{error, integer, now, number, reply, Message, Start, Value};

struct Request {
    message: Message,
    deadline: Duration,
    read_index: Option<u64>,
}

/// Proposals and reads that await a response. A host that passes every request through it, and
/// calls [`Pending::expire`] in every step, may declare the feature `responses`.
pub struct Pending {
    requests: BTreeMap<u64, Request>,
    last_id: u64,
    timeout: Duration,
}

impl Pending {
    pub fn new(start: &Start, timeout: Duration) -> Pending {
        Pending {
            requests: BTreeMap::new(),
            last_id: (number(&start.name) << 48) | (integer(&start.body, "life") << 32),
            timeout,
        }
    }

    /// Returns an id for the entry or the read's context. No other node or incarnation uses it.
    pub fn add(&mut self, message: Message) -> u64 {
        let request = Request {
            message,
            deadline: now() + self.timeout,
            read_index: None,
        };
        self.last_id += 1;
        self.requests.insert(self.last_id, request);
        self.last_id
    }

    /// Returns the id in a context made with `to_le_bytes`, or else 0, which no request has.
    pub fn id(context: &[u8]) -> u64 {
        context.try_into().map_or(0, u64::from_le_bytes)
    }

    /// Responds, unless the id is another incarnation's or already has its response.
    pub fn respond(&mut self, id: u64, response: Value) {
        if let Some(request) = self.requests.remove(&id) {
            reply(&request.message, response);
        }
    }

    /// The read may be served once this index is applied.
    pub fn confirm_read(&mut self, id: u64, index: u64) {
        if let Some(request) = self.requests.get_mut(&id) {
            request.read_index = Some(index);
        }
    }

    /// Responds to the confirmed reads up to `applied`. `read` gets the body of each.
    pub fn serve_reads(&mut self, applied: u64, mut read: impl FnMut(&Value) -> Value) {
        self.requests.retain(|_, request| {
            let ready = matches!(request.read_index, Some(index) if index <= applied);
            if ready {
                reply(&request.message, read(&request.message.body));
            }
            !ready
        });
    }

    /// Responds to overdue requests with error 13, and returns the next deadline.
    pub fn expire(&mut self) -> Option<Duration> {
        loop {
            let (&id, oldest) = self.requests.iter().next()?;
            if oldest.deadline > now() {
                return Some(oldest.deadline);
            }
            self.respond(id, error(13, "timed out"));
        }
    }
}
