"""Searches and comparisons of a system with known failures: keep_going_test.py SQUALL"""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

SQUALL = sys.argv.pop(1)
HOST = [sys.executable, "-S", str(Path(__file__).with_name("flawed_host.py"))]
SMALL = "--nodes 1 --faults none --time-limit 1 --rate 30 --keys 1 --concurrency 1 --recovery-bound 2"


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def squall(self, code, words, *more):
        done = subprocess.run([SQUALL, *words.split(), *more], cwd=self.folder, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, code, done.stdout[-5000:])
        return done.stdout

    def groups(self, file):
        return sorted(json.loads((self.folder / file).read_text())["groups"], key=lambda group: group["signature"])

    def sim(self, code, out, flags, defects):
        self.squall(code, f"sim --seed 1 --keep-going --out {out} {flags} --bin", HOST[0], "--", *HOST[1:], "a",
                    *defects.split())
        return self.groups(f"{out}/groups.json")

    def compare(self, code, base, patch):
        self.squall(code, f"compare --seed 1 --tier sim {SMALL} --max-pairs 105 --shrink-budget 1s --out pairs",
                    "--base-cmd", " ".join([*HOST, base]), "--patch-cmd", " ".join([*HOST, patch]))
        return [group["state"] for group in self.groups("pairs/compare.json")]


class Short(Case):
    def test_two_panics_are_two_groups_with_their_settings(self):
        index, term = self.sim(1, "out", "--search --seeds 8", "index=70 term=30")

        self.assertEqual((index["settings"], term["settings"]), ({"cache": [True]}, {}))
        self.assertGreater(index["failures"], 1)
        self.assertTrue(index["shrunk"])
        self.assertIn("IndexError", self.squall(1, "", *index["replay"].split()[1:]))

    def test_a_run_that_outlasts_the_time_budget_counts(self):
        output = self.squall(1, f"sim --seed 1 --seeds 2 --for 1ms --no-shrink {SMALL} --bin", HOST[0], "--",
                             *HOST[1:], "a", "term=100")
        self.assertIn("seed 1 (number 1 of 2) failed", output)

    def test_a_replay_names_the_settings_that_its_plan_lacks(self):
        self.squall(0, f"sim --seed 1 --out first {SMALL} --bin", HOST[0], "--", *HOST[1:], "a")
        self.assertNotIn("lacks settings", self.squall(0, "sim --plan first/plan.json"))
        plan = json.loads((self.folder / "first/plan.json").read_text())
        del plan["host_settings"]["cache"]
        (self.folder / "old.json").write_text(json.dumps(plan))
        self.assertRegex(self.squall(0, "sim --plan old.json"), r"lacks settings[\s\w,]*cache=true")

    def test_a_correct_system_has_no_groups(self):
        self.assertEqual(self.sim(0, "out", f"{SMALL} --seeds 3", ""), [])

    def test_entries_of_a_suite_apply_to_their_system_unless_all_runs_fail(self):
        def quarantined(code, cell, defects):
            (self.folder / "known.toml").write_text(f'[[quarantine]]\ncell = "{cell}"\nreason = "known"\n')
            return self.squall(code, f"sim --seed 1 --seeds 4 {SMALL} --system host --no-shrink "
                               "--quarantine known.toml --bin", HOST[0], "--", *HOST[1:], "a", defects)

        self.assertIn("(quarantined)", quarantined(0, "sim/host-exposed/*", "term=50"))
        self.assertIn("no entry of known.toml applies", quarantined(1, "sim/hostile/*", "term=50"))
        self.assertIn("no entry of known.toml applies", quarantined(1, "sim/host/set/disk/*", "term=50"))
        self.assertNotIn("VALID", quarantined(2, "sim/host/*", "term=100"))

    def test_an_unlisted_word_causes_a_warning(self):
        said = self.squall(0, f"sim --seed 1 {SMALL} --set cache=yes --bin", HOST[0], "--", *HOST[1:], "a")
        self.assertIn('does not list "yes" for cache, only false, true', said)

    def test_a_misspelt_entry_is_refused(self):
        (self.folder / "known.toml").write_text("[[quarantin]]\n")
        self.assertIn("known.toml:1", self.squall(64, "sim --seed 1 --quarantine known.toml"))

    def test_real_processes(self):
        node = str(Path(__file__).parents[1] / "cli/lone_node.py")
        run = "run --seed 1 --seeds 2 --jobs 2 --nodes 1 --faults none --time-limit 1 --min-ok 30 -w txn-rw-register"
        (self.folder / "known.toml").write_text('[[quarantine]]\ncheck = "transactions"\nreason = "known"\n')

        self.squall(1, f"{run} --keep-going --out out --bin", sys.executable, "--", node)
        said = self.squall(2, f"{run} --quarantine known.toml --bin", sys.executable, "--", node)

        self.assertIn("known failures ended 2 of 2 runs", said)
        self.assertNotRegex(said, r"\bVALID")
        self.assertEqual(json.loads((self.folder / "out/groups.json").read_text())["failed"], 2)


@unittest.skipUnless(os.environ.get("SQUALL_LONG_TESTS"), "takes half a minute")
class Long(Case):
    def test_quarantine_excuses_one_outage_but_not_another(self):
        self.sim(1, "first", f"{SMALL} --seeds 2 --no-shrink", "abort=40")
        flags = f"{SMALL} --seeds 2 --no-shrink --quarantine first/quarantine.toml"

        self.sim(0, "same", flags, "abort=40")
        self.sim(1, "more", flags, "abort=40 crash=40")

        cases = ElementTree.parse(self.folder / "more/junit.xml").iter("testcase")
        self.assertEqual(sorted(case[0].tag for case in cases), ["failure", "skipped"])

    def test_a_patch_that_moves_old_failures_passes(self):
        self.assertEqual(self.compare(0, "a term=5", "b term=5"), ["known"])

    def test_a_new_group_of_a_check_that_the_base_fails(self):
        self.assertEqual(self.compare(1, "a term=20", "b term=20 index=60"), ["new", "known"])


if __name__ == "__main__":
    unittest.main()
