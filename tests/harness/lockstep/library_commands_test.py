"""What commands build, and what they take from library.toml: library_commands_test.py SQUALL"""
import json
import os
import re
import sys
import unittest

from hosts_test import STORE
from library_versions_test import BUILD, MANIFEST, SUITE, Sample

COMPARE = "compare --library library --base 1.0.0 --patch 1.0.1 --seed 1 --shrink-budget 0.1s --jobs 1"


class Commands(Sample):
    def test_a_suite_keeps_its_program_when_the_checkout_is_edited(self):
        (self.system / "build").write_text(BUILD + 'echo broken | tee -a "$library" >>"$SQUALL_LIBRARY/go.mod"\n')
        (self.folder / "s.toml").write_text(SUITE.format(keys='library = "library"'))
        self.assertRegex(self.squall(0, "suite s.toml --out out"), r"tested +sample-raft 2\.0\.0-1-gabc")
        for name in "summary.md", "summary.json", "junit.xml", "index.html":
            self.assertIn("sample-raft 2.0.0-1-gabc", (self.folder / "out" / name).read_text())
        self.sample(3, "--library library")

    def test_a_command_that_cannot_use_the_host_does_not_build_it(self):
        self.assertIn("use squall sim", self.squall(64, "run --seed 1 --system sample"))
        self.assertIn("by their tags", self.squall(64, "bisect a b --seed 1 --system sample --library-version 1.0.0"))
        self.assertFalse((self.folder / "cache").exists())
        (self.folder / "s.toml").write_text(SUITE.format(keys='library_version = "2.1.0"'))
        self.squall(1, "suite s.toml")
        (self.system / "main.c").touch()
        self.assertNotIn("building", self.squall(0, "suite mute no-crash --reason known"))

    def test_a_label_needs_one_of_its_faults(self):
        (self.system / "library.toml").write_text(MANIFEST + 'faults = ["member", "pause"]\n')
        flags = "--library-version 1.0.0 --set mode=bold --interval 0.5"
        self.assertNotIn("known defect", self.sample(1, flags))
        plan = json.loads(self.read("plan.json"))
        plan["faults"] = [{"id": 1, "name": "pause", "shape": "one", "at_ms": 1000, "duration_ms": 100, "draw": 0}]
        (self.folder / "p.json").write_text(json.dumps(plan))
        self.assertIn("known defect", self.squall(1, "sim --plan p.json --no-shrink"))
        for second, known in ("kill", False), ("pause", True):
            (self.system / "library.toml").write_text(MANIFEST + f'faults = ["pause"]\nand_faults = ["{second}"]\n')
            self.assertEqual("known defect" in self.squall(1, "sim --plan p.json --no-shrink"), known)

    def test_an_application_gets_the_labels_of_the_library_that_it_names(self):
        flags = "sim --seed 1 --nodes 1 --time-limit 3 --interval 0.5 --rate 60 --no-shrink --faults kill --bin"
        for name, defect, known in ("own", "read-only", True), ("other", "read-only", False), ("own", "die", False):
            manifest = f'name = "{name}"\n[[defect]]\nreason = "Any."\nsignature = "*"\n'
            (self.system / "library.toml").write_text(manifest)
            output = self.squall(1, flags, sys.executable, "--", STORE, defect, '{"library": "own 1.0.0"}')
            self.assertEqual("known defect" in output, known, output)

    def test_the_report_of_a_suite_opens_with_the_finding_of_its_group(self):
        program = f'system = "host"\nbin = "{sys.executable}"\narguments = ["{STORE}", "evicts-and-panics"]'
        text = re.sub(r'(?s)system = "sample".*\{keys\}', program, SUITE).replace('"2s"', '"3s"')
        (self.folder / "s.toml").write_text(text)
        self.assertRegex(self.squall(1, "suite s.toml --out out"), r"reason +no-crash")
        report, = self.folder.glob("out/**/report.md")
        self.assertRegex(report.read_text(), r"\A# Crash")

    def test_the_report_of_a_group_names_its_known_defect(self):
        self.sample(1, "--library-version 1.0.0 --set mode=bold --seeds 1 --keep-going --out groups "
                       "--sweep-summary sweep.json")
        for name in "groups/groups.json", "groups/junit.xml", "sweep.json":
            self.assertIn("sample-raft 1.0.0", (self.folder / name).read_text())
        self.assertIn("The bold mode fails.", (self.folder / "groups/1/report.md").read_text())


@unittest.skipUnless(os.environ.get("SQUALL_LONG_TESTS"), "takes ten seconds")
class Comparisons(Sample):
    def test_compare_avoids_known_defects_unless_told_otherwise(self):
        (self.system / "library.toml").write_text('compare_set = ["mode=fast"]\n' + MANIFEST)
        for version in "1.0.0", "1.0.1":
            self.commit(version, {"safe": "old defect", "bold": "old defect"})
        plans = "--system sample --nodes 1 --time-limit 1 --max-pairs 2"
        output = self.squall(2, f"{COMPARE} {plans}")
        self.assertIn("all plans have mode=fast", output)
        self.assertNotIn("old defect", output)
        self.assertIn("which the patch did not cause", self.squall(2, f"{COMPARE} {plans} --set mode=bold"))

    def test_compare_takes_the_library_of_a_plan(self):
        self.commit("1.0.0", {})
        self.commit("1.0.1", {"safe": "a planted bug"})
        self.sample(0)
        self.store_plan()
        self.assertIn("a planted bug", self.squall(1, f"{COMPARE} --like plan.json --max-pairs 20"))
        self.assertIn("a planted bug", self.squall(1, f"{COMPARE} --plan plan.json"))

    def test_a_comparison_of_settings_names_the_release(self):
        output = self.squall(1, "compare --system sample --library-version 1.0.0 --patch-set mode=bold --nodes 1 "
                                "--time-limit 1 --seed 1 --shrink-budget 0.1s")
        self.assertRegex(output, r"base +sample 1\.0\.0")
        self.assertRegex(output, r"reproduce .* --library-version 1\.0\.0 --system sample ")
        self.assertNotIn("--bin", output)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *(sys.argv[2:] or ["Commands", "Comparisons"])])
