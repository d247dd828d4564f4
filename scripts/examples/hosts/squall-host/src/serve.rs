//! The main loop. The thread of the node that stepped last reads on, and passes the [`Host`]
//! directly to the next one. So a step costs at most one switch between threads.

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

use serde_json::value::RawValue;

use crate::{base64, fs, json, life, Message, Node, Start, Value};

type Create = Arc<dyn Fn(Start) -> Box<dyn Node> + Send + Sync>;
type Fields<'a> = BTreeMap<String, &'a RawValue>;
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
    #[cfg(feature = "coverage")]
    crate::coverage::discard();
    let create: Create = Arc::new(move |start| Box::new(create(start)));
    let (main, turns) = channel();
    let mut host = Box::new(Host {
        input: BufReader::with_capacity(1 << 16, io::stdin()),
        output: BufWriter::new(take_standard_output()),
        line: String::new(),
        line_number: 0,
        nodes: BTreeMap::new(),
        main,
    });
    loop {
        host = (host.pass_on(None).or_else(|| turns.recv().ok())).expect("a node returns the host");
        if host.line.is_empty() {
            break;
        }
        let outcome = host.control(&hello, &create);
        host.check(outcome);
    }
    host.nodes.into_values().for_each(Incarnation::stop);
    #[cfg(feature = "coverage")]
    if let Ok(directory) = std::env::var("SQUALL_COVERAGE_DIR") {
        if let Err(problem) = crate::coverage::write(&directory) {
            eprintln!("cannot write the coverage: {problem}");
            std::process::exit(1)
        }
    }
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

/// Only the thread that owns the host runs.
struct Host {
    input: BufReader<io::Stdin>,
    output: BufWriter<File>,
    /// The latest line, which is empty at the end of the input.
    line: String,
    line_number: u64,
    nodes: BTreeMap<String, Incarnation>,
    /// The main thread starts and stops the others.
    main: Sender<Box<Host>>,
}

impl Host {
    /// Reads up to the next line that a thread must handle. Returns the host if that is the caller,
    /// which is a node or else the main thread.
    fn pass_on(mut self: Box<Self>, caller: Option<&str>) -> Option<Box<Self>> {
        let outcome = self.read();
        let next = self.check(outcome);
        if next.as_deref() == caller {
            return Some(self);
        }
        let thread = next.map_or(&self.main, |node| &self.nodes[&node].turns);
        thread.clone().send(self).expect("the thread is waiting");
        None
    }

    /// Returns the node that must step, or `None` for the main thread.
    ///
    /// It builds no `Value`: with the feature `preserve_order`, that would change the hash keys of
    /// this thread's node by the input of another.
    fn read(&mut self) -> Outcome<Option<String>> {
        loop {
            if !self.input.buffer().contains(&b'\n') {
                self.output.flush()?;
            }
            self.line.clear();
            self.line_number += 1;
            if self.input.read_line(&mut self.line)? == 0 {
                return Ok(None);
            } else if self.line.trim().is_empty() {
                continue;
            }
            let envelope: Fields = serde_json::from_str(&self.line)?;
            let dest = text(&envelope, "dest").ok_or("dest is missing")?;
            let kind = match text(&envelope, "src").ok_or("src is missing")?.as_str() {
                "squall" => envelope.get("body").and_then(|body| kind_of(body)),
                _ => None,
            };
            if matches!(kind.as_deref(), Some("hello" | "start" | "stop")) {
                return Ok(None);
            }
            let node = self.nodes.get_mut(&dest).ok_or("dest has not started")?;
            node.lines.push(std::mem::take(&mut self.line));
            if kind.as_deref() == Some("step") {
                return Ok(Some(dest));
            }
        }
    }

    /// Handles `hello`, `start` or `stop`.
    fn control(&mut self, hello: &Value, create: &Create) -> Outcome<()> {
        let (dest, message) = parse(&self.line)?;
        if message.is_control("hello") {
            let line = json!({"src": "host", "dest": "squall", "body": hello});
            writeln!(self.output, "{line}")?;
        } else if let Some(previous) = self.nodes.remove(&dest) {
            previous.stop();
        }
        if message.is_control("start") {
            let start = read_start(&dest, message.body).ok_or("start is malformed")?;
            let node = Incarnation::spawn(start, create.clone())?;
            self.nodes.insert(dest, node);
        }
        Ok(())
    }

    /// Returns the time of the node's step, and the messages before it.
    fn take_step(&mut self, node: &str) -> Outcome<(Duration, Vec<Message>)> {
        let node = self.nodes.get_mut(node).expect("the node is running");
        let messages = node.lines.drain(..).map(|line| Ok(parse(&line)?.1));
        let mut inbox: Vec<Message> = messages.collect::<Outcome<_>>()?;
        let step = inbox.pop().expect("the last line is the step");
        let now = step.body["now"].as_u64().ok_or("now is missing")?;
        Ok((Duration::from_nanos(now), inbox))
    }

    fn check<T>(&self, outcome: Outcome<T>) -> T {
        outcome.unwrap_or_else(|problem| {
            let number = self.line_number;
            eprintln!("input line {number}: {problem}; run this host with squall sim --bin");
            std::process::exit(1)
        })
    }
}

fn text(fields: &Fields, name: &str) -> Option<String> {
    serde_json::from_str(fields.get(name)?.get()).ok()
}

fn kind_of(body: &RawValue) -> Option<String> {
    text(&serde_json::from_str(body.get()).ok()?, "type")
}

/// Returns the line's destination and message.
fn parse(line: &str) -> Outcome<(String, Message)> {
    let mut envelope: Value = line.parse()?;
    let text = |field| envelope[field].as_str().map(str::to_owned);
    let dest = text("dest").ok_or("dest is missing")?;
    let message = Message {
        src: text("src").ok_or("src is missing")?,
        conn: text("conn"),
        body: envelope["body"].take(),
    };
    Ok((dest, message))
}

fn read_start(name: &str, mut body: Value) -> Option<Start> {
    let mut files = BTreeMap::new();
    for (file, data) in body["files"].take().as_object()? {
        files.insert(file.clone(), base64::decode(data.as_str()?));
    }
    // The node's thread must not panic outside a step, because it may own the host.
    body["seed"].as_u64().and(body["now"].as_u64())?;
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
    /// The input since its last step.
    lines: Vec<String>,
    turns: Sender<Box<Host>>,
    thread: JoinHandle<()>,
}

impl Incarnation {
    fn spawn(start: Start, create: Create) -> io::Result<Self> {
        let (turns, own_turns) = channel();
        let thread = thread::Builder::new()
            .name(start.name.clone())
            .stack_size(8 << 20)
            .spawn(move || run_node(start, create, own_turns))?;
        Ok(Self {
            lines: Vec::new(),
            turns,
            thread,
        })
    }

    fn stop(self) {
        drop(self.turns);
        // A real kill runs no destructors, so a panic in one does not count.
        let _ = self.thread.join();
    }
}

fn run_node(start: Start, create: Create, turns: Receiver<Box<Host>>) {
    life::begin(&start.name, &start.body);
    fs::begin(&start.files);
    let name = start.name.clone();
    let (mut start, mut node, mut kept) = (Some(start), None, None);
    while let Some(mut host) = kept.or_else(|| turns.recv().ok()) {
        let step = host.take_step(&name);
        let (now, inbox) = host.check(step);
        let wake = panic::catch_unwind(AssertUnwindSafe(|| {
            // The node is created in its first step, while all other threads wait.
            if let Some(start) = start.take() {
                node = Some(create(start));
            }
            life::begin_step(now, &inbox);
            node.as_mut()?.step(inbox)
        }));
        let written = host.output.write_all(&life::end_step(wake.unwrap_or(None)));
        host.check(written.map_err(Into::into));
        kept = host.pass_on(Some(&name));
    }
}
