#!/usr/bin/env python3
"""A client program for Squall (docs/reference/client-programs.md) that asks ovsdb-server in JSON-RPC (RFC 7047).

A server evaluates a transaction on its own copy, which may be stale. Only a transaction that changes something enters
the log, and only if that copy was current. Therefore reads and comparisons also replace the row of the table "marks".

Transactions take effect at least once (ovsdb(7)), because a server repeats one whose commit timed out. With the
argument `true`, each write and cas inserts a unique id, so that a repetition ends with an error.
"""
from __future__ import annotations

import json
import os
import socket
import sys

TYPE_CHECKING = False  # Importing typing would slow every start.
if TYPE_CHECKING:
    from typing import Any

    Json = dict[str, Any]

OPERATIONS = ["read", "write", "cas", "local-read", "status"]
MARK = [{"op": "delete", "table": "marks", "where": []}, {"op": "insert", "table": "marks", "row": {}}]


def transaction(asked: Json) -> list[object]:
    """The database and the steps. The first step gives the result."""
    if asked["op"] == "status":
        return ["_Server", {"op": "select", "table": "Database", "where": [["name", "==", "squall"]],
                            "columns": ["connected", "leader"]}]
    key = str(asked["key"])
    rows: Json = {"table": "registers", "where": [["key", "==", key]]}
    row = {"key": key, "value": json.dumps(asked.get("value"))}
    once = [{"op": "insert", "table": "changes", "row": {"id": os.urandom(8).hex()}}] if sys.argv[1] == "true" else []
    if asked["op"] == "write":
        return ["squall", {"op": "delete", **rows}, {"op": "insert", "table": "registers", "row": row}, *once]
    if asked["op"] == "cas":
        rows["where"].append(["value", "==", json.dumps(asked["old"])])
        return ["squall", {"op": "update", **rows, "row": row}, *MARK, *once]
    return ["squall", {"op": "select", **rows, "columns": ["value"]}, *(MARK if asked["op"] == "read" else [])]


def transact(connection: socket.socket, parameters: list[object]) -> Json:
    connection.sendall(json.dumps({"id": 0, "method": "transact", "params": parameters}).encode())
    text = ""
    while part := connection.recv(65536):
        text += part.decode("latin-1")  # This client stores only ASCII.
        while True:
            try:
                message, end = json.JSONDecoder().raw_decode(text)
            except ValueError:
                break
            if "method" not in message:  # Not an inactivity probe.
                return dict(message)
            text = text[end:]
    raise ConnectionResetError


def outcome(operation: str, response: Json) -> Json:
    results = response.get("result") or []
    # An error may concern the repetition of a transaction that took effect.
    for each in [response, *results]:
        if each and each.get("error"):
            return {"type": "info", "error": json.dumps(each["error"])}
    if operation == "write" or (operation == "cas" and results[0]["count"]):
        return {"type": "ok"}
    if operation == "cas":
        return {"type": "fail", "error": "mismatch"}
    rows = results[0]["rows"]
    if operation != "status":
        return {"type": "ok", "value": json.loads(rows[0]["value"]) if rows else None}
    if not rows or not rows[0]["connected"]:
        return {"type": "fail", "error": "not connected to the cluster"}
    return {"type": "ok", "value": "leader" if rows[0]["leader"] else "follower"}


def carry_out(asked: Json) -> Json:
    """Each request has its own connection, because a server ends idle ones, and cancels the requests of closed ones."""
    host, port = asked["address"].rsplit(":", 1)
    with socket.socket() as connection:
        connection.settimeout(asked["timeout_ms"] / 1000)
        try:
            connection.connect((host, int(port)))
        except OSError as problem:
            return {"type": "elsewhere", "error": type(problem).__name__}
        try:
            return outcome(asked["op"], transact(connection, transaction(asked)))
        except OSError as problem:
            return {"type": "info", "error": type(problem).__name__}


for line in sys.stdin:
    request = json.loads(line)
    said = {"type": "ok", "ops": OPERATIONS} if request["op"] == "hello" else carry_out(request)
    print(json.dumps({"id": request["id"], **said}), flush=True)
