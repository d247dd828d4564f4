#!/usr/bin/env python3
"""What a report says a valid run is worth comes from the tables of docs/results.md: zoo_record_test.py ROOT."""
import re
import sys
from pathlib import Path


def rows(text: str, pattern: str) -> dict[str, str]:
    return {found[1]: found[2] for found in re.finditer(pattern, text, re.MULTILINE) if found[1] != "canary"}


def told(page: str) -> list[dict[str, int]]:
    """Of the usual settings, of the swarm, and of the swarm on processes: seeds by bug, 0 where it was not found."""
    first, usual, processes = (
        page.split(begin)[1].split(end)[0]
        for begin, end in (("## Simulated", "Each detector alone"), ("### Usual settings", "### Figure 8"),
                           ("## Real processes", "## As a black box")))
    swarm = rows(first, r"^\| ([a-z0-9-]+) \| `[^|]*\| (\d+|not in 2000) \|")
    on_processes = rows(processes, r"^\| ([a-z0-9-]+) \| (?:`[^|]*|not convicted) \| (\d*) ?\|")
    by_seeds = re.findall(r"^\| (\d+|not in 50) \| (.*) \|$", usual, re.MULTILINE)
    return [{bug: int(seeds) if seeds.isdigit() else 0
             for seeds, bugs in by_seeds for bug in re.findall("`([^`]+)`", bugs)},
            {bug: int(seeds) if seeds.isdigit() else 0 for bug, seeds in swarm.items()},
            {bug: int(seeds or 0) for bug, seeds in on_processes.items()}]


def main() -> int:
    root = Path(sys.argv[1])
    source = (root / "harness/report/zoo_record.cpp").read_text()
    recorded = re.findall(r'RecordedBug\{"([^"]+)",\s*(\w+),\s*(\w+),\s*(\w+)\}', source)
    assert len(recorded) > 50, "zoo_record.cpp cannot be read"
    for column, expected in enumerate(told((root / "docs/results.md").read_text()), 1):
        found = {row[0]: int(row[column]) for row in recorded if row[column] != "not_measured"}
        assert found == expected, f"column {column}: {sorted(set(found.items()) ^ set(expected.items()))}"
    return 0


if __name__ == "__main__":
    sys.exit(main())
