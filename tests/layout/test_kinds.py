#!/usr/bin/env python3
"""Few lines outside harness/systems ask for the kind of system, so that a new kind needs few edits."""
import re
import sys
from pathlib import Path

# Names, and the abilities and fields that identify one kind.
KIND = re.compile(r"(plan_?|like|common_)(\.|->)service\.empty\(\)|hosted\(\)|traits_of|over_sockets\(\)"
                  r'|(system|(system|kind)(\.|->)name\(\))\s+[!=]=\s+("|[\w:]+_system\b|&?systems::|Plan\(\))'
                  r"|options_?\.service\(\)"
                  r"|has\(\s*(Ability::)?(own_raft|definition|stdio|lockstep|declarations|state_machine)\)")
KIND_LINES_MAX = 40
# Tests for a program or a definition, and modes of `compare`. Most stand in for the kind; some guard optional data.
INDIRECT = re.compile(r"(plan_?|like|common_|located|named)(\.|->)(program|service_file)\.empty\(\)|definition_of\("
                      r"|has\(\s*(Ability::)?(program|command)\)|own_revisions\(\)|simulates_programs\(\)")
INDIRECT_LINES_MAX = 61
PARSE = re.compile(r"read_description\(\s*[\w.>-]*(plan|like)")


def places(pattern: re.Pattern[str], texts: dict[str, str]) -> list[str]:
    lines = {(path, text.count("\n", 0, match.start()) + 1)
             for path, text in texts.items() for match in pattern.finditer(text)}
    return [f"{path}:{line}" for path, line in sorted(lines)]


def main() -> int:
    assert places(KIND, {"a": "\nplan.hosted() || plan_.service.empty()"}) == ["a:2"]
    for spelling in ("plan.has(Ability::own_raft)", "plan.system ==\n host_system", 'system.name() != "host"'):
        assert KIND.search(spelling), spelling
    assert not KIND.search("plan.has(Ability::links) || system == nullptr")
    root = Path(sys.argv[1])
    texts = {file.relative_to(root).as_posix(): file.read_text() for file in root.glob("harness/**/*.[ch]pp")}
    outside = {path: text for path, text in texts.items() if not path.startswith("harness/systems/")}
    kinds = places(KIND, outside)
    indirect = [place for place in places(INDIRECT, outside) if place not in kinds]
    parses = places(PARSE, texts)
    problems = []
    for found, limit, how in ((kinds, KIND_LINES_MAX, "directly"), (indirect, INDIRECT_LINES_MAX, "indirectly")):
        print(f"{len(found)} lines ask {how} for the kind of system; the limit is {limit}")
        if len(found) > limit:
            problems += ["state the property that matters in harness/systems/facts.cpp instead:", *found]
    if len(parses) != 1:
        problems += ["only services::definition_of may parse a plan's definition:", *parses]
    print("\n".join(problems))
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
