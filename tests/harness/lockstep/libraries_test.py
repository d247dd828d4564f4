"""The SDKs for Python, C and Rust, as dependencies of hosts outside the checkout: libraries_test.py SQUALL CASE"""
import base64
import json
import re
import shutil
import subprocess
import sys
import unittest
import venv
from pathlib import Path

from hosts_test import EXAMPLES, ROOT, Case

SDK = ROOT / "hosts/sdk"
FIXTURES = Path(__file__).resolve().with_name("libraries")
HELLO = json.dumps({
    "faults": ["kill", "power", "disk"], "stalls": ["apply"], "settings": {"syncs": [True]},
    "traces": ["init", "hard_state", "role", "append", "durable", "commit", "apply", "snapshot", "configuration"],
})[1:-1]
# Requests on one key each, with the expected error code or value.
DIALOGUES = [
    [("read", {}, 20), ("cas", {"from": 1, "to": 2}, 20), ("write", {"value": 1}, None),
     ("cas", {"from": 3, "to": 4}, 22), ("cas", {"from": 1, "to": 2}, None), ("read", {}, 2), ("txn", {}, 10)],
    [("cas", {"from": 1, "to": 'é"', "create_if_not_exists": True}, None), ("read", {}, 'é"')],
    [("add", {"delta": 2}, None), ("add", {"delta": -5}, None), ("add", {"delta": 1}, None), ("read", {}, -2)],
    [*[("add", {"element": each}, None) for each in (7, 8, 7)], ("read", {}, [7, 8])],
    [*[("append", {"element": each}, None) for each in (7, 8, 7)], ("read", {}, [7, 8, 7])],
]


def step(now: int) -> dict[str, object]:
    return {"type": "step", "now": now}


def first_step(program, files, messages, now=1):
    """Returns the bodies that a new node writes."""
    settings = {"syncs": True, "waits": True, "tick_ms": "off"}
    start = {"type": "start", "node_ids": ["n1"], "life": 1, "seed": 1, "now": 0, "settings": settings,
             "files": {name: base64.b64encode(data).decode() for name, data in files.items()}}
    lines = "".join(json.dumps({"src": "c1" if "msg_id" in body else "squall", "dest": "n1", "body": body}) + "\n"
                    for body in [start, *messages, step(now)])
    output = subprocess.check_output([*program, HELLO], input=lines, encoding="utf-8")
    return [json.loads(line)["body"] for line in output.splitlines()]


class Library(Case):
    def assert_conforms(self, *program):
        """The program is one of libraries/single.*."""
        self.assert_responses(program)
        self.assert_recovery(program)
        flags = "sim --seed 1 --nodes 1 --time-limit 4 --rate 40 --interval 1 --no-shrink --faults"
        host = ["--bin", program[0], "--", *program[1:], HELLO]
        self.squall(0, f"{flags} power,disk,kill --strict-names --seeds 3 --jobs 1 -w append", *host)
        self.squall(1, f"{flags} power --seeds 20 --jobs 1 --set syncs=false", *host)
        self.squall(0, f"{flags} stall", *host)
        self.assertIn('"code":11', self.read("nodes/1/output.jsonl"))

    def assert_responses(self, program):
        requests = [{"type": kind, "key": key, "msg_id": 1, **fields}
                    for key, dialogue in enumerate(DIALOGUES) for kind, fields, _ in dialogue]
        bodies = first_step(program, {}, requests)
        self.assertEqual([body.get("code", body.get("value")) for body in bodies if "in_reply_to" in body],
                         [expected for dialogue in DIALOGUES for _, _, expected in dialogue])
        for unchanged in ("role", "hard_state", "configuration", "members"):
            self.assertEqual([body["type"] for body in bodies].count(unchanged), 1, unchanged)

    def assert_recovery(self, program):
        record = b"".join(base64.b64decode(body["base64"]) for body in first_step(program, {}, [])
                          if (body["type"], body.get("file")) == ("write", "log"))
        for tail in (record[:5], record[:-1], record[:-1] + b"\0" + record, bytes(32)):
            effects = {body["type"]: body for body in first_step(program, {"log": record + tail}, [])}
            self.assertEqual((effects["truncate"]["size"], effects["init"]["last_index"]), (len(record), 1))


class PythonLibrary(Library):
    def test_conforms(self):
        venv.create(self.folder / "venv", symlinks=True)
        python = self.folder / "venv/bin/python"
        done = subprocess.run([sys.executable, "-m", "pip", "--python", python, "install", SDK / "python"],
                              env={**self.environment, "PIP_RETRIES": "1"}, text=True, capture_output=True, check=False)
        if re.search("No module named pip|no such option: --python|No matching distribution .* flit", done.stderr):
            self.assert_conforms("env", f"PYTHONPATH={SDK}/python", python, FIXTURES / "single.py")
            self.skipTest("installing the package needs pip 22.3 and a package index")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_conforms(python, shutil.copy(FIXTURES / "single.py", self.folder))


class CLibrary(Library):
    def test_conforms_and_is_also_cpp(self):
        strict = ["-Wall", "-Wextra", "-Wpedantic", "-Wconversion", "-Wshadow", "-Werror"]
        subprocess.run(["g++", "-std=c++17", *strict, "-fsyntax-only", "-x", "c++", *SDK.glob("c/*.h")], check=True)
        fetch = f'include(FetchContent)\nFetchContent_Declare(sdk SOURCE_DIR "{ROOT}" SOURCE_SUBDIR hosts/sdk/c)'
        for dependency in (f'add_subdirectory("{SDK}/c" sdk)', f"{fetch}\nFetchContent_MakeAvailable(sdk)"):
            (self.folder / "CMakeLists.txt").write_text("\n".join([
                "cmake_minimum_required(VERSION 3.25)", "project(single C)", dependency,
                f'add_executable(single "{FIXTURES}/single.c")', "target_link_libraries(single squall::host)"]))
            # System headers would hide their warnings.
            subprocess.run(["cmake", "-GNinja", "-Bbuild", f"-DCMAKE_C_FLAGS=-std=c11 {' '.join(strict)}",
                            "-DCMAKE_NO_SYSTEM_FROM_IMPORTED=ON"], cwd=self.folder, check=True)
            subprocess.run(["cmake", "--build", self.folder / "build"], check=True)
        self.assert_conforms(self.folder / "build/single")


class RustLibrary(Library):
    def test_the_example_outside_the_checkout(self):
        """One test, because compiling takes most of the time. It does not optimize, for the same reason."""
        if not shutil.which("cargo") or not list(Path("/usr/share/cargo/registry").glob("tokio-1.*")):
            self.skipTest("the packages in tokio-raft/packages.txt are not installed")
        project = self.folder / "tokio-raft"
        shutil.copytree(ROOT / "hosts/tokio-raft", project, ignore=shutil.ignore_patterns("target", "Cargo.lock"))
        manifest = project / "Cargo.toml"
        manifest.write_text(manifest.read_text().replace("../squall-host", str(SDK / "rust")))
        shutil.copytree(FIXTURES, project / "src/bin")
        self.environment.pop("RUSTFLAGS", None)
        self.environment.update(CARGO_PROFILE_RELEASE_OPT_LEVEL="0", CARGO_TARGET_DIR=str(self.folder / "target"))
        subprocess.run(["cargo", "build", "--release", "--offline"], cwd=project, env=self.environment, check=True)
        self.assert_conforms(self.folder / "target/release/single")
        self.assert_tasks_repeat_stall_and_crash()
        self.assert_the_journal_traces_and_recovers()
        self.assert_files_timers_and_calls()
        self.assertLessEqual(len((project / "src/main.rs").read_text().splitlines()), 150)
        self.assert_the_race_is_found()

    def assert_tasks_repeat_stall_and_crash(self):
        flags = "sim --seed 1 --bin target/release/relay --time-limit 3 --interval 1 --set tick_ms=50 --no-shrink"
        self.squall(0, f"{flags} --nodes 2 --rate 40 --faults packet,stall")
        self.assert_replays_alone([self.folder / "target/release/relay"], 1)
        self.assertGreater(len(set(re.findall(r'"order":\[.*?\]', self.read("nodes/1/output.jsonl")))), 1)
        self.squall(1, f"{flags} --nodes 1 --rate 300 --faults stall --set defect=window --seeds 30 --jobs 1")
        self.assertEqual(self.checks("invalid"), {"linearizable"})
        self.assertRegex(self.squall(1, f"{flags} --nodes 1 --faults none --set defect=wait"),
                         r"tasks wait.* at relay.rs:\d+ .*receiver.await;")
        self.assertRegex(self.squall(1, f"{flags} --nodes 1 --faults none --set defect=panic"),
                         r'(?s)no such term.*stack +relay.rs:\d+ .*assert!\(defect != "panic"')
        self.assertIn("no-crash", self.checks("invalid"))
        self.squall(2, f"{flags} --nodes 1 --rate 40 --faults none --set defect=clock")
        self.assertEqual(self.checks("unknown"), {"determinism"})
        for limit in "thread", "pause":
            self.assertIn("cannot simulate", self.squall(2, f"{flags} --nodes 1 --faults none --set defect={limit}"))

    def assert_the_journal_traces_and_recovers(self) -> None:
        flags = "sim --seed 1 --bin target/release/journal --nodes 1 --time-limit 4 --rate 40 --interval 1 --no-shrink"
        self.squall(0, f"{flags} --faults power,disk,kill --strict-names --seeds 3 --jobs 1")
        self.assertIn("commit-certificate", self.squall(1, f"{flags} --faults none --set waits=false"))
        self.assertIn("waits must be true or false, not 7", self.squall(2, f"{flags} --faults none --set waits=7"))

        program = [self.folder / "target/release/journal"]
        unsynced = first_step(program, {}, [{"type": "write", "msg_id": 1}, step(1)], now=10**9)
        self.assertEqual([body["code"] for body in unsynced if "in_reply_to" in body], [13])
        # The node dies after it has saved a leader's snapshot, but before it has discarded its log.
        files = dict.fromkeys(("journal", "snapshot.new"), b"")
        for body in first_step(program, {}, [{"type": "install"}]):
            if body["type"] == "write" and body["file"] in files:
                files[body["file"]] += base64.b64decode(body["base64"])
        recovered = first_step(program, {"journal": files["journal"], "snapshot": files["snapshot.new"]}, [])
        effects = {body["type"]: body for body in recovered}
        self.assertEqual((effects["init"]["term"], effects["init"]["last_index"], effects["append"]["first"]),
                         (1, 9, 10))

    def assert_files_timers_and_calls(self) -> None:
        program, files = [self.folder / "target/release/calls"], {"old": b"abc", "unused": b""}
        steps = [step(0), step(7_000_000)]
        ping = next(body for body in first_step(program, files, steps, now=7_000_000) if "msg_id" in body)
        pong = {"type": "pong", "in_reply_to": ping["msg_id"]}
        bodies = first_step(program, files, [*steps, pong, step(9_000_000)], now=109_000_000)
        self.assertEqual([body["result"] for body in bodies if "result" in body],
                         [[["new"], ["abcdXYZ", "cdX", None]], "pong", "timed out"])
        self.assertEqual([body["wake"] for body in bodies if "wake" in body],
                         [7_000_000, 107_000_000, 109_000_000, None])

    def assert_the_race_is_found(self):
        # Long ticks make simultaneous elections frequent, and runs cheap.
        flags = "sim --seed 1 --bin target/release/tokio-raft --rate 20 --set tick_ms=50 --jobs 1 --faults"
        self.squall(1, f"{flags} none --time-limit 1 --seeds 30 --set vote_race=true --shrink-budget 1s")
        self.assertIn("vote-once", self.checks("invalid", "shrunk/"))
        history, plan = self.read("shrunk/history.jsonl"), self.read("shrunk/plan.json")
        (self.folder / "race.json").write_text(plan)
        self.squall(1, "sim --plan race.json --no-shrink")
        self.assertEqual(self.read("history.jsonl"), history)
        self.squall(0, f"{flags} none --time-limit 1 --seeds 2")
        self.squall(0, f"{flags} power,partition,stall --nodes 3 --time-limit 4 --interval 1")


class ReleasedPaths(Case):
    """The layout of 0.3. tests/package checks that an installation has the same files."""

    FILES = ("build-go", "go_overlay.py", "pysyncobj_host.py", "squall_host.h", "squall_host.py", "squall_log.h",
             "squall_store.h", "squall_trace.h", "squallhost/go.mod", "squallhost/sim/sim.go", "squall-host/src/lib.rs",
             "etcd-raft/build", "hashicorp-raft/build", "libraft/build", "tokio-raft/build")

    def test_copied_as_the_released_guides_say(self):
        names = ("squallhost", "squall-host", "tokio-raft", "squall_host.py")
        subprocess.run(["cp", "-r", *(EXAMPLES / "hosts" / name for name in names), self.folder], check=True)
        for file in ("squallhost/sim/sim.go", "tokio-raft/../squall-host/src/lib.rs", "squall_host.py"):
            self.assertTrue((self.folder / file).is_file(), file)

    def test_in_place_and_copied(self):
        subprocess.run(["cp", "-rL", EXAMPLES / "hosts", self.folder], check=True)
        for hosts in (EXAMPLES / "hosts", self.folder / "hosts"):
            self.assertEqual([name for name in self.FILES if not (hosts / name).is_file()], [])
            crate = re.search('path = "(.*?)"', (hosts / "tokio-raft/Cargo.toml").read_text())[1]
            self.assertTrue((hosts / "tokio-raft" / crate).samefile(hosts / "squall-host"))
            self.assertTrue((hosts / "pysyncobj_host.py").resolve().with_name("squall_host.py").is_file())
            self.assertIn(b"usage: build-go", subprocess.check_output([hosts / "hashicorp-raft/build", "host", "-h"]))
            subprocess.run(["gcc", "-fsyntax-only", f"-I{hosts}", FIXTURES / "single.c"], check=True)
            self.assertTrue(first_step(["env", f"PYTHONPATH={hosts}", sys.executable, FIXTURES / "single.py"], {}, []))


if __name__ == "__main__":
    result = unittest.main(argv=[sys.argv[0], sys.argv[2]], exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
