//! The main loop, which passes each step to the thread of its node and waits for the effects.

use std::collections::BTreeMap;
use std::error::Error;
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::os::unix::io::FromRawFd;
use std::panic::{self, AssertUnwindSafe};
use std::sync::mpsc::{channel, Receiver, Sender};
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use crate::{base64, integer, json, life, Message, Node, Start, Value};

type Create = Arc<dyn Fn(Start) -> Box<dyn Node> + Send + Sync>;
type Step = (Duration, Vec<Message>);
type Outcome<T> = Result<T, Box<dyn Error>>;

/// Runs until the input ends. `hello` has the fields of `hello_ok`, and `create` is called for
/// each start of a node.
///
/// Any panic in a node fails the check `no-crash`, even if the node catches it. Standard output is
/// redirected to standard error, which becomes the node's log.
pub fn serve<N: Node + 'static>(
    mut hello: Value,
    create: impl Fn(Start) -> N + Send + Sync + 'static,
) {
    hello["type"] = "hello_ok".into();
    hello["version"] = 1.into();
    report_panics();
    let mut host = Host {
        hello,
        create: Arc::new(move |start| Box::new(create(start))),
        nodes: BTreeMap::new(),
        output: BufWriter::new(take_standard_output()),
    };
    host.run();
}

/// A hook also sees the panics of tasks, which an async runtime would swallow.
fn report_panics() {
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        // Squall groups crashes by their first line, so that must have the message.
        life::crash(&panic.to_string().replacen(":\n", ": ", 1));
        print(panic);
    }));
}

fn take_standard_output() -> File {
    extern "C" {
        fn dup(from: i32) -> i32;
        fn dup2(from: i32, to: i32) -> i32;
    }
    // SAFETY: The file is the only owner of the new descriptor.
    unsafe {
        let copy = dup(1);
        assert!(copy >= 0 && dup2(2, 1) == 1, "cannot redirect the output");
        File::from_raw_fd(copy)
    }
}

struct Host {
    hello: Value,
    create: Create,
    nodes: BTreeMap<String, Incarnation>,
    output: BufWriter<File>,
}

impl Host {
    fn run(&mut self) {
        let mut input = BufReader::with_capacity(1 << 16, io::stdin());
        for number in 1u64.. {
            match self.serve_line(&mut input) {
                Ok(true) => {}
                Ok(false) => break,
                Err(problem) => {
                    eprintln!(
                        "input line {number}: {problem}; run this host with squall sim --bin"
                    );
                    std::process::exit(1);
                }
            }
        }
        let nodes = std::mem::take(&mut self.nodes);
        nodes.into_values().for_each(Incarnation::stop);
    }

    /// Returns false at the end of the input.
    fn serve_line(&mut self, input: &mut BufReader<io::Stdin>) -> Outcome<bool> {
        if !input.buffer().contains(&b'\n') {
            self.output.flush()?;
        }
        let mut line = String::new();
        if input.read_line(&mut line)? == 0 {
            return Ok(false);
        }
        if !line.trim().is_empty() {
            let mut envelope: Value = line.parse()?;
            let text = |field| envelope[field].as_str().map(str::to_owned);
            let dest = text("dest").ok_or("dest is missing")?;
            let message = Message {
                src: text("src").ok_or("src is missing")?,
                conn: text("conn"),
                body: envelope["body"].take(),
            };
            self.handle(dest, message)?;
        }
        Ok(true)
    }

    fn handle(&mut self, dest: String, message: Message) -> Outcome<()> {
        if message.is_control("hello") {
            let line = json!({"src": "host", "dest": "squall", "body": self.hello});
            writeln!(self.output, "{line}")?;
        } else if message.is_control("start") || message.is_control("stop") {
            if let Some(previous) = self.nodes.remove(&dest) {
                previous.stop();
            }
            if message.is_control("start") {
                let start = read_start(&dest, message.body).ok_or("start is malformed")?;
                let node = Incarnation::spawn(start, self.create.clone())?;
                self.nodes.insert(dest, node);
            }
        } else {
            let node = self.nodes.get_mut(&dest).ok_or("dest has not started")?;
            if message.is_control("step") {
                let now = Duration::from_nanos(integer(&message.body, "now"));
                node.steps.send((now, std::mem::take(&mut node.inbox)))?;
                self.output.write_all(&node.effects.recv()?)?;
            } else {
                node.inbox.push(message);
            }
        }
        Ok(())
    }
}

fn read_start(name: &str, mut body: Value) -> Option<Start> {
    let mut files = BTreeMap::new();
    for (file, data) in body["files"].take().as_object()? {
        files.insert(file.clone(), base64::decode(data.as_str()?));
    }
    Some(Start {
        name: name.to_owned(),
        nodes: serde_json::from_value(body["node_ids"].clone()).ok()?,
        files,
        settings: body["settings"].clone(),
        body,
    })
}

/// A thread separates the node's thread-local state, such as hash keys, from that of other nodes.
struct Incarnation {
    inbox: Vec<Message>,
    steps: Sender<Step>,
    effects: Receiver<Vec<u8>>,
    thread: JoinHandle<()>,
}

impl Incarnation {
    fn spawn(start: Start, create: Create) -> io::Result<Self> {
        let ((steps, input), (output, effects)) = (channel(), channel());
        let thread = thread::Builder::new()
            .name(start.name.clone())
            .stack_size(8 << 20)
            .spawn(move || run_node(start, create, input, output))?;
        Ok(Self {
            inbox: Vec::new(),
            steps,
            effects,
            thread,
        })
    }

    fn stop(self) {
        drop(self.steps);
        // A real kill runs no destructors, so a panic in one does not count.
        let _ = self.thread.join();
    }
}

fn run_node(start: Start, create: Create, steps: Receiver<Step>, effects: Sender<Vec<u8>>) {
    life::begin(&start.name, &start.body);
    let (mut start, mut node) = (Some(start), None);
    for (now, inbox) in steps {
        let wake = panic::catch_unwind(AssertUnwindSafe(|| {
            // The node is created in its first step, while all other threads wait.
            if let Some(start) = start.take() {
                node = Some(create(start));
            }
            life::begin_step(now, &inbox);
            node.as_mut()?.step(inbox)
        }));
        if effects.send(life::end_step(wake.unwrap_or(None))).is_err() {
            return;
        }
    }
}
