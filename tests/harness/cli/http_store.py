#!/usr/bin/env python3
"""A register for each key, in the memory of one process: http_store.py HOST PORT [careless].

One node of it is linearizable. Several know nothing of one another, so together they are not. A careless one writes
whether or not a key has changed, and leaves some elements in their queue when it delivers them.

Queues live under /queues/ and have to be made by PUT. POST adds an element, DELETE takes the first one. All of this is
for users with the password "sesame".
"""
import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

careless = "careless" in sys.argv
values = {}
queues = {}
versions = {}
lock = threading.Lock()


class Store(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def answer(self, status, text=""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def queue(self):
        """Whoever may not have it gets an answer."""
        if self.headers["Authorization"] != "Bearer sesame":
            self.answer(401)
        elif self.path not in queues:
            self.answer(404, '{"error": "no queue"}')
        else:
            return queues[self.path]
        return None

    def do_DELETE(self):
        with lock:
            queue = self.queue()
            if queue is not None:
                stays = careless and queue and queue[0] % 5 == 0
                self.answer(200, str(queue[0] if stays else queue.pop(0)) if queue else "empty")

    def do_GET(self):
        with lock:
            value = values.get(self.path)
        self.answer(404) if value is None else self.answer(200, value)

    def do_PUT(self):
        """The body is NEW, or OLD:NEW."""
        if self.path.startswith("/queues/"):
            queues.setdefault(self.path, [])
            self.answer(201)
            return
        old, colon, new = self.rfile.read(int(self.headers["Content-Length"])).decode().rpartition(":")
        with lock:
            applies = not colon or values.get(self.path) == old
            if applies:
                values[self.path] = new
        self.answer(200, "set" if applies else "differs")

    def do_POST(self):
        """On /txn what keys hold, if they are of the versions that are named. On /steps whole transactions.

        To a queue an element.
        """
        asked = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with lock:
            if self.path.startswith("/queues/"):
                queue = self.queue()
                if queue is not None:
                    queue.append(asked)
                    self.answer(200, "added")
                return
            if self.path == "/steps":
                for step in asked:
                    if step[0] == "append":
                        values.setdefault(step[1], []).append(step[2])
                    else:
                        step[2] = list(values.get(step[1], []))
                self.answer(200, json.dumps(asked))
                return
            done = careless or all(versions.get(key, 0) == version for key, version in asked["if"])
            answer = {"done": done, "read": []}
            for key, *value in asked["do"] if done else []:
                if value:
                    values[key] = value[0]
                    versions[key] = versions.get(key, 0) + 1
                else:
                    answer["read"].append({"value": values.get(key), "version": versions.get(key)})
        self.answer(200, json.dumps(answer))

    def log_message(self, *_):
        pass


ThreadingHTTPServer.request_queue_size = 128  # A client that overflows the default of 5 waits for a second.
ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Store).serve_forever()
