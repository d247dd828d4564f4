//! The client side of a key-value service around a Raft library that has its own sockets and files.
//!
//! The program takes the arguments `ID PEER_ADDRESSES DATA_DIRECTORY HTTP_ADDRESS`, or `--version`.
//! The body of each HTTP request is a Maelstrom body. harness/systems/rmqtt-raft.toml is a service
//! definition for such a program.

mod http;
mod values;

use std::future::Future;
use std::path::PathBuf;
use std::process::exit;

pub use serde_json::{json, Value};
pub use values::{error, Values};

pub struct Node {
    /// Counts from 1.
    pub id: u64,
    pub address: String,
    /// The peer addresses of the other nodes.
    pub others: Vec<String>,
    /// Survives restarts.
    pub data: PathBuf,
}

/// Returns the value of an environment variable, which the service definition must set.
pub fn setting<T: std::str::FromStr>(name: &str) -> T {
    let value = std::env::var(name).ok().and_then(|text| text.parse().ok());
    value.unwrap_or_else(|| fail(&format!("set {name} to a valid value in node.environment")))
}

/// Calls `start` inside a runtime with several threads, and passes each request to its result.
/// Any panic ends the process. `library` is the response to `--version`. The variable `LOG` has the
/// level of the log, such as `warn`.
pub fn serve<H, F>(library: &str, start: impl FnOnce(Node) -> H)
where
    H: Fn(Value) -> F + Clone + Send + 'static,
    F: Future<Output = Value> + Send + 'static,
{
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    if arguments == ["--version"] {
        return println!("{library}");
    }
    let Some((node, address)) = parse(&arguments) else {
        fail("expected --version, or ID PEER_ADDRESSES DATA_DIRECTORY HTTP_ADDRESS");
    };
    // tokio swallows the panic of a task, and the node would then only seem to hang.
    let print = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        print(panic);
        exit(101)
    }));
    log::set_logger(&Logger).expect("the program has no other logger");
    log::set_max_level(setting("LOG"));
    let runtime = tokio::runtime::Runtime::new().expect("tokio starts");
    let outcome = runtime.block_on(async { http::listen(address, start(node)).await });
    outcome.unwrap_or_else(|problem| fail(&format!("cannot serve on {address}: {problem}")))
}

fn parse(arguments: &[String]) -> Option<(Node, &str)> {
    let [id, addresses, data, http] = arguments else {
        return None;
    };
    let mut others: Vec<String> = addresses.split(',').map(String::from).collect();
    let id = (id.parse().ok()).filter(|id| (1..=others.len()).contains(id))?;
    let node = Node {
        id: id as u64,
        address: others.remove(id - 1),
        others,
        data: data.into(),
    };
    Some((node, http))
}

fn fail(message: &str) -> ! {
    eprintln!("{message}");
    exit(64)
}

struct Logger;

impl log::Log for Logger {
    fn enabled(&self, _: &log::Metadata) -> bool {
        true
    }

    fn log(&self, record: &log::Record) {
        eprintln!("{} {:.300}", record.level(), record.args().to_string());
    }

    fn flush(&self) {}
}
