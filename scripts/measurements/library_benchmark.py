"""A benchmark of `squall compare` on fixed bugs and harmless commits of the four libraries' pinned releases.

library_bugs/{tuning,sealed,harmless}/SYSTEM.toml have the format of libraries.py. library_bugs/README.md has the rules
that chose their items.
"""
import contextlib
import hashlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import tomllib
from collections import Counter
from pathlib import Path
from typing import Any, Literal, NamedTuple

from .libraries import Library
from .runner import Squall, read_json, require, require_among, row, scratch

FOLDER = Path(__file__).with_name("library_bugs")
SYSTEMS = ("etcd-raft", "hashicorp-raft", "raft-rs", "openraft")
Half = Literal["tuning", "sealed", "harmless"]


class Item(NamedTuple):
    half: str
    system: str
    kind: str
    name: str


def items(half: str) -> list[Item]:
    kind = "harmless" if half == "harmless" else "bug"
    return [Item(half, system, kind, name) for system in SYSTEMS
            for name in tomllib.loads((FOLDER / half / f"{system}.toml").read_text())[kind]]


def split(bugs: list[Item]) -> list[Item]:
    """Orders the bugs by library and by the SHA-256 of their names, and deals them to the two halves in turn."""
    order = sorted(bugs, key=lambda bug: (SYSTEMS.index(bug.system), hashlib.sha256(bug.name.encode()).digest()))
    return [bug._replace(half=("tuning", "sealed")[place % 2]) for place, bug in enumerate(order)]


def cpu_of_family(ancestor: int) -> float:
    """Returns the CPU seconds of a running process and all its descendants, including those that have ended."""
    processes = {}
    for file in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):  # The process has just ended.
            processes[int(file.parent.name)] = file.read_text(errors="replace").rpartition(")")[2].split()
    family = [ancestor]
    for member in family:
        family += [pid for pid, fields in processes.items() if int(fields[1]) == member]
    return sum(int(ticks) for pid in family for ticks in processes[pid][11:15]) / os.sysconf("SC_CLK_TCK")


def judge(command: list[str], root: Path, out: Path) -> dict[str, Any]:
    """Runs a comparison, and returns its record. The CPU time of the builds is kept apart."""
    log, building, before = "", None, os.times()
    with subprocess.Popen([*command, "--out", str(out)], cwd=root, text=True, errors="replace",
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as squall:
        try:
            for line in squall.stdout or ():
                log += line
                if line.startswith("squall: comparing for"):
                    building = cpu_of_family(squall.pid)
            squall.wait()
        finally:
            squall.terminate()
    if squall.returncode not in (0, 1, 2) or building is None:
        sys.exit(f"{' '.join(command)}: exit {squall.returncode} without a comparison\n{log}")
    found, cpu = read_json(out / "compare.json"), sum(os.times()[2:4]) - sum(before[2:4])
    if found["timings"]["interrupted"]:
        sys.exit(f"{' '.join(command)}: interrupted")
    lines = Counter(line["state"] for line in (found.get("coverage") or {}).get("lines", []))
    ran, missed = lines["ran"], lines["never ran"]
    return {"verdict": found["verdict"], "cpu_s": round(cpu - building), "build_cpu_s": round(building),
            "reached": "partly" if ran and missed else "yes" if ran else "no" if missed else "not measured",
            "groups": found["groups"], "reasons": found["reasons"], "squall": found["version"]}


def library_benchmark(*names: str, half: Half = "tuning", budget: int = 180, seed: int = 1, jobs: int = 1,
                      flags: str = "", at_most: int | None = None,
                      results: Path = Path("runs/library-benchmark.jsonl")) -> int:
    """Whether `compare` reports fixed bugs of the four libraries' pinned releases, and passes harmless commits.

    Names select items, or the libraries within --half. A sealed bug needs --half sealed.
    --budget is in CPU seconds per item, builds aside. Each of the --jobs needs an idle core to use its share.
    Each finished item is appended to --results, and is not repeated with the same edits, budget, seed and --flags.
    Use another file for another version of Squall. --at-most limits the comparisons of this call; 0 checks the edits.
    A reported harmless commit exits with 1.
    """
    require(0 < jobs <= budget, "the number of jobs must be positive, and each needs a second of the budget")
    bugs = items("tuning") + items("sealed")
    require(sorted(bugs) == sorted(split(bugs)), f"a bug in {FOLDER} is not in the half that its hash selects")
    offered = items(half) if half == "sealed" else items("tuning") + items("harmless")
    require_among(names, [*SYSTEMS, *(item.name for item in offered)])
    chosen = [item for item in offered if item.name in names or item.half == half and item.system in (names or SYSTEMS)]
    files = {item: FOLDER / item.half / f"{item.system}.toml" for item in chosen}
    libraries = {file: Library(file.stem, file) for file in set(files.values())}
    squall, keys = Squall(targets="squall-runner"), {}
    for item, file in files.items():
        libraries[file].apply(item.kind, item.name)  # A bad edit fails before the first long run.
        edits = hashlib.sha256(libraries[file].git("diff").encode()).hexdigest()[:12]
        keys[item] = item._asdict() | {"edits": edits, "budget": budget, "seed": seed, "flags": flags}
    results.parent.mkdir(parents=True, exist_ok=True)
    records = [json.loads(line) for line in results.read_text().splitlines()] if results.exists() else []
    left, tally = len(chosen) if at_most is None else at_most, Counter[tuple[str, str]]()
    row("item", "library", "verdict", "CPU seconds", "changed lines reached", "groups that are not known", "results")
    for item, file in files.items():
        record = next((each for each in records if keys[item].items() <= each.items()), None)
        if not record and left > 0:
            left, library, out = left - 1, libraries[file], scratch() / "out"
            library.apply(item.kind, item.name)
            words = f"--seed {seed} --jobs {jobs} --budget {budget // jobs}s {flags}".split()
            record = keys[item] | judge([str(squall.path), "compare", *library.sides(), *words], library.root, out)
            kept = tempfile.mkdtemp(prefix=f"{results.stem}-{item.name}-", dir=results.parent)
            record["directory"] = shutil.copytree(out, kept, symlinks=True, dirs_exist_ok=True)
            with results.open("a") as stream:
                print(json.dumps(record), file=stream)
        tally[item.half, record["verdict"] if record else "not run"] += 1
        if record:
            groups = [f"{each['state']}: {each['signature']}" for each in record["groups"] if each["state"] != "known"]
            row(item.name, item.system, record["verdict"], record["cpu_s"], record["reached"], "; ".join(groups),
                record["directory"])
    for (part, verdict), count in sorted(tally.items()):
        print(f"{part}: {verdict}: {count} of {sum(item.half == part for item in chosen)}")
    return int(tally["harmless", "patch introduces failures"] > 0)
