#!/usr/bin/env python3
"""Transactions on top of a key-value service: transactor.py [SERVICE].

The whole database is one value. A node reads it, runs the transaction, and replaces it with a cas.
That is strictly serializable with lin-kv, the default. It is wrong with seq-kv, whose reads may be
old, and with lww-kv, which also loses updates.
    scripts/squall run -w txn-list-append --bin scripts/examples/transactor.py --rate 100
"""
from __future__ import annotations

import sys
from collections.abc import Callable
from typing import Any

from maelstrom import error, reply, serve

Json = dict[str, Any]
SERVICE = sys.argv[1] if len(sys.argv) > 1 else "lin-kv"


def run(database: Json, steps: list[list[Any]]) -> tuple[Json, list[list[Any]]]:
    """Returns the new database, and the steps with the results of the reads."""
    after, results = dict(database), []
    for function, key, value in steps:
        if function == "append":
            after[str(key)] = [*after.get(str(key), []), value]
        elif function == "w":
            after[str(key)] = value
        results.append([function, key, after.get(str(key)) if function == "r" else value])
    return after, results


class Transactor:
    def __init__(self, me: str, _nodes: list[str]) -> None:
        self.me, self.calls = me, 0
        self.waiting: dict[int, Callable[[Json], None]] = {}
        self.out: list[Json] = []

    def call(self, body: Json, then: Callable[[Json], None]) -> None:
        self.calls += 1
        self.waiting[self.calls] = then
        body = {**body, "key": "root", "msg_id": self.calls}
        self.out.append({"src": self.me, "dest": SERVICE, "body": body})

    def receive(self, message: Json) -> None:
        body = message["body"]
        if message["src"] == SERVICE:
            self.waiting.pop(body["in_reply_to"])(body)
        elif body["type"] == "txn":
            self.call({"type": "read"}, lambda read: self.commit(message, read.get("value", {})))
        else:
            self.out.append(reply(message, error(10, "not supported")))

    def commit(self, request: Json, before: Json) -> None:
        after, results = run(before, request["body"]["txn"])

        def finish(response: Json) -> None:
            conflict = response["type"] == "error"
            body = error(30, "conflict") if conflict else {"type": "txn_ok", "txn": results}
            self.out.append(reply(request, body))

        if after == before:
            finish({"type": "read_ok"})
        else:
            self.call({"type": "cas", "from": before, "to": after, "create_if_not_exists": True}, finish)

    def turn(self) -> tuple[list[Json], None]:
        sent, self.out = self.out, []
        return sent, None


serve(Transactor)
