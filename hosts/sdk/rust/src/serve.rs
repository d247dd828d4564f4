//! The main loop.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::error::Error;
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::os::unix::io::FromRawFd;
use std::panic::{self, AssertUnwindSafe};
use std::time::Duration;

use crate::lane::Lane;
use crate::{base64, fs, json, life, Message, Node, Start, Value};

type Create = dyn Fn(Start) -> Box<dyn Node> + Sync;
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
    let mut host = Host {
        hello,
        create: Box::new(move |start| Box::new(create(start))),
        input: BufReader::with_capacity(1 << 16, io::stdin()),
        output: BufWriter::with_capacity(1 << 16, take_standard_output()),
        line_number: 0,
        nodes: BTreeMap::new(),
    };
    if let Err(problem) = host.run() {
        let number = host.line_number;
        eprintln!("input line {number}: {problem}; run this host with squall sim --bin");
        std::process::exit(1)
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

struct Host {
    hello: Value,
    create: Box<Create>,
    input: BufReader<io::Stdin>,
    output: BufWriter<File>,
    line_number: u64,
    nodes: BTreeMap<String, Incarnation>,
}

impl Host {
    fn run(&mut self) -> Outcome<()> {
        let mut line = String::new();
        loop {
            if !self.input.buffer().contains(&b'\n') {
                self.output.flush()?;
            }
            line.clear();
            self.line_number += 1;
            if self.input.read_line(&mut line)? == 0 {
                return Ok(());
            } else if let Some((dest, now)) = plain_step(&line) {
                self.step(dest, now)?;
            } else if !line.trim().is_empty() {
                let (dest, message) = plain_message(&line).map_or_else(|| parse(&line), Ok)?;
                self.handle(dest, message)?;
            }
        }
    }

    fn handle(&mut self, dest: String, message: Message) -> Outcome<()> {
        match (message.src == "squall").then(|| message.kind()) {
            Some("hello") => {
                let line = json!({"src": "host", "dest": "squall", "body": self.hello});
                writeln!(self.output, "{line}")?;
            }
            Some("step") => {
                let now = message.body["now"].as_u64().ok_or("now is missing")?;
                if let (true, Some(node)) =
                    (message.body["inspect"] == true, self.nodes.get_mut(&dest))
                {
                    node.lane.run(life::inspect);
                }
                self.step(&dest, now)?;
            }
            Some(kind @ ("start" | "stop")) => {
                if let Some(previous) = self.nodes.remove(&dest) {
                    previous.stop();
                }
                if kind == "start" {
                    let start = read_start(&dest, message.body).ok_or("start is malformed")?;
                    self.nodes.insert(dest, Incarnation::spawn(start)?);
                }
            }
            _ => {
                let node = self.nodes.get_mut(&dest).ok_or("dest has not started")?;
                node.inbox.push(message);
            }
        }
        Ok(())
    }

    fn step(&mut self, dest: &str, now: u64) -> Outcome<()> {
        let node = self.nodes.get_mut(dest).ok_or("dest has not started")?;
        let lines = node.step(Duration::from_nanos(now), &self.create);
        Ok(self.output.write_all(&lines)?)
    }
}

/// Most lines are steps, so Squall's own spelling of one is read without a parser.
fn plain_step(line: &str) -> Option<(&str, u64)> {
    let (dest, rest) = name_after(r#"{"src":"squall","dest":""#, line)?;
    let now = rest.strip_prefix(r#","body":{"type":"step","now":"#)?;
    Some((dest, now.strip_suffix("}}\n")?.parse().ok()?))
}

/// Like [`parse`], if the envelope has Squall's own spelling and no connection.
fn plain_message(line: &str) -> Option<(String, Message)> {
    let (src, rest) = name_after(r#"{"src":""#, line)?;
    let (dest, rest) = name_after(r#","dest":""#, rest)?;
    let body = rest.strip_prefix(r#","body":"#)?.strip_suffix("}\n")?;
    let (src, conn, body) = (src.into(), None, body.parse().ok()?);
    Some((dest.into(), Message { src, conn, body }))
}

/// Splits off a name and its closing quote.
fn name_after<'a>(prefix: &str, text: &'a str) -> Option<(&'a str, &'a str)> {
    let text = text.strip_prefix(prefix)?;
    let (name, rest) = text.split_at(text.bytes().position(|it| !it.is_ascii_alphanumeric())?);
    Some((name, rest.strip_prefix('"')?))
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
    // The node's thread must not panic outside a step.
    body["seed"].as_u64().and(body["now"].as_u64())?;
    Some(Start {
        name: name.to_owned(),
        nodes: serde_json::from_value(body["node_ids"].clone()).ok()?,
        files,
        settings: body["settings"].clone(),
        body,
    })
}

thread_local!(static NODE: RefCell<Option<Box<dyn Node>>> = RefCell::default());

/// A lane separates the node's thread-local state, such as hash keys, from that of other nodes.
struct Incarnation {
    /// The node is created in its first step.
    start: Option<Start>,
    /// The input since its last step.
    inbox: Vec<Message>,
    lane: Lane,
}

impl Incarnation {
    fn spawn(start: Start) -> io::Result<Self> {
        let mut lane = Lane::spawn(&start.name)?;
        lane.run(|| {
            life::begin(&start.name, &start.body);
            fs::begin(&start.files);
        });
        let (start, inbox) = (Some(start), Vec::new());
        Ok(Self { start, inbox, lane })
    }

    /// Returns the lines of the step.
    fn step(&mut self, now: Duration, create: &Create) -> Vec<u8> {
        let (start, inbox) = (&mut self.start, std::mem::take(&mut self.inbox));
        let step = AssertUnwindSafe(|| {
            if let Some(start) = start.take() {
                NODE.with(|node| node.replace(Some(create(start))));
            }
            life::begin_step(now, &inbox);
            NODE.with(|node| node.borrow_mut().as_mut()?.step(inbox))
        });
        (self.lane).run(|| life::end_step(panic::catch_unwind(step).unwrap_or(None)))
    }

    fn stop(mut self) {
        // A real kill runs no destructors, so a panic in one does not count.
        let free = || drop(NODE.with(RefCell::take));
        self.lane.run(|| drop(panic::catch_unwind(free)));
        self.lane.stop();
    }
}
