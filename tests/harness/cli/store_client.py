#!/usr/bin/env python3
"""A client program (docs/reference/client-programs.md) of http_store.py. With `chatty` it writes what is no answer,
and with `single` it has no transactions."""
import http.client
import json
import sys

for line in sys.stdin:
    asked = json.loads(line)
    said = {"id": asked["id"], "type": "ok"}
    if asked["op"] == "hello":
        said["ops"] = ["read", "write", "cas"] + ["txn"] * ("single" not in sys.argv)
    elif "chatty" in sys.argv:
        print("connected!", flush=True)
    else:
        connection = http.client.HTTPConnection(asked["address"], timeout=asked["timeout_ms"] / 1000)
        try:
            old = f"{asked['old']}:" if "old" in asked else ""
            body = f"{old}{asked['value']}" if asked["op"] != "read" else None
            if asked["op"] == "txn":
                connection.request("POST", "/steps", json.dumps(asked["value"]))
            else:
                connection.request("GET" if body is None else "PUT", "/" + asked["key"], body)
            text = connection.getresponse().read().decode()
            if asked["op"] == "txn":
                said["value"] = json.loads(text)
            elif body is None:
                said["value"] = text or None
            elif text != "set":
                said |= {"type": "fail", "error": "mismatch"}
        except ConnectionRefusedError:
            said["type"] = "elsewhere"
        except OSError:
            said["type"] = "info"
        connection.close()
    print(json.dumps(said), flush=True)
