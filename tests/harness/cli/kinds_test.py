"""Runs a correct and a broken system of each kind: kinds_test.py SQUALL CASE

These tests need no privileges and no third-party program, so they are never skipped.
"""
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
EXAMPLES = HERE.parents[2] / "scripts/examples"
SQUALL = sys.argv.pop(1)
RUN = "run --seed 1 --time-limit 3 --min-ok 200"
DEFINITION = """
[system]
name = "store"
[node]
command = [%s, "{host}", "{client_port}"]
[client.read]
request = "GET /{key}"
none_status = 404
[client.write]
request = "PUT /{key}"
body = "{value}"
"""


class Case(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def expect(self, violated, words, *more):
        """Requires a violation of the named check, or VALID if there is no name."""
        done = subprocess.run([SQUALL, *words.split(), *more], cwd=self.directory, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, 1 if violated else 0, done.stdout)
        run = self.directory / "runs/latest"
        checks = json.loads((run / "results.json").read_text())["checks"]
        verdicts = {check["name"]: check["verdict"] for check in checks}
        self.assertEqual(verdicts[violated or "linearizable"], "invalid" if violated else "valid", done.stdout)
        self.assertTrue((run / "report.html").is_file())


class RaftNode(Case):
    def test_a_term_must_survive_a_kill(self):
        words = f"{RUN} --nodes 3 --faults kill"
        self.expect(None, words)
        self.expect("durable-hard-state", words, "--bug", "term-not-persisted")


class MaelstromProgram(Case):
    def test_stores_must_replicate(self):
        words = f"{RUN} --nodes 3 --faults none --bin"
        self.expect(None, words, EXAMPLES / "raft.py")
        self.expect("linearizable", words, EXAMPLES / "store.py")


class Service(Case):
    def test_an_unreplicated_store_is_correct_only_alone(self):
        (self.directory / "store.toml").write_text(DEFINITION % json.dumps(str(HERE / "http_store.py")))
        words = f"{RUN} --system ./store.toml --network loopback --faults none --nodes"
        self.expect(None, words, "1")
        self.expect("linearizable", words, "3")


class Host(Case):
    def test_a_term_must_survive_a_kill(self):
        words = "sim --seed 1 --nodes 3 --faults kill --time-limit 8 --rate 60 --no-shrink --bin"
        self.expect(None, words, EXAMPLES / "raft.py")
        self.expect("durable-hard-state", words, EXAMPLES / "raft.py", "--", "--forget-term")


if __name__ == "__main__":
    unittest.main()
