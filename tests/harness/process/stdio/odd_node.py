#!/usr/bin/env python3
"""A node for tests, correct or odd: odd_node.py HOW. All operations of a key go to one node, n1, so
that the answers are linearizable whatever the number of nodes. HOW is one of the functions below."""
import json
import os
import signal
import sys
import time

out = sys.stdout.buffer


def send(src, dest, body):
    out.write(json.dumps({"src": src, "dest": dest, "body": body}).encode() + b"\n")
    out.flush()


def lines():
    for line in sys.stdin:
        message = json.loads(line)
        yield message, message["body"]


class Store:
    """Answers init, echo and, on n1, lin-kv; the others say that they are not available."""

    def __init__(self, waits=False):
        self.name = None
        self.waits = waits  # n1 serves only after a message from another node.
        self.data = {}

    def answer(self, body):
        kind = body["type"]
        if kind == "init":
            self.name = body["node_id"]
            return {"type": "init_ok"}
        if kind == "echo":
            return {"type": "echo_ok", "echo": body["echo"]}
        if self.name != "n1" or self.waits:
            return {"type": "error", "code": 11, "text": "ask n1"}
        key = json.dumps(body["key"])
        if kind == "read":
            return {"type": "read_ok", "value": self.data[key]} if key in self.data else {"type": "error", "code": 20}
        if kind == "cas":
            if key not in self.data:
                return {"type": "error", "code": 20}
            if self.data[key] != body["from"]:
                return {"type": "error", "code": 22}
        self.data[key] = body["value"] if kind == "write" else body["to"]
        return {"type": kind + "_ok"}


def serve(extra=lambda store, message, reply: None, store=None):
    store = store or Store()
    for message, body in lines():
        if message["src"].startswith("n") or "type" not in body:
            store.waits = False
            continue
        reply = store.answer(body)
        reply["in_reply_to"] = body["msg_id"]
        send(message["dest"], message["src"], reply)
        extra(store, message, reply)


def correct():
    serve()


def stale():
    """From half a second on, n1 answers reads with what a key held before."""
    began = time.monotonic()
    before = {}

    class Stale(Store):
        def answer(self, body):
            key = json.dumps(body.get("key"))
            held = self.data.get(key)
            reply = super().answer(body)
            if reply["type"] in ("write_ok", "cas_ok") and held is not None:
                before[key] = held
            if reply["type"] == "read_ok" and key in before and time.monotonic() - began > 0.5:
                reply["value"] = before[key]
            return reply

    serve(store=Stale())


def aborts():
    """n3 crashes after half a second."""
    began = time.monotonic()

    def extra(store, message, reply):
        if store.name == "n3" and time.monotonic() - began > 0.5:
            os.abort()

    serve(extra)


def garbage():
    def extra(store, message, reply):
        if store.name == "n2":
            out.write(b"Traceback (most recent call last):\n\xff\xfe\x00 binary\n")
            out.flush()

    serve(extra)


def long_line():
    def extra(store, message, reply):
        if store.name == "n2" and reply["type"] == "init_ok":
            out.write(b"x" * 10_000_000 + b"\n")
            send("n2", "n1", {"type": "written"})

    serve(extra, Store(waits=True))


def flood():
    def extra(store, message, reply):
        if store.name == "n3" and reply["type"] == "init_ok":
            while True:
                out.write(b"garbage\n" * 300_000)  # Squall takes more than a second to read this.
                send("n3", "n1", {"type": "written"})

    serve(extra, Store(waits=True))


def twice():
    serve(lambda store, message, reply: send(message["dest"], message["src"], reply))


def contradicts():
    """What was done is called impossible a moment later."""
    def extra(store, message, reply):
        if reply["type"] == "write_ok":
            send(message["dest"], message["src"], {"type": "error", "code": 11, "in_reply_to": reply["in_reply_to"]})

    serve(extra)


def ignored():
    """What Maelstrom delivers, or what its clients pass over."""
    def extra(store, message, reply):
        send(store.name, message["src"], {"type": "news"})
        send(store.name, message["src"], {"type": "read_ok", "value": 1, "in_reply_to": 10 ** 9})
        send("n2", "n1", {"term": 1})
        send(message["src"], "n1", {"forwarded": True})
        out.write(b'{"src": "n1", "dest": "n2", "body": {}}{"src": "n1", "dest": "n3", "body": {}}\n\n')

    serve(extra)


def nobody():
    def extra(store, message, reply):
        send(store.name, "c99999", {"type": "read_ok", "value": 1, "in_reply_to": 5})
        send(store.name, "lin-kv", {"type": "read", "key": 1, "msg_id": 5})
        send("n9", "n1", {"type": "forged"})

    serve(extra)


def asks_a_service():
    """Passes everything on to lin-kv, as Maelstrom's proxy does, in the name of the client."""
    store = Store()
    for message, body in lines():
        if body["type"] == "init":
            send(message["dest"], message["src"], {"in_reply_to": body["msg_id"], **store.answer(body)})
        else:
            send(message["src"], "lin-kv", body)


def stops_reading():
    """n2 answers until a second has passed, and then reads nothing more."""
    began = time.monotonic()

    def extra(store, message, reply):
        while store.name == "n2" and time.monotonic() - began > 1:
            time.sleep(60)

    serve(extra)


def silent():
    store = Store()
    for message, body in lines():
        if body["type"] == "init":
            send(message["dest"], message["src"], {"in_reply_to": body["msg_id"], **store.answer(body)})


def meets_first():
    """Answers init when it has heard of all others."""
    store, waiting, met = Store(), None, set()
    for message, body in lines():
        if body["type"] == "hello":
            if not waiting and not met:
                raise SystemExit("a message came before init")
            met.add(message["src"])
        elif body["type"] == "init":
            store.answer(body)
            waiting = message
            met.add(store.name)
            for other in body["node_ids"]:
                if other != store.name:
                    send(store.name, other, {"type": "hello"})
        else:
            send(message["dest"], message["src"], {"in_reply_to": body["msg_id"], **store.answer(body)})
        if waiting and len(met) == len(waiting["body"]["node_ids"]):
            send(store.name, waiting["src"], {"type": "init_ok", "in_reply_to": waiting["body"]["msg_id"]})
            waiting = None


def no_init():
    for _ in lines():
        pass


def closes_stdout():
    def extra(store, message, reply):
        if store.name == "n2" and reply["type"] == "init_ok":
            os.close(1)
            while True:
                time.sleep(60)

    serve(extra)


def ignores_sigterm():
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    serve()


def panics_when_late():
    """n1 sends time stamps to n2, which panics over an old one."""
    store = Store()
    for message, body in lines():
        if message["src"].startswith("n"):
            if time.monotonic() - body["sent"] > 2:
                print("panic: message from the past", file=sys.stderr, flush=True)
                os.abort()
            continue
        reply = store.answer(body)
        reply["in_reply_to"] = body["msg_id"]
        send(message["dest"], message["src"], reply)
        if store.name == "n1":
            send("n1", "n2", {"type": "now", "sent": time.monotonic()})


def restarts_once():
    """Cannot start a second time on the same directory. n1 serves only after such an attempt."""
    marker = os.path.join(os.environ["SQUALL_DATA_DIR"], "started")
    if os.path.exists(marker):
        print("the directory is in use", file=sys.stderr, flush=True)
        _, init = next(lines())
        send(init["node_id"], "n1", {"type": "leaving"})
        os._exit(3)
    open(marker, "w").close()
    serve(store=Store(waits=True))


def leads_twice():
    """Every node says that it leads term 7."""
    def extra(store, message, reply):
        if reply["type"] == "init_ok":
            print(f"{store.name} became leader of term 7", file=sys.stderr, flush=True)

    serve(extra)


def elects():
    """Only elects: n1 leads term 1."""
    elect("n1")


def elects_two():
    elect(None)


def elect(leader):
    for message, body in lines():
        me = message["dest"]
        reply = {"type": "init_ok"} if body["type"] == "init" else \
            {"type": "leader_ok", "leader": leader or me, "term": 1}
        send(me, message["src"], {"in_reply_to": body["msg_id"], **reply})


globals()[sys.argv[1]]()
