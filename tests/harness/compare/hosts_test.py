"""Lost capabilities, costs and coverage of hosts, as a user sees them: hosts_test.py SQUALL"""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SQUALL = sys.argv.pop(1)
EXAMPLES = Path(__file__).resolve().parents[3] / "scripts/examples"
HOST = f"{sys.executable} {Path(__file__).with_name('shared_memory_host.py')}"
FLAGS = "--seed 1 --jobs 1 --tier sim --nodes 3 --concurrency 3 --keys 1 --rate 40 --time-limit 1"
# It stands for a coverage tool: the host's exit leaves counts for the library.
COUNTING_HOST = f"""#!/bin/sh
{HOST}
[ -z "$SQUALL_COVERAGE_DIR" ] || cp "$(dirname "$0")/counts" "$SQUALL_COVERAGE_DIR"
"""


class Hosts(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def shell(self, code, command):
        environment = os.environ | {"PYTHONPATH": str(EXAMPLES), "SQUALL_COMPARE_CACHE": str(self.folder / "cache")}
        done = subprocess.run(command, shell=True, cwd=self.folder, env=environment, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout[-5000:])
        return done.stdout

    def compare(self, code, flags):
        text = self.shell(code, f"rm -rf out; '{SQUALL}' compare {FLAGS} --out out {flags}")
        out = self.folder / "out"
        return text, (out / "compare.md").read_text(), json.loads((out / "compare.json").read_text())

    def refusing(self, code, base, patch, flags):
        return self.compare(code, f"--base-cmd '{HOST} {base}' --patch-cmd '{HOST} {patch}' {flags}")

    def test_each_loss_fails_and_replays(self):
        for name, faults in [("follower-reads", "none"), ("follower-writes", "none"), ("membership-changes", "member"),
                             ("transfers", "transfer")]:
            *_, found = self.refusing(1, "", name, f"--faults {faults} --interval 0.3 --max-pairs 4")
            self.assertEqual([failure["check"] for failure in found["failures"]], [name])
        self.assertIn("leadership transfers no longer work", self.shell(1, found["failures"][0]["replay"]))

    def test_needless_elections_fail_and_replay_unless_the_base_has_as_many(self):
        flags = "--faults transfer --interval 0.3 --max-pairs 2"
        text, _, found = self.refusing(1, "", "even-seeds odd-seeds", flags)
        self.assertIn("changes its leader more often than the base in 13 of 13 pairs", text)
        self.assertIn("--allow-loss stable-leaders", self.shell(1, found["failures"][0]["replay"]))
        for base, patch, allowed in [("even-seeds", "odd-seeds", ""), ("transfers", "", ""),
                                     ("", "even-seeds odd-seeds", "--allow-loss stable-leaders")]:
            *_, found = self.refusing(2, base, patch, f"{flags} {allowed}")
            self.assertEqual(found["failures"], [])

    def test_a_search_uses_the_counts_of_a_host_that_writes_some(self):
        (self.folder / "host").write_text(COUNTING_HOST)
        (self.folder / "counts").write_text("SF:library.py\nDA:1,1\nDA:2,7\nDA:3,0\nend_of_record\n")
        search = f"'{SQUALL}' sim --search --seed 1 --seeds 2 --jobs 1 --bin ./host --faults transfer"
        self.assertIn("2 counts of the host's code", self.shell(0, f"chmod +x host && {search}"))
        self.assertNotIn("counts", self.shell(0, f"mkdir own && SQUALL_COVERAGE_DIR=$PWD/own {search}"))
        self.assertNotIn("counts", self.shell(0, f"sed -i '$d' host && {search}"))

    def test_a_gain_and_an_allowed_loss_do_not_fail(self):
        flags = "--faults transfer --interval 0.3 --max-pairs 4 --allow-loss transfers"
        *_, found = self.refusing(2, "follower-reads", "transfers", flags)
        self.assertEqual(found["failures"] + found["confirmations"], [])
        self.assertIn("--allow-loss transfers", found["command"])

    def test_a_pass_shows_costs_and_claims_no_coverage(self):
        text, page, found = self.refusing(0, "", "cheap-syncs", "--faults none --max-pairs 100")
        self.assertIn("| simulator | syncs", page.partition("<details")[0])
        for output in text, page:
            self.assertIn("Coverage was not measured", output)
            self.assertNotIn("reach", output)
        self.assertEqual({row["reached"] for row in found["pairs"] + found["could_have_been_seen"]}, {0})
        self.assertFalse(found["reach_measured"])

    def test_coverage_names_the_lines_that_never_ran(self):
        (self.folder / "host").write_text(COUNTING_HOST)
        (self.folder / "library.py").write_text("def f(x):\n    if x > 1:\n        return 1\n")
        (self.folder / "counts").write_text("SF:library.py\nDA:1,1\nDA:2,7\nDA:3,0\nend_of_record\n")
        self.shell(0, "chmod +x host && git init && git add . && "
                      "git -c user.name=Test -c user.email=test@example.invalid commit -m base && "
                      "sed -i s/1/2/ library.py && echo pass >test_library.py && git add . && git diff HEAD > change")
        flags = "--base HEAD --patch change --bin ./host --faults none --max-pairs 2"

        _, page, found = self.compare(2, f"{flags} --build true")
        self.assertEqual(found["coverage"]["gaps"], ["changed code never ran: library.py:3"])
        self.assertEqual(found["pairs"][0]["reached"], 2)
        self.assertRegex(page, r"14 +0 +2 \+ +if x > 2")

        text, *_ = self.compare(2, f"{flags} --build 'sed -i s/7/seven/ counts'")
        self.assertIn('cannot be measured: counts: line 3: "DA:2,seven" should be', text)


if __name__ == "__main__":
    unittest.main()
