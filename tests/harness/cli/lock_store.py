#!/usr/bin/env python3
"""Locks in the memory of one process: lock_store.py HOST PORT SECONDS.

A lock that is not renewed is free after so many seconds, or at once if somebody asks and SECONDS is 0. Tokens grow.
"""
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

lease = float(sys.argv[3])
holders = {}
token = 0
guard = threading.Lock()


class Locks(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.0"  # Each answer ends its connection, which ends nothing else.

    def answer(self, text):
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        self.answer("")

    def do_POST(self):
        """/acquire/LOCK/HOLDER, /renew/LOCK/HOLDER or /release/LOCK/HOLDER."""
        global token
        _, what, name, holder = self.path.split("/")
        now = time.monotonic()
        with guard:
            owner, since = holders.get(name, (None, 0))
            owner = owner if now - since < lease else None
            if what == "acquire" and owner is None:
                token += 1
                holders[name] = (holder, now)
                self.answer(f'{{"held": true, "token": {token}}}')
                return
            if owner == holder:
                holders[name] = (holder, now if what == "renew" else now - lease)
        self.answer('{"held": false}')

    def log_message(self, *_):
        pass


ThreadingHTTPServer.request_queue_size = 128  # A client that overflows the default of 5 waits for a second.
ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Locks).serve_forever()
