//! Connections between nodes. Squall provides their order, retransmissions and resets.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::io::{self, ErrorKind};
use std::pin::Pin;
use std::task::{Context, Poll};

use ::tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use ::tokio::sync::mpsc::{unbounded_channel, UnboundedReceiver, UnboundedSender};

use super::schedule::{poll_fn, Point};
use crate::{base64, json, send_on, Message, Start, Value};

#[derive(Default)]
struct Network {
    /// The node's name and life, with which the names of its connections begin.
    prefix: String,
    dialed: u64,
    /// A connection is removed when it is reset or dropped.
    open: BTreeMap<String, UnboundedSender<Value>>,
    listener: Option<UnboundedSender<Connection>>,
}

thread_local!(static NETWORK: RefCell<Network> = RefCell::default());

fn with<T>(action: impl FnOnce(&mut Network) -> T) -> T {
    NETWORK.with(|network| action(&mut network.borrow_mut()))
}

pub fn begin(start: &Start) {
    with(|network| network.prefix = format!("{}.{}", start.name, start.body["life"]));
}

/// Returns the connections that peers open. A node that does not listen refuses them.
pub fn listen() -> UnboundedReceiver<Connection> {
    let (listener, accepted) = unbounded_channel();
    with(|network| network.listener.replace(listener));
    accepted
}

pub fn deliver(message: Message) {
    let id = message.conn.as_deref().expect("it belongs to a connection");
    let listener = with(|network| network.listener.clone());
    let reader = with(|network| network.open.get(id).cloned());
    match (message.kind(), listener, reader) {
        ("connect", Some(listener), _) if !listener.is_closed() => {
            let _ = listener.send(Connection::new(id.to_owned(), &message.src));
        }
        ("reset", _, _) => drop(with(|network| network.open.remove(id))),
        (_, _, Some(reader)) => drop(reader.send(message.body)),
        ("close", _, None) => {}
        _ => send_on(id, &message.src, json!({"type": "reset"})),
    }
}

/// Replaces a `TcpStream`, and closes when dropped. It carries either bytes, as `AsyncRead` and
/// `AsyncWrite`, or JSON bodies, on which Squall can check Raft's rules. Writes never wait.
pub struct Connection {
    id: String,
    peer: String,
    incoming: UnboundedReceiver<Value>,
    /// This body waits at the scheduling point.
    arrived: Option<Value>,
    point: Point,
    unread: VecDeque<u8>,
    dialing: bool,
    closed: bool,
}

impl Connection {
    /// Fails if the peer is down. It waits during a partition, so give it a timeout.
    pub async fn connect(peer: &str) -> io::Result<Connection> {
        let id = with(|network| {
            network.dialed += 1;
            format!("{}.{}", network.prefix, network.dialed)
        });
        let mut connection = Connection::new(id, peer);
        connection.dialing = true;
        connection.send(json!({"type": "connect"}))?;
        let body = connection
            .receive()
            .await
            .or(Err(ErrorKind::ConnectionRefused))?;
        assert_eq!(body["type"], "connected");
        connection.dialing = false;
        Ok(connection)
    }

    pub fn peer(&self) -> &str {
        &self.peer
    }

    /// The types `connect`, `connected`, `close` and `reset` are reserved.
    pub fn send(&mut self, body: Value) -> io::Result<()> {
        if self.closed || !with(|network| network.open.contains_key(&self.id)) {
            return Err(ErrorKind::BrokenPipe.into());
        }
        send_on(&self.id, &self.peer, body);
        Ok(())
    }

    /// Fails with `UnexpectedEof` after the peer has closed. Cancelling it loses no body.
    pub async fn receive(&mut self) -> io::Result<Value> {
        let body = poll_fn(|context| self.poll_body(context)).await?;
        body.ok_or_else(|| ErrorKind::UnexpectedEof.into())
    }

    fn new(id: String, peer: &str) -> Self {
        let (reader, incoming) = unbounded_channel();
        with(|network| network.open.insert(id.clone(), reader));
        Self {
            id,
            peer: peer.to_owned(),
            incoming,
            arrived: None,
            point: Point::default(),
            unread: VecDeque::new(),
            dialing: false,
            closed: false,
        }
    }

    /// Yields `None` from the end of the stream on.
    fn poll_body(&mut self, context: &mut Context) -> Poll<io::Result<Option<Value>>> {
        if self.arrived.is_none() {
            match self.incoming.poll_recv(context) {
                Poll::Ready(body) => self.arrived = body,
                Poll::Pending => return Poll::Pending,
            }
        }
        self.point.poll(context).map(|()| match &self.arrived {
            None => Err(ErrorKind::ConnectionReset.into()),
            Some(body) if body["type"] == "close" => Ok(None),
            Some(_) => Ok(self.arrived.take()),
        })
    }

    fn close(&mut self) {
        let kind = if self.dialing { "reset" } else { "close" };
        // This fails only if the connection has already ended.
        let _ = self.send(json!({ "type": kind }));
        self.closed = true;
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        // A connection may be dropped with the thread-local state of a killed node.
        if NETWORK.try_with(|_| ()).is_ok() {
            self.close();
            with(|network| network.open.remove(&self.id));
        }
    }
}

impl AsyncRead for Connection {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context,
        buffer: &mut ReadBuf,
    ) -> Poll<io::Result<()>> {
        while self.unread.is_empty() {
            let body = match self.poll_body(context)? {
                Poll::Ready(Some(body)) => body,
                Poll::Ready(None) => break,
                Poll::Pending => return Poll::Pending,
            };
            let text = body["base64"].as_str().ok_or(ErrorKind::InvalidData)?;
            self.unread = base64::decode(text).into();
        }
        let size = self.unread.len().min(buffer.remaining());
        buffer.put_slice(&self.unread.make_contiguous()[..size]);
        self.unread.drain(..size);
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Connection {
    fn poll_write(
        mut self: Pin<&mut Self>,
        _: &mut Context,
        data: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.send(json!({"type": "data", "base64": base64::encode(data)}))?;
        Poll::Ready(Ok(data.len()))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, _: &mut Context) -> Poll<io::Result<()>> {
        self.close();
        Poll::Ready(Ok(()))
    }
}
