//! n1 has a store in memory, and the other nodes relay each request as bytes on a new connection.

use std::collections::HashSet;
use std::io::Result;
use std::sync::{Arc, Mutex};

use squall_host::tokio::{listen, preempt, serve, Connection, Inbox};
use squall_host::{json, now, reply, Start, Store, Value};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

async fn read(connection: &mut Connection) -> Result<Value> {
    let mut text = String::new();
    connection.read_to_string(&mut text).await?;
    Ok(text.parse()?)
}

async fn write(connection: &mut Connection, body: &Value) -> Result<()> {
    for piece in body.to_string().as_bytes().chunks(40) {
        connection.write_all(piece).await?;
    }
    connection.shutdown().await
}

async fn execute(shared: &Mutex<Store>, command: &Value, defect: &Value) -> Value {
    let (mut store, began) = (shared.lock().unwrap().clone(), now());
    if defect == "window" {
        // Only a stall lets time pass at a scheduling point.
        preempt().await;
        if now() == began {
            store = shared.lock().unwrap().clone();
        }
    }
    assert!(defect != "panic", "no such term");
    if defect == "thread" {
        let _ = std::thread::spawn(now).join();
    } else if defect == "pause" {
        tokio::time::pause();
    } else if defect == "wait" {
        let (_sender, receiver) = tokio::sync::oneshot::channel::<()>();
        let _ = receiver.await;
    }
    let mut response = store.apply(command);
    *shared.lock().unwrap() = store;
    println!("printing is harmless");
    // Executors such as `block_on` use the token of the node's thread.
    std::thread::current().unpark();
    std::thread::park();
    response["order"] = HashSet::from([1, 2, 3, 4, 5, 6]).into_iter().collect();
    if defect == "clock" {
        response["time"] = format!("{:?}", std::time::Instant::now()).into();
    }
    response
}

async fn run(start: Start, mut inbox: Inbox) {
    let state = Arc::new((Mutex::default(), start.settings["defect"].clone()));
    let (mut listener, served) = (listen(), state.clone());
    tokio::spawn(async move {
        while let Some(mut connection) = listener.recv().await {
            let state = served.clone();
            squall_host::tokio::spawn(async move {
                let command = read(&mut connection).await?;
                let response = execute(&state.0, &command, &state.1).await;
                write(&mut connection, &response).await
            });
        }
    });
    while let Some(request) = inbox.recv().await {
        let (state, relays) = (state.clone(), start.name != "n1");
        squall_host::tokio::spawn(async move {
            if relays {
                let mut connection = Connection::connect("n1").await?;
                write(&mut connection, &request.body).await?;
                reply(&request, read(&mut connection).await?);
            } else {
                reply(&request, execute(&state.0, &request.body, &state.1).await);
            }
            Result::Ok(())
        });
    }
}

fn main() {
    let settings = json!({"defect": ["none"]});
    let hello = json!({"faults": ["packet"], "stalls": ["threads"], "settings": settings});
    serve(hello, run);
}
