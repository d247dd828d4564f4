"""The host for hashicorp/raft: hashicorp_test.py SQUALL [CASE...]"""
import json
import os
import re
import subprocess
import sys
import tomllib
import unittest
from pathlib import Path

from hosts_test import ROOT, Case

COMMON = "sim --seed 1 --nodes 3 --rate 20 --time-limit 10 --interval 1 --no-shrink --jobs 1"
SMALL = f"{COMMON} --bin hashicorp-raft-host"  # Debian's version.
OWN = f"{COMMON} --bin ./host"


class Building(Case):
    def build(self, *arguments: str | Path, **environment: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([ROOT / "hosts/hashicorp-raft/build", self.folder / "host", *arguments], text=True,
                              env={**self.environment, **environment}, capture_output=True, check=False)


class HashicorpRaft(Building):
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
        # With seed 1, a transfer never ends, which is a known defect.
        self.squall(0, f"{SMALL.replace('--seed 1', '--seed 2')} --faults member,transfer --snapshot-interval 5",
                    "--set", "trailing_logs=8")

        faults = json.loads(self.read("results.json"))["faults"]
        self.assertGreater(faults["member"]["effect"]["members_changed"], 0)
        self.assertGreater(faults["transfer"]["effect"]["leaders_changed"], 0)
        self.assertTrue(any('"installed":true' in self.read(f"nodes/{node}/output.jsonl") for node in (1, 2, 3)))
        self.assertLessEqual({"membership", "commit-certificate", "vote-rules", "log-rules", "read-rules"},
                             self.checks("valid"))
        self.assert_replays_alone(["env", f"PATH={self.environment['PATH']}", "hashicorp-raft-host"], 2)

    def test_power_losses_and_actions(self) -> None:
        self.squall(0, f"{SMALL} --faults power,action --set ports=true --set trailing_logs=0 --set inspect=true")

        # Without an interval, only RecoverCluster takes snapshots.
        self.assertIn('"installed":false', self.only("one:recover", snapshot_interval=10**6))

    def only(self, shape: str, *flags: str, **changes: int) -> str:
        """Repeats the last run with one action instead of its faults, and returns all outputs and logs."""
        plan = json.loads(self.read("plan.json")) | changes
        plan["faults"] = [fault | {"shape": shape} for fault in plan["faults"] if fault["name"] == "action"]
        (self.folder / "plan.json").write_text(json.dumps(plan))
        self.squall(0, "sim --plan plan.json --no-shrink", *flags)
        return "".join(self.read(f"nodes/{node}/{name}") for node in range(1, plan["nodes"] + 1)
                       for name in ("output.jsonl", "log"))

    def test_actions_that_need_a_setting(self) -> None:
        for action, setting, evidence in [("fail-read", "read_errors", "a transient failure"),
                                          ("fail-machine", "machine_errors", "a transient failure"),
                                          ("move", "moves", '"configuration","index":(?!1,)'),
                                          ("restore", "restores", r'"append".*\n.*"file":"snapshots.next"')]:
            with self.subTest(action):
                self.squall(0, f"{SMALL.replace('--nodes 3', '--nodes 1')} --faults action --snapshot-interval 5",
                            "--set", "extensions=true", "--set", "observe=true")
                self.assertNotRegex(self.only(f"one:{action}"), evidence)
                self.assertRegex(self.only(f"one:{action}", "--set", f"{setting}=true"), evidence)
                self.assert_replays_alone(["env", f"PATH={self.environment['PATH']}", "hashicorp-raft-host"], 1)

    def test_the_term_decreases_only_on_the_fast_path(self) -> None:
        self.squall(1, f"{SMALL} --faults partition,pause --seeds 300 --set fast_path=true")

        self.assertIn("durable-hard-state", self.checks("invalid"))
        self.assertIn("although it had stored term", self.read("report.md"))
        self.assertRegex(self.read("report.md"), r"\): \[(WARN|ERROR)\]")
        self.squall(0, "sim --plan runs/latest/plan.json --set fast_path=false")

    def test_an_interrupted_bootstrap_has_its_own_symptom(self) -> None:
        self.squall(0, f"{SMALL.replace('--nodes 3', '--nodes 1')} --faults power")
        plan = json.loads(self.read("plan.json")) | {"time_limit_ms": 2000}
        # These times fall between the two writes of BootstrapCluster.
        for bootstrap, at_ms in ("before", 33.5), ("live", 34.5):
            plan["faults"] = [{"id": 1, "name": "power", "shape": "all", "at_ms": at_ms, "duration_ms": 100, "draw": 1}]
            (self.folder / "plan.json").write_text(json.dumps(plan))
            replay = "sim --plan plan.json --no-shrink --set"
            self.assertIn("an interrupted BootstrapCluster", self.squall(1, replay, f"bootstrap={bootstrap}"))
            self.squall(0, replay, "bootstrap=resumable")

    def test_verify_leader_counts_old_responses(self) -> None:
        self.squall(1, f"{SMALL} --faults none --seeds 50 --set reads=verify --set strict_reads=true")

        self.assertEqual(self.checks("invalid"), {"read-rules"})

    def test_other_checkouts_and_versions_are_refused(self) -> None:
        for variable, value, problem in [("SQUALL_LIBRARY", str(self.folder), "does not hold hashicorp/raft"),
                                         *(("SQUALL_LIBRARY_VERSION", each, "is not supported")
                                           for each in ("1.1.1", "2.0.0", "v1.7.3", "latest")),
                                         ("SQUALL_LIBRARY_VERSION", "1.99.0", "cannot build with")]:
            done = self.build(**{variable: value, "GOPROXY": "off"})
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stderr.splitlines()[-1], f"{problem}.*1.1.2 and later")

    def test_the_defects_of_an_application_are_found(self) -> None:
        (self.folder / "main.go").write_text(Path(__file__).with_name("hashicorp_application.go.in").read_text())
        done = self.build("--application", self.folder)
        self.assertEqual(done.returncode, 0, done.stderr)

        flags = f"{OWN} --faults power --snapshot-interval 5 --seeds 3 --"
        self.squall(0, flags, "none")
        hello = '{"src":"squall","dest":"host","body":{"type":"hello","version":1}}\n'
        for host, exposed in ([self.folder / "host", "none"], False), (["hashicorp-raft-host"], True):
            answer = subprocess.check_output(host, input=hello, text=True, env=self.environment)
            self.assertEqual(True in json.loads(answer)["body"]["settings"]["fast_path"], exposed)
        for defect, check in ("omit-field", "linearizable"), ("skip-sync", "durable-acknowledgement"):
            self.squall(1, flags, defect)
            self.assertIn(check, self.checks("invalid"))


class FromTheProxy(Building):
    """Runs only with SQUALL_LONG_TESTS, because it downloads and compiles for minutes."""

    def test_the_pinned_release(self) -> None:
        version = tomllib.loads((ROOT / "hosts/hashicorp-raft/library.toml").read_text())["version"]
        done = self.build(SQUALL_LIBRARY_VERSION=version)
        if re.search("this host needs Go|lookup disabled|dial tcp|reading https?:", done.stderr):
            self.skipTest(done.stderr)
        self.assertEqual(done.returncode, 0, done.stderr)

        output = self.squall(0, f"{OWN} --faults partition,power,transfer")
        self.assertIn(f"github.com/hashicorp/raft {version} ", output)
        self.assertGreaterEqual(int(re.findall(r"(\d+) of \d+ rules", output)[0]), 23)
        self.assertIn('"pre_candidate"', "".join(self.read(f"nodes/{node}/output.jsonl") for node in (1, 2, 3)))
        self.assert_replays_alone([self.folder / "host"], 2)

    def test_the_runtime_of_go_1_27(self) -> None:
        self.environment["GOTOOLCHAIN"] = "go1.27.3"
        if subprocess.run(["env", "go", "version"], env=self.environment, capture_output=True, check=False).returncode:
            self.skipTest("Go 1.27 is unavailable")
        subprocess.run([sys.executable, "-B", Path(__file__).with_name("goroutines_test.py"), sys.argv[1], "Runtime"],
                       env=self.environment, check=True)


if __name__ == "__main__":
    cases = sys.argv[2:] or ["HashicorpRaft", *(["FromTheProxy"] if os.environ.get("SQUALL_LONG_TESTS") else [])]
    result = unittest.main(argv=[sys.argv[0], *cases], exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
