#!/usr/bin/env python3
"""A model for `squall check --model-program`: a lock that its holder may acquire again.

    scripts/squall check history.edn --model-program scripts/examples/reentrant_lock.py

The protocol is in docs/reference/model-programs.md. Each key of the history is a lock of its own.
"""
import json
import sys
from typing import Any

Json = dict[str, Any]
FREE: Json = {"holder": None, "count": 0}


def step(state: Json, op: Json) -> list[Json]:
    """Returns the possible states after the operation took effect: none if it cannot have."""
    holds = state["holder"] == op["client"]
    if op["f"] == "acquire":
        return [{"holder": op["client"], "count": state["count"] + 1}] if holds or state == FREE else []
    if not holds:
        return []
    return [{**state, "count": state["count"] - 1} if state["count"] > 1 else FREE]


def respond(request: Json) -> Json:
    if request["type"] == "init":
        return {"state": FREE, "features": ["client"]}
    if request["op"]["f"] not in ("acquire", "release"):
        return {"error": "the functions are acquire and release"}
    return {"states": step(request["state"], request["op"])}


if __name__ == "__main__":
    for line in sys.stdin:
        print(json.dumps(respond(json.loads(line))), flush=True)
