"""The host for hashicorp/raft: hashicorp_test.py SQUALL"""
import json
import re
import subprocess
import sys
import unittest

from hosts_test import ROOT, Case

SMALL = "sim --system hashicorp-raft --seed 1 --nodes 3 --rate 20 --time-limit 10 --interval 1 --no-shrink --jobs 1"


class HashicorpRaft(Case):
    def setUp(self) -> None:
        super().setUp()
        script = '. "$0"; type -P hashicorp-raft-host || build_host hashicorp-raft'
        done = subprocess.run(["bash", "-c", script, ROOT / "scripts/setup.sh"], text=True, capture_output=True,
                              check=False)
        if re.search("could not (install|fetch)|no sudo", done.stderr):
            self.skipTest(done.stderr)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.environment["PATH"] += f":{ROOT}/build/hosts"

    def test_members_transfers_and_snapshots(self) -> None:
        self.squall(0, f"{SMALL} --faults member,transfer --snapshot-interval 5 --set trailing_logs=8")

        faults = json.loads(self.read("results.json"))["faults"]
        self.assertGreater(faults["member"]["effect"]["members_changed"], 0)
        self.assertGreater(faults["transfer"]["effect"]["leaders_changed"], 0)
        self.assertTrue(any('"installed":true' in self.read(f"nodes/{node}/output.jsonl") for node in (1, 2, 3)))
        self.assertLessEqual({"membership", "commit-certificate", "vote-rules", "log-rules", "read-rules"},
                             self.checks("valid"))
        self.assert_replays_alone(["env", f"PATH={self.environment['PATH']}", "hashicorp-raft-host"], 2)

    def test_power_losses_and_actions(self) -> None:
        self.squall(0, f"{SMALL} --faults power,action")

    def test_the_term_decreases_only_on_the_fast_path(self) -> None:
        self.squall(1, f"{SMALL} --faults partition,pause --seeds 300 --set fast_path=true")

        self.assertIn("durable-hard-state", self.checks("invalid"))
        self.assertIn("although it had stored term", self.read("report.md"))
        self.assertRegex(self.read("report.md"), r"\): \[(WARN|ERROR)\]")
        self.squall(0, "sim --plan runs/latest/plan.json --set fast_path=false")

    def test_verify_leader_counts_old_responses(self) -> None:
        self.squall(1, f"{SMALL} --faults none --seeds 50 --set reads=verify --set strict_reads=true")

        self.assertEqual(self.checks("invalid"), {"read-rules"})

    def test_another_checkout_is_refused(self) -> None:
        done = subprocess.run([ROOT / "hosts/hashicorp-raft/build", self.folder / "host"], text=True, check=False,
                              env={**self.environment, "SQUALL_LIBRARY": str(self.folder)}, capture_output=True)

        self.assertEqual(done.returncode, 1)
        self.assertIn("does not hold hashicorp/raft", done.stderr)


if __name__ == "__main__":
    result = unittest.main(argv=sys.argv[:1], exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
