"""The gain of faults that wait for messages."""
import re
from typing import Literal

from .runner import BIN, ROOT, Run, build, require, require_among, row
from .textbook import TABLES


def triggers(part: Literal["zoo", "textbook"], *names: str, seed: int = 1, plans: int = 1000) -> int:
    """Simulated short plans per detection, without and with message triggers, and without branches."""
    if part == "zoo":
        slugs = re.findall(r"^[\w-]+", (ROOT / "docs/data/zoo-run.csv").read_text(), re.MULTILINE)[1:]
        bugs = {bug: [bug] for bug in slugs}
    else:
        rows = re.findall(r"^\| `(\S+)` \| `(\S+)` \|", TABLES.read_text(), re.MULTILINE)
        bugs = {bug: [str(BIN / "textbook-raft"), dialect, bug] for bug, dialect in rows}
    require_among(names, bugs)
    require(plans > 0, "--plans must be positive")
    build("trigger-gain", "textbook-raft")
    row("bug", "timed", "triggered")
    for name in names or bugs:
        counts = map(int, Run(BIN / "trigger-gain", seed, plans, *bugs[name]).expect(0).stdout.split())
        row(name, *(f"{plans / count:.1f} ({count} failures)" if count else "not detected" for count in counts))
    return 0
