"""Raft's rules on the messages of tests/textbook, a Raft that tells Squall nothing else."""
import re
from typing import Literal

from .runner import BIN, ROOT, Run, Squall, read_json, require_among, row

TABLES = ROOT / "tests/textbook/README.md"
REAL = "run --nodes 3 --time-limit 5 --rate 60 --interval 1 --election-timeout 0.3 --faults all,power,duplicate"


def checked_rules(run: Run) -> int:
    return sum(rule["checked"] for rule in read_json(run.out / "results.json").get("basis", {}).get("rules", []))


def verdict(run: Run) -> str:
    return run.find(r"^(?:VALID|INVALID|UNKNOWN|VOID).*")


def correct(squall: Squall, dialect: str, seed: int, simulated: int, real: int) -> bool:
    def start(words: str, offset: int = 0) -> Run:
        run = squall(words, "--", dialect, bin=BIN / "textbook-raft", seed=seed + offset, out="run").expect(0, 1, 2)
        if run.code == 1:
            run.out = run.keep(f"{dialect}-{len(failures)}")
            failures.append(f"{run.out}: {verdict(run)}")
        return run

    failures: list[str] = []
    sample = start("sim --no-shrink --time-limit 10 --rate 30")
    row(dialect, "sample", f"{checked_rules(sample)} rules")
    if simulated:
        search = start(f"sim --no-shrink --search --for 1h --seeds {simulated}")
        row(dialect, "search", verdict(search), f"{search.cpu:.0f} CPU-s")
    for offset in range(real):
        run = start(REAL, offset)
        row(dialect, "real", f"{checked_rules(run)} rules", verdict(run))
    for failure in failures:
        print(failure)
    return not failures


def broken(squall: Squall, bug: str, dialect: str, expected: str, seed: int, processes: bool) -> tuple[bool, bool]:
    """Returns whether the bug was detected, and whether an expected check was the cause."""
    words = "run --no-shrink --search --for 3m" if processes else "sim --no-shrink --search --for 1m"
    run = squall(words, "--", dialect, bug, bin=BIN / "textbook-raft", seed=seed, out="run").expect(0, 1, 2)
    cause = run.find(r"^INVALID: ([\w-]+)")
    checks = read_json(run.out / "results.json")["checks"] if cause else []
    rule = next((check.get("rule", "") for check in checks if check["name"] == cause), "")
    right = cause in expected.split(", ")
    row(bug, dialect, "expected" if right else "other" if cause else "missed", cause, rule, f"{run.seconds:.0f} s",
        f"{run.cpu:.1f} CPU-s")
    return bool(cause), right


def textbook(part: Literal["dialects", "bugs"], *names: str, seed: int = 1, simulated: int = 2000,
             real: int = 5, processes: bool = False) -> int:
    """Raft's rules on a textbook Raft without traces or a mapping.

    dialects [NAME...]   the rules checked in each dialect; a false positive is kept and gives exit code 1
    bugs [NAME...]       a minute of search for each bug, and the check and rule named as its cause;
                         with --processes, three minutes of `run --search`
    """
    text = TABLES.read_text()
    bugs = {bug: rest for bug, *rest in re.findall(r"^\| `(\S+)` \| `(\S+)` \|.*\| (.*) \|$", text, re.MULTILINE)}
    known = list(bugs) if part == "bugs" else re.findall(r"^\| `(\S+)` \| \w", text, re.MULTILINE)
    require_among(names, known)
    squall, chosen = Squall(targets="textbook-raft"), names or known
    if part == "dialects":
        return sum(correct(squall, name, seed, simulated, real) for name in chosen) < len(chosen)
    outcomes = [broken(squall, name, bugs[name][0], bugs[name][1], seed, processes) for name in chosen]
    detected, right = map(sum, zip(*outcomes, strict=True))
    print(f"{detected} of {len(chosen)} detected, {right} with an expected check as the cause")
    return 0
