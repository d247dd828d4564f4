"""Unchanged storage engines in the simulator survive power losses with syncs, and fail without them.

Usage: storage_test.py SQUALL [unittest arguments]
"""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

SERVER = pathlib.Path(__file__).resolve().with_name("server.py")
PYTHON = pathlib.Path("/usr/bin/python3")
SKIPPED = 77
squall = None


class Case(unittest.TestCase):
    module = "sqlite3"
    timing = "--election-timeout 200ms --time-limit 5s"

    def setUp(self):
        command = [PYTHON, "-I", "-c", f"import {self.module}"]
        if not PYTHON.exists() or subprocess.run(command, capture_output=True, check=False).returncode:
            self.skipTest(f"{PYTHON} with the module {self.module} is not installed")

    def simulate(self, verdict, faults, seed, *server_arguments):
        flags = f"--system maelstrom --nodes 1 --faults {faults} {self.timing} --seed {seed} --no-shrink --out run"
        command = [squall, "sim", "--bin", SERVER, *flags.split(), "--", *server_arguments]
        with tempfile.TemporaryDirectory() as directory:
            done = subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, {"valid": 0, "invalid": 1}[verdict], done.stdout + done.stderr)
            return json.loads(pathlib.Path(directory, "run/results.json").read_text())

    def survives_power_loss(self, engine, seed):
        results = self.simulate("valid", "power", seed, engine, "sync")
        self.assertGreater(results["faults"]["power"]["effect"]["while_serving"], 0)
        self.assertGreater(results["basis"]["writes_verified"], 0)

    def loses_writes_without_syncs(self, engine, seed):
        results = self.simulate("invalid", "power", seed, engine, "nosync")
        self.assertEqual(results["cause"]["severity"], "lost-write", results["reasons"])

    def survives_kill_without_syncs(self, engine, seed):
        results = self.simulate("valid", "kill", seed, engine, "nosync")
        self.assertGreater(results["faults"]["kill"]["effect"]["while_serving"], 0)
        self.assertGreater(results["basis"]["writes_verified"], 0)

    def needs_syncs_only_for_power_loss(self, engine, seed):
        self.survives_power_loss(engine, seed)
        self.loses_writes_without_syncs(engine, seed)
        self.survives_kill_without_syncs(engine, seed)


class Quick(Case):
    # Each restart of Python takes most of the time, so this has few faults.
    timing = "--election-timeout 500ms --time-limit 3s"

    def test_wal(self):
        self.survives_power_loss("sqlite-wal", 6)
        self.loses_writes_without_syncs("sqlite-wal", 6)


class Sqlite(Case):
    def test_journal(self):
        self.needs_syncs_only_for_power_loss("sqlite-journal", 1)

    def test_wal(self):
        self.needs_syncs_only_for_power_loss("sqlite-wal", 1)


class Leveldb(Case):
    module = "plyvel"

    def test_log(self):
        self.needs_syncs_only_for_power_loss("leveldb", 1)


class Lmdb(Case):
    module = "lmdb"

    def test_written_pages(self):
        self.needs_syncs_only_for_power_loss("lmdb", 1)

    def test_mapped_pages(self):
        # With this seed, a kill would separate the stores of one commit if each page were a write of its own.
        self.needs_syncs_only_for_power_loss("lmdb-writemap", 1003)


if __name__ == "__main__":
    squall = str(pathlib.Path(sys.argv.pop(1)).resolve())
    result = unittest.main(exit=False).result
    sys.exit(1 if not result.wasSuccessful() else SKIPPED if result.skipped else 0)
