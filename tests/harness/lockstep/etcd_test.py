"""The host for etcd's raft with other versions than Debian's: etcd_test.py SQUALL [CASE...]"""
import json
import os
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from hosts_test import ROOT, Case

HOST = "--bin ./host --no-shrink --jobs 1"
NODE = "--set node=true --set bootstrap=entries"
STORAGE = "--snapshot-interval 10 --set racing_compaction=true --set short_entries=true"


class Building(Case):
    def build(self, **environment: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([ROOT / "hosts/etcd-raft/build", self.folder / "host"], text=True,
                              env={**self.environment, **environment}, capture_output=True, check=False)


class Refusals(Building):
    def test_the_last_line_names_the_supported_versions(self) -> None:
        for variable, value, problem in [("SQUALL_LIBRARY", str(self.folder), "does not hold etcd's raft"),
                                         *(("SQUALL_LIBRARY_VERSION", each, "is not supported")
                                           for each in ("3.3.27", "3.4.0", "3.8.0", "3.7", "v3.7.0", "latest")),
                                         ("SQUALL_LIBRARY_VERSION", "3.7.999", "3.7.999 failed")]:
            with self.subTest(value):
                done = self.build(**{variable: value, "GOPROXY": "off"})
                self.assertEqual(done.returncode, 1)
                self.assertRegex(done.stderr.splitlines()[-1], f"{problem}.*supports 3.5.x, 3.6.x, 3.7.x")
                self.assertFalse((self.folder / "host").exists())


class FromTheProxy(Building):
    def download(self, version: str) -> Path:
        module = "go.etcd.io/etcd/raft/v3" if version.startswith("3.5.") else "go.etcd.io/raft/v3"
        if not shutil.which("go"):
            self.skipTest("Go is not installed")
        done = subprocess.run(["go", "mod", "download", "-json", f"{module}@v{version}"], cwd=self.folder, text=True,
                              capture_output=True, check=False)
        if done.returncode != 0:
            self.skipTest(f"the Go module proxy is unavailable: {done.stdout}")
        return Path(json.loads(done.stdout)["Dir"])

    def release(self, version: str) -> None:
        self.download(version)
        done = self.build(SQUALL_LIBRARY_VERSION=version)
        self.assertEqual(done.returncode, 0, done.stderr)

    def assert_defect(self, check: str, flags: str, seeds: int, switch: str) -> None:
        """The failure needs the switch to be off, and the same seed passes with it."""
        self.squall(1, f"sim {HOST} {flags} --seed 1 --seeds {seeds} --set {switch}=false")
        self.assertIn(check, self.checks("invalid"))
        self.squall(0, f"sim {HOST} {flags} --seed {json.loads(self.read('plan.json'))['seed']}")

    def test_each_release_repeats_and_accepts_the_released_settings(self) -> None:
        for version in ("3.5.36", "3.6.0", "3.7.0"):
            with self.subTest(version):
                self.release(version)
                output = self.squall(0, f"sim {HOST} --seed 1 --swarm --seeds 20 --set workarounds=true "
                                        "--set step_down_on_removal=true --set max_inflight_bytes=256")
                self.assertRegex(output, rf"; 0 unknown(?s:.*)tested: \S+/v3 {version} ")
                self.squall(0, f"sim {HOST} --seed 1 --nodes 3 --time-limit 5 --interval 1 --rate 30")
                self.assert_replays_alone([self.folder / "host"], 2)
                self.squall(0, f"sim {HOST} --seed 1 --nodes 3 --time-limit 5 --interval 1 {NODE} {STORAGE}")
                self.assert_replays_alone([self.folder / "host"], 2)

    def test_asynchronous_writes(self) -> None:
        self.release("3.7.0")
        flags = f"sim {HOST} --seed 1 --nodes 3 --interval 0.5 --time-limit 8 --rate 60 --snapshot-interval 10"
        flags += " --set async_writes=true --set batch_messages=true --set compaction_margin=0"

        self.squall(0, f"{flags} --faults stall,partition,power,member,action --set forget_leader=true --seeds 20")
        self.squall(0, f"{flags} --faults partition,power")

        self.assertLessEqual({"commit-certificate", "durable-acknowledgement", "determinism"}, self.checks("valid"))
        self.assertTrue(any('"installed":true' in self.read(f"nodes/{node}/output.jsonl") for node in (1, 2, 3)))

    def test_defects_of_3_7_return_without_their_workarounds(self) -> None:
        self.release("3.7.0")
        self.assert_defect("progress", "--nodes 3 --faults none --time-limit 2 --set max_size_per_msg=0", 1,
                           "fix_zero_size")
        self.assert_defect("linearizable", "--nodes 1 --faults kill,disk --interval 1 --time-limit 10 --rate 1000 "
                                           "--keys 1 --set async_writes=true", 150, "fix_single_read")

    def test_an_early_advance_admits_two_leaders(self) -> None:
        self.release("3.7.0")
        self.squall(0, f"sim {HOST} --seed 4 --rate 10 --time-limit 8 --faults none --set workarounds=false")
        # Three nodes do not apply the removal of two of them, and then form a majority of the old voters.
        faults = [("stall", "one:apply", 1000, 6000, [3, 4, 5]), ("member", "shrink", 1200, 6000, [4, 5]),
                  ("partition", "minority", 3000, 3000, [1, 2]), ("kill", "leader", 3010, 10, [])]
        plan = json.loads(self.read("plan.json")) | {"faults": [
            dict(zip(("name", "shape", "at_ms", "duration_ms", "nodes"), fault, strict=True), id=number, draw=4)
            for number, fault in enumerate(faults, 1)]}
        (self.folder / "plan.json").write_text(json.dumps(plan))

        self.squall(1, "sim --plan plan.json --no-shrink")
        self.assertIn("election-safety", self.checks("invalid"))
        self.squall(0, "sim --plan plan.json --set fix_early_advance=true")

    def test_a_checkout_is_named_covered_and_not_shielded(self) -> None:
        checkout = shutil.copytree(self.download("3.7.0"), self.folder / "raft", copy_function=shutil.copyfile)
        for directory, _, _ in os.walk(checkout):
            os.chmod(directory, 0o755)
        # Only 3.4 and 3.5 need fix_window, so it must not hide this regression.
        window = checkout / "tracker/inflights.go"
        self.assertIn("in.count == in.size", window.read_text())
        window.write_text(window.read_text().replace("size:     size,", "size:     1000,"))
        for name, line in ("node.go", "case <-advancec:"), ("log.go", "\tif err == ErrCompacted {\n"):
            (checkout / name).write_text((checkout / name).read_text().replace(line, f'{line}panic("planted");'))
        for words in "init", "add .", "commit -m planted", "tag v3.7.0-planted":
            subprocess.run(["git", "-c", "user.name=Test", "-c", "user.email=test@example.invalid", *words.split()],
                           cwd=checkout, check=True, capture_output=True)
        done = self.build(SQUALL_LIBRARY=str(checkout), SQUALL_COVER="1")
        self.assertEqual(done.returncode, 0, done.stderr)
        flags = f"sim {HOST} --seed 1 --seeds 10 --nodes 3 --faults partition --interval 1 --time-limit 4 --rate 200"

        self.assertIn("appends in flight", self.squall(1, f"{flags} --set max_inflight=1"))
        self.assertIn("v3.7.0-planted", json.loads(self.read("results.json"))["system"]["library"])
        subprocess.run([self.folder / "host"], input=self.read("nodes/1/input.jsonl"), text=True, check=True,
                       env={"GOCOVERDIR": str(self.folder)}, capture_output=True)
        self.assertTrue(any(b"go.etcd.io/raft/v3/tracker" in file.read_bytes()
                            for file in self.folder.glob("covmeta.*")))
        self.assertRegex(self.squall(1, f"{flags} {NODE} --keep-going"), r"in 1 group(?s:.*)planted, at node.go")
        self.assertIn("planted, at log.go", self.squall(1, f"{flags} {STORAGE} --set compaction_margin=1000"))
        self.squall(0, f"{flags} --set max_inflight=1 --set obsolete_workarounds=true")


if __name__ == "__main__":
    cases = sys.argv[2:] or ["Refusals", *(["FromTheProxy"] if os.environ.get("SQUALL_LONG_TESTS") else [])]
    result = unittest.main(argv=[sys.argv[0], *cases], exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
