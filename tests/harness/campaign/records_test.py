"""Every mode with many runs, on scripted runs: records_test.py SCRIPTED_SQUALL [--print]

records.txt holds the released output, exit codes and files. The letters of a script mean valid, unknown, lacking
coverage, stalled, void (x) and failed; a capital one is interrupted.
"""
import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

SQUALL = Path(sys.argv.pop(1)).resolve()
SMALL = "--seed 1 --nodes 1 --faults none --time-limit 1 --rate 20 --jobs 1"
SUMMARY = "--no-shrink --sweep-summary s.json"
COMMANDS = (f"sim --seeds 6 {SUMMARY} {SMALL}", f"sim --seeds 6 --keep-going {SUMMARY} {SMALL}",
            f"run --seeds 6 {SMALL}", f"run --seeds 6 --keep-going {SMALL}",
            f"run --search --seeds 6 {SUMMARY} {SMALL}", f"run --search --seeds 6 --keep-going {SUMMARY} {SMALL}",
            "run --plan p.json --repeat 6 --jobs 1", "run --plan p.json --repeat 6 --until-failure --jobs 1",
            "suite s.toml --seed 1 --store s.db")
SCRIPTS = ("v", "vc", "cu", "vs", "ssss", "vx", "xxxxxx", "uf", "xf", "vV", "vX", "vF")
SUITE = """[suite]
name = "s"
budget = "10m"
jobs = 1
shrink = "0s"
[[matrix]]
tiers = ["process"]
workloads = ["register"]
profiles = ["none"]
nodes = [1]
seeds = 3
"""
# The other indented lines belong to the report of a single run.
OWN_LINE = re.compile(r"\S|  (\d+ of \d+ (runs|seeds)|coverage: |runs: |too many|first void|only |no run|the time ran)")


def record(command, script, suite=SUITE):
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "p.json").write_text(json.dumps({"squall_plan": 1, "seed": 1, "nodes": 1, "time_limit_ms": 1000}))
        (folder / "s.toml").write_text(suite)
        (folder / "count").touch()
        done = subprocess.run([SQUALL, *command.split(), "--out", "o"], cwd=folder, text=True, capture_output=True,
                              env={**os.environ, "SQUALL_TEST_SCRIPT": script, "SQUALL_TEST_COUNTER": f"{name}/count"},
                              check=False, timeout=120)
        lines = [re.sub(r"(in|after) [\d.:]+ s", r"\1 N s", line) for line in done.stdout.splitlines()
                 if OWN_LINE.match(line)]
        if command.startswith("suite") and done.returncode != 64:
            lines = [f"{cell['verdict']}: {cell['reason']}"
                     for cell in json.loads((folder / "o/summary.json").read_text())["cells"]]
        lines += [re.sub(r"VALID: \d+ operations.*", "VALID", line) for line in done.stderr.splitlines()
                  if re.match(r"squall: (seed|run) \d", line) or done.returncode == 64]
        if (folder / "s.json").exists():
            summary = json.loads((folder / "s.json").read_text())
            lines.append(" ".join(f"{key}={summary[key]}" for key in ("verdict", "seeds", "unknown", "hollow")))
        kept = sorted(str(file.parent.relative_to(folder)) for file in folder.rglob("plan.json"))
        heading = f"{script}: exit {done.returncode}, {(folder / 'count').stat().st_size} real runs, kept {kept}"
        return "\n    ".join([heading, *(line.rstrip() for line in lines)]) + "\n"


def records():
    text = ""
    with ThreadPoolExecutor(4) as pool:
        for command in COMMANDS:
            text += f"$ {command}\n" + "".join(pool.map(record, [command] * len(SCRIPTS), SCRIPTS))
    return text


class Campaigns(unittest.TestCase):
    maxDiff = None

    def test_released_modes_are_unchanged(self):
        self.assertEqual(Path(__file__).with_name("records.txt").read_text().splitlines(), records().splitlines())

    def test_both_tiers_take_all_flags(self):
        for tier in ("run", "sim"):
            replay = f"{tier} --plan p.json --jobs 1"
            for command, script, expected in (
                    (f"{tier} --budget 1h {SUMMARY} {SMALL}", "vvf", r"exit 1.*verdict=invalid seeds=3"),
                    (f"{tier} --for 1h --seeds 2 --shrink {SMALL}", "v", r"exit 0.*VALID: 2 seeds"),
                    (f"{replay} --repeat 2 --for 1h {SUMMARY}", "v", r"exit 0.*\['o/1'\].*0 of 2 runs.*seeds=2"),
                    (f"{replay} --repeat 2", "ff", r"exit 1.*failed in 2 of 2 runs"),
                    (f"{replay} --repeat 9 --until-failure", "f", r"exit 1.* 1 run\b"),
                    (f"{replay} --for 1h", "v", r"exit 64.*require --repeat"),
                    (f"{tier} --budget soon {SMALL}", "v", r"exit 64.*--budget: \"soon\"")):
                with self.subTest(command):
                    self.assertRegex(record(command, script), re.compile(expected, re.DOTALL))

    def test_a_timed_simulated_search_needs_the_main_faults(self):
        # No fault of a scripted run takes effect.
        command = "sim --search --for 1s --seed 1 --nodes 3 --jobs 1"
        self.assertRegex(record(command, "v"), r"(?s)exit 2.*the time ran out before any .*pause.* took effect")
        self.assertRegex(record(f"{command} {SUMMARY}", "v"), r"(?s)exit 2.*verdict=unknown")
        self.assertRegex(record(command + " --seeds 1000000000", "v"), "exit 2")
        self.assertRegex(record(command + " --faults none", "v"), "exit 0")
        self.assertRegex(record("sim --search --for 1h --seeds 2 --seed 1 --nodes 3", "v"), "exit 0")

    def test_a_timed_search_of_processes_needs_the_main_faults(self):
        self.assertRegex(record("run --search --for 2s --seed 1 --nodes 3 --jobs 1", "v"),
                         r"(?s)exit 2.*the time ran out before any kill or partition or pause took effect")

    def test_a_simulated_search_in_a_suite_needs_the_main_faults(self):
        suite = '[suite]\nname = "s"\nbudget = "5s"\njobs = 1\n[[matrix]]\nsearch = true\nnodes = [3]\n'
        self.assertRegex(record("suite s.toml --seed 1 --store s.db", "v", suite),
                         r"(?s)exit 2.*unknown: coverage: the time ran out before any kill or partition or pause")

    def test_a_run_that_misses_the_deadline_is_kept_and_not_excused(self):
        self.assertRegex(record("run --search --seeds 3 --for 9s --sweep-summary s.json " + SMALL, "vvh"),
                         r"(?s)exit 2.*kept \['o'\].*before 1 of 3 runs had recovered.*unknown=1 hollow=0")


if __name__ == "__main__":
    if sys.argv[1:] == ["--print"]:
        print(records(), end="")
    else:
        unittest.main()
