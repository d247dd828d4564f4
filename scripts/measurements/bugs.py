"""Which bugs of the zoo are detected, and how soon."""
import json
import math
import sys
from statistics import median

from .real_search import zoo_bugs
from .runner import Run, Squall, checks, parallel, read_json, row

# Checks of client histories, of progress or of crashes find these in the simulator (docs/results.md). Requests on
# standard input have no session and no lease, so bugs of these are left out.
VISIBLE_OUTSIDE = """none no-uptodate uptodate-len-only uptodate-term-only leader-grants-stays no-prevote no-checkquorum
    commit-no-min even-quorum backtrack-livelock no-noop head-of-line off-by-one-apply wal-misaligned purged-stuck
    local-quorum local-leader-read stale-read no-quorum-ack quorum-off before-noop ack-before-commit reply-by-index
    fail-but-committed append-truncates"""
# The limits are small, as anybody would choose them for a test: nodes that were away catch up in many steps.
LIMITS = ("--snapshot-interval 100 --compaction-margin 25 --segment-bytes 8192 --max-append-bytes 512 --max-inflight 4 "
          "--snapshot-chunk-bytes 4096")
WORKLOADS = {"txn": "--workload bank", "queue": "--workload queue", "lock": "--workload fenced-lock"}
ZOO = "zoo --json --tries 1 --jobs 1 --no-alone --no-shrink"
TRIES = 5
LIMIT_S = 120
# The older build only provides the median, which slower bugs do not move.
OLD_SEEDS = 100
NEW_SEEDS = 40_000
SEEDS_APART = 100_000


def black_box_run(squall: Squall, bug: str, seed: int, nodes: int, seconds: int = 40) -> Run:
    node = [squall.path.with_name("raft-node"), "--stdio", *LIMITS.split(), *(["--bug", bug] if bug != "none" else [])]
    return squall("run --until-violation --rate 300 --bin env", "--", "-u", "SQUALL_TRACE_DIR", *node,
                  seed=seed, nodes=nodes, time_limit=seconds, out="run")


def black_box(*bugs: str, limit: int = 300, run: int = 40, jobs: int = 3, seed: int = 1) -> None:
    """Which bugs are found in raft-node on standard input and output, without traces, pattern or timeout.

    For up to --limit seconds per bug, runs of --run seconds with 3, 4 and 5 nodes take turns until one is invalid.
    The first row is the correct program, which must not be convicted.
    """
    def survive(bug: str) -> list[object]:
        runs, seconds = 0, 0.0
        while seconds + run <= limit:
            nodes = 3 + runs % 3
            done = black_box_run(squall, bug, seed + runs, nodes, run)
            runs, seconds = runs + 1, seconds + done.seconds
            if done.code == 1:
                return [bug, f"`{done.find('^INVALID: ([a-z-]*)')}`", runs, nodes, round(seconds)]
        return [bug, "not convicted", runs, "", round(seconds)]

    squall = Squall()
    print("| bug | convicted by | runs | nodes | seconds |\n|---|---|---|---|---|")
    for cells in parallel(survive, bugs or VISIBLE_OUTSIDE.split(), jobs):
        row(*cells)


def default_run(squall: str, *bugs: str, sim: bool = False, once: bool = False, listed: bool = False, seed: int = 1,
                jobs: int = 3) -> None:
    """Which bugs the default flags detect: docs/data/zoo-run.csv, or with --sim zoo-default.csv.

    Each bug gets consecutive seeds, 1,000 after those of the previous bug, until a run is invalid. A real run ends at
    its first violation, which does not change its plan. Bugs of transactions, queues and locks need operations that
    the default workload lacks. They are left out unless named, and then run with their own workload. --once allows
    one run per bug. --listed takes only the bugs that zoo-run.csv already has, which keeps the totals comparable.
    """
    program = Squall(squall)
    names = bugs or [bug for bug in (zoo_bugs(()) if listed else program.bugs())
                     if bug.partition("-")[0] not in WORKLOADS]
    # Reports quote these numbers of runs (harness/verdict/report/worth.cpp).
    words, most = ("sim --no-shrink", 50) if sim else ("run --until-violation", 4)

    def detect(index: int) -> str:
        bug, first, seconds = names[index], seed + 1000 * index, 0.0
        for number in range(1 if once else most):
            run = program(f"{words} {WORKLOADS.get(bug.split('-')[0], '')}", bug=bug, seed=first + number, out="run")
            seconds += run.seconds
            if run.code == 1:
                return f"{bug},{' '.join(checks(run.out))},{number + 1},{seconds:.0f}"
            if run.code != 0:
                print(f"{bug}, seed {first + number}: exit {run.code}, counted as a miss", file=sys.stderr)
        return f"{bug},not detected,,"

    print("bug,detected by,runs,seconds")
    at_once = 0
    for line in parallel(detect, range(len(names)), jobs):
        print(line)
        at_once += line.split(",")[2] == "1"
    print(f"the first run detected {at_once} of {len(names)} bugs", file=sys.stderr)


def serving(*, squall: str = "", seed: int = 1, seeds: int = 10, jobs: int = 1) -> None:
    """How much the correct cluster serves in a default run."""
    def measure(number: int) -> list[int]:
        results = read_json((run := program("run", seed=number, out="run").expect(0)).out / "results.json")
        basis, operations = results["basis"], results["operations"]["main"]
        return [100 * basis["windows_with_writes"] // basis["windows"], operations["ok"], operations["fail"],
                basis["leader_changes"], round(run.seconds)]

    program = Squall(squall)
    print("| seed | % of windows with writes | ok | fail | leader changes | seconds |\n|---|---|---|---|---|---|")
    rows = list(parallel(measure, range(seed, seed + seeds), jobs))
    for number, cells in enumerate(rows, seed):
        row(number, *cells)
    row("median", *map(median, zip(*rows, strict=True)))


def tries(squall: Squall, bug: str, first_seed: int, *flags: object) -> list[float]:
    """Returns the CPU time of each try, or infinity if it detected nothing."""
    runs = (squall(ZOO, *flags, bug=bug, seed=first_seed + n * SEEDS_APART).expect(0, 1) for n in range(TRIES))
    return [math.inf if json.loads(run.stdout)["bugs"][0]["tries"] == [None] else run.cpu for run in runs]


def search(old: str, *, new: str = "", seed: int = 1) -> None:
    """The CPU time that the search needs to detect each bug, and that of an older squall's swarm.

    Each try is one `squall zoo` process, including its start. Prints CSV, and the medians over the bugs of both builds.
    """
    older, newer = Squall(old), Squall(new)
    scores = (json.loads(squall(ZOO, seeds=1).expect(0, 1).stdout)["bugs"] for squall in (older, newer))
    old_bugs, bugs = ([score["slug"] for score in each if score["slug"] != "canary"] for each in scores)
    print("bug,old_median_cpu_s,median_cpu_s,slowest_cpu_s,tries_within_2_minutes")
    medians, reliable = [], 0
    for number, bug in enumerate(bugs):
        first, before = seed + number * TRIES * SEEDS_APART, math.nan
        times = tries(newer, bug, first, "--search", "--seeds", NEW_SEEDS)
        if bug in old_bugs:
            before = median(tries(older, bug, first, "--seeds", OLD_SEEDS))
            medians.append((before, median(times)))
        within = sum(time <= LIMIT_S for time in times)
        reliable += within >= TRIES - 1
        print(f"{bug},{before:.3f},{median(times):.3f},{max(times):.3f},{within}")
    before, after = (median(column) for column in zip(*medians, strict=True))
    print(f"median of {len(medians)} bugs: {before:.3f} s before, {after:.3f} s now, ratio {before / after:.2f}; "
          f"{reliable} of {len(bugs)} within {LIMIT_S} s in {TRIES - 1} of {TRIES} tries", file=sys.stderr)
