"""Go hosts with goroutines, built outside the checkout as the guide says: goroutines_test.py SQUALL CASE"""
import base64
import importlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from hosts_test import ROOT, Case

SOURCES = Path(__file__).with_name("goroutines")
BUILD = ROOT / "hosts/sdk/go/build-go"
SECOND = 10**9


def try_build(*arguments, command=BUILD, **environment):
    return subprocess.run([sys.executable, command, *arguments], text=True, capture_output=True, check=False,
                          env={**os.environ, "GOPROXY": "off", **environment})


def build(*arguments):
    done = try_build(*arguments)
    if "this host needs Go" in done.stderr:
        raise unittest.SkipTest(done.stderr)
    assert done.returncode == 0, done.stderr


def line(kind, src="c1", conn=None, **fields):
    return {"src": src, **({"conn": conn} if conn else {}), "body": {"type": kind, **fields}}


def start(seed=1, one_in=4, atomics=True, **files):
    return line("start", "squall", seed=seed, life=1, files=files, settings={"yield": one_in, "atomics": atomics})


def step(now=0):
    return line("step", "squall", now=now)


def stall(part, on):
    return line("stall", "squall", part=part, on=on, seed=1, one_in=1, max_ms=1000)


class Runtime(unittest.TestCase):
    """Speaks the protocol to goroutines/probe, which is built in GOPATH mode."""

    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        shutil.copy(SOURCES / "probe/main.go", folder)
        cls.probe = folder / "probe"
        build("-o", cls.probe, folder)

    def bodies(self, *lines):
        done = subprocess.run(self.probe, input="".join(json.dumps({"dest": "n1", **each}) + "\n" for each in lines),
                              text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr[-3000:])
        self.assertNotIn("a deferred call ran", done.stderr)
        return [json.loads(each)["body"] for each in done.stdout.splitlines()]

    def steps(self, *lines):
        """The output of each step, as one text."""
        words = [body.get("text", body.get("message", body["type"])) for body in self.bodies(*lines)]
        return [each.strip() for each in " ".join(words).split("step_ok")[:-1]]

    def test_a_life_depends_on_its_seed_but_not_on_the_process(self):
        life = [line("chance"), step(), step(SECOND)]
        alone = self.steps(start(), *life)
        other, again = (self.steps(start(2), line("other types"), step(), *life, start(seed), *life)[-2:]
                        for seed in (3, 1))
        self.assertEqual(again, alone)
        self.assertNotEqual(other[1], alone[1])

    def test_locks_switch_goroutines(self):
        self.assertEqual(self.steps(start(one_in=0), line("count"), step()), ["20"])
        self.assertLess(int(self.steps(start(), line("count"), step())[0]), 20)

    def test_atomics_switch_goroutines_except_in_old_plans(self) -> None:
        life = [line("atomics"), step(), step(SECOND)]
        *totals, equal = map(int, self.steps(start(one_in=1), *life)[1].split())
        self.assertEqual(([total < 20 for total in totals], equal), (4 * [True], 1))
        self.assertEqual(self.steps(start(one_in=1, atomics=False), *life)[1], "20 20 20 20 1")
        self.assertEqual(self.bodies(line("hello", "squall"))[0]["settings_if_absent"], {"atomics": False})

    def test_a_loop_that_polls_an_atomic_ends(self) -> None:
        for one_in in (0, 4):
            self.assertIn("done", self.steps(start(one_in=one_in), line("poll"), step(), step(SECOND)))

    def test_each_stall_holds_its_part_until_it_heals(self):
        for part, request, result in ("threads", "count", "20"), ("storage", "sync", "sync"), ("apply",) * 3:
            self.assertEqual(self.steps(start(one_in=0), stall(part, True), line(request), line("atomically"), step(),
                                        stall(part, False), step()), ["uninterrupted", result])

    def test_a_sync_blocks_one_goroutine(self):
        self.assertEqual(self.steps(start(), line("sync"), step(), line("apply"), step(),
                                    line("synced", "squall", id=1), step()), ["sync", "apply", "synced"])

    def test_save_writes_differences_and_survives_a_torn_write(self):
        syncs = [each for number in range(1, 12) for each in (step(), line("synced", "squall", id=number))]
        states = ["a" * 5000, "b" + "a" * 5010, "b" + "a" * 300, "", "c" * 200000, "d"]
        saves = [each for state in states for each in (line("save", state=state), *syncs)]
        writes = [body for body in self.bodies(start(), *saves) if body["type"] == "write"][1:]
        self.assertLess(len(writes[1]["base64"]), 300)
        self.assertEqual(writes[-1]["file"], "file.next")
        data = b""
        for state, write in zip(states, writes, strict=True):
            added = base64.b64decode(write["base64"])
            data = data + added if write["file"] == "file" else added
            restart = start(file=base64.b64encode(data + added[:-1]).decode())
            self.assertIn(state + "snapshot", self.steps(restart, line("load"), *syncs))

    def test_a_loop_that_polls_lets_time_pass(self):
        self.assertEqual(self.bodies(start(), line("spin"), step()), [{"type": "step_ok", "wake": 10**6}])
        self.assertIn("done", self.steps(start(), line("spin"), step(), step(10**6), step(SECOND)))

    def test_a_panic_ends_only_its_life(self):
        for request, message in ("panic", r"index out of range .* in main\.probe\."), ("unlock", "unlocked mutex"):
            crash, *later = self.steps(start(), line(request), step(), line("apply"), step(),
                                       start(), line("apply"), step())
            self.assertRegex(crash, rf"{message}.*, at main\.go:\d+$")
            self.assertEqual(later, ["", "apply"])

    def test_thousands_of_lives_leave_nothing(self):
        lives = [each for seed in range(1000) for ending in ("count", "panic")
                 for each in (start(seed), line("block"), step(), line("count"), line(ending), step())]
        said = self.steps(*2 * [*lives, start(), line("memory"), step()])
        before, after = ([int(word) for word in said[index].split()] for index in (len(said) // 2 - 1, -1))
        self.assertEqual(after[0], before[0])
        self.assertLess(after[1], before[1] + 500)

    def test_connections(self):
        connect, connected, close, reset, data = (line(kind, "n2", "n1.1.1", base64="cG9uZw==")
                                                  for kind in ("connect", "connected", "close", "reset", "data"))
        for lines, result in [([reset, step()], "dial tcp n1->n2: connection refused"),
                              ([step(SECOND)], "reset dial tcp n1->n2: context deadline exceeded"),
                              ([connected, data, data, close, step()], "ping pongpong <nil> close"),
                              ([connected, step(), data, reset, step()],
                               "pong read tcp n1->n2: connection reset by peer"),
                              ([connected, step(), step(SECOND)], "read tcp n1->n2: i/o timeout close"),
                              ([connected, step(), step(SECOND), data, step(SECOND)], "reset")]:
            self.assertEqual(self.steps(start(), line("dial"), step(), *lines)[-1], result)
        self.assertEqual(self.bodies(start(), connect, data, close, line("echo"), step())[:2],
                         [{"type": "pong", "term": 3, "base64": "cG9uZw=="}, {"type": "close"}])

    def test_a_call_keeps_types_ignores_duplicates_and_times_out(self):
        call = [start(), line("call"), step()]
        request = {"src": "n2", "body": self.bodies(*call)[0]}
        reply = {"src": "n2", "body": self.bodies(start(), request, step())[0]}
        self.assertEqual(self.steps(*call, reply, reply, step())[-1], "true int")
        self.assertEqual(self.steps(*call, step(SECOND))[-1], "false <nil>")


class Guide(Case):
    def setUp(self):
        super().setUp()
        shutil.copytree(SOURCES, self.folder, dirs_exist_ok=True)

    def test_the_sdk_is_an_ordinary_module(self):
        if not shutil.which("go"):
            self.skipTest("go is not on PATH")
        commands = [text for text in BUILD.with_name("README.md").read_text().splitlines() if text.startswith("    go")]
        script = "\n".join(['. "$0"; export GOCACHE=${GOCACHE:-$(go_cache)}', *commands])
        self.environment.update(SDK=str(BUILD.parent), GOPROXY="off", GOFLAGS="-trimpath", CGO_ENABLED="0")
        subprocess.run(["bash", "-ec", script, ROOT / "scripts/setup.sh"], cwd=self.folder / "plain",
                       env=self.environment, check=True)
        flags = "sim --seed 1 --time-limit 3 --rate 60 --faults none --no-shrink --bin plain/my-host"
        self.squall(0, f"{flags} --nodes 1")
        self.squall(1, f"{flags} --nodes 3")
        # The replace directive must not conflict with the module that build-go provides.
        build("-o", self.folder / "host", self.folder / "probe")

    def test_a_limit_of_the_runtime_is_unknown_and_a_panic_is_invalid(self):
        build("-o", self.folder / "host", self.folder / "limits")
        flags = "sim --seed 1 --nodes 3 --time-limit 3 --rate 60 --faults none --no-shrink --bin ./host --"
        for limit in "lock", "channel", "stack":
            self.assertIn("its SDK cannot simulate", self.squall(2, flags, limit))
        self.assertIn("a real defect", self.squall(1, flags, "panic"))

    def test_a_race_is_found_shrunk_and_replayed(self):
        guide = (ROOT / "docs/guides/simulate.md").read_text()
        (self.folder / "main.go").write_text(guide.split("```go\n")[1].split("```")[0])
        build("-o", self.folder / "host", self.folder)
        self.assertEqual((self.folder / "go.mod").read_text(), (SOURCES / "go.mod").read_text())

        flags = "sim --seed 1 --nodes 3 --time-limit 6 --rate 10 --bin ./host"
        self.squall(0, f"{flags} --faults stall,partition,power --seeds 3")
        self.squall(1, f"{flags} --faults stall,partition --seeds 300 --jobs 1 --no-shrink -- race")
        self.assert_replays_alone([self.folder / "host", "race"], 2)
        self.squall(1, "shrink runs/latest --runs 12")
        failed = self.checks("invalid", "shrunk/")
        self.assertIn("election-safety", failed)
        self.assertLess(len(self.read("shrunk/history.jsonl")), len(self.read("history.jsonl")))
        (self.folder / "plan.json").write_text(self.read("shrunk/plan.json"))
        self.squall(1, "sim --plan plan.json --no-shrink")
        self.assertEqual(self.checks("invalid"), failed)


class Build(Case):
    def write(self, name, text):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def test_other_toolchains_are_refused_by_an_installed_copy(self):
        installed = shutil.copytree(BUILD.parent, self.folder / "share/squall/hosts/sdk/go")
        settings = json.dumps({"GOROOT": str(self.folder), "GOPATH": "", "GOMOD": ""})
        for version, problem in [("1.25.3", r"needs Go 1\.26 or 1\.27, but .* is Go 1\.25"),
                                 ("1.28rc1", r"is Go 1\.28"), ("1.26.0", r"runtime2\.go has 0 matches"),
                                 ("1.27.0", r"runtime2\.go has 0 matches")]:
            self.write("go", f"#!/bin/sh\n[ $1 = version ] && echo go{version} || echo '{settings}'\n").chmod(0o755)
            done = try_build("-o", self.folder / "host", SOURCES / "probe", command=installed / BUILD.name,
                             SQUALL_GO="", GOTOOLCHAIN="local", PATH=str(self.folder))
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stderr, rf"(?s){problem}.*SQUALL_GO")

    def test_each_edit_of_the_overlay_is_verified(self) -> None:
        sys.path.insert(0, str(BUILD.parent))
        overlay = importlib.import_module("go_overlay")
        go = os.environ.get("SQUALL_GO") or shutil.which("go") or self.skipTest("go is not on PATH")
        settings = json.loads(subprocess.check_output([go, "env", "-json", "GOROOT", "GOVERSION"]))
        version = tuple(map(int, re.findall(r"\d+", settings["GOVERSION"])[:2]))
        if version not in overlay.SUPPORTED:
            self.skipTest(f"{go} is {settings['GOVERSION']}")
        goroot = Path(settings["GOROOT"])
        originals = {path.relative_to(goroot): path.read_text() for path in overlay.generate(goroot, version)
                     if path.exists()}
        for name, text in originals.items():
            self.write(name, text)
        overlay.generate(self.folder, version)
        table, select = Path("src/internal/runtime/maps/table.go"), Path("src/runtime/select.go")
        for name, added in (table, "newHash(key, m.seed)"), (table, "typ.Hasher(key, 0)"), (select, "cheaprandn(2)"):
            self.write(name, originals[name] + added)
            with self.assertRaisesRegex(overlay.Mismatch, r"has \d+ matches"):
                overlay.generate(self.folder, version)
            self.write(name, originals[name])

    def test_a_checkout_is_substituted_and_covered(self):
        self.write("host/go.mod", "module host\ngo 1.19\nrequire a.test/lib v0.0.0\nreplace a.test/lib => ../old\n")
        self.write("host/main.go", 'package main\nimport "a.test/lib"\nfunc main() { lib.Run() }\n')
        for name in ("old", "new one"):
            self.write(f"{name}/go.mod", "module a.test/lib\n")
            self.write(f"{name}/lib.go", f'package lib\nfunc Run() {{ print("{name}") }}\n')
        program, checkout = self.folder / "program", self.folder / "new one"
        for mode in ([], ["--gopath"]):
            build(*mode, f"--replace=a.test/lib={checkout}", "--cover=a.test/...", "-o", program, self.folder / "host")
            counters = Path(tempfile.mkdtemp(dir=self.folder))
            done = subprocess.run(program, env={"GOCOVERDIR": counters}, text=True, capture_output=True, check=True)
            self.assertEqual(done.stderr, "new one")
            self.assertIn(b"a.test/lib/lib.go", next(counters.glob("covmeta.*")).read_bytes())
        self.assertIn("imports no package of a.test/typo",
                      try_build(f"--replace=a.test/typo={checkout}", "-o", program, self.folder / "host").stderr)


if __name__ == "__main__":
    result = unittest.main(argv=[sys.argv[0], sys.argv[2]], exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
