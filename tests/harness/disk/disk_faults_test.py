#!/usr/bin/env python3
"""disk_faults_test.py SQUALL CLASS: disk faults through the command line, each with a defect and its correct twin."""
import ctypes.util
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
SQUALL = Path(sys.argv.pop(1)).resolve()
STORE = str(HERE / "disk_store.py")
NO_FUSE = {"SQUALL_FUSE": "off"}
SKIPPED = 77
# Runs its arguments below a seccomp filter that allows everything, and whose listener leaves none for Squall.
BELOW_LISTENER = [sys.executable, "-c", """
import ctypes, os, sys
libc, word = ctypes.CDLL(None), ctypes.c_uint64
return_allow = word(0x7FFF0000 << 32 | 6)
libc.prctl(38, 1, 0, 0, 0)  # PR_SET_NO_NEW_PRIVS
seccomp = 317 if os.uname().machine == "x86_64" else 277
libc.syscall(seccomp, 1, 8, (word * 2)(1, ctypes.addressof(return_allow)))  # SET_MODE_FILTER, NEW_LISTENER
sys.exit(os.spawnv(os.P_WAIT, sys.argv[1], sys.argv[1:]))
""", SQUALL]


def power(at_ms, nodes=(1,), duration_ms=100, **damage):
    return {"name": "power", "at_ms": at_ms, "duration_ms": duration_ms, "detail": "power off",
            "action": {"power_loss": {"nodes": list(nodes), **damage}}}


def rule(at_ms, nodes=(1,), duration_ms=700, **fields):
    return {"name": "disk", "at_ms": at_ms, "duration_ms": duration_ms,
            "action": {"disks": [{"node": node, **fields} for node in nodes]}}


def eventually(condition):
    deadline = time.monotonic() + 60
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.005)
    return condition()


class Runs(unittest.TestCase):
    needs_fuse = True

    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="squall-disk-")))
        self.count = 0
        self.run_directory = self.directory
        self.output = ""
        # The existing directory ends this run once its faults have been accepted.
        if self.needs_fuse and "needs FUSE" in self.squall("run", "--faults", "disk", "--out", "/").stdout:
            self.skipTest(self.output)

    def squall(self, *arguments, env=None, command=(SQUALL,)):
        done = subprocess.run([*command, *arguments], cwd=self.directory, env=os.environ | (env or {}), text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=180, check=False)
        self.output = done.stdout
        return done

    def expect(self, code, arguments, *words, **options):
        self.count += 1
        self.run_directory = self.directory / f"run-{self.count}"
        seed = [] if {"--seed", "--plan"} & set(arguments) else ["--seed", "1"]
        # On a busy machine, restarts can take most of a short run.
        enough = ["--min-ok", "100"] if code == 0 else []
        done = self.squall("run", *seed, *enough, "--out", self.run_directory, *arguments, **options)
        self.assertEqual(done.returncode, code, done.stdout)
        for word in words:
            self.assertIn(word, done.stdout)

    def plan(self, faults, **fields):
        """Returns the flags for a plan whose faults come at fixed times and must all take effect."""
        path = self.directory / "plan.json"
        path.write_text(json.dumps({
            "squall_plan": 1, "seed": 3, "rate": 200, "time_limit_ms": 3000, "audit": True, "write_once_rate": 100,
            "fault_classes": sorted({fault["name"] for fault in faults}),
            "faults": [{"id": i + 1, **fault} for i, fault in enumerate(faults)], **fields}))
        return ["--plan", path]

    def store(self, habit, faults, **fields):
        return self.plan(faults, **{"system": "maelstrom", "workload": "lin-kv", "nodes": 1, "program": [STORE, habit],
                                    **fields})

    @staticmethod
    def drawn(habit, faults, *flags, seconds="5"):
        return ["--bin", STORE, "--nodes", "1", "--faults", faults, "--interval", "1", "--time-limit", seconds,
                "--rate", "400", "--election-timeout", "0.3", "--seed", "3", *flags, "--", habit]

    def effect(self, name):
        return json.loads((self.run_directory / "results.json").read_text())["faults"][name]["effect"]


class Power(Runs):
    def test_the_reports_name_the_lost_bytes_and_the_files_stay(self):
        self.expect(1, self.drawn("sqlite-wal-normal", "power", "--until-violation"), "n1 kv.db-wal: bytes ")
        for report in ("report.md", "history.jsonl"):
            self.assertIn("kv.db-wal", (self.run_directory / report).read_text())
        self.assertTrue((self.run_directory / "nodes/1/data/kv.db").is_file())

    def test_files_that_are_never_synced_are_listed(self):
        slow = [rule(200, sync_delay_ms=1)]
        self.expect(0, self.store("takes-notes", slow, fault_classes=[]), "wrote but never synced: notes\n")
        self.expect(0, self.store("correct", slow, fault_classes=[]))
        self.assertNotIn("never synced", self.output)

    def test_a_total_loss_keeps_nothing_where_chance_would_keep_everything(self):
        for total in False, True:
            self.expect(0, self.store("takes-notes", [power(700)], seed=24, time_limit_ms=1000, total_power_loss=total))
            self.assertEqual(self.effect("power").get("bytes_lost", 0) > 0, total)

    def test_state_outside_the_data_directory_is_not_valid(self):
        self.expect(2, self.drawn("elsewhere", "power"), "no power took effect",
                    "$SQUALL_DATA_DIR")


class HeldSync(Runs):
    def test_a_response_before_the_sync_is_detected(self):
        # An interrupted sync may keep its write, or a later write may hide the loss. So the run has room for many
        # faults, and its few keys are read soon after each.
        self.expect(1, self.drawn("responds-before-sync", "power", "--until-violation", "--keys", "2", seconds="40"))
        # The lost write may be one of the workload or one of the audit. The headline depends on its neighbours.
        self.assertRegex(self.output, "INVALID: (linearizable|durability): ")
        self.assertGreater(self.effect("power")["syncs_interrupted"], 0)

    def test_the_correct_twin_is_valid(self):
        self.expect(0, self.drawn("correct", "power"))
        self.assertGreater(self.effect("power")["syncs_interrupted"], 0)

    def test_a_stored_plan_without_the_field_holds_no_sync(self):
        self.expect(0, self.store("correct", [power(500), power(1200), power(1900)]))
        self.assertNotIn("syncs_interrupted", self.effect("power"))


class Errors(Runs):
    def test_a_node_that_exits_on_errors_is_restarted(self):
        # Each run has one fatal error, because a slow restart could outlast the next fault.
        effects = set()
        for faults in ([rule(300, sync_delay_ms=50), rule(1100, write_error=1)], [rule(1100, sync_error=1)],
                       [rule(300, stuck=True), rule(1100, full=True)]):
            self.expect(0, self.store("correct", [*faults, power(2700)]))
            self.assertIn("after an injected disk error", (self.run_directory / "history.jsonl").read_text())
            effects |= {name for name, amount in self.effect("disk").items() if amount > 0}
        self.assertEqual(len(effects), 5)

    def test_an_ignored_write_error_is_detected(self):
        self.expect(1, self.store("ignores-write-errors", [rule(500, write_error=0.5), power(1500)]))

    def test_a_retried_sync_is_detected(self):
        faults = [rule(300, duration_ms=2000, sync_error=0.9), power(2600)]
        self.expect(1, self.store("retries-syncs", faults, write_once_rate=1000))
        self.assertIn("not written by a failed fsync", (self.run_directory / "report.md").read_text())

    def test_a_segmentation_fault_after_an_error_is_a_finding(self):
        for ending in ("kill -SEGV $$", "exit 139"):
            program = ["/bin/sh", "-c", f"{STORE} correct; {ending}"]
            flags = self.store("", [rule(300, write_error=1)], program=program)
            self.expect(1, [*flags, "--until-violation"], "no-crash")

    def test_an_exit_without_an_error_is_still_a_finding(self):
        program = ["/bin/sh", "-c", f"exec timeout --foreground 2.5 {STORE} correct"]
        flags = self.store("", [rule(100, sync_delay_ms=5)], program=program)
        self.expect(1, [*flags, "--until-violation"], "no-crash")


class Names(Runs):
    def test_a_missing_directory_sync_matters_only_with_strict_names(self):
        self.expect(0, self.drawn("no-directory-sync", "power"))
        self.expect(1, self.drawn("no-directory-sync", "power", "--strict-names", "--until-violation"),
                    "log: creation lost", " --strict-names")
        self.expect(0, self.drawn("correct", "power", "--strict-names"))


class Databases(Runs):
    def test_sqlite_is_valid(self):
        for habit in ("sqlite-wal", "sqlite-journal"):
            self.expect(0, self.drawn(habit, "power"))

    @unittest.skipUnless(ctypes.util.find_library("lmdb"), "liblmdb0 is not installed")
    def test_lmdb_is_valid_unless_it_does_not_sync(self):
        self.expect(0, self.drawn("lmdb", "power"))
        self.expect(1, self.drawn("lmdb-nosync", "power", "--until-violation"), "data.mdb")


class Fallback(Runs):
    needs_fuse = False

    def test_the_default_faults_work_without_fuse(self):
        self.expect(0, ["--seed", "1", "--nodes", "3", "--faults", "power", "--time-limit", "5", "--interval", "1"],
                    "preloaded library", env=NO_FUSE)
        self.squall("run", "--seed", "1", "--time-limit", "1", "--out", "default", env=NO_FUSE)
        self.assertIn("the default faults exclude power and disk", self.output)
        classes = json.loads((self.directory / "default/plan.json").read_text())["fault_classes"]
        self.assertEqual({"kill", "power", "disk"} & set(classes), {"kill"})

    def test_files_that_changed_unseen_make_the_verdict_unknown(self):
        self.expect(2, self.drawn("sqlite-wal", "power"), "did not see every write and sync of kv.db-shm", env=NO_FUSE)


class Capabilities(Runs):
    def one_loss(self, habit):
        return self.store(habit, [power(700)], time_limit_ms=1200)

    def test_invisible_syncs_make_a_correct_store_unknown(self):
        for env in ({}, NO_FUSE):
            self.expect(2, self.one_loss("syncfs"), "SQUALL_SYNCS=visible", command=BELOW_LISTENER, env=env)
            self.assertEqual(self.effect("power")["bytes_lost"], 0)

    def test_invisible_syncs_excuse_no_other_loss(self):
        self.expect(1, self.one_loss("forgets-at-start"), command=BELOW_LISTENER)

    def test_the_user_can_vouch_for_the_syncs(self):
        for code, habit in ((0, "correct"), (1, "syncfs")):
            self.expect(code, self.one_loss(habit), command=BELOW_LISTENER, env={"SQUALL_SYNCS": "visible"})
        self.expect(64, self.one_loss("correct"), "SQUALL_SYNCS", env={"SQUALL_SYNCS": "yes"})

    def test_a_node_that_fails_on_the_mount_point_gets_the_remedy(self):
        program = ["/bin/sh", "-c", f'cd "$SQUALL_DATA_DIR" && touch ../a && ln -f ../a a && exec {STORE} correct']
        self.expect(3, self.store("", [power(700)], program=program), "SQUALL_FUSE=off")


class Usage(Runs):
    def test_impossible_requests_are_refused(self):
        self.expect(64, ["--faults", "corrupt", "--nodes", "2"], "at least 3 nodes")
        self.expect(64, ["--faults", "corrupt,member"], "separate runs")
        self.expect(64, ["--faults", "kill", "--strict-names"], "add power")
        self.expect(64, ["--faults", "power", "--strict-names"], "--strict-names", "FUSE", env=NO_FUSE)
        self.expect(64, ["--faults", "disk"], "SQUALL_FUSE", env={"SQUALL_FUSE": "yes"})
        for flags in (["--faults", "corrupt"], self.plan([power(1, truncations=1)])):
            self.assertEqual(self.squall("sim", *flags).returncode, 64, self.output)

    def test_a_plan_of_the_simulator_runs_on_processes(self):
        self.squall("sim", "--faults", "disk", "--nodes", "3", "--seed", "2", "--time-limit", "8", "--interval", "1",
                    "--heal", "all", "--out", "simulated")
        self.expect(0, ["--plan", "simulated/realised.json"])


class CrashPoints(Runs):
    def crashes(self, defect, *faults):
        # The run lasts until its snapshots are written, however slow the machine is.
        return self.store("compacting-" + defect, faults, time_limit_ms=300, min_ok=150, rate=600, fault_classes=[])

    @staticmethod
    def kill(at_ms, **when):
        return {"name": "kill", "shape": "one", "at_ms": at_ms, "duration_ms": 1, "when": when}

    def test_a_crash_in_the_first_start_shows_a_torn_header(self):
        self.expect(1, self.crashes("header-in-place", self.kill(0, event="start", node=1, skip=1)),
                    "after a crash in its first start", "the header is damaged")
        self.assertNotIn("harness failed", self.output)

    def test_a_service_can_decline_crashes_in_its_first_start(self):
        systems = ROOT / "harness/systems"
        definition = (systems / "raft-node-service.toml").read_text().replace("{folder}", str(systems))
        for setting, crashes in (("", True), ("crash_in_first_start = false\n", False)):
            plan = self.plan([self.kill(0, event="start", node=1, skip=1)], system="service", service_file="s.toml",
                             service=definition.replace("[node]\n", "[node]\n" + setting), network="loopback", nodes=1,
                             time_limit_ms=300, rate=600, audit=False, write_once_rate=0, fault_classes=[],
                             program=[str(SQUALL.parent / "raft-node")])
            self.expect(0, plan, env={"PATH": f"{SQUALL.parent}:{os.environ['PATH']}"})
            self.assertEqual("kill n1, at start" in (self.run_directory / "history.jsonl").read_text(), crashes)

    def test_a_held_write_never_takes_effect(self):
        plan = self.store("compacting-in-place", [self.kill(1, event="write", kind="snapshot")], time_limit_ms=120_000)
        self.expect(1, [*plan, "--until-violation"], "JSONDecodeError")
        self.assertEqual((self.run_directory / "nodes/1/data/snapshot").read_text(), "")

    def test_the_correct_store_survives_every_crash_point(self):
        starts = [self.kill(0, event="start", node=1, skip=skip) for skip in (1, 2, 3)]
        self.expect(0, self.crashes("correct", *starts, self.kill(1, event="rename")))
        self.assertGreaterEqual(self.effect("kill")["nodes_killed"], 3)


class Corruption(Runs):
    def test_raft_node_survives_flipped_bits_on_a_minority(self):
        self.expect(0, self.plan([power(1000, nodes=[3], bit_flips=50)], nodes=3))
        self.assertIn("n3 ended with exit code 3 after its files were corrupted", self.output)

    def test_a_store_that_overlooks_a_truncation_is_detected(self):
        self.expect(1, self.store("correct", [power(1500, truncations=1)]), "cut off")


class Etcd(Runs):
    def test_unsafe_no_fsync_is_detected(self):
        folder = ROOT / "build/peers/etcd-server/usr/bin"
        if not folder.exists():
            self.skipTest("there is no etcd here")
        definition = (ROOT / "harness/systems/etcd.toml").read_text()
        unsafe = definition.replace('"--logger",', '"--unsafe-no-fsync", "--logger",')
        (self.directory / "unsafe.toml").write_text(unsafe)
        flags = ["--system", "./unsafe.toml", "--nodes", "3", "--network", "loopback", "--faults", "power",
                 "--seed", "3", "--rate", "100", "--until-violation"]
        self.expect(1, flags, "member/", env={"PATH": f"{folder}:{os.environ['PATH']}"})


class AsUser(Runs):
    def command_of_user(self):
        """Returns the words that run Squall as an ordinary user who may open /dev/fuse, as on most distributions.

        The user and the device are confined to a mount namespace, which a sleeping process keeps for the test.
        """
        if os.geteuid() != 0 or not shutil.which("fusermount3"):
            self.skipTest("this needs root and fusermount3")
        self.directory.chmod(0o777)
        for name in ("squall", "squall-disk", "raft-node"):
            shutil.copy(SQUALL.parent / name, self.directory)
        (self.directory / "dev").mkdir()
        script = ("mount -t tmpfs none dev && mknod -m 666 dev/fuse c 10 229 && mount --bind dev/fuse /dev/fuse && "
                  "echo ready && exec cat")
        holder = self.enterContext(subprocess.Popen(["unshare", "--mount", "sh", "-c", script], cwd=self.directory,
                                                    stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        if holder.stdout.readline() != b"ready\n":
            self.skipTest("no mount namespace can be made here")
        self.mounts = Path(f"/proc/{holder.pid}/mounts")
        return ["nsenter", f"--mount=/proc/{holder.pid}/ns/mnt", f"--wdns={self.directory}",
                "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", self.directory / "squall"]


class Users(AsUser):
    def test_an_ordinary_user_gets_disk_faults_in_both_ways(self):
        command = self.command_of_user()
        flags = self.plan([rule(500, nodes=[1, 2, 3], stuck=True, duration_ms=200), power(1200, nodes=[1, 2, 3])],
                          nodes=3, power_during_sync=True)
        for way in ("", "fusermount"):
            self.expect(0, flags, "syncs stuck", command=command, env={"SQUALL_FUSE": way})
            self.assertNotIn("fuse.squall", self.mounts.read_text())

    def test_the_clock_of_a_node_with_a_disk_changes_for_an_ordinary_user(self):
        command = self.command_of_user()
        shutil.copy(SQUALL.parent / "libsquall_clock.so", self.directory)
        clock = {"name": "clock", "shape": "strobe", "at_ms": 300, "duration_ms": 800, "draw": 1}
        self.expect(0, self.plan([clock, power(1500)], nodes=1), command=command)
        self.assertGreater(self.effect("clock")["clock_changes"], 0)

    def test_a_refused_mount_point_leads_to_the_fallback_or_to_unknown(self):
        command = self.command_of_user()
        helper = shutil.which("fusermount3")
        shutil.copy(SQUALL.parent / "libsquall_disk.so", self.directory)
        policy = self.directory / "policy"
        policy.write_text(f'#!/bin/sh\ncase "$*" in *{self.directory}/*) echo denied >&2; exit 1;; esac\n'
                          f'exec {self.directory}/dev/fusermount3 "$@"\n')
        policy.chmod(0o755)
        subprocess.run([*command[:3], "sh", "-c", f"cp -p {helper} dev && mount --bind policy {helper}"], check=True)
        options = {"command": command, "env": {"SQUALL_FUSE": "fusermount"}}

        self.squall("run", "--seed", "1", "--out", ".", **options)
        self.assertIn("the default faults exclude power and disk", self.output)
        self.expect(0, self.plan([power(500)], nodes=3, time_limit_ms=1200), "preloaded library", **options)
        self.expect(2, self.plan([rule(200, stuck=True)], nodes=3, time_limit_ms=1200), "capabilities", "(--out)",
                    **options)


class Leftovers(AsUser):
    @staticmethod
    def processes_marked(mark):
        found = {}
        for entry in Path("/proc").glob("[0-9]*"):
            try:
                if mark.encode() in (entry / "environ").read_bytes():
                    found[entry] = (entry / "comm").read_text().strip()
            except OSError:
                continue
        return found

    def kill_at(self, command, way, landmark, delay):
        """Kills Squall after the event appears in its history, and returns the names of its processes then."""
        flags = self.plan([power(200, nodes=[1, 2]), rule(700, nodes=[1, 2, 3], stuck=True, duration_ms=100_000)],
                          nodes=3, power_during_sync=True, time_limit_ms=120_000)
        shutil.rmtree(self.directory / "run", ignore_errors=True)
        mark = f"{self.directory}-mark"
        history = self.directory / "run/history.jsonl"
        with subprocess.Popen([*command, "run", "--out", "run", *flags], cwd=self.directory, stderr=subprocess.DEVNULL,
                              env=os.environ | {"SQUALL_FUSE": way, "SQUALL_TEST_MARK": mark}) as squall:
            reached = eventually(lambda: not landmark or (history.exists() and landmark in history.read_text()))
            time.sleep(delay)
            running = self.processes_marked(mark)
            squall.send_signal(signal.SIGKILL)
        self.assertTrue(reached)
        # A process that is stuck in its exit has no environment any more, so its id is watched too.
        gone = eventually(lambda: not self.processes_marked(mark) and not any(map(self.alive, running)))
        self.assertTrue(gone, running)
        self.assertNotIn("fuse.squall", self.mounts.read_text() + Path("/proc/self/mounts").read_text())
        return list(running.values())

    @staticmethod
    def alive(entry):
        try:
            state = (entry / "stat").read_text().rpartition(") ")[2][0]
            return state != "Z" or len(list((entry / "task").iterdir())) > 1
        except OSError:
            return False

    def test_sigkill_during_the_trial_mount_leaves_nothing(self):
        command = self.command_of_user()
        flags = ["run", "--seed", "1", "--out", "run"]
        with subprocess.Popen([*command, *flags], cwd=self.directory, stderr=subprocess.DEVNULL,
                              env=os.environ | {"SQUALL_FUSE": "fusermount"}) as squall:
            while squall.poll() is None and "fuse.squall" not in self.mounts.read_text():
                pass
            squall.send_signal(signal.SIGKILL)

        self.assertTrue(eventually(lambda: "fuse.squall" not in self.mounts.read_text()))
        self.assertTrue(eventually(lambda: not any(self.directory.glob(".squall-*"))))

    def test_sigkill_leaves_no_mount_and_no_process(self):
        as_user = self.command_of_user()
        ways = [([SQUALL], ""), (as_user, ""), (as_user, "fusermount")]
        landmarks = [("", 0.1), ("phase: main", 0.5), ('"name":"power"', 0.2), ('"name":"disk"', 0.3)]
        draws = random.Random(1)
        for moment in range(150 if os.environ.get("SQUALL_LONG_TESTS") else 12):
            landmark, latest = landmarks[moment % len(landmarks)]
            running = self.kill_at(*ways[moment % len(ways)], landmark, draws.uniform(0, latest))
            if landmark:
                self.assertGreaterEqual(running.count("squall-disk"), 3, running)


class Mutants(unittest.TestCase):
    def test_the_patches_of_measure_disks_apply(self):
        patches = sorted((HERE / "mutants").glob("*.patch"))
        self.assertEqual(len(patches), 3)
        for patch in patches:
            subprocess.run(["git", "apply", "--check", patch], cwd=ROOT, check=True)


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    sys.exit(1 if not result.wasSuccessful() else SKIPPED if len(result.skipped) == result.testsRun else 0)
