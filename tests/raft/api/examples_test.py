#!/usr/bin/env python3
"""Runs the examples of docs/reference/api: examples_test.py pages ROOT PROGRAM, or
examples_test.py squall|members|no-members SQUALL PROGRAM [WORKLOAD], or
examples_test.py simulated-members SQUALL PROGRAM PROGRAM_WITHOUT_MEMBERS.

`pages` compares what an example prints with its page, and the code that the page quotes with the page's examples: those
of docs/reference/api/core.md are called core_*. `squall` lets Squall test a service while nodes are killed and cut off,
and `members` while they are replaced, demoted and lose power. `no-members` is for a service that cannot do that.
"""
import json
import subprocess
import sys
import tempfile
from itertools import permutations
from pathlib import Path


def blocks(page: str, language: str) -> list[str]:
    """The text of each fenced block of the language."""
    return [block.split("```", 1)[0] for block in page.split(f"```{language}\n")[1:]]


def without_indentation(text: str) -> str:
    return "\n".join(line.strip() for line in text.splitlines())


def compare_with_pages(root: Path, program: str) -> None:
    name = Path(program).name.split("_")[0]
    page = (root / f"docs/reference/api/{name}.md").read_text()
    printed = subprocess.run([program], check=True, capture_output=True, text=True).stdout
    assert [printed] == blocks(page, "text"), f"{name}.md does not show what the program prints: {printed}"
    examples = sorted((root / "raft/api/examples").glob(f"{name}_*.cpp"))
    sources = [without_indentation(file.read_text()) for file in examples]
    quotes = blocks(page, "cpp")
    assert quotes, f"{name}.md quotes no code"
    for quote in quotes:
        assert any(without_indentation(quote) in source for source in sources), f"no example has this code:\n{quote}"


def plan_for(program: str, workload: str) -> dict:
    """Isolates or kills each node, and so the first leader. Calm periods leave time for more answers than needed."""
    def isolate(node: int) -> dict:
        return {"links": [{"from": one, "to": other, "cut": True}
                          for one, other in permutations((1, 2, 3), 2) if node in (one, other)]}

    faults = [("partition", isolate(1)), ("kill", {"kill": [2]}), ("partition", isolate(3)), ("kill", {"kill": [1]})]
    return {"squall_plan": 1, "seed": 1, "system": "maelstrom", "program": [program], "workload": workload,
            "nodes": 3, "pinned_clients": 3, "rate": 300, "time_limit_ms": 9000, "recovery_bound_ms": 16000,
            "min_ok": 100,
            "timing": {"election_min_ms": 500, "election_max_ms": 1000}, "fault_classes": ["kill", "partition"],
            "faults": [{"id": number, "name": name, "at_ms": 1500 * number, "duration_ms": 1200, "action": action}
                       for number, (name, action) in enumerate(faults, 1)]}


def members_plan_for(program: str) -> dict:
    faults = [("member", {"members": {"nodes": [1], "way": "replaced"}}),
              ("member", {"members": {"nodes": [2], "way": "learner"}}),
              ("power", {"power_loss": {"nodes": [1, 2, 3]}})]
    return {**plan_for(program, "lin-kv"), "rate": 100, "fault_classes": ["member", "power"], "retry_faults": True,
            "faults_wait": True,
            "faults": [{"id": number, "name": name, "at_ms": 2500 * number - 1500, "duration_ms": 1800,
                        "action": action} for number, (name, action) in enumerate(faults, 1)]}


def run_plan(squall: str, plan: dict, exit_code: int = 0, tier: str = "run") -> dict:
    """Returns the results."""
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "plan.json").write_text(json.dumps(plan))
        command = [squall, tier, "--plan", "plan.json", "--out", "run"]
        run = subprocess.run(command, cwd=folder, check=False, capture_output=True, text=True)
        print(run.stderr, run.stdout)
        assert run.returncode == exit_code, f"exit code {run.returncode}"
        return json.loads((Path(folder) / "run/results.json").read_text())


def test_members(squall: str, program: str, tier: str = "run") -> None:
    results = run_plan(squall, members_plan_for(program), tier=tier)
    assert results["faults"]["member"]["effect"]["members_changed"] > 0
    assert results["faults"]["power"]["effect"]["nodes_without_power"] > 0
    assert {"membership", "applied-hash"} <= {check["name"] for check in results["checks"]}, "there are no traces"


def test_without_members(squall: str, program: str) -> None:
    """A run is void, and a suite omits the cell unless the program declares members."""
    assert "responds to `members`" in str(run_plan(squall, members_plan_for(program), exit_code=3)["reasons"])
    with tempfile.TemporaryDirectory() as folder:
        refused = subprocess.run(["env", "SQUALL_EXIT_CODES=0.1", squall, "run", "--bin", program, "--faults", "member",
                                  "--seed", "1"], cwd=folder, check=False, capture_output=True, text=True)
        assert refused.returncode == 64 and "member is not possible" in refused.stderr, refused
        (Path(folder) / "suite.toml").write_text(f"""
            suite = {{ name = "members", budget = "1h" }}
            program.fixed = {{ bin = "{program}", optional = true }}
            program.declared = {{ bin = "{program}", members = true }}
            program.absent = {{ bin = "./absent", optional = true }}
            [[matrix]]
            tiers = ["process"]
            systems = ["fixed", "declared", "absent"]
            profiles = ["member", "kill"]
            """)
        listed = subprocess.run([squall, "suite", "suite.toml", "--dry-run"], cwd=folder, check=True,
                                capture_output=True, text=True).stdout
    print(listed)
    assert "member is not possible with 5 processes of fixed" in listed
    assert "there is no program ./absent" in listed
    assert "process/declared/lin-kv/member" in listed and "processes of declared" not in listed


def main() -> None:
    mode, first, program, *workload = sys.argv[1:]
    if mode == "pages":
        compare_with_pages(Path(first), program)
    elif mode == "members":
        test_members(first, program)
    elif mode == "simulated-members":
        test_members(first, program, "sim")
        assert "responds to `members`" in str(run_plan(first, members_plan_for(workload[0]), 3, "sim")["reasons"])
    elif mode == "no-members":
        test_without_members(first, program)
    else:
        results = run_plan(first, plan_for(program, *workload or ["lin-kv"]))
        assert "vote-once" in {check["name"] for check in results["checks"]}, "there are no traces"


if __name__ == "__main__":
    main()
