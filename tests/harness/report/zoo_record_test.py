#!/usr/bin/env python3
"""What a report says a valid run is worth comes from the tables of docs/results.md: zoo_record_test.py ROOT."""
import csv
import re
import sys
from pathlib import Path


def measured(table: Path) -> dict[str, int]:
    """Seeds to detection by bug, 0 where it was not detected."""
    return {row["bug"]: int(row["seeds"]) if row["seeds"].isdigit() else 0
            for row in csv.DictReader(table.read_text().splitlines()) if row["bug"] != "canary"}


def main() -> int:
    root = Path(sys.argv[1])
    source = (root / "harness/report/zoo_record.cpp").read_text()
    recorded = re.findall(r'RecordedBug\{"([^"]+)",\s*(\w+),\s*(\w+),\s*(\w+)\}', source)
    assert len(recorded) > 50, "zoo_record.cpp cannot be read"
    for column, name in enumerate(("default", "simulated", "process"), 1):
        expected = measured(root / f"docs/data/zoo-{name}.csv")
        found = {row[0]: int(row[column]) for row in recorded if row[column] != "not_measured"}
        assert found == expected, f"column {column}: {sorted(set(found.items()) ^ set(expected.items()))}"
    return 0


if __name__ == "__main__":
    sys.exit(main())
