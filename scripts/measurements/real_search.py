"""What `squall run --search` finds on real processes. Each search fills the machine, so they run in turn."""
import csv
import shlex
from pathlib import Path

from .runner import ROOT, Squall, checks, require_among, row

FOUND = r"^found a failure after ([\d.]+) s"
SEEDS_APART = 100_000


def rows_of(path: Path) -> dict[str, list[str]]:
    return {bug: rest for bug, *rest in csv.reader(path.read_text().splitlines()[1:])} if path.exists() else {}


def zoo_bugs(chosen: tuple[str, ...]) -> list[str]:
    known = list(rows_of(ROOT / "docs/data/zoo-run.csv"))
    require_among(chosen, known)
    return known


def real_search(*bugs: str, seed: int = 1, time: str = "3m", out: str = "") -> None:
    """Which bugs `run --search` detects: docs/data/zoo-real-search.csv, or --out.

    The file is rewritten after each bug. Without names, the bugs that it lacks are measured.
    """
    known, path = zoo_bugs(bugs), Path(out or ROOT / "docs/data/zoo-real-search.csv")
    squall, rows = Squall(), rows_of(path)
    for bug in bugs or [name for name in known if name not in rows]:
        first = seed + SEEDS_APART * known.index(bug)
        run = squall(f"run --search --for {time} --no-shrink", bug=bug, seed=first, out="run").expect(0, 1, 2, 3)
        rows[bug] = [" ".join(checks(run.out)) if run.code == 1 else "not detected",
                     run.find(r"(\d+) runs? of the search"), run.find(FOUND), str(first)]
        row(bug, *rows[bug], f"exit {run.code}")
        lines = [",".join([name, *rows[name]]) for name in known if name in rows]
        path.write_text("\n".join(["bug,detected by,runs,seconds,seed", *lines, ""]))
    print(f"{sum(cells[0] != 'not detected' for cells in rows.values())} of {len(rows)} detected")


def replays(*bugs: str, seed: int = 1, time: str = "3m", tries: int = 10) -> int:
    """How often the replay command of a search fails; by default for every sixth bug."""
    known = zoo_bugs(bugs)
    squall, reliable = Squall(), True
    for bug in bugs or known[::6]:
        run = squall(f"run --search --for {time}", bug=bug, seed=seed + SEEDS_APART * known.index(bug), out="run")
        command = run.find(r"^  replay +(.*)")
        if not command:
            row(bug, "not detected", f"exit {run.code}")
            continue
        words = shlex.split(command)[1:]
        again = [squall("", *words, cwd=run.out.parent) for _ in range(tries)]
        failed = sum(each.code == 1 for each in again)
        reliable &= 10 * failed >= 9 * tries
        row(bug, f"{failed} of {tries}", f"at most {max(each.seconds for each in again):.0f} s", shlex.join(words),
            run.find(r"^  reproduces +(.*)"))
    return not reliable


def clean_search(*systems: str, seed: int = 1, time: str = "3m", runs: int = 1000) -> int:
    """Searches of the correct raft-node and raft.py, until each has had --runs; keeps what is not valid."""
    flags: dict[str, list[str]] = {"raft-node": [], "raft.py": ["--bin", str(ROOT / "scripts/examples/raft.py")]}
    require_among(systems, flags)
    squall, bad = Squall(), 0
    for system in systems or flags:
        done = 0
        while done < runs and bad < 5:
            run = squall(f"run --search --for {time} --no-shrink", *flags[system], seed=seed, out="run")
            done += run.number(r"(\d+) runs? of the search")
            bad += run.code != 0
            row(system, run.find(r"^(?:VALID|INVALID|UNKNOWN|VOID).*"), run.find(r"^  runs: (.*)"),
                run.keep(f"{system}-{seed}") if run.code else "")
            seed += SEEDS_APART
    return bad > 0
