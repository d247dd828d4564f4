#!/usr/bin/env python3
"""A Maelstrom node that talks to no peer: lone_node.py [refuses].

Its ids have 128 bits, and its transactions forget every write. With `refuses`, n1 refuses
every other request.
"""
import json
import sys

for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    request, me = message["body"], message["dest"]
    body = {"type": request["type"] + "_ok"}
    if request["type"] == "generate":
        body["id"] = ((int(me[1:]) + 1) << 64) + count
        if "refuses" in sys.argv and me == "n1" and count % 2:
            body = {"type": "error", "code": 11}
    elif request["type"] == "txn":
        own = {}
        for step in request["txn"]:
            if step[0] == "w":
                own[step[1]] = step[2]
            step[2] = own.get(step[1])
        body["txn"] = request["txn"]
    body["in_reply_to"] = request["msg_id"]
    print(json.dumps({"src": me, "dest": message["src"], "body": body}), flush=True)
