"""Hosts of the lock-step protocol, as a user runs them: hosts_test.py SQUALL CASE"""
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
EXAMPLES = ROOT / "scripts/examples"
STORE = str(Path(__file__).with_name("store_host.py"))
SQUALL = sys.argv[1]


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.environment = {name: value for name, value in os.environ.items() if name != "PYTHONHASHSEED"}

    def squall(self, code, words, *more):
        done = subprocess.run([SQUALL, *words.split(), *map(str, more)], cwd=self.folder, env=self.environment,
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, code, done.stdout[-5000:])
        return done.stdout

    def store(self, code, defect, flags="--faults none"):
        return self.squall(code, f"sim --seed 1 --nodes 1 --time-limit 3 --rate 60 {flags} --bin", sys.executable, "--",
                           STORE, defect)

    def raft(self, code, flags, *arguments):
        return self.squall(code, f"sim --seed 1 {flags} --bin", sys.executable, "--", EXAMPLES / "raft.py", *arguments)

    def read(self, name):
        return (self.folder / "runs/latest" / name).read_text()

    def checks(self, verdict, run=""):
        return {check["name"] for check in json.loads(self.read(run + "results.json"))["checks"]
                if check["verdict"] == verdict}

    def assert_replays_alone(self, command, node):
        replayed = subprocess.run(command, input=self.read(f"nodes/{node}/input.jsonl"), text=True, capture_output=True,
                                  check=True).stdout
        self.assertEqual(replayed, self.read(f"nodes/{node}/output.jsonl"))


class Misbehaviour(Case):
    def test_each_kind_names_node_step_and_problem(self):
        for defect, check, words in [("die", "no-crash", "ended with exit code 7"),
                                     ("print", "protocol", "logs belong on standard error): debugging"),
                                     ("raise", "no-crash", "ValueError: no such term")]:
            with self.subTest(defect):
                output = self.store(1, defect, "--faults none --no-shrink")
                self.assertIn("step 20 of n1", output)
                self.assertIn(words, output)
                self.assertIn(check, self.checks("invalid"))
                self.assertIn("the twentieth step", self.read("nodes/1/log"))

    def test_a_limit_of_the_simulator_is_unknown(self) -> None:
        for defect, words in [("hang", "raise --init-timeout"), ("flood", "more than 64 MiB"),
                              ("spin", "a time that had passed"), ("preallocate", "on one disk"),
                              ("killed", "if memory ran out"), ("go-fatal", "(fatal error: squall: no room)"),
                              ("tokio-panic", "cannot simulate")]:
            with self.subTest(defect):
                output = self.store(2, defect)
                self.assertRegex(output, r"limit of the simulator was reached: in step \d+ of n1")
                self.assertIn(words, output)
                self.assertNotIn("violation", output)
        self.store(2, "preallocate", "--faults none --ignore-check protocol")
        self.store(2, "preallocate", "--faults none --seeds 2")

    def test_a_host_that_only_waits_for_input_hangs_in_one_group(self) -> None:
        output = self.store(1, "reads-on", "--faults none --no-shrink --init-timeout 5 --seeds 2 --keep-going")
        self.assertIn("in 1 group", output)
        self.assertIn("a step does not finish", output)

    def test_a_violation_before_a_limit_counts(self) -> None:
        self.squall(1, "sim --seed 1 --nodes 3 --keys 1 --time-limit 3 --faults none --no-shrink --bin", sys.executable,
                    "--", STORE, "preallocate")
        self.assertIn("protocol", self.checks("unknown"))

    def test_a_death_is_shrunk(self):
        self.store(1, "die", "--faults kill --shrink-budget 3s")
        self.assertIn("no-crash", self.checks("invalid", "shrunk/"))

    def test_programs_that_are_no_hosts(self):
        self.assertIn("no executable program", self.squall(64, "sim --seed 1 --bin ./missing"))
        self.assertIn("ended with exit code 1", self.squall(3, "sim --seed 1 --bin false"))
        self.assertIn("responded to hello with", self.squall(3, "sim --seed 1 --bin cat"))

    def test_flags_beyond_the_offer(self):
        self.assertIn("syncs", self.store(64, "none", "--set sync=false"))
        self.assertIn("only lin-kv", self.store(64, "none", "-w set"))
        self.assertIn("declare the fault member", self.store(64, "none", "--faults member"))
        self.assertIn("use squall sim", self.squall(64, "run --seed 1 --system host --bin cat"))


class Determinism(Case):
    def test_a_difference_is_shown_with_both_lines(self):
        for defect, flags in [("unseeded", ""), ("hash-order", "--seeds 5"), ("leak", "--seeds 101 --jobs 1")]:
            with self.subTest(defect):
                output = self.store(2, defect, f"--faults none {flags}")
                self.assertRegex(output, r"differs at line \d+ in step \d+ of n1")
                self.assertRegex(output, r'first: \{"src":"n1".*"note".*\n.*again: \{"src":"n1".*"note"')
                self.assertEqual(self.checks("unknown"), {"determinism"})

    def test_the_generator_and_clock_of_the_library_repeat(self):
        self.store(0, "none")
        self.assertIn("determinism", self.checks("valid"))
        self.assertEqual(json.loads(self.read("results.json"))["basis"]["replicas_compared_by"], "none")

    def test_a_violation_counts_without_a_replay(self):
        # The store does not replicate, so three nodes always fail.
        output = self.squall(1, "sim --seed 1 --nodes 3 --time-limit 3 --faults none --seeds 2 --bin", sys.executable,
                             "--", STORE, "unseeded")
        self.assertIn("not shrunk", output)


class Store(Case):
    def test_only_power_loss_detects_a_missing_sync(self):
        self.store(0, "none", "--faults power,kill --seeds 10 --strict-names")
        self.store(0, "none", "--faults kill --seeds 10 --set syncs=false")
        self.store(1, "none", "--faults power --seeds 10 --set syncs=false --no-shrink")
        self.assertEqual(self.checks("invalid"), {"linearizable"})

    def test_a_node_that_takes_no_writes_after_healing(self):
        self.store(1, "read-only", "--faults kill --no-shrink")
        self.assertEqual(self.checks("invalid"), {"convergence"})

    def test_waiting_for_operations_does_not_hide_a_slow_recovery(self):
        flags = "--faults kill --min-ok 300 --no-shrink"
        self.assertIn("--min-ok 300 extended the run", self.store(0, "none", flags))
        self.assertIn("exceeds the recovery bound", self.store(2, "slow-recovery", flags))
        self.assertIn("progress", self.checks("unknown"))

    def test_the_host_of_the_guide(self):
        source = (ROOT / "docs/guides/simulate.md").read_text().split("```python\n")[1].split("```")[0]
        (self.folder / "host.py").write_text(source)
        self.environment["PYTHONPATH"] = str(ROOT / "hosts/sdk/python")
        self.squall(0, "sim --seed 1 --nodes 1 --time-limit 10 --bin", sys.executable, "--", "host.py")
        self.squall(1, "sim --seed 1 --nodes 3 --time-limit 3 --no-shrink --bin", sys.executable, "--", "host.py")


class Models(Case):
    def setUp(self) -> None:
        super().setUp()
        (self.folder / "own").mkdir()
        self.model = self.folder / "own/model.py"
        self.model.write_text((ROOT / "tests/harness/cli/register_model.py").read_text())

    def cache(self, code: int, arguments: str, flags: str = "") -> str:
        return self.squall(code, f"sim --seed 1 --nodes 1 --time-limit 2 --rate 30 --keys 1 --faults none {flags}",
                           "--model-program", f"{sys.executable} -S own/model.py {arguments}",
                           "--bin", sys.executable, "--", STORE, "evicts")

    def check_with_suggested_model(self, code: int) -> None:
        flag = self.squall(64, "check runs/latest").split("if you trust it, add ")[1].splitlines()[0]
        self.squall(code, "check runs/latest", *shlex.split(flag))

    def test_the_model_decides_in_the_run_and_afterwards(self) -> None:
        self.assertRegex(self.cache(0, "cache", "--write-once-rate 5"), r"(?s)model +the program.*model.py\s+cache")
        self.check_with_suggested_model(0)
        self.squall(1, "check runs/latest --model register")
        self.squall(0, "report runs/latest --bundle --out b.tar.gz")
        subprocess.run(["tar", "-xf", "b.tar.gz"], cwd=self.folder, check=True)
        self.assertRegex((self.folder / "squall-bundle/replay").read_text(), "model program.* system/.*model.py cache")
        self.model.unlink()
        self.assertIn("--model-program replaces it", self.squall(64, "sim --plan runs/latest/plan.json"))
        self.assertIn("system/", self.squall(64, "check squall-bundle"))

    def test_a_rejected_history(self) -> None:
        self.assertRegex(self.cache(1, "", "--no-shrink"), "satisfies the model .* model.py")
        self.check_with_suggested_model(1)

    def test_a_broken_model_gives_no_verdict(self) -> None:
        self.assertIn("leave out one", self.cache(64, "", "--consistency-model sequential"))
        self.model.write_text("""input(); print('{"state": 0}')""")
        self.assertIn("the model program exited", self.cache(3, ""))

    def test_a_suite_finds_the_model_beside_its_file(self) -> None:
        (self.folder / "own/s.toml").write_text(
            '[suite]\nname = "s"\nseed = 1\n[[matrix]]\nprofiles = "none"\nseeds = 1\ntime_limit = 2\n'
            f'model_program = ["{sys.executable}", "model.py"]\n')
        self.squall(0, "suite own/s.toml --budget 5m --out good")
        self.model.write_text("print('hello')")
        self.assertRegex(self.squall(64, "suite own/s.toml --out bad"), r"s.toml:8:.*the model program")


class ExampleRaft(Case):
    def test_the_search_passes_and_names_missing_pairs(self):
        self.assertIn("pairs of features did not occur", self.raft(0, "--search --seeds 8 --sweep-summary s.json"))
        self.assertIn("snapshots+kill", json.loads((self.folder / "s.json").read_text())["missing_pairs"])

    def test_the_swarm_passes(self):
        self.assertIn("; 0 unknown", self.raft(0, "--swarm --seeds 8"))

    def test_a_forgotten_term_is_shrunk_and_drawn(self):
        output = self.raft(1, "--nodes 3 --faults kill --time-limit 4 --rate 20 --shrink-budget 20s", "--forget-term")
        self.assertIn("durable-hard-state", self.checks("invalid", "shrunk/"), output)
        self.assertIn("candidate", self.read("shrunk/report.svg"))
        self.assert_replays_alone([sys.executable, EXAMPLES / "raft.py", "--forget-term"], 2)
        history = self.read("history.jsonl")
        self.squall(1, "sim --plan runs/latest/plan.json --no-shrink")
        self.assertEqual(self.read("history.jsonl"), history)
        self.squall(0, "sim --plan runs/latest/plan.json --bin", sys.executable, "--", EXAMPLES / "raft.py")

    def test_heavy_traffic_ends_a_run_only_after_a_violation(self):
        def replay(code, **changes):
            (self.folder / "p.json").write_text(json.dumps({**plan, "heavy_traffic_bytes": 1, **changes}))
            return "ended early because of heavy traffic" in self.squall(code, "sim --plan p.json --no-shrink")

        self.raft(1, "--nodes 3 --faults kill --interval 1 --time-limit 6 --rate 20 --no-shrink", "--forget-term")
        plan, history, failed = json.loads(self.read("plan.json")), self.read("history.jsonl"), self.checks("invalid")
        self.assertTrue(replay(1))
        self.assertLess(len(self.read("history.jsonl")), len(history))
        self.assertLessEqual(self.checks("invalid"), failed)
        self.assertIn("determinism", self.checks("valid"))
        host = " ".join(plan["program"])
        self.squall(1, "compare --tier sim --plan p.json --shrink-budget 1s --out c", "--patch-cmd", host,
                    "--base-cmd", host.removesuffix(" --forget-term"))
        self.assertEqual(next(self.folder.glob("c/failures/*/history.jsonl")).read_text(), history)
        self.assertFalse(replay(1, heavy_traffic_bytes=10**9))
        self.assertEqual(self.read("history.jsonl"), history)
        self.assertFalse(replay(0, ignored_checks=sorted(failed)))
        self.assertFalse(replay(0, program=plan["program"][:-1]))

    def test_a_run_is_the_same_in_a_sweep(self):
        """A sweep sends steps together, and a single run one at a time."""
        counts = [re.search(r"(\d+) ok(,| operations)", self.raft(0, f"--swarm {flags}"))[1]
                  for flags in ("--seeds 1 --for 10m", "")]
        self.assertEqual(*counts)


class Campaigns(Case):
    def test_compare(self):
        sides = ["--base-cmd", f"{sys.executable} {STORE} none", "--patch-cmd", f"{sys.executable} {STORE} none"]
        flags = "compare --seed 1 --tier sim --nodes 1 --faults power --time-limit 3 --shrink-budget 3s"
        self.squall(1, f"{flags} --patch-set syncs=false --out bad", *sides)
        failure = json.loads((self.folder / "bad/compare.json").read_text())["failures"][0]
        self.assertEqual((failure["side"], failure["check"]), ("patch", "linearizable"))
        self.assertNotEqual(failure["base_on_shrunk"], "fails, too")
        self.assertEqual(subprocess.run(failure["replay"], shell=True, cwd=self.folder, capture_output=True,
                                        check=False).returncode, 1)
        plan = f"bad/{failure['directory']}/plan.json"
        self.squall(2, f"compare --seed 1 --tier sim --set syncs=true --plan {plan} --out same", *sides)
        self.assertEqual(json.loads((self.folder / "same/compare.json").read_text())["failures"], [])

    def test_compare_does_not_pass_a_host_that_cannot_repeat(self):
        self.store(0, "none")
        output = self.squall(2, "compare --seed 1 --tier sim --plan runs/latest/plan.json", "--base-cmd",
                             f"{sys.executable} {STORE} none", "--patch-cmd", f"{sys.executable} {STORE} unseeded")
        self.assertIn("the host of the patch is not deterministic", output)

    def test_compare_neither_passes_nor_fails_an_unchecked_run(self) -> None:
        flags = "compare --seed 1 --tier sim --nodes 1 --faults none --time-limit 1 --rate 60 --max-pairs 1"
        for defect, *more in ["preallocate"], ["evicts", "--model-program", """sed -u 'c{"state":0}'"""]:
            output = self.squall(2, f"{flags} --out {defect}", "--base-cmd", f"{sys.executable} {STORE} none",
                                 "--patch-cmd", f"{sys.executable} {STORE} {defect}", *more)
            self.assertIn("a run of the patch could not be checked", output)
            self.assertEqual(json.loads((self.folder / defect / "compare.json").read_text())["failures"], [])

    def test_searches_keep_the_cluster_size(self):
        """The store is correct only as a single node."""
        store = f"{sys.executable} {STORE} none"
        self.squall(0, "sim --search --seed 1 --seeds 12 --nodes 1 --bin", sys.executable, "--", STORE, "none")
        for flag in ("--search", ""):
            self.squall(2, f"compare --seed 1 --tier sim --nodes 1 --max-pairs 3 --out c{flag} {flag}",
                        "--base-cmd", store, "--patch-cmd", store)
            found = (self.folder / f"c{flag}/compare.json").read_text()
            self.assertEqual((json.loads(found)["failures"], "guided search" in found), ([], bool(flag)))
        self.assertIn("only to a host", self.squall(64, "compare --seed 1 --search --base-cmd cat --patch-cmd cat"))

    def test_runs_end_early_only_if_no_quarantine_can_excuse_them(self):
        for out, flags in ("plain", ""), ("groups", "--keep-going"), ("suite", "--sweep-summary s.json"):
            self.squall(1, f"sim --search --seed 1 --seeds 2 --nodes 3 --no-shrink --out {out} {flags} --bin",
                        sys.executable, "--", STORE, "none")
            plan = json.loads(next((self.folder / out).rglob("plan.json")).read_text())
            self.assertEqual("heavy_traffic_bytes" in plan, out == "plain")

    def test_shrinking_avoids_an_unsupported_single_node(self):
        flags = "sim --seed 1 --nodes 2 --faults none --time-limit 3 --rate 5 --ignore-check linearizable --bin"
        for defect, nodes in ("full", 1), ("needs-peer", 2):
            self.squall(1, flags, sys.executable, "--", STORE, defect)
            self.assertEqual(json.loads(self.read("shrunk/plan.json"))["nodes"], nodes)

    def test_revisions(self):
        def git(*words):
            subprocess.run(["git", "-c", "user.name=Test", "-c", "user.email=test@example.invalid", *words],
                           cwd=self.folder, check=True, capture_output=True)
        git("init")
        for number, defect in enumerate(["none", "none", "read-only", "read-only"]):
            (self.folder / "host").write_text(f"#!/bin/sh\n# {number}\nexec {sys.executable} {STORE} {defect}\n")
            (self.folder / "host").chmod(0o755)
            git("add", "host")
            git("commit", "-m", f"version {number}")
        flags = "--seed 1 --nodes 1 --faults kill --time-limit 3 --bin ./host"
        self.squall(1, f"sim {flags} --no-shrink")
        output = self.squall(0, "bisect HEAD~3 HEAD --plan runs/latest/plan.json --build true")
        self.assertRegex(output, "first bad commit: .*version 2")
        self.squall(1, f"compare --tier sim --base HEAD~3 --patch HEAD --build true --shrink-budget 1s {flags}")

    def test_suite(self):
        program = f'bin = "{sys.executable}"\nhost = true\narguments = ["{STORE}", "none"]'
        (self.folder / "s.toml").write_text(f"""
            [suite]
            name = "s"
            budget = "60s"
            shrink = "2s"
            [program.good]
            {program}
            [program.bad]
            {program}
            set = ["syncs=false"]
            [program.absent]
            system = "libraft"
            optional = true
            [[matrix]]
            tiers = ["sim", "process"]
            systems = ["good", "bad", "absent"]
            profiles = ["power"]
            nodes = [1]
            time_limit = "3s"
            seeds = 5
            [[matrix]]
            tiers = ["sim"]
            systems = ["good"]
            swarm = true
            seeds = 1
            [[matrix]]
            tiers = ["sim"]
            systems = ["good"]
            search = true
            seeds = 1
            """)
        self.environment["SQUALL_BUILD_HOSTS"] = "0"
        self.assertRegex(self.squall(1, "suite s.toml --seed 1 --out night"), r"\n +nodes +[12]\n +faults ")
        cells = json.loads((self.folder / "night/summary.json").read_text())["cells"]
        # The store does not replicate, so the swarm's larger clusters fail.
        self.assertEqual({cell["name"]: cell["verdict"] for cell in cells},
                         {"sim/good/lin-kv/power/n1/default": "valid", "sim/bad/lin-kv/power/n1/default": "invalid",
                          "sim/good/swarm": "invalid", "sim/good/search": "invalid"})


class Shipped(Case):
    def provide(self, name, *flags):
        """Builds the host as scripts/squall does, but runs the program under test."""
        self.environment["SQUALL_BIN_DIR"] = str(Path(SQUALL).parent)
        done = subprocess.run([ROOT / "scripts/squall", "sim", "--system", name, "--swarm", "--seed", "1", "--seeds",
                               "25", *flags], cwd=self.folder, env=self.environment, text=True, capture_output=True,
                              check=False)
        if re.search("could not install|no sudo|found no supported", done.stderr):
            self.skipTest(done.stderr)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("; 0 unknown", done.stdout)
        self.environment["SQUALL_BUILD_HOSTS"] = "0"
        self.assertIn(f"{name}/build ", self.squall(64, f"sim --seed 1 --system {name}"))
        self.environment["PATH"] += f":{ROOT}/build/hosts"

    def settings_of_old_plan(self, known: str) -> dict[str, object]:
        """Replays the start of the latest plan with only the settings that 0.2 had, and returns those of a node."""
        plan = json.loads(self.read("plan.json"))
        plan |= {"host_settings": {name: plan["host_settings"][name] for name in known.split()},
                 "faults": [], "fault_classes": [], "heal_quorum_only": False, "time_limit_ms": 3000}
        (self.folder / "old.json").write_text(json.dumps(plan))
        self.assertNotIn("lacks settings", self.squall(0, "sim --plan old.json"))
        return json.loads(self.read("nodes/1/input.jsonl").splitlines()[1])["body"]["settings"]


class EtcdRaft(Shipped):
    def test_snapshots_members_and_lease_reads(self):
        """With Debian's version. etcd_test.py covers the others."""
        built = subprocess.run(["bash", "-c", '. "$0"; build_host etcd-raft', ROOT / "scripts/setup.sh"], text=True,
                               capture_output=True, check=False)
        if re.search("could not install|no sudo", built.stderr):
            self.skipTest(built.stderr)
        self.assertEqual(built.returncode, 0, built.stderr)
        self.environment["PATH"] += f":{ROOT}/build/hosts"
        host = "sim --seed 1 --bin etcd-raft-host"
        self.assertIn("; 0 unknown", self.squall(0, f"{host} --swarm --seeds 25 --set workarounds=true"))
        subprocess.run(["bash", "-c", '. "$0"; GOCACHE=${GOCACHE:-$(go_cache)} go test -trimpath -vet=off .',
                        ROOT / "scripts/setup.sh"], cwd=ROOT / "hosts/sdk/go/squallhost", check=True)
        self.squall(0, f"{host} --faults member,transfer,kill --rate 50 --snapshot-interval 20")
        faults = json.loads(self.read("results.json"))["faults"]
        self.assertGreater(faults["member"]["effect"]["members_changed"], 0)
        self.assertGreater(faults["transfer"]["effect"]["leaders_changed"], 0)
        self.assertTrue(any('"installed":true' in self.read(f"nodes/{node}/output.jsonl") for node in range(1, 6)))
        self.assert_replays_alone([ROOT / "build/hosts/etcd-raft-host"], 2)
        self.assertIn('"workarounds":true', self.read("nodes/1/input.jsonl"))
        old = self.settings_of_old_plan("pre_vote check_quorum max_inflight max_size_per_msg max_uncommitted_size "
                                        "compaction_margin read_only verbose")
        self.assertEqual({name for name in old if name.startswith(("fix_", "workarounds")) and old[name] is True},
                         {"fix_removed_leader", "fix_window", "fix_new_member", "fix_change_commit"})
        self.assertEqual((old["stale_messages"], old["obsolete_workarounds"]), (False, True))
        self.squall(1, f"{host} --nodes 3 --faults partition,pause --interval 1 --rate 60 "
                       "--keys 1 --time-limit 10 --seeds 100 --set read_only=lease --no-shrink")
        self.assertEqual(self.checks("invalid"), {"linearizable"})
        library = json.loads(self.read("results.json"))["system"]["library"]
        self.assert_edits_are_detected()
        # Debian 13 has version 3.5, which leaves a joint configuration only once.
        self.assert_defects_return_without_their_workarounds({"fix_auto_leave"} if " 3.5." in library else set())

    def assert_defects_return_without_their_workarounds(self, fixed):
        for switch, flags, check in [
                ("fix_auto_leave", "--nodes 3 --faults member --set joint=implicit --set async_sync=true", "no-crash"),
                ("fix_window", "--nodes 3 --faults message,packet --set max_inflight=1", "no-crash"),
                ("fix_single_voter", "--nodes 1 --faults disk --set apply_early=true", "applied-hash")]:
            with self.subTest(switch):
                run = f"--bin etcd-raft-host --time-limit 4 --interval 0.5 --rate 200 --no-shrink --jobs 1 {flags}"
                self.squall(0 if switch in fixed else 1, f"sim {run} --seed 1 --seeds 30 --set {switch}=false")
                if switch in fixed:
                    continue
                self.assertIn(check, self.checks("invalid"))
                self.squall(0, f"sim {run} --seed {json.loads(self.read('plan.json'))['seed']}")

    def edited(self, code, edit, flags):
        """Runs the host with a sed script on its output."""
        return self.squall(code, f"sim --seed 1 --no-shrink --jobs 1 {flags} --bin sh -- -c",
                           'etcd-raft-host | stdbuf -oL sed -E "$0"', edit)

    def assert_edits_are_detected(self):
        small = "--nodes 3 --time-limit 4 --rate 30 --interval 1 --faults"
        silent = '/"in_reply_to":5[,}]/d'
        untraced = r'1{s/"traces":[^]]*\],//;s/"member","transfer",//;s/,"procedures":true//}'
        self.edited(0, silent + ';1s/"responses":true/"responses":false/', f"{small} none")
        late_traces = '/"type":"durable"/{h;d};/"type":"(step_ok|write|commit|append)"/{x;/./p;z;x}'
        self.edited(0, late_traces, f"{small} power")
        for edit, faults, check in [
                (silent, "none", "unanswered"),
                ('/"type":"sync","file":"wal"/d', "power", "durable-acknowledgement"),
                (untraced + ';/MsgVoteResp/s/"granted":true/"granted":false/', "none", "vote-rules"),
                ('1s/"lease"/"other"/g', "none --set read_only=lease", "read-rules")]:
            with self.subTest(check):
                self.edited(1, edit, f"{small} {faults}")
                self.assertIn(check, self.checks("invalid"))
        output = self.edited(0, untraced, "--search --seeds 6 --set workarounds=true")
        states = re.search(r"(\d+) abstract states", output)
        self.assertGreater(int(states[1]), 10)


class Libraft(Shipped):
    def test_bugs_return_without_their_workarounds(self):
        self.provide("libraft")
        snapshots = ("--system libraft --nodes 3 --time-limit 10 --faults disk,partition,packet --interval 1 "
                     "--snapshot-interval 10 --set trailing=1 --no-shrink")
        self.squall(0, f"sim {snapshots} --seed 1")
        self.assertIn('"fix_ahead":true', self.read("nodes/1/input.jsonl"))
        old = self.settings_of_old_plan("pre_vote trailing fix_own_term fix_acks fix_stored fix_no_leader "
                                        "fix_backtrack")
        self.assertEqual({name for name in old if name.startswith("fix_") and not old[name]},
                         {"fix_ahead", "fix_first", "fix_pre_vote", "fix_timeout"} & set(old))
        # Only libraft 0.22 has this setting.
        if "fix_vote" in self.read("plan.json"):
            for setting, seed, check in (("fix_install", 3, "no-crash"), ("fix_commit", 114, "applied-hash"),
                                         ("fix_vote", 1, "durable-hard-state")):
                self.squall(0, f"sim {snapshots} --seed {seed}")
                self.squall(1, f"sim {snapshots} --seed {seed} --seeds 300 --set {setting}=false")
                self.assertIn(check, self.checks("invalid"))
        else:
            self.squall(1, "sim --seed 1 --system libraft --swarm --seeds 300 --set fix_own_term=false --no-shrink")
            self.assertIn("commit-certificate", self.checks("invalid"))
            deaf = ("sim --system libraft --nodes 3 --heal quorum --faults power --time-limit 2 --interval 0.5 "
                    "--rate 30 --seed 406 --no-shrink")
            self.squall(2, deaf)  # The cluster is without power for most of the run, so it lacks coverage.
            self.assertIn("progress", self.checks("valid"))
            self.squall(1, f"{deaf} --set fix_timeout=false")
            self.assertIn("progress", self.checks("invalid"))
        self.assert_replays_alone([ROOT / "build/hosts/libraft-host"], 1)

    def test_other_versions_are_refused(self):
        numbered = "#define RAFT_VERSION_NUMBER 1801\n#define RAFT_VERSION_MAJOR 0\n#define RAFT_VERSION_MINOR 18\n"
        for header in (numbered, "struct raft { struct raft_log* log; };\n"):
            (self.folder / "raft.h").write_text(header)
            done = subprocess.run([ROOT / "hosts/libraft/build", self.folder / "host"], text=True, check=False,
                                  env={**self.environment, "CFLAGS": f"-I{self.folder}"}, capture_output=True)
            self.assertEqual(done.returncode, 3, done.stderr)
            self.assertIn("install libraft-dev 0.15 (Debian 12) or 0.22", done.stderr)

    def test_its_library_is_also_valid_cpp(self):
        subprocess.run(["g++", "-std=c++17", "-Wall", "-Wextra", "-Werror", "-fsyntax-only", "-x", "c++",
                        ROOT / "hosts/sdk/c/squall_host.h"], check=True)


class PySyncObj(Case):
    def test_kills_lose_a_write_and_pauses_do_not(self):
        if subprocess.run(["/usr/bin/python3", "-c", "import pysyncobj"], capture_output=True, check=False).returncode:
            self.skipTest("python3-pysyncobj is not installed")
        flags = f"sim --seed 1 --bin {ROOT}/hosts/pysyncobj/pysyncobj_host.py --nodes 3 --rate 20 --no-shrink"
        self.squall(0, f"{flags} --faults pause --ignore-check commit-own-term")
        output = self.squall(1, f"{flags} --faults kill --time-limit 15 --seeds 40")
        self.assertIn("persistent-vote", output)
        self.assertRegex(output, r"(?s)sent by .*syncobj.py:\d+ in ")
        (self.folder / "off.toml").write_text("decode = false\n")
        self.squall(1, f"{flags} --faults kill --seeds 40 --message-mapping off.toml")
        self.assertIn("linearizable", self.checks("invalid"))


if __name__ == "__main__":
    result = unittest.main(argv=[sys.argv[0], sys.argv[2]], exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
