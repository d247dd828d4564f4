"""The openraft host and its SDK: openraft_test.py SQUALL [CASE]

FromCratesIo takes minutes, so it needs SQUALL_LONG_TESTS=1. CARGO_TARGET_DIR keeps the compiled crates between runs.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from hosts_test import ROOT, Case

HOST = ROOT / "hosts/openraft"
APPLICATION = Path(__file__).resolve().with_name("openraft_application")


class Openraft(Case):
    def setUp(self) -> None:
        super().setUp()
        self.environment = {name: value for name, value in self.environment.items() if "SQUALL_LIBRARY" not in name}
        self.environment.setdefault("CARGO_TARGET_DIR", str(self.folder / "target"))
        self.environment.update(CARGO_PROFILE_RELEASE_OPT_LEVEL="0")

    def run_build(self, *command: str | Path, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, cwd=self.folder, env={**self.environment, **variables}, text=True,
                              capture_output=True, check=False)

    def build(self, *command: str | Path, **variables: str) -> None:
        done = self.run_build(*command, **variables)
        self.assertEqual(done.returncode, 0, done.stderr[-5000:])


class Refusals(Openraft):
    def test_an_unsupported_version_gets_one_sentence(self) -> None:
        done = self.run_build(HOST / "build", "host", SQUALL_LIBRARY_VERSION="0.9.26")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("0.9.26 is not supported; this host supports openraft 0.10.", done.stderr.splitlines()[-1])

    def test_a_wrong_directory_gets_one_sentence(self) -> None:
        done = self.run_build(HOST / "build", "host", SQUALL_LIBRARY=str(self.folder))
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("is not a checkout of the crate openraft; this host supports", done.stderr.splitlines()[-1])


class FromCratesIo(Openraft):
    def setUp(self) -> None:
        super().setUp()
        fetch = ["cargo", "fetch", "--locked", "--manifest-path", str(HOST / "Cargo.toml")]
        if not shutil.which("cargo") or self.run_build(*fetch, CARGO_NET_RETRY="0").returncode != 0:
            self.skipTest("a current cargo or crates.io is unavailable")

    def test_both_releases_are_named_and_repeat(self) -> None:
        for version in ("0.10.2", "0.10.0-alpha.37"):
            with self.subTest(version):
                self.build(HOST / "build", "host", SQUALL_LIBRARY_VERSION=version)
                output = self.squall(0, "sim --bin ./host --seed 1 --nodes 3 --time-limit 6 --rate 30 --interval 1 "
                                        "--snapshot-interval 10 --faults partition,stall")
                self.assertIn(f"openraft {version}", output)
                self.assert_replays_alone([self.folder / "host"], 1)
                self.check_restarts_and_reversion()

    def check_restarts_and_reversion(self) -> None:
        flags = "sim --bin ./host --seed 1 --nodes 3 --time-limit 12 --rate 30 --no-shrink"
        self.squall(0, f"{flags} --faults kill --set late_run=true --set responders=true --set batch_writes=true "
                       "--set batch_responders=true")
        self.squall(0, f"{flags} --faults action --interval 1 --set responders=true")
        plan = json.loads(self.read("plan.json"))
        for number, fault in enumerate(plan["faults"]):
            fault["shape"] = ("leader:shutdown", "leader:store_error")[number % 2]
        (self.folder / "plan.json").write_text(json.dumps(plan))
        for setting, stops in (("shutdowns=true", True), ("store_errors=true", True), ("shutdowns=false", False)):
            self.squall(0, f"sim --plan plan.json --no-shrink --set {setting}")
            # Without other faults, only a restart ends a leadership within its term.
            resigns = re.compile(r'(?s)"role":"leader"(,"term":\d+,).*?"leader":0,"role":"follower"\1')
            outputs = [self.read(f"nodes/{node}/output.jsonl") for node in (1, 2, 3)]
            self.assertEqual(any(map(resigns.search, outputs)), stops, setting)
            self.assert_replays_alone([self.folder / "host"], 1)
        for way, code in (("always", 0), ("next", 0), ("never", 1)):
            output = self.squall(code, f"{flags} --faults restore --set log_reversion={way}")
            self.assertEqual("log reversion is not allowed" in output, way == "never")

    def test_both_defects_are_found_and_their_twins_are_valid(self) -> None:
        self.assertLessEqual(len((APPLICATION / "src/main.rs").read_text().splitlines()), 80)
        package = self.folder / "application"
        shutil.copytree(APPLICATION, package)
        shutil.copy(HOST / "Cargo.lock", package)
        manifest = package / "Cargo.toml"
        manifest.write_text(manifest.read_text().replace("../../../..", str(ROOT)))
        self.build("cargo", "build", "--release", "--manifest-path", manifest, RUSTFLAGS="--cfg tokio_unstable")
        shutil.copy(Path(self.environment["CARGO_TARGET_DIR"]) / "release/registers", self.folder)

        flags = ("sim --bin ./registers --seed 1 --seeds 3 --jobs 1 --nodes 3 --time-limit 6 --rate 30 --interval 1 "
                 "--snapshot-interval 10 --faults power --no-shrink")
        self.squall(0, flags)
        for defect, check in (("snapshot_omits_field", "applied-hash"), ("confirms_early", "durable-acknowledgement")):
            with self.subTest(defect):
                self.squall(1, f"{flags} --set {defect}=true")
                self.assertIn(check, self.checks("invalid"))


if __name__ == "__main__":
    cases = sys.argv[2:] or ["Refusals", *(["FromCratesIo"] if os.environ.get("SQUALL_LONG_TESTS") else [])]
    result = unittest.main(argv=[sys.argv[0], *cases], exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
