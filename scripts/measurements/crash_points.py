"""Disk triggers against timed crashes, on a store whose defects show only between two calls."""
import json
import random
from functools import partial

from .runner import ROOT, Squall, parallel, row, scratch_file

DEFECTS = ["correct", "header-in-place", "recovery-log-first", "in-place", "log-first", "removes-first"]
KINDS = ["timed", "start", "write", "fsync", "rename"]


def detects(squall: Squall, defect: str, kind: str, seed: int) -> bool:
    draws = random.Random(seed)
    faults: list[dict[str, object]] = []

    def crash(at_ms: int, **when: object) -> None:
        faults.append({"id": len(faults) + 1, "name": ("kill", "power")[seed % 2], "shape": "one", "at_ms": at_ms,
                       "duration_ms": 1, **({"when": when} if when else {})})

    if kind == "start":
        crash(0, event=kind, node=1, skip=draws.randint(1, 3))
        crash(900, event=kind, skip=draws.randint(1, 10))
        crash(1000)
    else:
        for at_ms in (500, 1100, 1700):
            crash(at_ms, **({} if kind == "timed" else {"event": kind, "quiet_ms": 100}))
    plan = {"squall_plan": 1, "seed": seed, "system": "maelstrom", "workload": "lin-kv", "nodes": 1, "rate": 100,
            "program": [str(ROOT / "tests/harness/disk/disk_store.py"), "compacting-" + defect], "faults": faults,
            "time_limit_ms": 2300, "audit": True, "write_once_rate": 100, "power_during_sync": True,
            "ordered_journal": True}
    path = scratch_file(f"{seed}.json", json.dumps(plan))
    return squall("run --until-violation", plan=path, out="run").expect(0, 1, 2).code == 1


def crash_points(*, seeds: int = 10, jobs: int = 3) -> int:
    """Counts the runs of three crashes that detect each storage defect, by the kind of trigger."""
    squall = Squall()
    row("store", *KINDS)
    right = True
    for defect in DEFECTS:
        counts = [sum(parallel(partial(detects, squall, defect, kind), range(1, seeds + 1), jobs)) for kind in KINDS]
        row(defect, *counts)
        right = right and any(counts) == (defect != "correct")
    return int(not right)
