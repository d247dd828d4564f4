"""Series of runs on real processes."""
import json
import os
import re
import subprocess
import sys
from collections import Counter
from itertools import islice
from pathlib import Path
from statistics import median_low
from typing import Any, Literal

from . import runner
from .runner import BIN, ROOT, Run, Series, Squall, provide, require, scratch, scratch_file, setup

# The count that proves an effect, for each class.
EFFECTS = {"partition": "messages_cut", "kill": "nodes_killed", "member": "members_changed",
           "power": "nodes_without_power"}
ELECTION_CHECKS = ("election-safety", "vote-once", "durable-hard-state")
LOG_CHECKS = (*ELECTION_CHECKS, "log-matching", "leader-completeness", "commit-certificate", "applied-hash")
APIS = {"Core": "core_register", "Node": "node_register", "Mailbox": "mailbox_register", "Raft": "raft_service",
        "Broadcaster": "broadcaster_register", "commands": "commands_register", "Election": "election_service"}
SERVICE_JOBS = {
    "regression": "compare --system etcd --patch-set serializable=true --budget 2m",
    "same-etcd": "compare --system etcd --patch-set serializable=false --budget 2m",
    "same-raft": "compare --system maelstrom --budget 2m",
    "upgrade-etcd": "run --system etcd --nodes 3 --rate 100 --time-limit 40 --faults partition,kill --rollback full",
    "upgrade-raft-node": "run --rate 200",
}
RULE_FAULTS = ("all", "partition,kill", "packet,pause", "clock,partition", "power,packet", "disk,kill",
               "member,partition", "operator,kill", "restart,ramp", "corrupt", "transfer,duplicate", "catch-up")
ETCD_BENCH = "work=$1; . scripts/etcd_bench.sh; trap stop_etcd EXIT; "
# A node runs the released program at its first start, and the current one after every restart.
UPGRADING_NODE = """#!/bin/sh
for word; do
  [ "$previous" != --trace ] || first=$word/trace-1.jsonl
  previous=$word
done
[ -e "$first" ] && exec "$NEW_NODE" "$@"
exec "$OLD_NODE" "$@"
"""


def api_run(squall: Squall, api: str, faults: str, seed: int) -> tuple[int, int] | None:
    """Returns the numbers of injected faults and of ok operations if the run passes."""
    workload, wanted = ("election", ELECTION_CHECKS) if api == "Election" else ("lin-kv", LOG_CHECKS)
    run = squall("run --nodes 3 --time-limit 10 --interval 1 --rate 100 --election-timeout 0.6", workload=workload,
                 bin=BIN.parent / "examples" / APIS[api], faults=faults, seed=seed, out="run")
    if not (run.out / "results.json").exists():
        problems = [run.tail(3)]
    elif (results := runner.read_json(run.out / "results.json"))["verdict"] != "valid":
        problems = [f"{results['verdict']}: {results['reasons']}"]
    else:
        counts = {name: results["faults"].get(name, {}) for name in faults.split(",")}
        problems = [f"no trace for {name}" for name in wanted if name not in runner.checks(run.out, "valid")]
        problems += [f"{key} had no effect" for key in counts if not counts[key].get("effect", {}).get(EFFECTS[key])]
        if not problems:
            return sum(count["injected"] for count in counts.values()), results["operations"]["main"]["ok"]
    print(f"{run.keep(f'{APIS[api]}-{faults}-{seed}')}: {', '.join(problems)}", file=sys.stderr)
    return None


def apis(*apis: str, runs: int = 5, first_seed: int = 1, jobs: int = 6) -> int:
    """The example of each API of the Raft library under each kind of fault.

    The APIs are Core, Node, Mailbox, Raft, Broadcaster, commands and Election. A run passes if it is valid, every fault
    class took effect, and the checks of the traces had data. Others are kept under runs/, and the exit code is then 1.
    """
    runner.require_among(apis, APIS)
    require(runs > 0 and jobs > 0, "--runs and --jobs must be positive")
    squall, failed = Squall(targets="raft_services"), False
    # An election has no replicated membership.
    rows = [(api, faults) for api in apis or APIS for faults in ("partition,kill", "member", "power")
            if (api, faults) != ("Election", "member")]
    cases = [(*row, first_seed + number) for row in rows for number in range(runs)]
    results = runner.parallel(lambda case: api_run(squall, *case), cases, jobs)
    print("| API | faults | valid, with traces and effective faults | faults injected | ok operations |")
    print("|---|---|---|---|---|")
    for row in rows:
        passed = [result for result in islice(results, runs) if result]
        failed |= len(passed) < runs
        runner.row(*row, f"{len(passed)} of {runs}", sum(faults for faults, _ in passed), sum(ok for _, ok in passed))
    return failed


def disk_mutants(series: Series, faults: str) -> None:
    tree, build = scratch(), scratch()
    setup('git archive HEAD | tar x -C "$1"; cmake -S "$1" -B "$2" -G Ninja -D CMAKE_BUILD_TYPE=Release '
          "-D CMAKE_UNITY_BUILD=ON -D SQUALL_TESTS=OFF", tree, build)
    for patch in sorted(ROOT.glob("tests/harness/disk/mutants/*.patch")):
        Run("git", "apply", patch, cwd=tree).expect(0)
        Run("cmake", "--build", build, "--target", "raft-node").expect(0)
        Run("git", "apply", "-R", patch, cwd=tree).expect(0)
        series.run(patch.stem, "--time-limit 100 --until-violation", node_binary=build / "bin/raft-node", faults=faults)


def disk_throughput(rounds: int) -> None:
    work, counts = scratch(), (1, 32, 128)
    setup(ETCD_BENCH + "build_preset release on_mounted_disk && prepare_etcd >&2", work)
    bench = ETCD_BENCH + """start_etcd "$2"; leader=$(leader_of_etcd)
        for clients in "${@:3}"; do "$work/etcd_bench" "$leader" "$clients" 3 0 256; done"""
    # The indices are round, disk and number of clients.
    lines = [[setup(bench, work, wrapper, *counts).splitlines() for wrapper in ("", BIN / "on_mounted_disk")]
             for _ in range(rounds)]
    for index, clients in enumerate(counts):
        native, mounted = (median_low(float(pair[disk][index].split()[0]) for pair in lines) for disk in (0, 1))
        print(f"{clients:3} clients: native {native:.0f}/s, mounted {mounted:.0f}/s, ratio {mounted / native:.2f}")


def disks(part: Literal["unsafe-etcd", "correct", "mutants", "throughput"], seed: int = 1, runs: int = 10) -> None:
    """Disk faults on real processes.

    unsafe-etcd   etcd with --unsafe-no-fsync, three nodes, until the first violation
    correct       etcd, raft-node, SQLite and LMDB as shipped; runs that are not valid are kept under runs/
    mutants       raft-node with the patches in tests/harness/disk/mutants, default faults, up to 100 s
    throughput    etcd's writes on the mounted disk and on the directory under it, in alternating rounds
    $JOBS is the number of runs in parallel, and $FAULTS replaces the fault classes.
    """
    if part in ("mutants", "throughput"):
        runner.needs_own_build()
    if part == "throughput":
        disk_throughput(runs)
        return
    series, faults = Series(Squall(), seed, runs, timed=True), os.getenv("FAULTS")
    if part == "mutants":
        disk_mutants(series, faults or "all")
    elif part == "unsafe-etcd":
        provide("etcd")
        text = (ROOT / "harness/systems/etcd.toml").read_text().replace('"--logger"', '"--unsafe-no-fsync", "--logger"')
        series.run(part, "--nodes 3 --until-violation", system=scratch_file("unsafe.toml", text),
                   faults=faults or "power")
    else:
        provide("etcd")
        setup("install_missing liblmdb0")
        load = f"--rate 200 --faults {faults or 'power,disk'}"
        series.run("etcd", f"{load} --system etcd --nodes 3 --time-limit 60", keep_failed=True)
        series.run("raft-node", f"--faults {faults or 'all'}", keep_failed=True)
        for store in ("sqlite-wal", "sqlite-journal", "lmdb", "lmdb-writemap"):
            series.run(store, f"{load} --nodes 1 --time-limit 20 --election-timeout 0.3", "--", store,
                       bin=ROOT / "tests/harness/disk/disk_store.py", keep_failed=True)
    series.print_tally()


def lost_writes(first_seed: int = 1, runs: int = 10) -> None:
    """A Raft service whose followers skip 1 write in 500 after a partition, and its correct twin.

    Both run with default flags, with and without local reads. $SQUALL is another squall, $JOBS the runs in parallel.
    """
    series = Series(Squall(os.getenv("SQUALL")), first_seed, runs, timed=False)
    program = ROOT / "tests/harness/cli/raft_service.py"
    text = program.with_suffix(".toml").read_text().replace("@PROGRAM@", str(program))
    for name, reads in (("local", '[client.local_read]\nrequest = "GET /local/{key}"\n'), ("leaders", "")):
        for drop in (500, 0):
            series.run(f"{name} drop={drop}", f"--set drop={drop}", system=scratch_file(f"{name}.toml", text + reads))
    series.print_tally()


def under_load(runs: int = 5, first_seed: int = 1, *, loops: int = 4) -> None:
    """Verdicts of default runs on four correct systems beside busy loops. JOBS=n runs n at a time."""
    runner.require(0 <= loops <= 64, "--loops must be between 0 and 64")
    series = Series(Squall(os.getenv("SQUALL")), first_seed, runs, timed=True)
    provide("etcd")
    program = ROOT / "tests/harness/cli/raft_service.py"
    service = scratch_file("service.toml", program.with_suffix(".toml").read_text().replace("@PROGRAM@", str(program)))
    # Each loop also ends if this process is killed.
    busy = [subprocess.Popen(["sh", "-c", "while kill -0 $PPID; do :; done"]) for _ in range(loops)]
    try:
        series.run("raft-node", "", keep_failed=True)
        series.run("raft.py", "", keep_failed=True, bin=ROOT / "scripts/examples/raft.py")
        series.run("etcd", "", keep_failed=True, system="etcd")
        series.run("redirecting", "", keep_failed=True, system=service)
    finally:
        for loop in busy:
            loop.kill()
    series.print_tally()


def message_rules(*old_raft_nodes: Path, runs: int = 200, first_seed: int = 1, jobs: int = 5) -> int:
    """Short runs of the correct raft-node under every fault class, and upgrades from the given programs.

    Invalid and void runs are kept under runs/, and the exit code is then 1.
    """
    squall = Squall()
    short = "--time-limit 6 --interval 1 --rate 80 --faults"
    mixes = [f"{short} {faults}" for faults in RULE_FAULTS] + ["--swarm"]
    choices: list[tuple[str, dict[str, Any]]] = [(mix, {}) for mix in mixes]
    choices += [(f"{short} partition", {"upgrade_from": old.absolute()}) for old in old_raft_nodes]

    def one(seed: int) -> list[str]:
        words, flags = choices[seed % len(choices)]
        nodes = "" if words == "--swarm" else f"--nodes {(3, 5, 3, 4)[seed // len(choices) % 4]}"
        run = squall(f"run {words} {nodes}", seed=seed, out="run", **flags).expect(0, 1, 2, 3)
        results = runner.read_json(run.out / "results.json")
        kept = run.keep(f"message-rules-{seed}") if run.code in (1, 3) else ""
        print(f"seed={seed} {words.split()[-1]} {results['verdict']} {results['reasons'][:1]} {kept}", flush=True)
        missing = {rule["missing"] for rule in results["basis"]["rules"] if rule.get("missing")}
        return [results["verdict"], *(f"some rules lacked {evidence}" for evidence in missing)]

    seeds = range(first_seed, first_seed + runs)
    tally = Counter(word for words in runner.parallel(one, seeds, jobs) for word in words)
    print("", *(f"{count:7} {word}" for word, count in sorted(tally.items())), sep="\n")
    return int(tally["invalid"] + tally["void"] > 0)


def service_jobs(job: str, *seeds: str) -> None:
    """Patch checks and rolling upgrades of real systems; needs two cores for itself.

    regression|same-etcd|same-raft SEED...
    upgrade-etcd|upgrade-raft-node PREVIOUS_PROGRAM SEED...
    """
    runner.require_among([job], SERVICE_JOBS)
    words, raft = SERVICE_JOBS[job], str(ROOT / "scripts/examples/raft.py")
    rest = ["--base-cmd", raft, "--patch-cmd", raft] if job == "same-raft" else []
    if job.startswith("upgrade-"):
        if not seeds:
            sys.exit("name the previous program")
        rest, seeds = ["--upgrade-from", seeds[0]], seeds[1:]
    squall = Squall(targets="squall-runner")
    if "etcd" in words:
        provide("etcd")
    for seed in seeds:
        run = squall(words, *rest, seed=seed, out=scratch() / "run", cwd=Path.cwd())
        lines = re.findall(r"^(?:[A-Z]{2}|  (?:processes|cause|upgrade) ).*", run.stderr + run.stdout, re.MULTILINE)
        print(f"seed {seed}: exit code {run.code} after {run.seconds:.0f} s", *lines or [run.tail(5)], sep="\n")


def upgrade_plan(seed: int) -> Path:
    """Each kill upgrades a node. In between, leadership moves to nodes of both versions."""
    faults = []
    for node in range(1, 6):
        faults += [
            {"id": node, "name": "kill", "at_ms": 4000 * node - 2000, "duration_ms": 700, "action": {"kill": [node]}},
            {"id": node + 5, "name": "transfer", "at_ms": 4000 * node, "duration_ms": 1000,
             "action": {"members": {"nodes": [5 if node % 2 else node], "way": "leader"}}}]
    return scratch_file("plan.json", json.dumps({"squall_plan": 1, "seed": seed, "time_limit_ms": 23000,
                                                 "fault_classes": ["kill", "transfer"], "faults": faults}))


def upgrade(old_raft_node: Path, runs: int = 3) -> int:
    """Rolling upgrades from a released raft-node under load; exits with 1 unless all are valid."""
    require(os.access(old_raft_node, os.X_OK), f"there is no program {old_raft_node}")
    squall, failed = Squall(), False
    os.environ.update(OLD_NODE=str(old_raft_node.resolve()), NEW_NODE=str(BIN / "raft-node"))
    node = scratch_file("node", UPGRADING_NODE)
    node.chmod(0o755)
    for seed in range(1, runs + 1):
        run = squall("run", plan=upgrade_plan(seed), node_binary=node, cwd=Path.cwd(),
                     out=ROOT / f"runs/upgrade-{os.getpid()}-{seed}")
        print(run.stdout or run.stderr, end="")
        failed |= run.code != 0
    return failed


def stale_etcd(*, first_seed: int = 1, searches: int = 10, runs: int = 5) -> None:
    """How often searches and single runs with ramps detect the stale read of etcd 3.4.23."""
    squall = Squall()
    provide("etcd")
    single = "--nodes 3 --faults ramp --time-limit 70 --rate 40 --write-once-rate 0 --until-violation"
    search = "--search --for 3m --no-shrink --ignore-check fencing"  # A defect of its locks would end most searches.
    for name, count, words in (("search", searches, search), ("ramp", runs, single)):
        found = 0
        for seed in range(first_seed, first_seed + 1000 * count, 1000):
            run = squall(f"run --system etcd {words}", seed=seed, out="run")
            failed = runner.checks(run.out) if run.code == 1 else []
            found += bool({"linearizable", "claimed-order", "transactions"} & set(failed))
            runner.row(name, seed, f"{run.seconds:.0f} s", failed, run.keep(f"{name}-{seed}") if run.code else "")
        print(f"{name}: {found} of {count}")
