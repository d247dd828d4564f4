"""A store on n1, which the others follow. With the argument `lazy`, n1 replicates only when a request arrives."""
import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "scripts/examples"))
import maelstrom

HEARTBEAT_NS = 50_000_000
applied, values = {}, {}


def emit(src, dest, kind, **fields):
    print(json.dumps({"src": src, "dest": dest, "body": {"type": kind, **fields}}))


def apply(node, index):
    for entry in range(applied[node] + 1, index + 1):
        emit(node, "squall", "apply", first=entry, terms=[1], hashes=[f"{entry:016x}"])
        applied[node] = entry


def replicate():
    for follower in "n2", "n3":
        emit("n1", follower, "copy", count=applied["n1"])


for message in map(json.loads, sys.stdin):
    node, body = message["dest"], message["body"]
    if body["type"] == "hello":
        emit(node, "squall", "hello_ok", version=1, faults=["partition"], traces=["role", "apply"])
    elif body["type"] == "start":
        applied[node] = 0
        values.clear()
        emit(node, "squall", "role", role="leader" if node == "n1" else "follower", term=1, leader=1)
    elif body["type"] == "step":
        beats = node == "n1" and sys.argv[1] != "lazy"
        if beats:
            replicate()
        emit(node, "squall", "step_ok", wake=body["now"] + HEARTBEAT_NS if beats else None)
    elif body["type"] == "copy":
        apply(node, body["count"])
    elif body["type"] != "stop":
        result = maelstrom.execute(values, maelstrom.operation(body))
        emit(node, message["src"], result.pop("type"), **result, in_reply_to=body["msg_id"])
        if node == "n1":
            apply(node, applied[node] + 1)
            replicate()
    if body["type"] in ("hello", "step"):
        sys.stdout.flush()
