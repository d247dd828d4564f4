#!/usr/bin/env python3
"""scripts/examples/raft.py as a service: raft_service.py NODE HOST CLIENT_PORT DATA PEERS DROP_ONE_IN.

Clients use HTTP and peers UDP. PEERS is NODE=HOST:PORT,... and includes this node. With DROP_ONE_IN above 0, the node
has a defect: once it was partitioned from a peer, it silently skips one of so many writes while it is a follower.
With LAZY in its environment, a leader sends entries only shortly after a client's request.
"""
import contextlib
import hashlib
import json
import os
import random
import runpy
import select
import socket
import sys
import time
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parents[3] / "scripts/examples"
sys.path.insert(0, str(EXAMPLES))
sys.dont_write_bytecode = True
import maelstrom  # noqa: E402

me, host, client_port, data, peer_list, drop_one_in = sys.argv[1:]
peers = {}
for entry in peer_list.split(","):
    name, address = entry.split("=")
    peers[name] = (address.split(":")[0], int(address.split(":")[1]))
SILENCE = 0.25  # Seconds of lost datagrams that count as a partition.
execute = maelstrom.execute


class Defect:
    """Its effects survive a restart, as they would in a snapshot."""

    def __init__(self):
        self.file = open(f"{data}/defect", "a+", buffering=1)  # noqa: SIM115
        self.file.seek(0)
        self.marks = set(self.file.read().split())
        self.raft = None

    def mark(self, word):
        if word not in self.marks:
            self.marks.add(word)
            print(word, file=self.file)

    def execute(self, store, op):
        index = str(self.raft.commit)
        exposed = op[0] == "write" and "partitioned" in self.marks and self.raft.role == "follower"
        drawn = int(drop_one_in) and random.randrange(int(drop_one_in)) == 0
        if exposed and drawn and self.raft.commit > self.replayed:
            self.mark(index)
        return {"type": "write_ok"} if index in self.marks else execute(store, op)


class Service:
    def __init__(self, raft):
        self.raft = defect.raft = raft
        defect.replayed = raft.last
        self.asked = 0
        self.udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.udp.bind(peers[me])
        self.udp.setblocking(False)
        self.listener = socket.create_server((host, int(client_port)), backlog=128)
        self.clients, self.sent, self.heard, self.awake_since = {}, dict.fromkeys(peers, 0), {}, time.monotonic()

    def from_peers(self):
        while select.select([self.udp], [], [], 0)[0]:
            pid, number, at, message = json.loads(self.udp.recv(65536))
            before = self.heard.get(message["src"])
            gap = before and before[0] == pid and number > before[1] + 1 and at - before[2] > SILENCE
            if gap and time.monotonic() - self.awake_since > at - before[2]:
                defect.mark("partitioned")
            self.heard[message["src"]] = (pid, number, at)
            self.raft.receive(message)

    def respond(self, client, status, text=""):
        with contextlib.suppress(OSError):
            client.sendall(f"HTTP/1.1 {status} X\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())

    def from_client(self, client):
        try:
            received = client.recv(65536)
        except OSError:
            received = b""
        if not received:
            del self.clients[client]
            client.close()
            return
        self.clients[client] += received.decode()
        head, complete, body = self.clients[client].partition("\r\n\r\n")
        length = head.lower().partition("content-length: ")[2].split("\r")[0]
        if complete and len(body) >= int(length or 0):
            self.clients[client] = ""
            self.request(client, *head.split()[:2], body)

    def request(self, client, method, path, body):
        raft, (_, kind, key) = self.raft, (path + "/").split("/")[:3]
        if kind == "status":
            self.respond(client, 200, json.dumps({"role": raft.role, "term": raft.term, "version": 1}))
        elif kind == "digest":
            self.respond(client, 200, hashlib.sha256(json.dumps(raft.store, sort_keys=True).encode()).hexdigest())
        elif kind == "local":
            value = raft.store.get(maelstrom.canon(key))
            self.respond(client, 404 if value is None else 200, value or "")
        else:
            self.asked = time.monotonic()
            old, _, new = body.rpartition(":")
            asked = {"GET": {"type": "read"}, "PUT": {"type": "write", "value": new},
                     "POST": {"type": "cas", "from": old, "to": new}}[method]
            raft.receive({"src": client, "dest": me, "body": {**asked, "key": key}})

    def send(self, message):
        dest, body = message["dest"], message["body"]
        if dest in peers:
            self.sent[dest] += 1
            datagram = json.dumps([os.getpid(), self.sent[dest], time.monotonic(), message])
            with contextlib.suppress(OSError):
                self.udp.sendto(datagram.encode(), peers[dest])
        elif body["type"] == "error":
            self.respond(dest, {11: 503, 20: 404, 22: 409}[body["code"]], body["text"])
        else:
            self.respond(dest, 200, body.get("value", "done"))

    def run(self):
        wait = 0
        while True:
            before = time.monotonic()
            ready = select.select([self.udp, self.listener, *self.clients], [], [], wait)[0]
            if time.monotonic() - before > wait + SILENCE:
                self.awake_since = time.monotonic()  # It was paused, so its own buffer may have overflowed.
            for source in ready:
                if source is self.udp:
                    self.from_peers()
                elif source is self.listener:
                    self.clients[source.accept()[0]] = ""
                else:
                    self.from_client(source)
            if "LAZY" in os.environ:
                self.raft.batch = 200 if time.monotonic() - self.asked < SILENCE else 0
            messages, wait = self.raft.turn()
            for message in messages:
                self.send(message)


defect = Defect()
maelstrom.execute = defect.execute
maelstrom.serve = lambda make_node, **_offer: Service(make_node(me, list(peers))).run()
os.environ["SQUALL_DATA_DIR"] = data
os.environ.pop("SQUALL_TRACE_DIR", None)
sys.argv[1:] = []
runpy.run_path(str(EXAMPLES / "raft.py"))
