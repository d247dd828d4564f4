"""A correct store of one node on the Python host library, or with the defect that its argument names.

A second argument has further fields of the hello, as JSON.
"""
import json
import os
import random
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "scripts/examples"))
import maelstrom
from hosts import squall_host as host

DEFECT = sys.argv[1]
starts = []


class Store:
    def __init__(self, start):
        maelstrom.host, maelstrom.files = host, {} if DEFECT == "forgets" else start.files
        self.values, self.steps, self.life = {}, 0, start.body["life"]
        self.journal = maelstrom.Journal("log", self.apply)
        self.syncs = start.settings["syncs"]
        self.alone = len(start.body["node_ids"]) == 1
        starts.append(start.body["seed"])

    def apply(self, op):
        self.result = maelstrom.execute(self.values, op)

    def receive(self, request):
        op = maelstrom.operation(request["body"])
        if DEFECT == "needs-peer" and self.alone:
            return host.reply(request, maelstrom.error(11, "no peer"))
        if DEFECT in ("full", "needs-peer") and host.now() > 1 and op[0] != "read":
            return host.reply(request, maelstrom.error(11, "full"))
        if DEFECT == "read-only" and self.life > 1 and op[0] != "read":
            return host.reply(request, maelstrom.error(11, "read-only"))
        if DEFECT == "slow-recovery" and self.life > 1 and host.now() < 25:
            return host.reply(request, maelstrom.error(11, "recovering"))
        if DEFECT.startswith("evicts") and self.steps % 10 == 0:
            self.values.clear()
        self.journal.write(op)
        if not self.syncs:
            host.write("log", self.journal.unsynced.pop())
        self.journal.sync()
        return host.reply(request, {**self.result, "note": self.note()})

    def note(self):
        if DEFECT == "unseeded":
            return random.random()
        if DEFECT == "hash-order":
            return list({"n1", "n2", "n3", "n4", "n5"})
        return len(starts) if DEFECT == "leak" else [host.random.random(), host.now()]

    def step(self):
        self.steps += 1
        if self.steps == 20:
            print("the twentieth step", file=sys.stderr, flush=True)
            self.misbehave()
        if DEFECT == "evicts-and-panics" and self.steps == 100:
            host.effect("crashed", message="panicked at /a/src/log.rs:81:9:\nentry 7 is gone")
        return 0 if DEFECT == "spin" else None

    def misbehave(self):
        if DEFECT == "hang":
            time.sleep(600)
        if DEFECT == "reads-on":
            print("waiting", os.getpid(), file=sys.stderr, flush=True)
            sys.stdin.read()
        while DEFECT == "flood":
            os.write(1, b"x" * 65536)
        if DEFECT == "preallocate":
            host.effect("write", file="log", data="x", offset=1 << 30)
        if DEFECT == "killed":
            os.kill(os.getpid(), 9)
        if DEFECT == "go-fatal":
            os.write(2, b"fatal error: squall: no room\n" + b"goroutine 1\n" * 20000)
            os._exit(2)
        if DEFECT == "tokio-panic":
            raise ValueError("only Squall may move the clock")
        if DEFECT == "die":
            os._exit(7)
        if DEFECT == "print":
            os.write(1, b"debugging\n")
        if DEFECT == "raise":
            raise ValueError("no such term")


host.serve(Store, faults=["kill", "power"], settings={"syncs": [True]}, **json.loads([*sys.argv, "{}"][2]))
