"""A register with reads, writes and compare-and-set, as a model program. With the argument `cache`, it may be reset."""
import json
import sys


def step(state, op):
    if op["f"] == "read":
        return [state] if op.get("output", state) == state else []
    if op["f"] == "write":
        return [op["input"]]
    expected, new = op["input"]
    if op.get("applied") is False:
        return [state] if state != expected else []
    return [new] if state == expected else []


for line in sys.stdin:
    request = json.loads(line)
    if request["type"] == "init":
        response = {"state": None, "features": [] if "cache" in sys.argv else ["read_only"]}
    elif request["type"] == "read_only":
        response = {"read_only": request["op"]["f"] == "read" or request["op"].get("applied") is False}
    else:
        response = {"states": step(request["state"], request["op"])}
        if "cache" in sys.argv:
            response["states"] += step(None, request["op"])
    print(json.dumps(response), flush=True)
