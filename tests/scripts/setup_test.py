#!/usr/bin/env python3
"""Tests scripts/setup.sh with a `cmake` that only writes down when it begins and ends.

usage: setup_test.py SOURCE_ROOT
"""
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SETUP = Path(sys.argv[1]) / "scripts" / "setup.sh"
NOBODY = 65534

# The first build waits until the test has seen what the second call says.
CMAKE = """#!/bin/sh
echo begin >>"$CALLS"
if [ "$1" = --build ] && mkdir "$CALLS.first" 2>/dev/null; then read -r _ <"$CALLS.gate"; fi
if [ "$1" = --preset ]; then mkdir -p "build/$2"; touch "build/$2/build.ninja"; fi
echo end >>"$CALLS"
"""


class Setup(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        os.chmod(scratch.name, 0o755)
        self.root = Path(scratch.name) / "checkout"
        (self.root / "scripts").mkdir(parents=True)
        shutil.copy(SETUP, self.root / "scripts")
        tools = Path(scratch.name) / "tools"
        tools.mkdir()
        (tools / "cmake").write_text(CMAKE)
        (tools / "cmake").chmod(0o755)
        self.calls = Path(scratch.name) / "calls"
        self.environment = {**os.environ, "PATH": f"{tools}:{os.environ['PATH']}", "CALLS": str(self.calls)}

    def build(self, **options):
        return subprocess.Popen(
            ["bash", "-c", ". scripts/setup.sh; build_preset release squall"],
            cwd=self.root, env=self.environment, stderr=subprocess.PIPE, text=True, **options)

    def test_a_second_first_call_waits_for_the_first(self):
        gate = Path(f"{self.calls}.gate")
        os.mkfifo(gate)
        first = self.build()
        with open(gate, "w", encoding="utf-8") as open_gate:  # Opens when the first build reads it.
            second = self.build()
            self.assertIn("waiting for another build", second.stderr.readline())
            open_gate.write("go\n")
        self.assertEqual((first.communicate()[1].count("configuring"), first.returncode), (1, 0))
        self.assertEqual((second.communicate()[1], second.returncode), ("", 0))
        # Configured once, built twice, never two at once.
        self.assertEqual(self.calls.read_text().split(), ["begin", "end"] * 3)

    def test_an_outdated_precompiled_header_is_rebuilt_once(self):
        header = self.root / "build/release/tests.pch"
        shared = self.root / "build/quick/tests.pch"
        header.parent.mkdir(parents=True)
        shared.parent.mkdir()
        refuse = "{ echo note: please rebuild precompiled file; exit 1; }"
        for condition, code in ((f"[ ! -e {header} -a ! -e {shared} ]", 0), ("false", 3)):
            header.touch()
            shared.touch()
            (self.calls.parent / "tools/cmake").write_text(
                f'#!/bin/sh\n[ "$1" != --build ] || {condition} || {refuse}\n')
            build = self.build()
            self.assertEqual((build.communicate()[1].count("system headers"), build.returncode), (1, code))

    @unittest.skipUnless(os.geteuid() == 0, "only root can become somebody who may not write here")
    def test_who_may_not_write_runs_what_is_built(self):
        refused = self.build(user=NOBODY)
        self.assertIn("may not write there", refused.communicate()[1])
        self.assertEqual(refused.returncode, 3)

        program = self.root / "build/release/bin/squall"
        program.parent.mkdir(parents=True)
        program.touch(mode=0o755)
        built = self.build(user=NOBODY)
        self.assertEqual((built.communicate()[1], built.returncode), ("", 0))
        self.assertFalse(self.calls.exists())


class Hosts(unittest.TestCase):
    BUILD = """#!/bin/sh
echo >>"$CALLS"
[ "$CC" != false ] || exit 1
! grep -qs broken "$SQUALL_LIBRARY/raft.c" || exit 1
printf '#!/bin/sh\\necho %s\\n' "$(cat "$SQUALL_LIBRARY/raft.c" 2>/dev/null || echo packaged)" >"$1"
chmod +x "$1"
"""

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in (("hosts/sample/build", self.BUILD), ("hosts/sample/packages.txt", "coreutils\n"),
                           ("scripts/setup.sh", SETUP.read_text()), ("library/raft.c", "first"),
                           ("hosts/provide", (SETUP.parent.parent / "hosts/provide").read_text())):
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)
        (self.root / "hosts/sample/build").chmod(0o755)

    def run_host(self, **variables):
        """Returns the exit code, the host's output and the number of builds so far."""
        script = 'built=$(bash hosts/provide sample) || exit 3; "$(echo "$built" | head -n 1)"'
        environment = {**os.environ, "CALLS": str(self.root / "calls"), "SQUALL_LIBRARY": "", **variables}
        done = subprocess.run(["bash", "-c", script], cwd=self.root, env=environment, capture_output=True, text=True,
                              check=False)
        return done.returncode, done.stdout.strip(), len((self.root / "calls").read_text())

    def test_a_host_follows_its_library(self):
        self.assertEqual(self.run_host(), (0, "packaged", 1))
        self.assertEqual(self.run_host(SQUALL_LIBRARY="library"), (0, "first", 2))
        (self.root / "library/results.json").touch()
        self.assertEqual(self.run_host(SQUALL_LIBRARY="library"), (0, "first", 2))
        (self.root / "library/raft.c").write_text("second")
        self.assertEqual(self.run_host(SQUALL_LIBRARY="library"), (0, "second", 3))
        (self.root / "library/raft.c").write_text("broken")
        self.assertEqual(self.run_host(SQUALL_LIBRARY="library"), (3, "", 4))
        self.assertEqual(self.run_host(), (0, "packaged", 4))

    def test_a_host_follows_its_sources_and_compiler(self):
        self.assertEqual(self.run_host(CC="true")[2], 1)
        (self.root / "hosts/sample/main.c").touch()
        self.assertEqual(self.run_host(CC="true")[2], 2)
        self.assertEqual(self.run_host(CC="cat")[2], 3)
        self.assertEqual(self.run_host(CC="cat", CFLAGS="-O1")[2], 4)
        self.assertEqual(self.run_host(CC="false", CFLAGS="-O1"), (0, "packaged", 5))
        self.assertEqual(self.run_host(CC="false", CFLAGS="-O2"), (3, "", 6))

    def test_a_go_host_follows_the_toolchain_that_is_fetched(self) -> None:
        (self.root / "hosts/sample/main.go").touch()
        self.assertEqual([self.run_host(SQUALL_GO="false")[2] for _ in range(2)], [1, 1])
        (self.root / "scripts/setup.sh").write_text(SETUP.read_text().replace("go_version=1.", "go_version=2."))
        self.assertEqual(self.run_host(SQUALL_GO="false")[2], 2)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1], verbosity=2)
