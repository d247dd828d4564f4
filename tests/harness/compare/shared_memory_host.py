"""A cluster without replication: its nodes share memory. Its arguments name the things that it refuses to do,
and the seeds with which it needs a second election after a transfer."""
import sys

import maelstrom
from hosts import squall_host as host

REFUSED = sys.argv[1:]


class Node:
    names = set()

    def __init__(self, start):
        self.name, self.reported = start.name, None
        if not Node.names or self.name in Node.names:  # Nodes never restart, so a new run has begun.
            Node.names, Node.values, Node.leader, Node.term = set(), {}, "n1", 1
            Node.places = dict.fromkeys(start.body["node_ids"], "voter")
            Node.restless = ("even-seeds", "odd-seeds")[start.body["seed"] % 2] in REFUSED
            Node.deposed_at = None
        Node.names.add(self.name)

    def receive(self, request):
        body = request["body"]
        if body["type"] == "transfer":
            if "transfers" not in REFUSED:
                Node.leader, Node.term = body["to"], Node.term + 1
                Node.deposed_at = host.now() + 0.1 if Node.restless else None
        elif body["type"] == "change_members":
            if "membership-changes" not in REFUSED:
                Node.places |= {change["node"]: change["to"] for change in body["changes"]}
            if Node.places[Node.leader] != "voter":
                Node.leader, Node.term = min(self.members("voter")), Node.term + 1
        else:
            host.reply(request, self.serve(body))

    def serve(self, body):
        if self.name != Node.leader and ("follower-reads" if body["type"] == "read" else "follower-writes") in REFUSED:
            return maelstrom.error(11, "not the leader")
        for _ in range(3 if "cheap-syncs" in REFUSED else 1):
            host.effect("sync_directory")
        return maelstrom.execute(Node.values, maelstrom.operation(body))

    def members(self, kind):
        return [name for name, place in Node.places.items() if place == kind]

    def step(self):
        if Node.deposed_at and Node.deposed_at < host.now():
            Node.term, Node.deposed_at = Node.term + 1, None
        leads = self.name == Node.leader
        if self.reported != (Node.term, Node.places):
            self.reported = Node.term, dict(Node.places)
            host.effect("role", role="leader" if leads else "follower", term=Node.term, leader=int(Node.leader[1:]))
            host.effect("members", voters=self.members("voter"), learners=self.members("learner"), pending=False)
        return host.now() + 0.05


host.serve(Node, faults=["transfer", "member"], traces=["role"], election_timeout_ms=200)
