"""build-rust, and the systems that it builds from crates.io: crates_test.py SQUALL [CASE...]"""
import json
import os
import re
import runpy
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from hosts_test import ROOT, Case

MANIFEST = """[package]
name = "sample-host"
version = "0.1.0"
edition = "2021"
rust-version = "1.63"

[dependencies]
sample = { version = "=1.0.0" }
"""
PROGRAM = 'fn main() { print!("{} {}", env!("SQUALL_COMPILED_LIBRARY"), sample::ANSWER) }'
HOST = """struct Idle;
impl squall_host::Node for Idle {
    fn step(&mut self, _: Vec<squall_host::Message>) -> Option<std::time::Duration> { None }
}
fn main() {
    (sample::used(1, false), sample::used("", false), sample::copied(), sample::caller());
    squall_host::serve(squall_host::json!({}), |_| Idle)
}
"""


class Rust(Case):
    def setUp(self) -> None:
        if not shutil.which("cargo"):
            self.skipTest("cargo is not installed")
        super().setUp()
        self.environment = {name: value for name, value in self.environment.items() if "SQUALL_LIBRARY" not in name}

    def run_build(self, *command: str | Path, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, cwd=self.folder, env={**self.environment, **variables}, text=True,
                              capture_output=True, check=False)


class Sample(Rust):
    def setUp(self) -> None:
        super().setUp()
        self.write("host/Cargo.toml", MANIFEST)
        self.write("host/src/main.rs", PROGRAM)
        self.write("checkout/Cargo.toml", '[workspace]\nmembers = ["core"]\n')
        self.write("checkout/core/Cargo.toml", '[package]\nname = "sample"\nversion = "1.2.0"\n')
        self.write("checkout/core/src/lib.rs", "pub const ANSWER: u8 = 1;")

    def write(self, name: str, text: str) -> None:
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)
        os.utime(self.folder / name, (0, 0))


class RustBuild(Sample):
    """Needs no registry, because the library is a checkout."""

    def build(self, **variables: str) -> str:
        """Returns the program's output, or else the last line of the error."""
        done = self.run_build(ROOT / "hosts/sdk/build-rust", "host", "program", "--crate", "sample", "--supported",
                              "1.*", CARGO_TARGET_DIR="checkout/cache", CARGO_NET_OFFLINE="true", **variables)
        if done.returncode != 0:
            return done.stderr.splitlines()[-1]
        return subprocess.check_output([self.folder / "program"], text=True)

    def test_a_checkout_is_compiled_again_even_if_its_files_seem_old(self) -> None:
        self.assertEqual(self.build(SQUALL_LIBRARY="checkout"), "sample 1.2.0 1")
        self.write("checkout/core/src/lib.rs", "pub const ANSWER: u8 = 2;")
        self.assertEqual(self.build(SQUALL_LIBRARY="checkout/core"), "sample 1.2.0 2")
        self.write("checkout/core/src/lib.rs", "broken")
        self.assertIn("could not build with sample 1.2.0", self.build(SQUALL_LIBRARY="checkout"))
        self.assertEqual(sorted(os.listdir(self.folder / "host")), ["Cargo.toml", "src"])
        self.assertEqual(sorted(os.listdir(self.folder / "checkout")), ["Cargo.toml", "cache", "core"])

    def test_the_toolchain_file_of_a_checkout_is_ignored(self) -> None:
        self.write("rust-toolchain.toml", '[toolchain]\npath = "/missing"\n')
        self.write(".cargo/config.toml", '[build]\nrustc = "/missing"\n')
        self.assertEqual(self.build(SQUALL_LIBRARY="checkout"), "sample 1.2.0 1")

    def test_refusals_are_one_sentence(self) -> None:
        support = "; this host supports sample 1.*."
        for version in ("2.0.0", "debian", '1.0.0"'):
            self.assertEqual(self.build(SQUALL_LIBRARY_VERSION=version),
                             f"build-rust: version {version} is not supported{support}")
        for directory in ("host", "missing"):
            self.assertIn(f"is not a checkout of the crate sample{support}", self.build(SQUALL_LIBRARY=directory))
        self.write("host/Cargo.toml", MANIFEST.replace("1.63", "1.999"))
        self.assertIn("needs Rust 1.999 or later, but cargo is version 1.", self.build())

    def test_each_source_of_entropy_follows_the_seed(self) -> None:
        source = Path(__file__).resolve().with_name("crates") / "entropy.rs"
        done = self.run_build("rustc", "--edition=2021", source)
        self.assertEqual(done.returncode, 0, done.stderr)
        first, again, *others = map(json.loads, subprocess.check_output([self.folder / "entropy"]).splitlines())
        self.assertEqual(first, again)
        self.assertEqual(len({number for drawn in (first, *others) for number in drawn}), 16)

    def test_the_coverage_format_of_this_compiler_is_understood(self) -> None:
        self.write("lines.rs", "fn one() {}\nfn two() {}\nfn main() { one(); two() }\n")
        done = self.run_build("rustc", "-Cinstrument-coverage", f"--remap-path-prefix={self.folder}=.", "lines.rs")
        if "profiler_builtins" in done.stderr:
            self.skipTest("this rustc has no profiler")
        table = runpy.run_path(str(ROOT / "hosts/sdk/rust_coverage.py"))["table"]
        lines = dict(re.findall(r"DA:(\d+),\+(\d+)\n", table((self.folder / "lines").read_bytes())))
        self.assertEqual((sorted(lines), sorted(lines.values())), (["1", "2", "3"], ["0", "1", "2"]))


class FromCratesIo(Sample):
    """Compiles each library for more than a minute."""

    def test_coverage_tells_which_lines_of_a_checkout_ran(self) -> None:
        self.write("host/Cargo.toml", MANIFEST + 'squall-host = { path = "../sdk/rust" }\n')
        self.write("host/src/main.rs", HOST)
        self.write("checkout/core/src/lib.rs", "pub fn used<T>(_: T, loud: bool) {\nif loud {\nprintln!();\n}}\n"
                   "#[inline] pub fn copied() {}\npub fn caller() { copied() }\npub fn unused<T>() {}\n"
                   "#[tracing::instrument(\nskip_all)]\npub fn logged() {}")
        done = self.run_build(ROOT / "hosts/sdk/build-rust", "host", "program", "--crate", "sample", "--supported",
                              "1.*", SQUALL_LIBRARY="checkout", SQUALL_COVER="1", CARGO_NET_RETRY="0")
        if "host-counted/sdk/rust" not in done.stderr:
            self.skipTest("crates.io or the profiler of rustc is unavailable")
        self.assertEqual(done.returncode, 0, done.stderr)
        (self.folder / "counts").mkdir()
        for variables in ({}, {"SQUALL_COVERAGE_DIR": "counts"}):
            subprocess.run(["./program"], cwd=self.folder, env=variables, input=b"", check=True)
        self.assertRegex((self.folder / "counts/lcov").read_text(),
                         "/checkout/core/src/lib.rs\nDA:1,2\nDA:2,2\nDA:3,0\nDA:4,2\nDA:5,2\nDA:6,1\nDA:7,0\nDA:10,0\n")
        self.assertEqual(list(self.folder.glob("*.profraw")), [])

        done = subprocess.run(["./program"], cwd=self.folder, env={"SQUALL_COVERAGE_DIR": "missing"}, input="",
                              text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn("cannot write the coverage: No such file", done.stderr)

    def build(self, name: str) -> None:
        manifest = shutil.copytree(ROOT / "hosts", self.folder / "hosts", symlinks=True,
                                   ignore=shutil.ignore_patterns("target")) / name / "Cargo.toml"
        fetched = self.run_build("cargo", "fetch", "--manifest-path", manifest, CARGO_NET_RETRY="0").returncode == 0
        if not fetched or not shutil.which("protoc"):
            self.skipTest("a current cargo, crates.io or protoc is unavailable")
        self.assertEqual(manifest.with_suffix(".lock").read_text(), (ROOT / "hosts" / name / "Cargo.lock").read_text())
        done = self.run_build(ROOT / "hosts" / name / "build", f"{name}-host")
        if "this host needs Rust" in done.stderr:
            self.skipTest(done.stderr)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_rmqtt_raft_serves_without_faults(self) -> None:
        self.build("rmqtt-raft")
        self.assertEqual(self.run_build("./rmqtt-raft-host", "2", "one-address", "data", "address").returncode, 64)
        self.environment["PATH"] = f"{self.folder}:{self.environment['PATH']}"
        output = self.squall(0, "run --seed 1 --nodes 3 --faults none --time-limit 3 --rate 30 --system",
                             ROOT / "harness/systems/rmqtt-raft.toml")
        self.assertIn("rmqtt-raft 0.8.0", output)
        self.assertIn("3 of 3 compared by local reads", output)

    def test_raft_rs_is_valid_only_with_its_workarounds(self) -> None:
        self.build("raft-rs")
        flags = "sim --bin ./raft-rs-host --seed 1 --jobs 1 --no-shrink --time-limit 6 --rate 80"
        self.assertIn("raft-rs 0.7.0", self.squall(0, flags))
        self.assertIn("determinism", self.checks("valid"))
        flags += (" --faults action,stall,member,packet,partition --interval 0.2 --snapshot-interval 5"
                  " --set advance=async --set batch_inputs=true --set batch_append=true")
        self.assertIn("two different entries", self.squall(1, f"{flags} --seeds 40 --set fix_empty_batch=false"))
        self.assertIn("is a learner", self.squall(1, f"{flags} --seeds 40 --set fix_nonvoter_campaign=false"))
        self.squall(0, f"{flags} --seeds 5")

    def test_raft_rs_must_keep_its_limits(self) -> None:
        self.environment.setdefault("CARGO_TARGET_DIR", str(self.folder / "target"))
        self.build("raft-rs")
        flags = ("sim --bin ./raft-rs-host --seed 1 --seeds 10 --jobs 1 --no-shrink --time-limit 5 --rate 200 "
                 "--faults partition,pause --interval 1 --set stray_calls=true --set max_size_per_msg=0 "
                 "--set max_uncommitted_size=300 --set ask_snapshots=true")
        self.squall(0, flags)
        cache = Path(os.environ.get("CARGO_HOME") or Path.home() / ".cargo")
        release = next(cache.glob("registry/src/*/raft-0.7.0"))
        for file, old, new, message in (
                ("raft.rs", "max_msg_size: c.max_size_per_msg", "max_msg_size: 1000", "exceeds max_size_per_msg"),
                ("raft.rs", "_per_ready = size", "_per_ready = size + 1000", "exceeds max_committed_size_per_ready"),
                ("raft.rs", "size + self.uncommitted_size <=", "size <=", "exceed max_uncommitted_size"),
                ("raft.rs", "set_cap(cap)", "set_cap(cap * 64)", "exceeds its max_inflight_msgs")):
            with self.subTest(message):
                shutil.copytree(release, self.folder / "raft", dirs_exist_ok=True)
                self.write(f"raft/src/{file}", (release / "src" / file).read_text().replace(old, new))
                done = self.run_build(ROOT / "hosts/raft-rs/build", "raft-rs-host", SQUALL_LIBRARY="raft")
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertIn(message, self.squall(1, flags))


if __name__ == "__main__":
    cases = sys.argv[2:] or ["RustBuild", *(["FromCratesIo"] if os.environ.get("SQUALL_LONG_TESTS") else [])]
    result = unittest.main(argv=[sys.argv[0], *cases], exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
