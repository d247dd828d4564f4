"""Remembers which C++ files passed clang-tidy, by content.

A key covers the file, the project headers that it includes directly or indirectly, its flags and the rules. Findings
are never stored, so a file with a finding is checked again.
"""
import functools
import hashlib
import os
import re
from pathlib import Path

INCLUDE = re.compile(rb'^\s*#\s*include\s+"([^"]+)"', re.MULTILINE)


@functools.cache
def scan(file: str) -> tuple[str, list[str]]:
    """The digest of a file, and the project headers that it includes directly."""
    content = Path(file).read_bytes()
    candidates = [os.path.normpath(os.path.join(directory, name.decode()))
                  for name in INCLUDE.findall(content) for directory in (os.path.dirname(file), "")]
    return hashlib.sha256(content).hexdigest(), [path for path in candidates if os.path.isfile(path)]


def inputs_of(file: str) -> dict[str, str]:
    digests: dict[str, str] = {}
    pending = [file]
    while pending:
        path = pending.pop()
        if path not in digests:
            digests[path], headers = scan(path)
            pending += headers
    return digests


def marker_of(directory: Path, file: str, flags: tuple[str, ...], rules: str) -> Path:
    """The path that exists once this version of the file has passed. It does not depend on the checkout's location."""
    key = repr((file, sorted(inputs_of(file).items()), flags, rules)).replace(os.getcwd(), "")
    return directory / hashlib.sha256(key.encode()).hexdigest()
