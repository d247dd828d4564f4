#!/usr/bin/env python3
"""reference.py SQUALL [--write]: checks or regenerates docs/reference/commands.md from the program's help."""
import difflib
import re
import subprocess
import sys
from pathlib import Path

PAGE = Path(__file__).resolve().parents[2] / "docs/reference/commands.md"
HEAD = """# Commands

Generated from `squall --help` by `tests/docs/reference.py`. [Exit codes](checks.md#exit-codes) differ by command.
"""


def sections(squall, *command):
    text = subprocess.run([squall, *command, "--help"], check=True, capture_output=True, text=True).stdout
    yield f"\n## {' '.join(command) or 'squall'}\n\n```text\n{text.strip()}\n```\n"
    subcommands = text.partition("\nCommands:\n")[2].partition("\n\n")[0]
    for name in re.findall(r"^  (\S+)", subcommands, re.MULTILINE):
        yield from sections(squall, *command, name)


def difference(page, expected):
    return "".join(difflib.unified_diff(page.splitlines(True), expected.splitlines(True), "page", "help"))


def main():
    expected = HEAD + "".join(sections(sys.argv[1]))
    assert "\n## suite merge\n" in expected, "subcommands were not recognised"
    assert difference(expected.replace("--seeds", "--seedz"), expected), "a renamed flag goes unnoticed"
    if "--write" in sys.argv:
        PAGE.write_text(expected)
    if stale := difference(PAGE.read_text(), expected):
        sys.exit(f"{stale}\nTo update the page: {sys.argv[0]} {sys.argv[1]} --write")


if __name__ == "__main__":
    main()
