#!/usr/bin/env python3
"""reference.py SQUALL [--write]: checks or regenerates the reference pages that come from the program's output."""
import difflib
import re
import subprocess
import sys
from pathlib import Path

PAGE = Path(__file__).resolve().parents[2] / "docs/reference/commands.md"
HEAD = """# Commands

Generated from `squall --help` by `tests/docs/reference.py`. [Exit codes](checks.md#exit-codes) differ by command.
"""
SUPPORT_HEAD = """# Support by system

Generated from `squall list` by `tests/docs/reference.py`. The tables show which [checks](checks.md) and
[faults](faults.md) apply in the simulator (`sim`) and on real processes (`run`). "needs traces" means that you must
make that addition to the system, and `-` that the row does not apply. Some faults also depend on the machine, for
example on FUSE. Without traces, [rules](#rules) make a part of several checks from peer messages.

The column `severity` ranks the harm of a violation, `workloads` limits a check to those workloads, `traces` lists the
trace events that it reads, and `with` names any other condition.

## Additions
"""
# Each addition's name in the tables, by a phrase of its description in `squall list`.
ADDITIONS = {"previous version": "a previous version", "members": "members", "transfers": "transfers",
             "traces": "traces", "settings": "settings", "restore": "restores", "positions": "positions",
             "delayed": "delays", "procedures": "procedures", "stall": "stalls", "actions": "actions"}
TAG = re.compile(r" \[([^:\[\]]+): (.*?)\](?= \[| \(needs |$)")
Entries = dict[str, dict[str, str]]


def listed(squall: str) -> dict[str, Entries]:
    """Returns the tags of each entry of `squall list`, by the first word of its section."""
    text = subprocess.run([squall, "list"], check=True, capture_output=True, text=True).stdout
    return {title: {line.split()[0]: dict(TAG.findall(line)) for line in lines.splitlines()}
            for title, lines in re.findall(r"^(\w+).*\n((?:  .*\n)*)", text, re.MULTILINE)}


def addition_name(description: str) -> str:
    (name,) = (name for phrase, name in ADDITIONS.items() if phrase in description)
    return name


def support(tags: dict[str, str]) -> dict[tuple[str, str], list[int]]:
    """Maps each supported tier and system to the numbers of the additions that it needs."""
    return {(tier, system): [int(number) for number in additions.split("+")[1:]]
            for tier in ("sim", "run")
            for system, additions in re.findall(r"([\w-]+)([+\d]*)", tags.get(tier, ""))}


def cell(numbers: list[int] | None, additions: dict[str, str]) -> str:
    if not numbers:
        return "-" if numbers is None else "yes"
    return "needs " + " and ".join(addition_name(list(additions)[number - 1]) for number in numbers)


def support_page(squall: str) -> str:
    lists = listed(squall)
    lines = [SUPPORT_HEAD]
    for system, additions in lists["systems"].items():
        lines += [f"* `{system}`",
                  *(f"  * {addition_name(gain)}: {remedy}" for gain, remedy in additions.items())]
    columns = list(support(lists["faults"]["kill"]))
    for section, notes in (("checks", ["severity", "workloads", "traces", "with"]), ("faults", ["with"])):
        rows = [["name", *map(" ".join, columns), *notes], ["---"] * (1 + len(columns) + len(notes))]
        rows += [[f"`{name}`", *(cell(support(tags).get(column), lists["systems"][column[1]]) for column in columns),
                  *(tags.get(note, "") for note in notes)] for name, tags in lists[section].items()]
        lines += [f"\n## {section.title()}\n", *(f"| {' | '.join(row)} |" for row in rows)]
    lines += ["\n## Rules\n", "A rule gives its check to any system with this evidence, even without traces.\n",
              "| name | section | check | violation | needs |", "|---|---|---|---|---|"]
    lines += [f"| `{name}` | {' | '.join(tags.values())} |" for name, tags in lists["rules"].items()]
    return "\n".join(lines) + "\n"


def without_repeats(text, command, seen):
    """Replaces a group of flags by a reference if an earlier command has the same group."""
    groups = []
    for group in text.strip().split("\n\n"):
        first = seen.setdefault(group, command)
        repeated = first != command and group.count("\n  -") > 1
        groups.append(f"{group.splitlines()[0]} as for {first}" if repeated else group)
    return "\n\n".join(groups)


def sections(squall, seen, *command):
    text = subprocess.run([squall, *command, "--help"], check=True, capture_output=True, text=True).stdout
    yield f"\n## {' '.join(command) or 'squall'}\n\n```text\n{without_repeats(text, ' '.join(command), seen)}\n```\n"
    subcommands = text.partition("\nCommands:\n")[2].partition("\n\n")[0]
    for name in re.findall(r"^  (\S+)", subcommands, re.MULTILINE):
        yield from sections(squall, seen, *command, name)


def difference(page, expected):
    return "".join(difflib.unified_diff(page.splitlines(True), expected.splitlines(True), "page", "help"))


def main():
    expected = HEAD + "".join(sections(sys.argv[1], {}))
    assert "\n## suite merge\n" in expected, "subcommands were not recognised"
    assert difference(expected.replace("--seeds", "--seedz"), expected), "a renamed flag goes unnoticed"
    for page, text in ((PAGE, expected), (PAGE.with_name("support.md"), support_page(sys.argv[1]))):
        if "--write" in sys.argv:
            page.write_text(text)
        if stale := difference(page.read_text(), text):
            sys.exit(f"{stale}\nTo update {page.name}: {sys.argv[0]} {sys.argv[1]} --write")


if __name__ == "__main__":
    main()
