#!/usr/bin/env python3
"""Few lines outside harness/systems ask for the kind of system, so that a new kind needs few edits."""
import re
import sys
from pathlib import Path

# Names of kinds, and the abilities that stand for one kind or a group of kinds.
KIND = re.compile(r"hosted\(\)|traits_of|over_sockets\(\)|options_?\.service\(\)"
                  r'|(system|(system|kind)(\.|->)name\(\))\s+[!=]=\s+("|[\w:]+_system\b|&?systems::|Plan\(\))'
                  r"|has\(\s*(Ability::)?"
                  r"(own_raft|program|command|definition|stdio|lockstep|declarations|state_machine)\)")
KIND_LINES_MAX = 40
# Tests for a program or a definition before it is read. They could hide a question about the kind, so they are capped.
GUARD = re.compile(r"(plan_?|like|common_|located|named)(\.|->)(program|service|service_file)\.empty\(\)"
                   r"|definition_of\(")
GUARD_LINES_MAX = 29
PARSE = re.compile(r"read_description\(\s*[\w.>-]*(plan|like)")


def places(pattern: re.Pattern[str], texts: dict[str, str]) -> list[str]:
    lines = {(path, text.count("\n", 0, match.start()) + 1)
             for path, text in texts.items() for match in pattern.finditer(text)}
    return [f"{path}:{line}" for path, line in sorted(lines)]


def main() -> int:
    assert places(KIND, {"a": "\nplan.hosted() || plan.has(Ability::program)"}) == ["a:2"]
    assert places(GUARD, {"a": "\nplan_.service.empty()"}) == ["a:2"]
    for spelling in ("plan.has(Ability::own_raft)", "plan.system ==\n host_system", 'system.name() != "host"'):
        assert KIND.search(spelling), spelling
    assert not KIND.search("plan.has(Ability::links) || system == nullptr")
    root = Path(sys.argv[1])
    texts = {file.relative_to(root).as_posix(): file.read_text() for file in root.glob("harness/**/*.[ch]pp")}
    outside = {path: text for path, text in texts.items() if not path.startswith("harness/systems/")}
    kinds = places(KIND, outside)
    guards = [place for place in places(GUARD, outside) if place not in kinds]
    parses = places(PARSE, texts)
    problems = []
    for found, limit, what in ((kinds, KIND_LINES_MAX, "ask for the kind of system"),
                               (guards, GUARD_LINES_MAX, "test for a program or a definition")):
        print(f"{len(found)} lines {what}; the limit is {limit}")
        if len(found) > limit:
            problems += ["move the behaviour into systems::System, or state the property in facts.cpp:", *found]
    if len(parses) != 1:
        problems += ["only services::definition_of may parse a plan's definition:", *parses]
    print("\n".join(problems))
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
