#!/usr/bin/env python3
"""scripts/measure results: its parsers on sample output, and its bookkeeping in a small repository."""
import contextlib
import importlib
import io
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

ROOT = Path(sys.argv.pop(1)).resolve()
sys.path.insert(0, str(ROOT / "scripts"))
script = importlib.import_module("measurements.results")
runner = importlib.import_module("measurements.runner")

SWEEP = "VALID: 1200 seeds from 7, 90 simulated seconds, 80 ok operations (at least 1 in each); 0 unknown\n"
SAMPLES = {
    "replays": ("| a | 9 of 10 | at most 3 s | run | 4 of 8 |\n| b | not detected | exit 0 |\n| c | 10 of 10 | |\n",
                ["19 of 20"]),
    "unsafe-etcd": ("etcd seed=1 9s INVALID: durability\netcd seed=2 40s VALID: ok\n\n  1 etcd VALID:\n", ["1 of 2"]),
    "etcd-bugs": ("bug: 8 of 9 reported\nharmless: 0 of 0 reported\n", ["8 of 9"]),
    "harmless": ("good-01\tspared\t30s\ngood-02\tACCUSED\t30s\n", ["1 of 2"]),
    "stale-etcd": ("| search | 1 | 9 s |\nsearch: 9 of 10\nramp: 0 of 0\n", ["9 of 10"]),
    "harmless-commits": ("harmless: could not tell: 2 of 20\nharmless: no regression found: 17 of 20\n"
                         "harmless: patch introduces failures: 1 of 20\n", ["1 of 20"]),
    "emulator-speed": ("raft-node: 7 plans; medians: 0.78 of the CPU time, 0.085 of the wall time\n"
                       "rmqtt-raft: 4 plans; medians: 0.68 of the CPU time, 0.042 of the wall time\n",
                       ["0.78 and 0.085", "0.68 and 0.042"]),
    "etcd-harmless": ("bug: 0 of 0 reported\nharmless: 1 of 5 reported\n", ["1 of 5"]),
    "hashicorp-harmless": ("bug: 0 of 0 reported\nharmless: 0 of 5 reported\n", ["0 of 5"]),
    "hashicorp-speed": ("--swarm: 9 seconds, 0.70 of etcd-raft's 13\n--search: 5 seconds, 0.40 of etcd-raft's 12\n",
                        ["0.40"]),
    "clean-sim": (SWEEP, ["0 of 1,200"]),
    "clean-swarm": (SWEEP, ["0 of 1,200"]),
    "clean-search": ("| a | VALID: 40 runs of the search |\n| b | VALID: 1 run of the search |\n", ["0 of 41"]),
    "hosts": ("libraft: 1/2.0 (median of 2.0)\netcd-raft: 1/3.5 (\nraft.py: 1/40.1 (\n", ["1/2.0", "1/3.5", "1/40.1"]),
    "node-speed": ("write  1  9/s  3/s  3.0  2.0 to 4.0\nwrite  32  8/s  2/s  4.0  3.0 to 5.0\n"
                   "write, 100 MB stored  32  7/s  2/s  3.5\nwrite, by stored size  32  7/s  8/s  0.88\n",
                   ["4.0", "3.5", "0.88"]),
    "library-speed": ("submit, raft.Node  64  6/s  2/s  3.0\npropose, raft.Node  64  1/s  2/s  0.5\n"
                      "submit, raft.Node, 256 B  64  4/s  2/s  2.0\npropose, raft.Node, 256 B  64  1/s  5/s  0.2\n",
                      ["3.0", "0.5", "2.0", "0.2"]),
}
PAGE = "Text.\n\n| a | 1 | `old` | 0000000 |\n| b | 2 | `old` | 0000000 |\n| first try | 3 | `old` | 0000000 |\n"
COMMIT = "git add . && git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit -qm change"


class Figures(unittest.TestCase):
    def test_the_page_has_every_row_and_agrees_with_its_data(self):
        page = (ROOT / script.PAGE).read_text()
        for each in script.MEASUREMENTS.values():
            for label, figure in each.figures.items():
                value = figure((ROOT / "docs/data" / each.table).read_text()) + " |" if each.table else ""
                self.assertEqual(page.count(f"\n| {label} | {value}"), 1, f"{label}: {value}")

    def test_other_output_is_parsed(self):
        for name, each in script.MEASUREMENTS.items():
            if not each.table:
                text, expected = SAMPLES[name]
                self.assertEqual([figure(text) for figure in each.figures.values()], expected)

    def test_unexpected_output_gives_no_figure(self):
        for each in script.MEASUREMENTS.values():
            for figure in each.figures.values():
                for text in ("", "error\nfailed\n", "etcd seed=1 0s VOID: no etcd\n", "write  32  8/s\n"):
                    self.assertRaises(ValueError, figure, text)


class Bookkeeping(unittest.TestCase):
    def setUp(self):
        self.tree = Path(self.enterContext(tempfile.TemporaryDirectory(" with space")))
        self.page, self.measurements = self.tree / script.PAGE, {}
        self.shell(f"git init -q && mkdir -p docs/data scripts && echo runs >.gitignore && {COMMIT}")
        self.page.write_text(PAGE)
        self.enterContext(mock.patch.multiple(script, ROOT=self.tree, MEASUREMENTS=self.measurements, build=mock.Mock(),
                                              needs_own_build=mock.Mock(), is_idle=lambda: True))
        self.enterContext(mock.patch("os.sched_getaffinity", return_value={0, 1}))
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def shell(self, command):
        return subprocess.check_output(command, shell=True, cwd=self.tree, text=True)

    def define(self, **commands):
        for name, command in commands.items():
            self.measurements[name] = script.Measurement(1, command, {name: script.quoted(r"\d+")}, table=name)

    def test_only_measured_rows_change(self):
        row = rf"a | 7 | `echo 7 \| cat` | {self.shell('git rev-parse HEAD')[:8]}, idle"
        for failing in ("echo 8; false | cat", "echo nothing"):
            self.define(b=failing, a="echo 7 | cat")
            self.assertEqual(script.results(), 1)
            self.assertEqual(self.page.read_text(), PAGE.replace("a | 1 | `old` | 0000000", row))
            self.assertEqual(self.shell("cat docs/data/*"), "7\n")

    def test_resumes_until_the_code_changes(self):
        self.define(a="echo >>../../calls; wc -l <../../calls")
        for change, calls in (("true", 1), (COMMIT, 1), (f"touch code && {COMMIT}", 2)):
            self.shell(change)
            self.assertEqual(script.results(), 0)
            self.assertIn(f"| a | {calls} |", self.page.read_text())

    def test_another_clone_repeats_only_named_measurements_and_those_under_load(self):
        for value, idle, names, shown in ((5, False, [], 5), (6, True, [], 6), (7, True, [], 6), (8, True, ["a"], 8)):
            self.shell("rm -rf runs")
            self.define(a=f"echo {value}")
            with mock.patch.object(script, "is_idle", return_value=idle):
                self.assertEqual(script.results(*names), 0)
            self.assertIn(f"| a | {shown} |", self.page.read_text())

    def test_uncommitted_code_is_refused(self):
        for command in ("touch scripts/edited-meanwhile; echo 7", "echo 7"):
            self.define(a=command)
            self.assertRaisesRegex(runner.UsageError, "commit or remove", script.results)
            self.assertEqual(self.page.read_text(), PAGE)


if __name__ == "__main__":
    unittest.main()
