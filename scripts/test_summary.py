"""Summarizes the steps of scripts/test_steps.sh: test_summary.py DIRECTORY...

Prints the time of each step, the slowest tests, each reason for skipping, every failed test, and the totals. A step
that failed without a failed test, such as a build, counts as one failure. The exit code is 1 if anything failed.
"""
import re
import sys
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

# ctest also marks a test as skipped if its program is missing.
DELIBERATE_SKIP = re.compile(r"SKIP_RETURN_CODE|SKIP_REGULAR_EXPRESSION")
SKIP_REASON = re.compile(r"(?:: Skipped\n|^skipped: )(?!\[)(.+)", re.MULTILINE)
# A case within a verbose run of Python's unittest, which ctest counts as one test.
SKIPPED_CASE = re.compile(r"^(\w+) \(.*\) \.\.\. skipped '(.*)'$", re.MULTILINE)


@dataclass
class Result:
    name: str
    outcome: str
    seconds: float = 0
    reason: str = ""


def read_junit(file: Path) -> list[Result]:
    results = []
    for case in ElementTree.parse(file).iter("testcase"):
        name, output, skipped = case.get("name", ""), case.findtext("system-out", ""), case.find("skipped")
        message = "" if skipped is None else skipped.get("message", "")
        seconds = float(case.get("time", "0"))
        if case.get("status") == "run":
            results.append(Result(name, "passed", seconds))
            results += [Result(f"{name}: {part}", "skipped", 0, why) for part, why in SKIPPED_CASE.findall(output)]
        elif case.get("status") == "disabled" or DELIBERATE_SKIP.match(message):
            reason = SKIP_REASON.search(output)
            results.append(Result(name, "skipped", seconds, reason[1] if reason else ""))
        else:
            results.append(Result(name, "failed", seconds, message))
    return results


def skip_lines(skipped: list[Result]) -> list[str]:
    """One line for each reason. The JUnit files name all skipped tests."""
    names: dict[str, list[str]] = {}
    for result in skipped:
        names.setdefault(result.reason or "no reason given", []).append(result.name)
    return [f"skipped: {first}" + (f" and {len(others)} more" if others else "") + f" ({reason})"
            for reason, (first, *others) in names.items()]


def main(directories: list[Path]) -> int:
    results: list[Result] = []
    print("\n    wall       CPU  step")
    for directory in directories:
        for line in (directory / "steps.tsv").read_text().splitlines():
            name, seconds, code, cpu = line.split("\t")
            junit = directory / f"{name.replace(' ', '-')}.xml"
            tests = read_junit(junit) if junit.exists() else []
            print(f"{seconds:>6} s  {cpu:>6} s  {name}" + (f" ({len(tests)})" if tests else ""))
            if code != "0" and not any(test.outcome == "failed" for test in tests):
                tests.append(Result(f"step '{name}'", "failed", 0, f"exit code {code}"))
            results += tests
    if slow := [result for result in results if result.seconds >= 1]:
        print("Slowest tests")
        for result in sorted(slow, key=lambda result: -result.seconds)[:10]:
            print(f"{result.seconds:6.0f} s  {result.name}")
    groups = {outcome: [result for result in results if result.outcome == outcome]
              for outcome in ("passed", "failed", "skipped")}
    for line in skip_lines(groups["skipped"]):
        print(line)
    for result in groups["failed"]:
        print(f"{result.outcome}: {result.name}" + (f" ({result.reason})" if result.reason else ""))
    if not groups["failed"]:
        print("\n== all tests passed")
    print(", ".join(f"{len(group)} {outcome}" for outcome, group in groups.items()))
    return 1 if groups["failed"] else 0


if __name__ == "__main__":
    sys.exit(main([Path(argument) for argument in sys.argv[1:]]))
