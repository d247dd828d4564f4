#!/usr/bin/env python3
"""Refuses assert(), which NDEBUG removes from release builds."""
import re
import sys
from pathlib import Path

PLAIN = re.compile(r"\bassert\s*\(|<cassert>|<assert\.h>")


def is_plain(line: str) -> bool:
    return PLAIN.search(line.partition("//")[0]) is not None


def main() -> int:
    assert is_plain("if (a) assert(b);") and is_plain("#include <cassert>")
    assert not is_plain("static_assert(a); SQUALL_ASSERT(b);  // assert()")
    root = Path(sys.argv[1])
    files = [file for top in ("history", "checker", "workloads", "nemesis", "harness")
             for file in sorted(root.glob(f"{top}/**/*.[ch]pp"))]
    problems = [f"{file}:{number}: use SQUALL_ASSERT of history/assert.hpp"
                for file in files for number, line in enumerate(file.read_text().splitlines(), 1) if is_plain(line)]
    print("\n".join(problems))
    return 1 if problems or not files else 0


if __name__ == "__main__":
    sys.exit(main())
