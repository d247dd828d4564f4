"""The simulator, with our Raft and with others."""
import shutil
import sys
from operator import attrgetter
from pathlib import Path
from statistics import mean, median
from typing import Literal

from .runner import ROOT, Run, Squall, checks, provide, read_json, require, same_files, scratch

EXAMPLES = ROOT / "scripts/examples"
HOSTS = {"libraft": ["--system", "libraft"], "etcd-raft": ["--system", "etcd-raft", "--set", "workarounds=true"],
         "raft.py": ["--bin", str(EXAMPLES / "raft.py")]}
ELECTIONS = {"vote-once", "election-safety", "durable-hard-state"}
LOST_ENTRIES = {"leader-completeness", "commit-certificate", "applied-hash"}
HASHICORP_DEFECTS = {"decreasing term": "had been durable", "stuck transfer": "stuck transfer",
                     "snapshot loop": "snapshots repeatedly", "stale read": "linearizable: read behind"}
# Name: text in raft.py, its replacement, and the checks that name the right cause.
BUGS = {
    "votes-twice": ("granted &= self.vote in (None, src)", "pass", ELECTIONS),
    "vote-not-persisted": ("self.journal.write([self.term, src])", "self.vote = src", ELECTIONS),
    "votes-for-stale-log": (' and body["last"] >= [self.log[-1][0], self.last]', "", {"leader-completeness"}),
    "commits-earlier-term": ("if self.log[reached][0] == self.term:", "if True:", {"commit-certificate"}),
    "ignores-previous-term": (' and self.log[prev][0] == body["prev_term"]', "", {"log-matching"}),
    "always-truncates": ("if index > self.last or self.log[index][0] != entry[0]:", "if True:",
                         {"truncate-on-conflict"}),
    "commits-beyond-match": ('min(body["commit"], match)', 'min(body["commit"], self.last)', LOST_ENTRIES),
    "reads-locally": ("        self.journal.write([self.last + 1, self.term, op])\n",
                      '        if op[0] == "read":\n            return execute(self.store, op)\n'
                      "        self.journal.write([self.last + 1, self.term, op])\n", {"linearizable"}),
    "responds-before-sync": ("        self.journal.sync()\n",
                             "        if len(self.journal.unsynced) > 3:\n            self.journal.sync()\n",
                             ELECTIONS | LOST_ENTRIES | {"linearizable"}),
    "half-is-a-majority": ("len(nodes) // 2 + 1", "(len(nodes) + 1) // 2", {"election-safety", "commit-certificate"}),
}


def swarm_speed(squall: Squall, flags: list[str], first: int) -> float:
    return squall("sim --swarm --for 8s --no-shrink", *flags, seed=first).number(r"speed: (\d+) simulated")


def speed(squall: Squall, reference: Squall) -> None:
    ratios: dict[str, list[float]] = {name: [] for name in HOSTS}
    for first in (100_001, 200_001, 300_001):
        own = swarm_speed(reference, [], first)
        for name, flags in HOSTS.items():
            ratios[name].append(own / swarm_speed(squall, flags, first))
    for name, values in ratios.items():
        print(f"{name}: 1/{median(values):.1f} (median of {', '.join(f'{v:.1f}' for v in values)})")


def repeat(squall: Squall) -> None:
    for name, flags in HOSTS.items():
        print(f"{name}:", squall("sim --swarm --seed 1 --seeds 1000", *flags).stdout)
        same = 0
        for seed in range(1, 51):
            first = squall("sim --swarm", *flags, seed=seed, out="run")
            second = squall("sim", plan=first.out / "plan.json", out="run")
            same += same_files(first.out.rglob("*.jsonl"), first.out, second.out)
        print(f"{name}: {same} of 50 repeat byte for byte")


def bugs(squall: Squall, seed: str) -> None:
    base, patched = EXAMPLES / "raft.py", shutil.copytree(EXAMPLES, scratch() / "patch") / "raft.py"
    for name, (text, replacement, right) in BUGS.items():
        if base.read_text().count(text) != 1:
            sys.exit(f"{name}: its text is not in raft.py exactly once")
        patched.write_text(base.read_text().replace(text, replacement))
        run = squall("compare --tier sim --budget 2m", base_cmd=base, patch_cmd=patched, seed=seed, out="run")
        result = read_json(run.out / "compare.json")
        print(f"{name}: {result['verdict']} after {result['timings']['compare_s']:.0f} s, "
              f"{run.seconds:.0f} s with shrinking")
        for failure in result["failures"]:
            failed = set(checks(run.out / failure["directory"]))
            print(f"  {'expected' if failed & right else 'other'} checks: {', '.join(sorted(failed))}; "
                  f"{failure['shrunk'] or 'not shrunk'}; {failure['cause']}")


def hashicorp_search(squall: Squall, seed: str) -> None:
    run = squall("sim --system hashicorp-raft --search --keep-going --for 10m --no-shrink", seed=seed, out="run")
    result = read_json(run.expect(0, 1).out / "groups.json")
    print(f"{result['failed']} of {result['runs']} plans failed in {run.cpu:.0f} CPU-seconds")
    found = set()
    for group in result["groups"]:
        print(f"{group['failures']:5} from run {group['first_run']}: {group['signature']}")
        outputs = (run.out / Path(group["directory"]).name).glob("nodes/*/output.jsonl")
        # A transfer that ends refuses only a few requests.
        stuck = sum(path.read_text().count("transfer in progress") for path in outputs) > 1000
        evidence = f"{group['signature']} {group['reason']}" + " stuck transfer" * stuck
        found |= {name for name, words in HASHICORP_DEFECTS.items() if words in evidence}
    print(f"found {len(found)} of {len(HASHICORP_DEFECTS)}: {', '.join(sorted(found))}; see {run.keep('hashicorp')}")


def hashicorp_repeat(squall: Squall, seeds: int) -> None:
    same = 0
    for seed in range(1, seeds + 1):
        first = squall("sim --system hashicorp-raft --swarm --no-shrink", seed=seed, out="run").expect(0, 1, 2)
        second = squall("sim --no-shrink", plan=first.out / "plan.json", out="run")
        same += same_files(first.out.rglob("*.jsonl"), first.out, second.out)
        print(f"{same} of {seed} repeat byte for byte", end="\n" if seed == seeds else "\r", flush=True)


def hashicorp_speed(squall: Squall, seeds: int) -> None:
    provide("etcd-raft")
    for mode, count in (("--swarm", seeds), ("--search", 3 * seeds)):
        ours, etcd = (squall(f"sim {mode} --keep-going --no-shrink --jobs 1", *flags, seed=1, seeds=count)
                      for flags in (["--system", "hashicorp-raft"], HOSTS["etcd-raft"]))
        own, other = (run.number(r"speed: (\d+) simulated") for run in (ours, etcd))
        print(f"{mode}: {own} simulated seconds per CPU-second, {own / other:.2f} of etcd-raft's {other}; "
              f"{etcd.cpu / ours.cpu:.2f} of its plans per CPU-second")


def hosts(part: Literal["speed", "repeat", "bugs", "hashicorp-search", "hashicorp-repeat", "hashicorp-speed"],
          argument: str = "") -> None:
    """Other Rafts in the simulator.

    speed [REFERENCE]   swarm speed of each host, relative to this squall program's own Raft
    repeat              1000 seeds of each host, and 50 of them again in new processes
    bugs [SEED]         compare on raft.py with each of ten textbook bugs
    hashicorp-search [SEED]    the failure groups of ten minutes on hashicorp/raft, and four known defects among them
    hashicorp-repeat [SEEDS]   100 seeds of that host, and again in new processes
    hashicorp-speed [SEEDS]    its speed relative to etcd-raft
    """
    if part == "bugs":
        return bugs(Squall(targets="squall-runner"), argument or "1")
    squall = Squall()
    if part.startswith("hashicorp"):
        provide("hashicorp-raft")
        if part == "hashicorp-search":
            return hashicorp_search(squall, argument or "1")
        require(not argument or argument.isdecimal(), "SEEDS must be a number")
        return (hashicorp_repeat if part == "hashicorp-repeat" else hashicorp_speed)(squall, int(argument or 100))
    for name in HOSTS:
        provide(name)
    return speed(squall, Squall(argument)) if part == "speed" else repeat(squall)


def sim(squall: Squall, flags: str, *rest: object) -> Run:
    """Only valid and unknown runs are comparable: a failure adds explanations, and an error ends early."""
    return squall(f"sim --no-shrink {flags}", *rest).expect(0, 2)


def sweep_cost(squall: Squall, flags: str, seeds: int) -> float:
    run = sim(squall, f"{flags} --seed 1 --seeds {seeds} --jobs 1")
    return run.cpu / run.number(r"seeds from 1, (\d+) simulated seconds")


def show(label: str, rounds: list[list[float]], unit: str) -> None:
    before, after = (1000 * median(side) for side in zip(*rounds, strict=True))
    ratios = [old / new for old, new in rounds]
    print(f"{label}: old {before:.2f}, new {after:.2f} ms per {unit}; ratio {before / after:.2f} "
          f"(rounds: {min(ratios):.2f} to {max(ratios):.2f})")


def replay_speed(name: str, plans: list[Path], builds: list[tuple[Squall, str]], rounds: int) -> None:
    clocks = attrgetter("cpu", "seconds")
    # The indices are round, plan, build and clock.
    costs = [[[clocks(sim(squall, f"{flags} --out run --plan", plan)) for squall, flags in builds] for plan in plans]
             for _ in range(rounds)]
    for index, clock in enumerate(("cpu", "wall")):
        means = [[mean(pair[side][index] for pair in pairs) for side in (0, 1)] for pairs in costs]
        show(f"{len(plans)} {name} plans, {clock}", means, "plan")


def sim_speed(old: str, new: str = "", rounds: int = 7, *, old_host: Path | None = None) -> None:
    """The speed of `squall sim` beside that of an older squall.

    The old build stores the plans. Both builds then replay them with `sim --plan`, which includes start-up, checking
    and the run directory. In the sweeps each build draws its own plans, so their work can differ. The builds alternate;
    the figures are medians over the rounds, and a ratio above 1 means that the new build is faster.
    With --old-host, the etcd-raft host of the old build, each build simulates its own such host, with fewer plans.
    """
    hosts, share = ["", ""], 1
    if old_host:
        provide("etcd-raft")
        hosts, share = [f"--bin {old_host.absolute()}", f"--bin {ROOT}/build/hosts/etcd-raft-host"], 5
    builds = list(zip([Squall(old), Squall(new)], hosts, strict=True))
    for name, flags, seeds in (("default", "", 10), ("swarm", "--swarm", 30)):
        stored = [sim(builds[0][0], f"{flags} {hosts[0]} --seed {seed} --out run")
                  for seed in range(1, seeds // share + 1)]
        replay_speed(name, [run.out / "run/plan.json" for run in stored], builds, rounds)
    # The swarm of a host samples other settings in each version.
    for name, flags, seeds in (("default", "", 40), ("swarm", "--swarm", 200))[:1 if old_host else 2]:
        sweeps = [[sweep_cost(squall, f"{flags} {host}", seeds // share) for squall, host in builds]
                  for _ in range(rounds)]
        show(f"{name} sweep of {seeds // share} seeds, cpu", sweeps, "simulated second")
