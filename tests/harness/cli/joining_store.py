#!/usr/bin/env python3
"""A store whose nodes join: joining_store.py HOST PORT DATA [--join ADDRESS] [--init].

The first node has the values; the others send everything there. A node that joined remembers that. One that neither
joined nor remembers begins a cluster of its own. With --init a node serves nobody before POST /init.
"""
import http.client
import os
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

host, port, data, *flags = sys.argv[1:]
values = {}
lock = threading.Lock()
memory = os.path.join(data, "leader")
state = {"open": "--init" not in flags}


def ask(address, method, path, body=b""):
    connection = http.client.HTTPConnection(address, timeout=5)
    try:
        connection.request(method, path, body)
        response = connection.getresponse()
        return response.status, response.read()
    finally:
        connection.close()


class Store(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path == "/init":
            state["open"] = True
        if not state["open"]:
            return 503, b"not initialised"
        if os.path.exists(memory):
            with open(memory) as file:
                return ask(file.read(), self.command, self.path, body)
        with lock:
            if self.command == "GET":
                return (200, values[self.path]) if self.path in values else (404, b"")
            if self.command == "PUT":
                values[self.path] = body
            return 200, b"set"

    def answer(self):
        status, text = self.serve()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_GET = do_PUT = do_POST = answer

    def log_message(self, *_):
        pass


if "--join" in flags:
    leader = flags[flags.index("--join") + 1]
    if ask(leader, "POST", "/join")[0] == 200:
        with open(memory, "w") as file:
            file.write(leader)
ThreadingHTTPServer.request_queue_size = 128  # A client that overflows the default of 5 waits for a second.
ThreadingHTTPServer((host, int(port)), Store).serve_forever()
