#!/usr/bin/env python3
"""Translates the peer messages of ovsdb-server into Squall's standard fields (docs/reference/messages.md).

The rules count quorums among all nodes, but this cluster grows from a founder that elects itself and commits alone.
Clients start once all nodes have joined, so the rules begin with the first transaction. Until then, they only learn who
supports the leader: an accepted append counts as a vote.
"""
import binascii
import json
import sys
from typing import Any

Json = dict[str, Any]

HARMLESS = ("hello_", "add_server_", "remove_server_", "execute_command_")


def token(fields: Json, entries: int) -> str:
    """A response repeats these fields of its request."""
    return f"{fields['prev_log_index']} {fields['prev_log_term']} {entries}"


def standard(method: str, fields: Json) -> Json:
    if method == "vote_request":
        return {"kind": method, "log_index": fields["last_log_index"], "log_term": fields["last_log_term"],
                "transfer": fields.get("leadership_transfer", False)}
    if method == "vote_reply":
        return {"kind": "vote_response", "granted": fields["vote"] == fields["to"]}
    if method == "append_request":
        entries = [{"term": each["term"], "data": each.get("eid") or sorted(each.get("servers", []))}
                   for each in fields["log"]]
        return {"kind": method, "log_index": fields["prev_log_index"], "log_term": fields["prev_log_term"],
                "commit": fields["leader_commit"], "entries": entries, "token": token(fields, len(entries))}
    if method == "append_reply":
        return {"kind": "append_response", "granted": fields["result"] == "OK",
                "index": fields["prev_log_index"] + fields["n_entries"], "token": token(fields, fields["n_entries"])}
    if method == "install_snapshot_request":
        return {"kind": "snapshot", "log_index": fields["last_index"], "log_term": fields["last_term"]}
    if method == "install_snapshot_reply":
        return {"kind": "snapshot_response", "granted": True}
    if method == "become_leader":
        return {"kind": "transfer"}
    return {"kind": "other" if method == "echo" or method.startswith(HARMLESS) else "unknown"}


class Decoder:
    def __init__(self) -> None:
        self.formed = False
        self.incomplete: dict[int, str] = {}

    def body(self, message: Json) -> Json:
        method = message.get("method") or "echo"  # Only inactivity probes have JSON-RPC responses.
        fields = message["params"][0] if message.get("params") else {}
        self.formed = self.formed or any("eid" in entry for entry in fields.get("log", []))
        raft = standard(method, fields)
        if not self.formed and raft["kind"] != "vote_response":
            accepted = raft["kind"] == "append_response" and raft["granted"]
            raft = {"kind": "vote_response", "granted": True} if accepted else {"kind": "other"}
        return {"type": method, "raft": {**raft, "term": fields.get("term", 0)}}

    def messages(self, stream: int, data: bytes) -> list[Json]:
        earlier = self.incomplete.pop(stream, "")
        text, end = earlier + data.decode("latin-1"), 0  # One character per byte keeps the offsets.
        found = []
        while end < len(text):
            try:
                message, end = json.JSONDecoder().raw_decode(text, end)
            except ValueError:
                self.incomplete[stream] = text[end:]
                break
            found.append({"end": end - len(earlier), "body": self.body(message)})
        return found


decoder = Decoder()
for line in sys.stdin:
    segment = json.loads(line)
    decoded = decoder.messages(segment["stream"], binascii.a2b_base64(segment["base64"]))
    print(json.dumps({"messages": decoded}), flush=True)
