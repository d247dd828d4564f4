//! As much of HTTP/1.1 as Squall's clients use.

use std::future::Future;

use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

const MAX_REQUEST_SIZE: u64 = 16 << 20;

pub async fn listen<H, F>(address: &str, handle: H) -> std::io::Result<()>
where
    H: Fn(Value) -> F + Clone + Send + 'static,
    F: Future<Output = Value> + Send + 'static,
{
    let listener = TcpListener::bind(address).await?;
    loop {
        tokio::spawn(converse(listener.accept().await?.0, handle.clone()));
    }
}

/// Ends with the connection, or at the first request that is not HTTP.
async fn converse<F>(stream: TcpStream, handle: impl Fn(Value) -> F) -> Option<()>
where
    F: Future<Output = Value>,
{
    stream.set_nodelay(true).ok()?;
    let mut stream = BufReader::new(stream);
    loop {
        let response = match serde_json::from_slice(&read_body(&mut stream).await?) {
            Ok(request) => handle(request).await,
            Err(problem) => crate::error(12, problem),
        };
        let status = match response["code"].as_u64() {
            None | Some(20 | 22) => "200 OK",
            Some(10 | 12) => "400 Bad Request",
            Some(11) => "503 Service Unavailable",
            Some(_) => "500 Internal Server Error",
        };
        let body = response.to_string();
        let size = body.len();
        let text = format!("HTTP/1.1 {status}\r\nContent-Length: {size}\r\n\r\n{body}");
        stream.write_all(text.as_bytes()).await.ok()?;
    }
}

async fn read_body(stream: &mut BufReader<TcpStream>) -> Option<Vec<u8>> {
    let mut request = stream.take(MAX_REQUEST_SIZE);
    let (mut line, mut size) = (String::new(), 0);
    while line != "\r\n" {
        line.clear();
        (request.read_line(&mut line).await.ok()).filter(|read| *read > 0)?;
        if let Some(number) = line.to_lowercase().strip_prefix("content-length:") {
            size = (number.trim().parse().ok()).filter(|size| *size <= MAX_REQUEST_SIZE)?;
        }
    }
    let mut body = vec![0; size as usize];
    request.read_exact(&mut body).await.ok()?;
    Some(body)
}
