"""A store on n1, to which other nodes forward over connections. It is correct, or has the defect that its argument
names. It speaks the protocol itself, so that no library can hide a mistake of Squall."""
import base64
import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "scripts/examples"))
import maelstrom

DEFECT = sys.argv[1]
OFFER = {"faults": ["partition", "packet", "kill", "power"], "independent_syncs": True,
         "stalls": ["apply"], "actions": ["reload"], "settings": {"format": [1, 2], "unused": list(range(20))},
         "setting_scopes": {"format": "start", "unused": "node"}}


def emit(src, dest, body, **envelope):
    print(json.dumps({"src": src, "dest": dest, **envelope, "body": body}))


class Primary:
    def __init__(self, start):
        self.format, self.stalled = start["settings"]["format"], False
        self.log, self.values, self.waiting, self.streams, self.synced = [], {}, [], {}, 0
        intact = base64.b64decode(start["files"].get("log", "")).split(b"\0")[0].split(b"\n")[:-1]
        for written_as, op in map(json.loads, intact):
            if DEFECT != "format" or written_as == self.format:
                self.apply(op)
        self.disk("write", "log", data="")
        self.disk("truncate", "log", size=sum(len(line) + 1 for line in intact))
        self.disk("sync", "log")

    def disk(self, kind, file, **fields):
        emit("n1", "squall", {"type": kind, "file": file, **fields})

    def apply(self, op):
        self.log.append(op)
        return maelstrom.execute(self.values, op)

    def receive(self, message):
        body, conn = message["body"], message.get("conn")
        if conn and body["type"] == "data":
            *lines, self.streams[conn] = (self.streams[conn] + body["text"]).split("\n")
            for line in lines:
                self.submit(json.loads(line))
        elif conn:
            self.streams[conn] = ""
        elif body["type"] == "stall":
            self.stalled = body["on"]
        elif body["type"] == "action":
            self.values = {}
            for op in self.log[:-20] if DEFECT == "reload" else self.log:
                maelstrom.execute(self.values, op)
        elif body["type"] == "synced":
            self.synced += body["id"] == (2 if DEFECT == "last-sync" else 1)
        else:
            self.submit(message)
        while self.synced and not self.stalled:
            self.synced -= 1
            request, op = self.waiting.pop(0)
            self.reply(request, self.apply(op))

    def reply(self, request, result):
        if request:
            emit("n1", request["src"], {**result, "in_reply_to": request["body"]["msg_id"]})

    def submit(self, request):
        op = maelstrom.operation(request["body"])
        if DEFECT == "busy" and self.synced:
            self.reply(request, maelstrom.error(11, "refused, but applied later"))
            request = None
        self.waiting.append((request, op))
        self.disk("write", "log", data=json.dumps([self.format, op]) + "\n")
        self.disk("sync", "log", id=1)
        self.disk("write", "index", data="x", offset=0)
        self.disk("sync", "index", id=2)


class Proxy:
    def __init__(self, name, start):
        self.name, self.life, self.dials, self.conn = name, start["life"], 0, None

    def receive(self, message):
        if message["body"]["type"] == "reset" and message["conn"] == self.conn:
            if DEFECT == "reset":
                emit(self.name, "squall", {"type": "crashed", "message": "connection reset by peer"})
            self.conn = None
        if not message["src"].startswith("c"):
            return
        if not self.conn:
            self.dials += 1
            self.conn = f"{self.name}.{self.life}.{self.dials}"
            emit(self.name, "n1", {"type": "connect"}, conn=self.conn)
        text = json.dumps(message) + "\n"
        for half in text[:30], text[30:]:
            emit(self.name, "n1", {"type": "data", "text": half}, conn=self.conn)


nodes = {}
for received in map(json.loads, sys.stdin):
    node, what = received["dest"], received["body"]["type"]
    if what == "hello":
        emit(node, "squall", {"type": "hello_ok", "version": 1, **OFFER, "connections": DEFECT != "datagrams"})
    elif what == "start":
        nodes[node] = Primary(received["body"]) if node == "n1" else Proxy(node, received["body"])
    elif what == "step":
        emit(node, "squall", {"type": "step_ok", "wake": None})
    elif what != "stop":
        nodes[node].receive(received)
    if what in ("hello", "step"):
        sys.stdout.flush()
