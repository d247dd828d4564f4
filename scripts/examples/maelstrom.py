"""What the examples share: Maelstrom's protocol on stdin and stdout, a store, and a journal.

A node is an object with two methods. receive(message) gets every message; turn() is called when no
more input is waiting, and returns the messages to send and the seconds after which it wants to be
called at the latest (or None).

The same program also runs in Squall's simulator, if it takes time and chance from now() and
uniform(), and keeps its data in a Journal.
"""
import json
import os
import random
import select
import sys
import time

CHUNK = 1 << 16
CHUNKS_A_TURN = 16  # Timers wait for the input that is there, but not for a flood.

FIELDS = {"read": ["key"], "write": ["key", "value"], "cas": ["key", "from", "to"],
          "append": ["key", "element"], "add": ["key", "element"], "increment": ["key", "delta"]}
TYPES = ("read", "write", "cas", "append", "add")

host = None  # In the simulator: the module squall_host.
files = {}  # In the simulator: the disk of the node that is starting.


def now():
    return host.now() if host else time.monotonic()


def uniform(low, high):
    return (host.random if host else random).uniform(low, high)


def canon(value):
    return json.dumps(value, sort_keys=True)  # In Python 1 == True == 1.0; in JSON they differ.


def error(code, text):
    return {"type": "error", "code": code, "text": text}


def reply(request, body):
    body = {**body, "in_reply_to": request["body"].get("msg_id")}
    return {"src": request["dest"], "dest": request["src"], "body": body}


def operation(body):
    """The request as a list, or None when fields are missing."""
    kind = "increment" if body["type"] == "add" and "delta" in body else body["type"]
    if all(field in body for field in FIELDS[kind]):
        return [kind, *(body[f] for f in FIELDS[kind]), bool(body.get("create_if_not_exists"))]
    return None


def execute(store, op):
    """Does the operation to the dictionary and returns the body of the reply."""
    kind, key = op[0], canon(op[1])
    if kind == "read":
        found = key in store
        return {"type": "read_ok", "value": store[key]} if found else error(20, "no such key")
    if kind == "increment":
        store[key] = store.get(key, 0) + op[2]
        return {"type": "add_ok"}
    if kind in ("append", "add"):
        elements = store.get(key, [])  # Not changed in place: a queued reply may refer to it.
        store[key] = elements if kind == "add" and op[2] in elements else [*elements, op[2]]
        return {"type": kind + "_ok"}
    if kind == "cas" and key not in store and not op[-1]:
        return error(20, "no such key")
    if kind == "cas" and key in store and canon(store[key]) != canon(op[2]):
        return error(22, f"the value is {canon(store[key])}")
    store[key] = op[-2]
    return {"type": kind + "_ok"}


def data_dir():
    return "." if host else os.environ.get("SQUALL_DATA_DIR") or os.environ.get("RAFT_DATA_DIR")


class Journal:
    """JSON lines, only ever appended. What write() took is durable after sync(), which must come
    before any message that depends on it. replay(record) gets the records of former lives first,
    then each new one."""

    def __init__(self, path, replay):
        self.replay, self.unsynced = replay, []
        self.file = open(path, "a+b") if path and not host else None
        self.name = os.path.basename(path) if path and host else None
        if self.name:
            host.write(self.name, b"")
            host.effect("truncate", file=self.name, size=self.recover(files.get(self.name, b"")))
            host.sync(self.name)
            host.effect("sync_directory")
        if self.file:
            self.file.seek(0)
            self.file.truncate(self.recover(self.file.read()))
            # After a kill, the last records may be only in the cache. A new file's name is too.
            os.fsync(self.file.fileno())
            directory = os.open(os.path.dirname(path) or ".", os.O_RDONLY)
            os.fsync(directory)
            os.close(directory)

    def recover(self, content):
        """Returns the size of the whole records. A crash may have torn or zeroed unsynced ones."""
        whole = content.partition(b"\0")[0].rfind(b"\n") + 1
        for line in content[:whole].splitlines():
            self.replay(json.loads(line))
        return whole

    def write(self, record):
        self.replay(record)
        self.unsynced.append(json.dumps(record).encode() + b"\n")

    def sync(self):
        if self.name and self.unsynced:
            host.write(self.name, b"".join(self.unsynced))
            host.sync(self.name)
        elif self.file and self.unsynced:
            self.file.write(b"".join(self.unsynced))
            self.file.flush()
            os.fsync(self.file.fileno())
        self.unsynced.clear()


def send(messages):
    if messages:
        sys.stdout.write("".join(json.dumps(m) + "\n" for m in messages))
        sys.stdout.flush()


def parse(line):
    try:
        message = json.loads(line)
        names = [message["src"], message["dest"], message["body"]["type"]]
        if all(isinstance(name, str) for name in names):
            return message
    except (ValueError, KeyError, TypeError, RecursionError):
        pass
    print(f"not a message: {line[:200]!r}", file=sys.stderr, flush=True)
    return None


class Simulated:
    """Adapts a node to the simulator's host."""

    def __init__(self, make_node, start):
        global files
        files = start.files
        self.node = make_node(start.name, start.nodes)
        self.receive = self.node.receive

    def step(self):
        messages, wait = self.node.turn()
        for message in messages:
            host.send(message["dest"], message["body"])
        return None if wait is None else now() + wait


def simulate(make_node, pending, offer):
    global host
    from hosts import squall_host as host
    host.serve(lambda start: Simulated(make_node, start), pending, **offer)


def serve(make_node, **offer):
    """Runs until the input ends; init makes the node, and is answered again if it comes again.
    `offer` has the fields of hello_ok, for the simulator."""
    node, partial, wait = None, b"", None
    while True:
        chunks = []
        while len(chunks) < CHUNKS_A_TURN and select.select([0], [], [], 0 if chunks else wait)[0]:
            chunks.append(os.read(0, CHUNK))
            if not chunks[-1] and len(chunks) == 1:
                return
            if not chunks[-1]:
                break  # The last input is handled first.
        pending = b"".join([partial, *chunks])
        if not node and pending.startswith(b'{"src":"squall"'):
            return simulate(make_node, pending, offer)
        *lines, partial = pending.split(b"\n")
        for message in filter(None, map(parse, lines)):
            body = message["body"]
            if body["type"] == "init":
                node = node or make_node(body["node_id"], body["node_ids"])
                send([reply(message, {"type": "init_ok"})])
            elif body["type"] == "echo":
                send([reply(message, {"type": "echo_ok", "echo": body.get("echo")})])
            elif node:
                node.receive(message)
            elif "msg_id" in body:
                send([reply(message, error(11, "not initialised"))])
        if node:
            messages, wait = node.turn()
            send(messages)
