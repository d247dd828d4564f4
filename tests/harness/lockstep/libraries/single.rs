//! single.py with the step-style API of the Rust host library.

use std::time::Duration;

use squall_host::trace::{self, Position};
use squall_host::{
    error, json, reply, serve, stalled, sync, Log, Message, Node, Start, Store, Value,
};

struct Single {
    log: Log,
    store: Store,
    last: Position,
    unapplied: Vec<(Position, Value)>,
    syncs: bool,
}

impl Single {
    fn new(start: Start) -> Self {
        let (terms, earlier) = Log::open(&start, "terms");
        let (log, records) = Log::open(&start, "log");
        let (mut base, mut last) = (Position::default(), Position::default());
        let (mut store, mut unapplied) = (Store::default(), Vec::new());
        for record in records {
            let record: Value = String::from_utf8_lossy(&record).parse().unwrap();
            (last.term, last.index) = (record[0].as_u64().unwrap(), record[1].as_u64().unwrap());
            match record[2].as_str() {
                Some(text) => (base, store) = (last, Store::decode(text.as_bytes()).unwrap()),
                None => unapplied.push((last, record[2].clone())),
            }
        }
        let term = earlier.len() as u64;
        trace::init(term, term.min(1), base, last, store.hash);
        terms.append(b"");
        sync(&terms.file);
        last.term = term + 1;
        let syncs = start.settings["syncs"] == true;
        let mut node = Single {
            log,
            store,
            last,
            unapplied,
            syncs,
        };
        node.step(Vec::new());
        node.execute(&Value::Null);
        node
    }

    fn execute(&mut self, command: &Value) -> Value {
        self.last.index += 1;
        let Position { term, index } = self.last;
        let record = |content: &Value| json!([term, index, content]).to_string().into_bytes();
        trace::append(index, [term]);
        self.log.append(&record(command));
        if self.syncs {
            sync(&self.log.file);
        }
        trace::durable(self.last);
        trace::commit(index, term, &[(1, index)].into());
        self.unapplied.push((self.last, command.clone()));
        let mut response = Value::Null;
        for (position, command) in self.unapplied.drain(..) {
            response = self.store.apply(&command);
            trace::apply(position, self.store.hash);
        }
        if index % 10 == 0 {
            let snapshot = String::from_utf8(self.store.encode()).unwrap();
            self.log.replace(&[&record(&snapshot.into())]);
            trace::snapshot(false, self.last, self.store.hash);
        }
        response
    }
}

impl Node for Single {
    fn step(&mut self, inbox: Vec<Message>) -> Option<Duration> {
        trace::configuration(0, &[1], &[], &[]);
        trace::members(&[1], &[], false);
        trace::hard_state(self.last.term, 1);
        trace::role("leader", self.last.term, 1);
        for request in inbox.iter().filter(|message| message.src != "squall") {
            match stalled("apply") {
                true => reply(request, error(11, "stalled")),
                false => reply(request, self.execute(&request.body)),
            }
        }
        None
    }
}

fn main() {
    let fields = std::env::args().nth(1).unwrap();
    let mut hello: Value = format!("{{{fields}}}").parse().unwrap();
    hello["workloads"] = json!(Store::WORKLOADS);
    serve(hello, Single::new);
}
