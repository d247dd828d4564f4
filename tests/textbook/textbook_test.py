"""Raft's rules from messages alone, as a user runs them: textbook_test.py SQUALL TEXTBOOK_RAFT CASE"""
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SQUALL, RAFT, CASE = sys.argv[1:]
EXAMPLE = Path(__file__).resolve().parents[2] / "scripts/examples/raft.py"


class Case(unittest.TestCase):
    def squall(self, code, words, *arguments, run="out", program=RAFT):
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([SQUALL, *words.split(), "--out", "out", "--bin", program, "--", *arguments],
                                  cwd=folder, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
            self.assertEqual(done.returncode, code, done.stdout[-5000:])
            return json.loads(Path(folder, run, "results.json").read_text())

    def assert_only_the_bug_breaks(self, rule, words, dialect, bug):
        self.assertIn({"rule": rule, "checked": True}, self.squall(0, words, dialect)["basis"]["rules"])
        found = {check.get("rule"): check for check in self.squall(1, words, dialect, bug)["checks"]}
        self.assertIn(rule, found)
        self.assertTrue(found[rule]["messages"])


class Simulated(Case):
    def test_each_dialect(self):
        words = "sim --seed 1 --nodes 3 --time-limit 3 --rate 50 --faults kill,packet --interval 1 --no-shrink"
        for dialect in ("demo", "gallery", "nested", "minimal", "vortex", "glomers", "lengths", "pre-vote"):
            with self.subTest(dialect):
                self.assert_only_the_bug_breaks("commit-quorum", words, dialect, "matches-own-log")

    def test_local_reads_get_a_warning(self):
        words = "sim --seed 1 --nodes 3 --time-limit 3 --rate 50 --faults none"
        self.assertIn("read_index", str(self.squall(0, words, "minimal", "reads-locally")["remarks"]))
        self.assertNotIn("read_index", str(self.squall(0, words, "minimal").get("remarks")))

    def test_shrinking_preserves_the_cause(self):
        words = "sim --swarm --seed 1"
        shrunk = self.squall(1, words, "demo", "matches-own-log", run="out/shrunk")
        self.assertIn("commit-quorum", [check.get("rule") for check in shrunk["checks"]])


class Real(Case):
    def test_a_commit_without_a_quorum(self):
        # With this latency and these clients, the leader's log grows while appends are in flight.
        words = ("run --seed 1 --nodes 3 --faults none --time-limit 1 --min-ok 100 --rate 300 --concurrency 30 "
                 "--latency 10 --write-once-rate 0 --election-timeout 0.3")
        self.assert_only_the_bug_breaks("commit-quorum", words, "demo", "matches-own-log")

    def test_only_a_program_with_files_is_killed_by_default(self):
        words = "run --seed 1 --nodes 1 --time-limit 2 --min-ok 50 --rate 50 --election-timeout 0.1"
        for arguments in (["--forget"], []):
            results = self.squall(0, words, "--election-ms", "50", *arguments, program=EXAMPLE)
            self.assertEqual(results["faults"]["kill"]["injected"] == 0, bool(arguments))
            self.assertEqual("no node was killed" in str(results.get("remarks")), bool(arguments))
        self.squall(1, words + " --faults kill", "--election-ms", "50", "--forget", program=EXAMPLE)

    def test_compare_kills_a_patch_without_files_if_the_base_has_some(self):
        # The kill spares a program that has written no file.
        plan = {"squall_plan": 1, "seed": 1, "system": "maelstrom", "workload": "lin-kv", "nodes": 1, "rate": 50,
                "time_limit_ms": 1500, "min_ok": 20, "fault_classes": ["kill"], "kills_need_data": True,
                "faults_wait": True, "program": [str(EXAMPLE)],
                "faults": [{"id": 1, "name": "kill", "shape": "all", "nodes": [1], "at_ms": 800, "duration_ms": 100}]}
        durable = f"{sys.executable} {EXAMPLE} --election-ms 50"
        words = "compare --system maelstrom --tier process --plan plan.json --shrink-budget 1s --out out"
        # A replay cannot pass a patch, so one pair is enough for the correct one.
        for patch, budget, code in (durable + " --forget", "10m", 1), (durable, "1s", 2):
            with self.subTest(patch), tempfile.TemporaryDirectory() as folder:
                Path(folder, "plan.json").write_text(json.dumps(plan))
                command = [SQUALL, *words.split(), "--budget", budget, "--base-cmd", durable, "--patch-cmd", patch]
                done = subprocess.run(command, cwd=folder, text=True, capture_output=True, check=False)
                self.assertEqual(done.returncode, code, done.stdout + done.stderr)
                failures = json.loads(Path(folder, "out/compare.json").read_text())["failures"]
                self.assertEqual(bool(failures), code == 1)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], CASE])
