#!/usr/bin/env python3
"""late_store.py TRANSPORT honest|lying [HOST PORT]: one node that delays its third read of the workload by 1.7 s."""
import http.server
import itertools
import json
import sys
import threading
import time
import urllib.request

transport, habit, *address = sys.argv[1:]
store, reads, lock = {}, itertools.count(1), threading.Lock()
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def read(key):
    value = store.get(key)
    if "probe" not in str(key) and next(reads) == 3:
        time.sleep(1.7)
        return -7 if habit == "lying" else value
    return value


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        _, key, *value = self.path.split("/")
        if value:
            store[key] = value[0]
        body = b"" if value else str(read(key) or "").encode()
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + body)


def maelstrom(request):
    body = request["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "read":
        answer["value"] = read(body["key"])
    elif body["type"] == "write":
        store[body["key"]] = body["value"]
    elif body["type"] != "init":
        answer.update(type="error", code=14)
    return {"src": request["dest"], "dest": request["src"], "body": answer}


def client(request):
    answer = {"id": request["id"], "type": "ok", "ops": ["read", "write"]}
    if request["op"] == "hello":
        return answer
    url = f"http://{request['address']}/{request['key']}" + (f"/{request['value']}" if request["op"] == "write" else "")
    try:
        return answer | {"value": opener.open(url, timeout=request["timeout_ms"] / 1000).read().decode() or None}
    except OSError:
        return answer | {"type": "info"}


def respond(line):
    response = (client if transport == "client" else maelstrom)(json.loads(line))
    with lock:
        print(json.dumps(response), flush=True)


if transport == "http":
    http.server.HTTPServer.server_bind = http.server.socketserver.TCPServer.server_bind  # It resolves no name.
    http.server.ThreadingHTTPServer((address[0], int(address[1])), Handler).serve_forever()
for text in sys.stdin:
    threading.Thread(target=respond, args=[text], daemon=True).start()
