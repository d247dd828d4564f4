#!/usr/bin/env python3
"""support_test.py SQUALL: the checks that `squall list` states for each system and tier are those of real runs."""
import json
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from reference import Entries, listed, support

EXAMPLE = str(Path(__file__).resolve().parents[2] / "scripts/examples/raft.py")
REAL = ["--nodes", "1", "--time-limit", "1", "--rate", "50"]
SIMULATED = ["--nodes", "2", "--time-limit", "1", "--rate", "20"]
RUNS = {
    ("sim", "raft-node"): SIMULATED,
    ("sim", "host"): [*SIMULATED, "--bin", EXAMPLE],
    ("sim", "maelstrom"): [*SIMULATED, "--system", "maelstrom", "--bin", EXAMPLE, "--election-timeout", "600ms"],
    ("sim", "service"): [*SIMULATED, "--system", "raft-node-service"],
    ("run", "raft-node"): REAL,
    ("run", "maelstrom"): [*REAL, "--bin", EXAMPLE, "--election-timeout", "600ms"],
    ("run", "service"): [*REAL, "--system", "raft-node-service", "--network", "loopback"],
}


def reported(column: tuple[str, str]) -> dict[str, bool]:
    """Returns for each check of a short run whether it had any input."""
    with tempfile.TemporaryDirectory() as scratch:
        command = [str(Path(sys.argv[1]).resolve()), column[0], "--seed", "1", "--faults", "none", "--out", "run"]
        done = subprocess.run(command + RUNS[column], cwd=scratch, check=False, capture_output=True, text=True)
        assert done.returncode in (0, 2), done
        checks = json.loads(Path(scratch, "run/results.json").read_text())["checks"]
        return {check["name"]: not check.get("nothing_to_judge") for check in checks}


def mismatches(table: Entries, column: tuple[str, str], checks: dict[str, bool]) -> list[str]:
    possible = {name for name, tags in table.items() if column in support(tags)}
    certain = {name for name in possible
               if not support(table[name])[column] and not table[name].keys() & {"with", "workloads"}}
    return ([f"{column}: {name} ran, but is not listed" for name in checks.keys() - possible if checks[name]]
            + [f"{column}: {name} is listed, but is not in the results" for name in certain - checks.keys()])


def main() -> int:
    table = listed(sys.argv[1])["checks"]
    assert support(table["no-crash"]).keys() == RUNS.keys(), "each system and tier needs a run"
    assert len(mismatches({"a": {"sim": "host"}}, ("sim", "host"), {"b": True})) == 2
    with ThreadPoolExecutor(len(RUNS)) as pool:
        found = [line for column, checks in zip(RUNS, pool.map(reported, RUNS), strict=True)
                 for line in mismatches(table, column, checks)]
    print("\n".join(found))
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
