"""A Raft of one node that uses the whole Python host library. single.c and single.rs do the same."""
import json
import sys

import squall_host as host


class Single:
    def __init__(self, start):
        terms, self.log = host.Log(start, "terms"), host.Log(start, "log")
        self.syncs, self.term, self.trace = start.settings["syncs"], len(terms.recovered) + 1, host.Tracer()
        self.store, self.unapplied = host.Store(), []
        base = self.last = host.Position()
        for term, index, content in map(json.loads, self.log.recovered):
            self.last = host.Position(term, index)
            if isinstance(content, str):
                base, self.store = self.last, host.Store(content.encode())
            else:
                self.unapplied.append((self.last, content))
        self.trace.init(self.term - 1, int(self.term > 1), base, self.last, self.store.hash)
        terms.append(b"")
        host.sync(terms.file)
        self.step()
        self.execute({})

    def record(self, content):
        return json.dumps([self.term, self.last.index, content]).encode()

    def execute(self, command):
        self.last = host.Position(self.term, self.last.index + 1)
        self.trace.append(self.last.index, [self.term])
        self.log.append(self.record(command))
        if self.syncs:
            host.sync(self.log.file)
        self.trace.durable(self.last)
        self.trace.commit(self.last.index, self.term, {1: self.last.index})
        for position, each in [*self.unapplied, (self.last, command)]:
            response = self.store.apply(each)
            self.trace.apply(position, self.store.hash)
        self.unapplied = []
        if self.last.index % 10 == 0:
            self.log.replace([self.record(self.store.encode().decode())])
            self.trace.snapshot(False, self.last, self.store.hash)
        return response

    def receive(self, message):
        if message["src"] != "squall":
            host.reply(message, host.error(11, "stalled") if host.stalled("apply") else self.execute(message["body"]))

    def step(self):
        self.trace.configuration(0, [1], [], [])
        self.trace.members([1], [], False)
        self.trace.hard_state(self.term, 1)
        self.trace.role("leader", self.term, 1)


host.serve(Single, workloads=host.Store.WORKLOADS, **json.loads("{" + sys.argv[1] + "}"))
