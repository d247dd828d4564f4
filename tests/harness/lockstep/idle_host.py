"""A store on n1, which the others follow: idle_host.py DEFECT [SECONDS].

If it is `lazy` or `restless`, n1 replicates only when a request arrives, and if `restless`, it also begins one term
after another. With SECONDS, it refuses requests from the second second until then.
"""
import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "scripts/examples"))
import maelstrom

HEARTBEAT_NS = 50_000_000
applied, values, clock = {}, {}, {}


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
        clock[node] = [body["now"], 0]
        emit(node, "squall", "role", role="leader" if node == "n1" else "follower", term=1, leader=1)
    elif body["type"] == "step":
        clock[node][1] = body["now"] - clock[node][0]
        beats = node == "n1" and sys.argv[1] != "lazy"
        if beats and sys.argv[1] == "restless":
            emit(node, "squall", "role", role="leader", term=1 + clock[node][1] // HEARTBEAT_NS, leader=1)
        elif beats:
            replicate()
        emit(node, "squall", "step_ok", wake=body["now"] + HEARTBEAT_NS if beats else None)
    elif body["type"] == "copy":
        apply(node, body["count"])
    elif "msg_id" in body and sys.argv[2:] and 2 < clock["n1"][1] / 1e9 < float(sys.argv[2]):
        emit(node, message["src"], "error", code=11, in_reply_to=body["msg_id"])
    elif body["type"] != "stop":
        result = maelstrom.execute(values, maelstrom.operation(body))
        emit(node, message["src"], result.pop("type"), **result, in_reply_to=body["msg_id"])
        if node == "n1":
            apply(node, applied[node] + 1)
            replicate()
    if body["type"] in ("hello", "step"):
        sys.stdout.flush()
