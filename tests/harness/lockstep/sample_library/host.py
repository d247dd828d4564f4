"""A host of one node. Its build puts the "library" before this file, which defines VERSION and FAILS."""
import sys

sys.path.insert(0, SDK)  # noqa: F821
import squall_host  # noqa: E402


class Node:
    def __init__(self, start):
        self.store, self.settings = squall_host.Store(), start.settings

    def receive(self, message):
        failure = FAILS.get(self.settings["mode"])  # noqa: F821
        if failure:
            raise ValueError(failure)
        squall_host.reply(message, self.store.apply(message["body"]))

    def step(self):
        return None


squall_host.serve(Node, library=f"sample-raft {VERSION}", faults=[], election_timeout_ms=300,  # noqa: F821
                  settings={"mode": ["safe", "fast", "bold"]})
