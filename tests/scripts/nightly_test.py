#!/usr/bin/env python3
"""scripts/nightly with a squall that only says what it gets: signals reach it, suites are found, codes and warnings come
out as service managers and workflows need them. What the script builds is not built."""
import os
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROJECT = Path(sys.argv.pop(1))

# Says that it is there, waits for a signal if it is to, and writes a summary as a suite does.
SQUALL = """#!/usr/bin/env python3
import os, signal, sys, time
got = []
for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
    signal.signal(number, lambda number, frame: got.append(signal.Signals(number).name))
out = sys.argv[sys.argv.index("--out") + 1] if "--out" in sys.argv else "runs/suite-x"
os.makedirs(out, exist_ok=True)
open(out + "/summary.json", "w").write("{}")
print("args", *sys.argv[1:], flush=True)
if os.environ.get("WAITS"):
    while not got:
        time.sleep(0.01)  # pause() would miss a signal that arrives just before it.
    print("got", *got, flush=True)
sys.exit(int(os.environ.get("CODE", "0")))
"""


class Nightly(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.tree = Path(scratch.name)
        (self.tree / "scripts").mkdir()
        (self.tree / "build/release/bin").mkdir(parents=True)
        (self.tree / "scripts/nightly").write_text((PROJECT / "scripts/nightly").read_text())
        (self.tree / "scripts/setup.sh").write_text(
            f"squall_root={self.tree}\nready_to_build() {{ :; }}\nbuild_preset() {{ :; }}\nprovide_systems() {{ :; }}\n")
        squall = self.tree / "build/release/bin/squall"
        squall.write_text(SQUALL)
        squall.chmod(0o755)

    def start(self, *arguments, cwd=None, **environment):
        clean = {name: value for name, value in os.environ.items() if name not in ("GITHUB_ACTIONS", "JOURNAL_STREAM")}
        # A shell cannot trap a signal that it inherits as ignored, as it does under nohup or in a background job.
        command = ["env", "--default-signal", "bash", self.tree / "scripts/nightly", *arguments]
        return subprocess.Popen(command, cwd=cwd or self.tree, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env={**clean, **environment})

    def test_a_signal_to_the_shell_reaches_squall(self):
        # Ended by SIGTERM is how service managers know that a service was stopped and did not fail.
        for number, code in ((signal.SIGTERM, -signal.SIGTERM), (signal.SIGINT, 3), (signal.SIGHUP, 3)):
            with self.subTest(number), self.start(WAITS="1", CODE="3") as process:
                self.assertEqual(process.stdout.readline(), "args suite nightly\n")
                process.send_signal(number)
                self.assertIn(f"got {number.name}", process.stdout.read())
                self.assertEqual(process.wait(), code)
                self.assertTrue((self.tree / "runs/nightly/summary.json").exists())

    def test_a_suite_file_is_seen_from_where_the_user_stands(self):
        elsewhere = self.tree / "else where"
        elsewhere.mkdir()
        (elsewhere / "my.toml").touch()
        for typed, found in (("my.toml", elsewhere / "my.toml"), ("./my.toml", elsewhere / "my.toml"),
                             ("smoke", "smoke"), ("suites/pr.toml", "suites/pr.toml")):
            with self.subTest(typed), self.start(typed, "--jobs", "1", cwd=elsewhere) as process:
                self.assertEqual(process.stdout.read(), f"args suite {found} --jobs 1\n")

    def test_the_link_follows_out(self):
        with self.start("smoke", "--out", "else/where") as process:
            self.assertEqual(process.wait(), 0)
        self.assertEqual((self.tree / "runs/nightly").resolve(), (self.tree / "else/where").resolve())

    def test_codes_are_those_of_squall_and_unknown_is_a_warning(self):
        warning = "something is unknown"
        for code, environment, mark in ((0, {}, None), (1, {}, None), (3, {}, None), (2, {}, f"nightly: {warning}"),
                                        (2, {"JOURNAL_STREAM": "8:1"}, f"<4>nightly: {warning}"),
                                        (2, {"GITHUB_ACTIONS": "true"}, f"::warning title=squall::{warning}")):
            with self.subTest((code, environment)), self.start(CODE=str(code), **environment) as process:
                lines = process.stdout.read().splitlines()[1:]
                self.assertEqual([line.startswith(mark or " ") for line in lines], [True] if mark else [])
                self.assertEqual(process.wait(), code)


if __name__ == "__main__":
    unittest.main()
