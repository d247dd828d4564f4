#!/usr/bin/env python3
"""A client program for Squall (docs/reference/client-programs.md): asks etcd, whose HTTP gateway speaks JSON.

What a service answers when it has certainly done nothing is a "fail"; every doubt is an "info".
"""
import http.client
import json
import sys
from base64 import b64decode, b64encode
from typing import Any


def text(value: object) -> str:
    return b64encode(str(value).encode()).decode()


def ask(address: str, path: str, body: dict[str, Any], seconds: float) -> dict[str, Any]:
    """Raises ConnectionRefusedError when nothing was sent. http.client never sends a request twice."""
    connection = http.client.HTTPConnection(address, timeout=seconds)
    try:
        connection.request("POST", path, json.dumps(body))
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(f"code {response.status}")
        answer: dict[str, Any] = json.loads(response.read())
        return answer
    finally:
        connection.close()


def carry_out(request: dict[str, Any]) -> dict[str, Any]:
    key, seconds = text(request["key"]), request["timeout_ms"] / 1000
    if request["op"] == "read":
        answer = ask(request["address"], "/v3/kv/range", {"key": key}, seconds)
        found = answer.get("kvs")
        return {"type": "ok", "value": b64decode(found[0]["value"]).decode() if found else None}
    put = {"key": key, "value": text(request["value"])}
    if request["op"] == "write":
        ask(request["address"], "/v3/kv/put", put, seconds)
        return {"type": "ok"}
    compare = {"key": key, "target": "VALUE", "result": "EQUAL", "value": text(request["old"])}
    answer = ask(request["address"], "/v3/kv/txn", {"compare": [compare], "success": [{"requestPut": put}]}, seconds)
    return {"type": "ok"} if answer.get("succeeded") else {"type": "fail", "error": "mismatch"}


for line in sys.stdin:
    asked = json.loads(line)
    if asked["op"] == "hello":
        said: dict[str, Any] = {"type": "ok", "ops": ["read", "write", "cas"]}
    else:
        try:
            said = carry_out(asked)
        except ConnectionRefusedError:
            said = {"type": "elsewhere", "error": "refused"}
        except (OSError, ValueError, http.client.HTTPException) as problem:
            said = {"type": "info", "error": type(problem).__name__}
    print(json.dumps({"id": asked["id"], **said}), flush=True)
