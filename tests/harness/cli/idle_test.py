"""The convergence of an idle cluster of real processes: idle_test.py SQUALL. Runs only with SQUALL_LONG_TESTS."""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SERVICE = Path(__file__).resolve().with_name("raft_service.py")
SQUALL = sys.argv[1]
LOCAL_READ = "[client.local_read]\nrequest = 'GET /local/{key}'\n"
DIGEST = "[client.digest]\nrequest = 'GET /digest'\n"


class IdleService(unittest.TestCase):
    def squall(self, code: int, folder: str, flags: str) -> str:
        done = subprocess.run([SQUALL, *flags.split(), "--no-shrink"], cwd=folder, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, code, done.stdout[-5000:])
        return done.stdout

    def run_idle(self, code: int, tables: str, lazy: bool) -> str:
        """A node is down from before the last write until after it."""
        definition = SERVICE.with_suffix(".toml").read_text().replace("@PROGRAM@", str(SERVICE)) + tables
        with tempfile.TemporaryDirectory() as folder:
            environment = "environment = ['LAZY=1']\n" if lazy else ""
            Path(folder, "s.toml").write_text(definition.replace("[node]\n", "[node]\n" + environment))
            self.squall(0, folder, "run --system s.toml --network loopback --nodes 3 --seed 1 --faults none --rate 50 "
                                   "--time-limit 1 --min-ok 10 --out first")
            plan = json.loads(Path(folder, "first/plan.json").read_text())
            plan.update(audit=False, write_once_rate=0, time_limit_ms=4000, idle_from_ms=3000, recovery_bound_ms=5000,
                        faults=[{"id": 1, "name": "kill", "shape": "one", "nodes": [3],
                                 "at_ms": 500, "duration_ms": 3400}])
            Path(folder, "idle.json").write_text(json.dumps(plan))
            return self.squall(code, folder, "run --plan idle.json")

    def test_local_reads_and_digests_show_a_follower_that_waits_for_a_write(self) -> None:
        for tables, words in (LOCAL_READ, "for a local read of"), (DIGEST, "for its digest"):
            with self.subTest(words):
                self.assertIn(words, self.run_idle(1, tables, lazy=True))
                self.assertIn("3 of 3 compared", self.run_idle(0, tables, lazy=False))

    def test_a_run_without_either_says_so(self) -> None:
        self.assertIn("idle cluster were not compared", self.run_idle(0, "", lazy=True))


if __name__ == "__main__":
    if not os.environ.get("SQUALL_LONG_TESTS"):
        sys.exit(77)
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
