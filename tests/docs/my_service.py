#!/usr/bin/env python3
"""The server that docs/guides/service.md defines. It is linearizable because all nodes share one SQLite file."""
import fcntl
import json
import sqlite3
import sys
from contextlib import closing
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer

FLAGS = dict(zip(sys.argv[1::2], sys.argv[2::2], strict=True))


def execute(statement, *values):
    path = Path(FLAGS["--dir"]).parents[2] / "shared.db"
    with path.with_suffix(".lock").open("w") as lock:
        # Unlike SQLite's own locks, this one belongs to the descriptor, so it also excludes the other threads.
        fcntl.flock(lock, fcntl.LOCK_EX)
        with closing(sqlite3.connect(path, timeout=60)) as database, database:
            database.execute("pragma synchronous = off")
            return database.execute(statement, values).fetchall()


class Store(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def body(self):
        return json.loads(self.rfile.read(int(self.headers["Content-Length"])))

    def reply(self, status, value):
        text = json.dumps(value)
        self.wfile.write(f"HTTP/1.1 {status} -\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())

    def do_GET(self):
        rows = execute("select value from kv where key = ?", self.path)
        self.reply(*((200, rows[0][0]) if rows else (404, None)))

    def do_PUT(self):
        execute("replace into kv values (?, ?)", self.path, self.body())
        self.reply(200, None)

    def do_POST(self):
        cas = self.body()
        rows = execute("update kv set value = ? where key = ? and value = ? returning 1",
                       cas["new"], self.path, cas["old"])
        self.reply(200, {"changed": bool(rows)})


class Server(ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 128


execute("create table if not exists kv (key primary key, value)")
host, port = FLAGS["--listen"].split(":")
Server((host, int(port)), Store).serve_forever()
