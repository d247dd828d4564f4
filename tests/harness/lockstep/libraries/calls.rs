//! Uses its files, then calls n2 with a timeout, and sends n2 each result.

use std::time::Duration;

use squall_host::tokio::{call, serve, sleep, Inbox};
use squall_host::{fs, json, send, Start};

async fn run(_: Start, _inbox: Inbox) {
    fs::write("old", b"def");
    fs::write_at("old", 4, b"XYZ!");
    fs::truncate("old", 7);
    fs::rename("old", "new");
    fs::remove("unused");
    let text = |bytes: Option<Vec<u8>>| bytes.map(|bytes| String::from_utf8(bytes).unwrap());
    let read = [fs::read("new"), fs::read_at("new", 2, 3), fs::read("old")].map(text);
    send("n2", json!({"result": [fs::list(), read]}));

    sleep(Duration::from_micros(6500)).await;
    for _ in 0..2 {
        let response = call("n2", json!({"type": "ping"}), Duration::from_millis(100)).await;
        let result = response.map_or(json!("timed out"), |body| body["type"].clone());
        send("n2", json!({ "result": result }));
    }
}

fn main() {
    serve(json!({}), run);
}
