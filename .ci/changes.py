"""Finds what changed since the last full run of .ci/run: changes.py parts|files

`parts` prints the optional parts that paths.toml selects, with the reasons on standard error. `files` prints the
changed paths. Uncommitted and untracked files count. The base is $SQUALL_CI_BASE, or the commit in last-full-run.
"""
import os
import subprocess
import sys
import tomllib
from fnmatch import fnmatchcase
from pathlib import Path

HERE = Path(__file__).resolve().parent
ALWAYS = "always"
OPTIONAL = ("package", "browser", "hosts", "library", "lint-all")


def read_table(file: Path) -> dict[str, list[str]]:
    try:
        table = tomllib.loads(file.read_text(encoding="utf-8-sig"))
    except (OSError, ValueError) as error:
        sys.exit(f"{file}: {error}")
    if set(table) != {*OPTIONAL, ALWAYS}:
        sys.exit(f"{file}: the rows must be {', '.join(OPTIONAL)} and {ALWAYS}, not {', '.join(table)}")
    for row, patterns in table.items():
        if not isinstance(patterns, list) or not all(isinstance(pattern, str) for pattern in patterns):
            sys.exit(f"{file}: write the row {row} as a list of quoted patterns")
    return table


def select(table: dict[str, list[str]], paths: list[str]) -> dict[str, str]:
    """Returns the selected parts, each with its first reason."""
    reasons: dict[str, str] = {}
    for path in paths:
        rows = [row for row, patterns in table.items() if any(fnmatchcase(path, pattern) for pattern in patterns)]
        for row in rows or OPTIONAL:
            reasons.setdefault(row, f"{path} changed" + ("" if rows else ", and .ci/paths.toml does not map it"))
    reasons.pop(ALWAYS, None)
    assert set(reasons) <= set(OPTIONAL)
    return reasons


def read_base() -> str:
    file = HERE / "last-full-run"
    recorded = file.read_text(encoding="utf-8-sig", errors="replace") if file.exists() else ""
    return os.environ.get("SQUALL_CI_BASE", recorded).strip()


def changed_paths(base: str) -> list[str] | None:
    """Returns None if this clone lacks the base. A renamed file counts under both names."""
    try:
        listed = b"".join(
            subprocess.run(["git", *command], cwd=HERE.parent, check=True, capture_output=True).stdout for command in (
                ["diff", "-z", "--name-only", "--no-renames", "--end-of-options", f"{base}^{{commit}}", "--"],
                ["ls-files", "-z", "--others", "--exclude-standard"]))
    except (subprocess.CalledProcessError, OSError, ValueError):
        return None
    return sorted(os.fsdecode(name) for name in listed.split(b"\0") if name)


def main(arguments: list[str]) -> None:
    if arguments not in (["parts"], ["files"]):
        sys.exit(__doc__)
    table, base = read_table(HERE / "paths.toml"), read_base()
    paths = changed_paths(base)
    missing = f"this clone lacks the base {base[:80]!r}" if base else "no full run is recorded"
    if arguments == ["files"]:
        if paths is None:
            sys.exit(missing)
        print(*paths, sep="\n")
        return
    reasons = dict.fromkeys(OPTIONAL, missing) if paths is None else select(table, paths)
    for part in OPTIONAL:
        state = f"selected, because {reasons[part]}" if part in reasons else f"not affected since {base[:12]}"
        print(f"{part}: {state}", file=sys.stderr)
    print(*(part for part in OPTIONAL if part in reasons))


if __name__ == "__main__":
    main(sys.argv[1:])
