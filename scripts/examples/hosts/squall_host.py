"""A host for Squall's simulator in Python (docs/reference/lockstep.md). Copy this file.

Pass `serve` a function that creates a node. While one of its methods runs, the functions below act for that node. It
must take the time only from `now`, and random numbers only from `random`.
"""
import base64
import json
import os
import random as standard_random
import sys
import traceback
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, Optional, Protocol

Json = dict[str, Any]


class Node(Protocol):
    def receive(self, message: Json) -> None:
        """Takes a message from a peer, a client or Squall, with "src" and "body"."""

    def step(self) -> Optional[float]:
        """Follows each batch of messages. Returns the time, by `now`, at which it must be called again."""


@dataclass
class Start:
    name: str
    nodes: list[str]  # The founders.
    files: dict[str, bytes]
    settings: Json
    body: Json  # All fields of the message, such as "election_min_ms".


@dataclass
class _Life:
    name: str
    generator: standard_random.Random
    seconds: float = 0
    node: Optional[Node] = None


class _NodeRandom(standard_random.Random):
    """Draws from the generator of the current node, so that each node can be replayed alone."""

    def random(self) -> float:
        return _current.generator.random()

    def getrandbits(self, bits: int) -> int:
        return _current.generator.getrandbits(bits)


_current = _Life("host", standard_random.Random(0))
_lines: list[str] = []
_encode = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode
random = _NodeRandom()


def now() -> float:
    """Returns the seconds on the node's monotonic clock."""
    return _current.seconds


def send(dest: str, body: Json) -> None:
    _lines.append(f'{{"src":"{_current.name}","dest":"{dest}","body":{_encode(body)}}}\n')


def reply(request: Json, body: Json) -> None:
    send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})


def effect(kind: str, **fields: Any) -> None:
    """Sends anything else to Squall, such as effect("role", role="leader", term=3, leader=1)."""
    send("squall", {"type": kind, **fields})


def write(file: str, data: bytes, offset: Optional[int] = None) -> None:
    """Appends unless there is an offset. Only a later life sees the file, in `Start.files`."""
    effect("write", file=file, base64=base64.b64encode(data).decode(), offset=offset)


def sync(file: str) -> None:
    """Later messages of the node leave only when the file is durable."""
    effect("sync", file=file)


def _batches(pending: bytes) -> Iterator[list[bytes]]:
    chunks = [pending]
    while True:
        if b"\n" in chunks[-1]:
            *lines, rest = b"".join(chunks).split(b"\n")
            chunks = [rest]
            yield lines
        chunks.append(os.read(0, 1 << 16))
        if not chunks[-1]:
            return


def _handle(message: Json, make_node: Callable[[Start], Node]) -> Optional[float]:
    """Returns the node's deadline after a step."""
    body = message["body"]
    kind = body["type"] if message["src"] == "squall" else None
    if kind in ("start", "step"):
        _current.seconds = body["now"] / 1e9
    if kind == "start":
        files = {name: base64.b64decode(text) for name, text in body["files"].items()}
        _current.node = make_node(Start(_current.name, body["node_ids"], files, body["settings"], body))
    elif _current.node is not None and kind == "step":
        return _current.node.step()
    elif _current.node is not None:
        _current.node.receive(message)
    return None


def serve(make_node: Callable[[Start], Node], pending: bytes = b"", **offer: Any) -> None:
    """Runs until the input ends. `offer` has the fields of hello_ok, and `pending` is input that was already read."""
    global _current
    output, sys.stdout = sys.stdout, sys.stderr  # A print must not disturb the protocol.
    lives = {"host": _current}
    for batch in _batches(pending):
        for message in json.loads(b"[" + b",".join(batch) + b"]"):
            name, body = message["dest"], message["body"]
            kind = body["type"] if message["src"] == "squall" else None
            if kind == "stop":
                del lives[name]
                continue
            if kind == "start":
                lives[name] = _Life(name, standard_random.Random(body["seed"]))
            _current, wake = lives[name], None
            try:
                wake = _handle(message, make_node)
            except Exception:
                _current.node = None
                effect("crashed", message=traceback.format_exc())
            if kind == "hello":
                effect("hello_ok", version=1, **offer)
            elif kind == "step":
                # Rounded up, so that `now` has reached the deadline.
                due = "null" if wake is None else int(wake * 1e9) + 2
                _lines.append(f'{{"src":"{name}","dest":"squall","body":{{"type":"step_ok","wake":{due}}}}}\n')
        output.write("".join(_lines))
        output.flush()
        _lines.clear()
