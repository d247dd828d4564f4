#!/usr/bin/env python3
"""shipped_suites_test.py SQUALL SUITE_FILE: runs each simulated cell once, briefly, and expects all to be valid.

The dry run of the unchanged file also validates the plans of the cells on real processes.
"""
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

SQUALL, SUITE = sys.argv[1], Path(sys.argv[2])


def squall(directory, *arguments):
    return subprocess.run([SQUALL, "suite", *arguments], cwd=directory, check=False, text=True,
                          env={**os.environ, "SQUALL_BUILD_HOSTS": "0"},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def shortened(text):
    text = re.sub(r"^time_limit = .*\n", "", text, flags=re.MULTILINE)
    text = text.replace("[suite]\n", '[suite]\nexclude = ["process/*"]\n')
    text = text.replace('bin = "../', f'bin = "{SUITE.resolve().parent}/../')
    # A swarm chooses its own length.
    return re.sub(r"^\[\[matrix\]\]\n(?:.+\n)+",
                  lambda matrix: matrix[0] + "seeds = 1\n"
                  + ("" if re.search("swarm|search", matrix[0]) else 'time_limit = "5s"\n'),
                  text, flags=re.MULTILINE)


def main():
    with tempfile.TemporaryDirectory(prefix="squall-suite-") as directory:
        listed = squall(directory, str(SUITE), "--dry-run")
        assert listed.returncode == 0, listed.stdout
        expected = set(re.findall(r"^ *[\d:]+  (sim/\S+)", listed.stdout, re.MULTILINE))
        assert expected, listed.stdout

        Path(directory, "short.toml").write_text(shortened(SUITE.read_text()))
        done = squall(directory, "./short.toml", "--seed", "1", "--min-ok", "100", "--budget", "8h", "--out", "out")
        cells = json.loads(Path(directory, "out/summary.json").read_text())["cells"]

    assert {cell["name"] for cell in cells} == expected
    assert all(cell["seeds"] == 1 for cell in cells), done.stdout
    assert all(cell["verdict"] == "valid" for cell in cells), done.stdout


if __name__ == "__main__":
    main()
