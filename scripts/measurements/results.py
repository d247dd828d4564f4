"""Regenerates the repeatable figures of docs/results.md.

A row's figure, command and commit are replaced together, and only from the output of that command on that commit.
"""
import csv
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from .runner import BIN, ROOT, Run, build, needs_own_build, require, require_among

# Turns the output of a command into a cell, or raises ValueError.
Figure = Callable[[str], str]
PAGE = "docs/results.md"
# Documentation does not count as a change, so committing some figures does not discard the other measurements.
CODE = ("--", ".", ":!docs", ":!*.md")
# These would change what a command measures without appearing in it.
OVERRIDES = ("SQUALL", "JOBS", "FAULTS")


@dataclass(frozen=True)
class Measurement:
    minutes: int  # An estimate for two cores.
    command: str
    figures: dict[str, Figure]  # By the first cell of their row.
    table: str = ""  # The file in docs/data that the output replaces.
    output: str = ""  # The file that the command writes, if standard output is not its result.
    codes: tuple[int, ...] = (0,)


def matches(pattern: str, text: str) -> list[str]:
    if not (found := re.findall(pattern, text, re.MULTILINE)):
        raise ValueError(f"nothing in the output matches '{pattern}'")
    return found


def quoted(pattern: str) -> Figure:
    return lambda text: matches(pattern, text)[0]


def total(pattern: str, text: str) -> int:
    return sum(map(int, matches(pattern, text)))


def none_of(pattern: str) -> Figure:
    """For commands that exit with 0 only if no run was invalid."""
    return lambda text: f"0 of {total(pattern, text):,}"


def share(outcomes: list[bool]) -> str:
    return f"{sum(outcomes)} of {len(outcomes)}"


def column(name: str, text: str) -> list[float]:
    """A missed bug has no number, and counts as infinity."""
    cells = [row.get(name) for row in csv.DictReader(text.splitlines())]
    if not cells or None in cells:
        raise ValueError(f"the output has no complete column '{name}'")
    return [float("inf" if cell in ("", "not detected") else str(cell)) for cell in cells]


def within(runs: int) -> Figure:
    return lambda text: share([needed <= runs for needed in column("runs", text)])


def searched(text: str) -> str:
    return share([check != "not detected" for check in matches(r"^[\w-]+,([^,]*),.*\d$", text)])


def replayed(text: str) -> str:
    failed, tries = total(r"^\| \S+ \| (\d+) of \d+ \|", text), total(r"^\| \S+ \| \d+ of (\d+) \|", text)
    return f"{failed} of {tries}"


def invalid_runs(text: str) -> str:
    verdicts = matches(r"^\S+ seed=\d+ \d+s (\w*)", text)
    if not set(verdicts) <= {"VALID", "INVALID", "UNKNOWN"}:
        raise ValueError("a run ended without a verdict")
    return share([verdict == "INVALID" for verdict in verdicts])


def accused(text: str) -> str:
    return share([verdict == "ACCUSED" for verdict in matches(r"^good-\S+\t(spared|ACCUSED)\t", text)])


def reported_commits(text: str) -> str:
    reported = re.findall(r"^harmless: patch introduces failures: (\d+) of", text, re.MULTILINE)
    return f"{sum(map(int, reported))} of {total(r'^harmless: .*: (\d+) of', text)}"


def emulated(system: str) -> Figure:
    cpu, wall = (quoted(rf"^{system}: \d+ plans; .* ([\d.]+) of the {kind} time") for kind in ("CPU", "wall"))
    return lambda text: f"{cpu(text)} and {wall(text)}"


def library_patches(minutes: int, system: str, names: str, label: str, kind: str) -> Measurement:
    return Measurement(minutes, f"scripts/measure library-bugs {system} {names}",
                       {label: quoted(rf"^{kind}: (\d+ of [1-9]\d*) reported")}, codes=(0, 1))


def ratio(label: str, clients: int) -> Figure:
    return quoted(rf"^{label} +{clients} +\d+/s +\d+/s +([\d.]+)")


MEASUREMENTS = {
    "real-search": Measurement(
        26, "scripts/measure real-search --seed 191000001 --out search.csv",
        {"`run --search --for 3m`": searched}, table="zoo-real-search.csv", output="search.csv"),
    "default-run": Measurement(
        22, "scripts/measure default-run squall --listed --seed 9102001",
        {"`run`, once": within(1), "`run`, four times": within(4)}, table="zoo-run.csv"),
    "default-sim": Measurement(
        3, "scripts/measure default-run squall --listed --sim --seed 910001",
        {"`sim`, once": within(1), "`sim`, 50 times": within(50)}, table="zoo-default.csv"),
    "zoo": Measurement(
        9, "squall zoo --tries 3 --no-alone --seed 591000001 --json | scripts/zoo_table",
        {"`sim --swarm`, in each of three tries of 2,000 seeds":
            lambda text: share([count == 3 for count in column("detections", text)])},
        table="zoo-simulated.csv", codes=(0, 1)),
    "replays": Measurement(
        7, "scripts/measure replays term-not-persisted backtrack-livelock commit-old-terms --seed 91050001",
        {"replays of a real search's failure that fail again": replayed}, codes=(0, 1)),
    "unsafe-etcd": Measurement(
        3, "scripts/measure disks unsafe-etcd 201", {"runs that detect etcd's `--unsafe-no-fsync`": invalid_runs}),
    "etcd-bugs": library_patches(8, "etcd-raft", "tuned", "tuned bugs of etcd's raft, by `compare`", "bug"),
    "stale-etcd": Measurement(
        12, "scripts/measure stale-etcd --first-seed 91001 --runs 0",
        {"the stale read of etcd 3.4.23, by a tuned search of 3 min": quoted(r"^search: (\d+ of [1-9]\d*)$")}),
    "harmless-commits": Measurement(
        60, "scripts/measure library-benchmark --half harmless --jobs 2 --seed 910001",
        {"harmless commits of four pinned libraries": reported_commits}, codes=(0, 1)),
    "harmless": Measurement(
        20, "PATCHES='good-??' scripts/measure compare 30s harmless.tsv",
        {"harmless patches of Squall's Raft": accused}, output="harmless.tsv"),
    "etcd-harmless": library_patches(10, "etcd-raft", "harmless", "harmless patches of etcd's raft", "harmless"),
    "hashicorp-harmless": library_patches(
        11, "hashicorp-raft", "harmless", "harmless patches of hashicorp/raft", "harmless"),
    "clean-sim": Measurement(
        2, "squall sim --search --for 2m --seed 200000000", {"simulated search": none_of(r"^VALID: (\d+) seeds")}),
    "clean-swarm": Measurement(
        2, "squall sim --swarm --for 2m --seed 2000001", {"simulated swarm": none_of(r"^VALID: (\d+) seeds")}),
    "clean-search": Measurement(
        6, "scripts/measure clean-search --runs 1",
        {"real search of `raft-node` and `raft.py`": none_of(r"(\d+) runs? of the search")}),
    "hosts": Measurement(
        3, "scripts/measure hosts speed",
        {f"simulating {name}": quoted(rf"^{name}: (1/[\d.]+)") for name in ("libraft", "etcd-raft", "raft.py")}),
    "hashicorp-speed": Measurement(
        2, "scripts/measure hosts hashicorp-speed 40",
        {"searching hashicorp-raft, against etcd-raft": quoted(r"^--search: .*, ([\d.]+) of etcd-raft's")}),
    "emulator-speed": Measurement(
        8, "scripts/measure emulator-speed",
        {f"emulated {name}": emulated(name) for name in ("raft-node", "rmqtt-raft")}),
    "node-speed": Measurement(
        7, "scripts/bench-raft",
        {"`raft-node` with fsync, 32 writers": ratio("write", 32),
         "with 100 MB stored": ratio("write, 100 MB stored", 32),
         "with 100 MB, against its empty store": ratio("write, by stored size", 32)}),
    "library-speed": Measurement(
        4, "scripts/bench-raft memory",
        {"`Node::submit` in memory, 64 writers, 8-byte commands": ratio("submit, raft.Node", 64),
         "`Node::propose`, which does not batch": ratio("propose, raft.Node", 64),
         "`submit`, 256 bytes": ratio("submit, raft.Node, 256 B", 64),
         "`propose`, 256 bytes": ratio("propose, raft.Node, 256 B", 64)}),
}


def with_row(page: str, label: str, *cells: str) -> str:
    line = "| " + " | ".join(cell.replace("|", r"\|") for cell in (label, *cells)) + " |"
    changed, count = re.subn(rf"^\| {re.escape(label)} \|.*", lambda _: line, page, flags=re.MULTILINE)
    require(count == 1, f"{PAGE} needs exactly one row that starts with: {label}")
    return changed


def is_published(measurement: Measurement, commit: str) -> bool:
    """The page also records progress, so that another clone can continue."""
    rows = [row for row in (ROOT / PAGE).read_text().splitlines() if f"| {commit}, idle" in row]
    return all(any(row.startswith(f"| {label} |") for row in rows) for label in measurement.figures)


def current_commit() -> str:
    changes = Run("git", "status", "--porcelain", *CODE, cwd=ROOT).expect(0).stdout
    require(not changes, f"figures name their commit, so commit or remove these changes first:\n{changes}")
    return Run("git", "log", "-1", "--format=%H", *CODE, cwd=ROOT).expect(0).stdout[:8]


def is_idle() -> bool:
    """Whether other processes used less than a fifth of the CPUs during one second."""
    def ticks() -> list[int]:
        return [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]

    before = ticks()
    time.sleep(1)
    spent = [now - then for now, then in zip(ticks(), before, strict=True)]
    idle, waiting_for_io = spent[3:5]
    return idle + waiting_for_io > 0.8 * sum(spent)


def measure(measurement: Measurement, folder: Path, commit: str) -> None:
    """Writes `result` and then `origin`, which marks the folder as complete."""
    folder.mkdir(parents=True, exist_ok=True)
    # With this link the published command runs verbatim, and the failures that it keeps stay in the folder.
    (folder / "scripts").unlink(missing_ok=True)
    (folder / "scripts").symlink_to(ROOT / "scripts")
    environment = {key: value for key, value in os.environ.items() if key not in OVERRIDES}
    environment["PATH"] = f"{BIN}:{os.environ['PATH']}"
    idle = is_idle()
    with (folder / "stdout").open("w") as output, subprocess.Popen(
            ["bash", "-o", "pipefail", "-c", measurement.command], cwd=folder, env=environment,
            stdin=subprocess.DEVNULL, stdout=output, start_new_session=True) as shell:
        try:
            shell.wait()
        finally:
            if shell.poll() is None:
                os.killpg(shell.pid, signal.SIGTERM)  # The shell would not pass a signal on to its pipeline.
    if shell.returncode not in measurement.codes:
        raise ValueError(f"exit code {shell.returncode}")
    text = (folder / (measurement.output or "stdout")).read_text()
    for figure in measurement.figures.values():
        figure(text)
    # A command that resumes from this file must not reuse it if the code has changed meanwhile.
    (folder / (measurement.output or "stdout")).rename(folder / "result")
    require(current_commit() == commit, "the code changed during the measurement; repeat the command")
    cores = len(os.sched_getaffinity(0))
    notes = [commit, "idle" if idle and is_idle() else "", "" if cores == 2 else f"{cores}-core"]
    (folder / "origin.tmp").write_text(", ".join(filter(None, notes)))
    (folder / "origin.tmp").rename(folder / "origin")


def publish(measurement: Measurement, folder: Path) -> None:
    page, text, origin = (path.read_text() for path in (ROOT / PAGE, folder / "result", folder / "origin"))
    for number, (label, figure) in enumerate(measurement.figures.items()):
        page = with_row(page, label, figure(text), "the same" if number else f"`{measurement.command}`", origin)
        print(f"{label}: {figure(text)} ({origin})")
    (ROOT / PAGE).write_text(page)
    if measurement.table:
        (ROOT / "docs/data" / measurement.table).write_text(text)


def results(*names: str, dry_run: bool = False) -> int:
    """Measures the current commit and writes the tables of docs/results.md; about 220 minutes on two idle cores.

    Without names, it runs every measurement that --dry-run lists, unless the page has it from this commit and an idle
    machine. The same command resumes after an interruption; to repeat a finished measurement, name it and delete its
    directory under runs/measure-results. If one fails, its rows keep their earlier figure and commit, and the exit code
    is 1. First-try rates are never changed.
    """
    require_among(names, MEASUREMENTS)
    chosen = {name: MEASUREMENTS[name] for name in names or MEASUREMENTS}
    for name, measurement in chosen.items():
        for label in measurement.figures:
            with_row((ROOT / PAGE).read_text(), label)
        if dry_run:
            print(f"{name:14}{measurement.minutes:3} min  {measurement.command}")
    if dry_run:
        return 0
    needs_own_build()
    commit = current_commit()
    chosen = {name: each for name, each in chosen.items() if names or not is_published(each, commit)}
    store, failed = ROOT / "runs/measure-results" / commit, set()
    for name, measurement in chosen.items():
        if (store / name / "origin").exists():
            continue
        print(f"{name}, about {measurement.minutes} min: {measurement.command}")
        build("squall_programs")
        try:
            measure(measurement, store / name, commit)
        except ValueError as error:
            print(f"scripts/measure results: {name} failed: {error}; see {store / name}", file=sys.stderr)
            failed.add(name)
    # The build reads docs/data, so publishing earlier would recompile Squall between measurements.
    for name, measurement in chosen.items():
        if name not in failed:
            publish(measurement, store / name)
    print("Update the figures that README.md quotes.")
    return 1 if failed else 0
