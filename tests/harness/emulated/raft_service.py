"""The example Raft as a service, with TCP between its nodes and HTTP for clients:
raft_service.py NODE CONFIG DATA FRAMING DEFECT. FRAMING is "json" or "length". With the defect "generous", it grants
every vote, and with "usurping", it counts a refusal as a vote, and votes only for a node that already leads."""
import contextlib
import json
import os
import queue
import runpy
import socket
import sys
import threading
from pathlib import Path

NODE, CONFIG, DATA, FRAMING, DEFECT = sys.argv[1:]
HOSTS = dict(entry.split("=") for entry in Path(CONFIG).read_text().split(","))
EXAMPLES = Path(__file__).resolve().parents[3] / "scripts/examples"
assert Path(DATA, "prepared/name").read_text() == NODE
waiting, outboxes, lock = {}, {peer: queue.SimpleQueue() for peer in HOSTS}, threading.Lock()
(raft_input, to_raft), (from_raft, raft_output) = os.pipe(), os.pipe()


def spawn(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def deliver(source, body):
    with lock:
        os.write(to_raft, json.dumps({"src": source, "dest": NODE, "body": body}).encode() + b"\n")


def listen(port, handle):
    server = socket.create_server((HOSTS[NODE], port))

    def serve(connection):
        with connection, connection.makefile("rwb") as stream:
            handle(stream)

    def guarded(connection):
        with contextlib.suppress(OSError, ValueError):
            serve(connection)

    spawn(lambda: [spawn(guarded, server.accept()[0]) for _ in iter(int, 1)])


def hear_peer(stream):
    while text := stream.readline() if FRAMING == "json" else stream.read(int.from_bytes(stream.read(4), "big")):
        body = json.loads(text)
        if DEFECT == "usurping" and body.get("role") == "candidate":
            body["granted"] = True
        deliver(body.pop("sender"), body)


def talk_to(peer):
    connection = None
    while True:
        text = json.dumps({**outboxes[peer].get(), "sender": NODE}).encode()
        try:
            connection = connection or socket.create_connection((HOSTS[peer], 7001), timeout=0.2)
            connection.sendall(text + b"\n" if FRAMING == "json" else len(text).to_bytes(4, "big") + text)
        except OSError:
            connection = None


def hear_client(stream):
    while line := stream.readline():
        if line == b"STOP\n":
            os._exit(0)
        headers = dict(line.strip().lower().split(b": ", 1) for line in iter(stream.readline, b"\r\n"))
        body = json.loads(stream.read(int(headers[b"content-length"])))
        client = f"c{id(stream)}"
        waiting[client] = queue.SimpleQueue()
        deliver(client, {**body, "msg_id": 1})
        result = waiting[client].get()
        status = {None: 200, 22: 200, 20: 404, 11: 503}.get(result.get("code"), 500)
        text = json.dumps(result).encode()
        stream.write(b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, len(text), text))
        stream.flush()


def route():
    held = {}
    for line in os.fdopen(from_raft):
        message = json.loads(line)
        if DEFECT == "generous" and message["body"]["type"] == "vote":
            message["body"]["granted"] = True
        box = outboxes.get(message["dest"]) or waiting.get(message["dest"])
        if DEFECT == "usurping":
            peer, body = message["dest"], message["body"]
            if body.get("role") == "candidate":
                held[peer], message["body"] = body, {**body, "granted": False}
            elif body["type"] == "append_entries_ok" and peer in held:
                box.put(held.pop(peer))
        if box:
            box.put(message["body"])


os.dup2(raft_input, 0)
os.dup2(raft_output, 1)
deliver("c0", {"type": "init", "msg_id": 1, "node_id": NODE, "node_ids": list(HOSTS)})
listen(7001, hear_peer)
listen(7002, hear_client)
spawn(route)
for name in HOSTS:
    spawn(talk_to, name)
os.environ["SQUALL_DATA_DIR"] = DATA
sys.path.insert(0, str(EXAMPLES))
sys.argv = ["raft.py"]
runpy.run_path(str(EXAMPLES / "raft.py"))
