"""Changed settings, restored backups, clones, wipes and leases on hosts, programs and services, each with a broken
system and its correct twin: administration_test.py SQUALL CLASS"""
import json
import sys
import unittest

from hosts_test import EXAMPLES, Case

DECLARATIONS = ("serve(make_node,", 'serve(make_node, restores=True, setting_scopes={"batch": "start"},')
ONE_FILE_NAME = ('f"{me}.jsonl"', '"log.jsonl"')
WIPES = ("features=[", "wipes=True, features=[")
# A leader reads locally while a quorum has acknowledged a request of the last election timeout.
LEASE = [
    ('features=["', 'lease={"length": 300}, features=["leases", "'),
    ("self.beat_at = election, 0, 0", "self.beat_at = election, now(), 0\n        self.sent, self.acked = {}, {}"),
    ("self.seq += 1\n", "self.seq += 1\n                self.sent[self.seq] = now()\n"),
    ("self.heard[src] = now()\n", 'self.heard[src], self.acked[src] = now(), self.sent[body["seq"]]\n'),
    ('        if body["term"] > self.term:\n',
     '        if body["type"] == "candidate" and now() - self.heard_leader < self.election:\n            return\n'
     '        if body["term"] > self.term:\n'),
    ("        self.journal.write([self.last + 1, self.term, op])\n",
     "        leased = 1 + sum(now() - at < self.election for at in self.acked.values()) >= self.majority\n"
     '        if kind == "read" and leased and self.log[self.commit][0] == self.term:\n'
     "            return execute(self.store, op)\n"
     "        self.journal.write([self.last + 1, self.term, op])\n")]
DEFECTS = {
    "lease": LEASE,
    "endless-lease": [*LEASE, ("now() - at < self.election", "True")],
    "wipes": [WIPES],
    # A leader relies on a follower to keep at least its first entry.
    "first": [WIPES,
              ("# Each gap once.\n", '\n                assert body["match"] or not self.match[src], "empty log"\n')],
    "none": [],
    "portable": [ONE_FILE_NAME],
    # A node records its name in its log, and signs its messages with the name that it finds there.
    "name": [
        ONE_FILE_NAME,
        ("        self.journal, self.store,", "        self.name = None\n        self.journal, self.store,"),
        ("        if args.forget_term:\n",
         "        self.journal.write([self.name or me])\n        if args.forget_term:\n"),
        ("[index, term, operation].\n",
         "\n        if len(record) == 1:\n            self.name = record[0]\n            return\n"),
        ('"term": self.term, **body}', '"term": self.term, "name": self.name, **body}'),
        ('self.on_peer(message["src"],', 'self.on_peer(message["body"]["name"],'),
        ('if body["term"] > self.term:',
         'if src == self.me:\n            return\n        if body["term"] > self.term:')],
    # A node looks for its log in another file once the setting has changed.
    "file": [('f"{me}.jsonl"', '''f"{me}-{settings.get('batch', BATCH)}.jsonl"''')],
    # A leader relies on a follower never to lose an entry that it has acknowledged.
    "trust": [("# Each gap once.\n",
               '\n                assert body["match"] >= self.match[src] or self.match[src] < 2, "lost entries"\n')],
}
STORE = """
import http.server, json, os, pathlib, sys
port, data, argument, config, broken = sys.argv[1:]
sizes = argument, os.environ["SIZE"], pathlib.Path(config).read_text()
print("sizes", *sizes, flush=True)
folder = pathlib.Path(data, argument if broken == "true" else "keys")
folder.mkdir(exist_ok=True)
class Store(http.server.BaseHTTPRequestHandler):
    def respond(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
    def do_GET(self):
        file = folder / ("key" + self.path[1:])
        self.respond(200, file.read_bytes()) if file.exists() else self.respond(404)
    def do_PUT(self):
        (folder / "new").write_bytes(self.rfile.read(int(self.headers["Content-Length"])))
        (folder / "new").rename(folder / ("key" + self.path[1:]))
        self.respond(200)
host, port = port.split(":")
server = http.server.socketserver.TCPServer
server.allow_reuse_address, server.request_queue_size = True, 100
server((host, int(port)), Store).serve_forever()
"""
DEFINITION = """
[system]
name = "store"
election_timeout = "200ms"
[settings.broken]
value = "false"
[settings.size]
value = "1"
sample = ["1", "2"]
scope = "start"
[node]
command = ["python3", "-BS", "{folder}/store.py", "{host}:{client_port}", "{data}", "{size}", "{config}/size",
           "{broken}"]
environment = ["SIZE={size}"]
[[node.file]]
name = "size"
text = "{size}"
[client.read]
request = "GET /{key}"
none_status = 404
[client.write]
request = "PUT /{key}"
body = "{value}"
"""


class Administration(Case):
    command = ""

    def write_example(self, defect: str, declared: bool = True) -> None:
        text = (EXAMPLES / "raft.py").read_text()
        for old, new in DEFECTS[defect] + [DECLARATIONS] * declared:
            self.assertIn(old, text)
            text = text.replace(old, new)
        (self.folder / "raft.py").write_text(text)
        self.environment.update(PYTHONPATH=str(EXAMPLES), PYTHONDONTWRITEBYTECODE="1")

    def example(self, code, defect, flags, declared=True):
        self.write_example(defect, declared)
        return self.squall(code, f"{self.command} --nodes 3 --rate 15 --concurrency 4 --keys 1 {flags} --bin",
                           sys.executable, "--", self.folder / "raft.py")

    def replay(self, code, plan):
        (self.folder / "edited.json").write_text(json.dumps(plan))
        return self.squall(code, "sim --no-shrink --plan edited.json")

    def injected(self):
        return [fault["detail"] for fault in json.loads(self.read("realised.json"))["faults"]]


class Hosts(Administration):
    command = "sim --seed 1 --jobs 1 --heal all --time-limit 3.5 --interval 1"

    def test_settings(self):
        self.example(0, "none", "--faults settings")
        self.assertRegex(self.injected()[0], r"^restart n\d with batch=(16|4)$")
        plan = json.loads(self.read("realised.json"))
        self.assertIn("changeable_settings", self.replay(64, {**plan, "changeable_settings": [
            {"name": "batch", "values": ["200", "7"]}]}))
        self.example(0, "file", "--faults kill")
        self.replay(0, {**json.loads(self.read("realised.json")), "changeable_settings": [
            {"name": "batch", "values": ["200", "7"]}]})
        self.example(1, "file", "--faults settings --no-shrink")
        self.assertIn("with batch=", self.read("report.html"))
        self.replay(1, json.loads(self.read("realised.json")))

    def test_restore(self):
        self.example(0, "none", "--faults restore")
        self.assertRegex("; ".join(self.injected()), r"^restart (n\d) after copying .*; restart \1 from the copied")
        self.example(0, "trust", "--faults kill")
        self.assertIn("lost entries", self.example(1, "trust", "--faults restore --no-shrink"))

        # A restore that no leader would notice is skipped, and so are faults that would hide one.
        plan = {**json.loads(self.read("realised.json")), "fault_classes": []}
        backup, restore = plan["faults"][:2]
        early = {"id": 99, "name": "pause", "shape": "leader", "at_ms": backup["at_ms"] + 300, "duration_ms": 1000}
        self.replay(0, {**plan, "faults": [backup, early, restore]})
        self.assertNotIn(restore["detail"], self.injected())
        late = {**early, "at_ms": restore["at_ms"] + restore["duration_ms"]}
        self.replay(1, {**plan, "faults": [backup, restore, late]})
        self.assertIn("has yet to notice", self.read("history.jsonl"))

    def test_wipe(self) -> None:
        self.assertIn("empty log", self.example(1, "first", "--faults restore --no-shrink --seeds 4"))
        plan = {**json.loads(self.read("realised.json")), "fault_classes": []}
        wipe = plan["faults"][-1]
        self.assertRegex(wipe["detail"], r"^restart n\d with an empty data directory$")
        self.write_example("wipes")
        # The node's lost vote or acknowledgement could matter in an election.
        cut = {"id": 99, "name": "partition", "shape": "leader", "duration_ms": 100}
        self.replay(0, {**plan, "faults": [{**cut, "at_ms": wipe["at_ms"] - 200}, wipe]})
        self.assertNotIn(wipe["detail"], self.injected())
        self.replay(0, {**plan, "faults": [wipe, {**cut, "at_ms": wipe["at_ms"] + wipe["duration_ms"] + 100}]})
        self.assertEqual(self.injected(), [wipe["detail"]])
        self.assertIn("has yet to catch up", self.read("history.jsonl"))
        self.write_example("none")
        self.assertIn("does not declare", self.replay(3, plan))

    def test_a_lease_must_expire(self) -> None:
        self.example(0, "lease", "--faults none")
        plan = {**json.loads(self.read("plan.json")), "pinned_clients": 3, "rate": 40,
                "faults": [{"id": 1, "name": "partition", "shape": "leader", "at_ms": 1500, "duration_ms": 1000}]}
        self.assertNotIn("clock", plan["host_faults"])
        self.replay(0, plan)
        self.write_example("endless-lease")
        self.assertIn("no quorum had acknowledged it as leader within the lease", self.replay(1, plan))

    def test_clone(self):
        self.example(0, "portable", "--faults clone")
        self.assertRegex("; ".join(self.injected()),
                         r"^restart (n\d) after copying .*; restart (?!\1)n\d from the copied")
        self.example(0, "name", "--faults restore")
        self.example(1, "name", "--faults clone --no-shrink")

        # Only the class clone may put a backup on another node.
        plan = {**json.loads(self.read("realised.json")), "fault_classes": []}
        self.replay(1, plan)
        self.replay(0, {**plan, "faults": [{**fault, "name": "restore"} for fault in plan["faults"]]})

    def test_a_sweep_names_what_it_tested(self):
        self.assertRegex(self.example(0, "none", "--faults kill --seeds 2"), r"\n  tested: .*raft.py \(hash ")

    def test_all_are_off_unless_declared(self):
        self.assertIn("declare `restores`", self.example(64, "none", "--faults clone", declared=False))
        self.assertIn("setting_scopes", self.example(64, "none", "--faults settings", declared=False))
        self.assertIn("declare `restores`", self.example(64, "none", "--faults restore", declared=False))
        self.example(64, "none", "--faults settings --set batch=4")


class Processes(Administration):
    command = "run --seed 1 --no-shrink --time-limit 3 --election-timeout 0.6 --min-ok 20"

    def test_the_environment_of_a_program(self):
        self.assertIn("at least two values", self.example(64, "none", "--vary RAFT_BATCH=200"))
        self.example(1, "file", "--faults settings --vary RAFT_BATCH=200,4")
        self.assertRegex(self.injected()[0], r"^restart n\d with RAFT_BATCH=4$")

    def test_the_backup_of_a_program(self):
        self.assertIn("lost entries", self.example(1, "trust", "--faults restore"))
        self.example(0, "none", "--faults restore,settings --vary RAFT_BATCH=200,4")

    def test_the_clone_of_a_program(self):
        self.example(0, "portable", "--faults clone")
        self.example(1, "name", "--faults clone")

    def service(self, code, flags, definition=DEFINITION):
        (self.folder / "store.py").write_text(STORE)
        (self.folder / "s.toml").write_text(definition)
        return self.squall(code, "run --system s.toml --network loopback --seed 1 --nodes 1 --time-limit 1 --rate 60 "
                                 f"--min-ok 20 --no-shrink {flags}")

    def test_the_command_environment_and_files_of_a_service(self):
        self.service(0, "--faults settings")
        self.assertIn("sizes 2 2 2", self.read("nodes/1/log"))
        self.service(1, "--faults settings --set broken=true")

    def test_a_fault_of_the_definition_keeps_a_name_that_a_later_class_took(self):
        own = "".join(f'[fault.{name}]\ninject.command = ["true"]\n' for name in ("settings", "restore", "bandwidth"))
        self.service(0, "--faults settings,restore,bandwidth --interval 0.2", DEFINITION + own)
        self.assertEqual({detail.split()[0] for detail in self.injected()},
                         {"user:settings", "user:restore", "user:bandwidth"})

    def test_a_service_must_declare_both(self):
        self.assertIn('scope = "start"', self.service(64, "--faults settings --set size=2"))
        self.assertIn("survives_restore", self.service(64, "--faults restore"))
        for old, new in [('"start"', '"node"'), ('"1", "2"', '"1"')]:
            self.assertIn("s.toml:10:", self.service(64, "", DEFINITION.replace(old, new)))


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
