"""Options on their way through whole commands: commands_test.py SQUALL"""
import json
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
EXAMPLES = HERE.parents[2] / "scripts/examples"
SQUALL = sys.argv.pop(1)
HEAD = "[suite]\nname = 'a'\nbudget = '5m'\nseed = 1\nshrink = 0\nfailures_per_cell = 1\n"
TRUNCATING_STORE = f"""#!{sys.executable}
import sys
sys.path.insert(0, {str(EXAMPLES)!r})
import maelstrom
execute = maelstrom.execute
maelstrom.execute = lambda values, op: execute(values, [part[:4096] if isinstance(part, str) else part for part in op])
import store
"""


class Commands(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def squall(self, code, words, *more):
        done = subprocess.run([SQUALL, *shlex.split(words), *more], cwd=self.folder, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def suite(self, code, program, matrix):
        (self.folder / "s.toml").write_text(f"{HEAD}[program.p]\n{program}\n[[matrix]]\nsystems = 'p'\n{matrix}\n")
        return self.squall(code, "suite s.toml")

    def test_strict_names_reach_a_host(self):
        for code, syncs, strict in ((1, "false", "true"), (0, "true", "true"), (0, "false", "false")):
            output = self.suite(code, f"bin = '{HERE}/host.py'\nhost = true\nset = 'names={syncs}'\nlatency_ms = 5",
                                f"nodes = 1\nprofiles = 'power'\nseeds = 6\ntime_limit = 5\nrate = 40\n"
                                f"strict_names = {strict}")
            self.assertRegex(output, r"s.toml:11:14: program.p.latency_ms: is ignored for the system host")

    def test_ignored_checks_leave_the_verdict_and_hide_no_other(self):
        run = "sim --bug stale-read --faults partition --time-limit 10 --seed 1 --no-shrink"
        self.squall(1, f"{run} --out all")
        checks = json.loads((self.folder / "all/results.json").read_text())["checks"]
        first, *rest = [check["name"] for check in checks if check["verdict"] == "invalid"]
        flags = f"--ignore-check {first} --ignore-check {','.join(rest)},vote-once"

        self.assertRegex(self.squall(1, f"{run} --ignore-check {first}"), f"reproduce .* --ignore-check {first}")
        for command in (f"{run} --out none", f"{run} --for 1m --seeds 1", "sim --plan all/plan.json", "check all",
                        "report all"):
            self.assertRegex(self.squall(0, f"{command} {flags}"), rf"ignored: {first} \(violated\), .*vote-once\n")
        self.assertNotIn(f"x  {first}", self.squall(0, f"triage all {flags}"))
        self.squall(1, "report all")
        self.squall(0, "check none")
        self.assertRegex(self.squall(0, "traces none"), "vote-once +ignored")
        self.assertIn("nothing to shrink", self.squall(2, f"shrink all {flags}"))
        self.assertRegex(self.squall(0, f"traces all {flags}"), "vote-once +ignored")
        for command in ("sim", "check all", "traces all", "shrink all", "zoo", "report all", "triage all", "explore"):
            self.assertIn('did you mean "vote-once"', self.squall(64, f"{command} --ignore-check vote-onse"))

    def test_explore_is_not_valid_after_an_ignored_violation(self):
        explore = "explore --disks instant --events 2 --crashes 0 --reads 0 --proposals 0"
        all_broken = "leader-completeness,assertion,commit-certificate"
        self.squall(1, f"{explore} --bug no-uptodate --ignore-check leader-completeness")
        self.assertIn("; ignored: vote-once\n", self.squall(0, "explore --events 1 --ignore-check vote-once"))
        self.assertIn("ignored: leader-completeness (violated)",
                      self.squall(2, f"{explore} --bug no-uptodate --ignore-check {all_broken}"))

    def test_traces_of_a_run_keep_the_conventions_of_its_system(self):
        self.squall(0, "sim --faults member --nodes 3 --time-limit 5 --seed 1 --out run")
        self.squall(0, "traces run")
        for trace in self.folder.glob("run/nodes/*/trace/*.jsonl"):
            before, event, after = trace.read_text().partition('"configuration"')
            trace.write_text(before + event + after.replace('"match":{"', '"match":{"4":0,"'))
        self.assertRegex(self.squall(1, "traces run"), "membership +invalid")
        (self.folder / "run/plan.json").write_text("{")
        self.assertIn("cannot use the plan", self.squall(0, "traces run"))

    def test_a_message_rule_ends_a_real_run_unless_it_is_ignored(self):
        run = "run --bug no-prevote --faults none --nodes 3 --rate 40 --seed 1 --until-violation"
        self.assertRegex(self.squall(1, f"{run} --time-limit 200"), "INVALID: participation: .*ended by a violation")
        self.assertIn("ignored: participation (violated)",
                      self.squall(0, f"{run} --time-limit 2 --min-ok 50 --ignore-check participation"))

    def test_a_suite_measures_elections(self):
        # The store does not replicate, so it fails over at once, and its run fails and is kept.
        output = self.suite(1, f"bin = '{EXAMPLES}/store.py'", "tiers = 'process'\nnodes = 3\nprofiles = 'pause'")
        self.assertNotIn("the measurement failed", output)
        measured = float(re.search(r"failover took at most (\S+) s", output)[1])
        plan = next(self.folder.glob("runs/suite-*/**/run/plan.json")).read_text()
        self.assertEqual(float(re.search(r'"election_max_ms": *([\d.]+)', plan)[1]), round(1000 * measured))

    def test_a_failed_calibration_names_its_reason_and_the_remedy(self):
        for program, reason in (("/bin/false", "the program could not be run"),
                                (EXAMPLES / "store.py", 'no failover happened in .* of "pause n')):
            command = [SQUALL, "run", "--seed", "1", "--nodes", "1", "--faults", "pause", "--bin", program]
            with subprocess.Popen(command, cwd=self.folder, text=True, stdout=subprocess.DEVNULL,
                                  stderr=subprocess.PIPE) as run:
                warning = next((line for line in run.stderr if "the measurement failed" in line), "")
                run.terminate()
                run.communicate()
            self.assertRegex(warning, f"warning: .* because {reason}.*; set --election-timeout")

    def test_the_printed_command_gives_the_same_plan(self):
        output = self.squall(1, "run --swarm --seed 1 --nodes n1,n2,n3 --time-limit 1 --faults none --keys 1 --out a",
                             "--bin", EXAMPLES / "store.py")
        self.squall(1, "run --out b " + re.search(r"reproduce .* run (--swarm .*)", output)[1])
        self.assertEqual((self.folder / "a/plan.json").read_text(), (self.folder / "b/plan.json").read_text())

    def test_a_search_keeps_only_its_failure_and_prints_a_replay(self):
        search = (f"run --search --seed 1 --seeds 2 --jobs 2 --bin {EXAMPLES}/store.py --faults none --keys 1 "
                  "--time-limit 1 --rate 400 --min-ok 200 --no-shrink --sweep-summary s.json")
        self.assertIn("VALID: 2 runs", self.squall(0, f"{search} --nodes 1 --out a"))
        self.assertEqual([path.name for path in self.folder.iterdir()], ["s.json"])

        output = self.squall(1, f"{search} --nodes 3 --out a")
        self.assertEqual(list(self.folder.glob("**/plan.json")), [self.folder / "a/plan.json"])
        self.assertEqual(json.loads((self.folder / "s.json").read_text())["verdict"], "invalid")
        self.squall(1, re.search(r"reproduce .* (run --plan .* --until-failure)", output)[1])

    def test_large_values_expose_a_store_that_truncates_them(self):
        program = self.folder / "truncating.py"
        program.write_text(TRUNCATING_STORE)
        program.chmod(0o755)
        run = f"run --seed 1 --nodes 1 --faults none --keys 1 --time-limit 1 --rate 400 --min-ok 300 --bin {program}"
        self.squall(0, f"{run} --value-bytes 4096 --out a")
        self.assertIn("damaged at byte 4096", self.squall(1, f"{run} --value-bytes 100000 --out b"))
        self.assertLess(max(map(len, (self.folder / "b/history.jsonl").read_text().splitlines())), 1000)

    def test_a_budget_ends_the_faults_of_a_long_run_but_skips_no_check(self):
        self.squall(0, "run --seed 1 --seeds 1 --nodes 3 --faults none --time-limit 1h --min-ok 20 --budget 9s --out a")
        results = json.loads((self.folder / "a/1/results.json").read_text())
        self.assertIn("interrupted", results)
        self.assertNotIn("the replicas were not compared", json.dumps(results))

    def test_a_search_ends_if_the_program_cannot_start(self):
        output = self.squall(3, "run --search --for 1h --seed 1 --bin false --faults none --out a")
        self.assertIn("ended at the start", output)

    def test_repeats_count_failures(self):
        plan = {"squall_plan": 1, "seed": 1, "system": "maelstrom", "program": [str(EXAMPLES / "store.py")],
                "workload": "lin-kv", "keys": 1, "time_limit_ms": 1000, "min_ok": 200}
        for nodes, failed in ((1, 0), (3, 2)):
            (self.folder / "p.json").write_text(json.dumps({**plan, "nodes": nodes}))
            output = self.squall(min(failed, 1), f"run --plan p.json --repeat 2 --jobs 2 --out r{nodes}")
            self.assertIn(f"the plan failed in {failed} of 2 runs", output)
            self.assertEqual([path.parent.name for path in self.folder.glob(f"r{nodes}/*/report.html")], ["1"])
        self.squall(64, "run --seed 1 --repeat 2")


if __name__ == "__main__":
    unittest.main()
