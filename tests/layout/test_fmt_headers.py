"""Checks that each user of fmt::join includes its header: test_fmt_headers.py ROOT.

Since fmt 11, only <fmt/ranges.h> declares it. The reference platform has fmt 9, so its compiler accepts the omission.
"""
import sys
from pathlib import Path


def lacks_header(text):
    return "fmt::join" in text and "#include <fmt/ranges.h>" not in text


assert lacks_header("#include <fmt/format.h>\nfmt::join(a, b)")
assert not lacks_header("#include <fmt/ranges.h>\nfmt::join(a, b)")
files = [file for top in ("checker", "harness", "history", "nemesis", "raft", "tests", "workloads")
         for file in Path(sys.argv[1], top).rglob("*.[ch]pp")]
assert files
sys.exit("\n".join(f"{file}: include <fmt/ranges.h>" for file in files if lacks_header(file.read_text())) or 0)
