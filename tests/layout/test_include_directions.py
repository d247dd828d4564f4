#!/usr/bin/env python3
"""Enforces which folder may know which, on #include lines, since link rules do not.

An include must point downwards in the diagram of docs/internals/architecture.md, and be allowed by the stricter table
below. It first checks itself: a forbidden include in a made-up file must be found, an allowed one must not.
"""
import graphlib
import re
import sys
from pathlib import Path

# folder -> folders that it may include (besides itself). The longest matching folder counts.
JUDGED = {"history", "checker", "workloads", "nemesis", "harness"}
PLANNED = JUDGED | {"harness/plan", "harness/run"}
RUN = PLANNED | {"harness/judge"}
MAY_INCLUDE = {
    "history": set(),
    "history/formats": {"history"},
    "raft": {"raft/zoo"},
    "raft/zoo": set(),
    "raft/storage": {"raft", "raft/zoo"},
    "raft/replica": {"raft", "raft/zoo"},
    "raft/server": {"raft", "raft/replica", "raft/zoo"},
    "raft/maelstrom": {"raft", "raft/replica", "raft/server", "raft/zoo"},
    "raft/net": {"raft", "raft/zoo"},
    "raft/runtime": {"raft", "raft/replica"},
    "raft/api": {"raft", "raft/maelstrom", "raft/net", "raft/storage", "raft/replica", "raft/runtime", "raft/zoo"},
    "raft/node": {"raft", "raft/maelstrom", "raft/net", "raft/storage", "raft/replica", "raft/runtime", "raft/server",
                  "raft/zoo"},
    # The face puts the parts together; none of them knows another.
    "checker": {"history", "checker/explain", "checker/models", "checker/search", "checker/zones"},
    "checker/explain": {"history", "checker"},
    "checker/models": {"history", "checker"},
    "checker/rules": {"history", "checker", "checker/trace"},
    "checker/search": {"history", "checker"},
    "checker/trace": {"history", "checker"},
    "checker/transactions": {"history", "checker"},
    "checker/zones": {"history", "checker"},
    "workloads": {"checker", "history"},
    "nemesis": {"history"},
    "harness": {"history", "harness/plan"},
    "harness/plan": {"history", "workloads", "nemesis", "harness"},
    "harness/run": JUDGED | {"harness/plan"},
    "harness/judge": PLANNED | {"checker/rules", "checker/transactions"},
    "harness/toml": {"history", "harness"},
    "harness/services": JUDGED | {"harness/plan", "harness/run", "harness/toml"},
    # Of the Raft only the names of its switchable bugs.
    "harness/systems": PLANNED | {"harness/services", "raft/zoo"},
    "harness/dialect": JUDGED | {"checker/rules", "harness/run", "harness/toml"},
    "harness/request": RUN | {"harness/dialect", "harness/maelstrom", "harness/search",
                              "harness/services", "harness/systems"},
    "harness/maelstrom": JUDGED | {"harness/run"},
    "harness/os": {"harness"},
    "harness/disk": {"history", "nemesis"},
    "harness/sim": PLANNED | {"checker/rules", "checker/trace", "raft", "raft/storage",
                              "raft/replica", "raft/server", "raft/zoo"},
    "harness/lockstep": PLANNED | {"checker/trace", "harness/disk", "harness/maelstrom", "harness/services",
                                   "checker/rules", "harness/dialect", "harness/sim", "raft/storage"},
    "harness/explore": {"history", "harness", "harness/sim", "raft", "raft/zoo"},
    "harness/report": RUN | {"checker/rules", "checker/trace", "checker/transactions"},
    "harness/shrink": JUDGED | {"harness/plan", "harness/judge"},
    "harness/search": RUN | {"checker/trace"},
    "harness/store": {"checker", "harness"},
    "harness/triage": RUN | {"checker/trace", "harness/store"},
    "harness/suite": JUDGED | {"harness/plan", "harness/judge", "harness/report", "harness/store", "harness/toml",
                               "harness/request", "harness/systems", "harness/triage"},
    "harness/compare": RUN | {"checker/trace", "harness/report", "harness/search"},
    "harness/compare/runner": RUN | {"harness/compare", "harness/sim"},
}
# The parts of the process driver, from the bottom up. Parts on one level do not include each other.
below = RUN | {"checker/rules", "checker/trace", "harness/disk", "harness/maelstrom", "harness/os",
               "harness/services", "harness/systems"}
for level in (["/clock_shim", "/disk_shim", "/volume"], ["/node", "/disk_server"], ["/link"],
              ["/socket", "/stdio", "/netns"], ["/service"], [""]):
    MAY_INCLUDE |= {"harness/process" + part: below for part in level}
    below = below | {"harness/process" + part for part in level}
# The proxy decodes and logs peer messages as the simulator does.
MAY_INCLUDE["harness/process/socket"] = MAY_INCLUDE["harness/process/socket"] | {"harness/sim", "raft"}
MAY_INCLUDE["harness/process/stdio"] = MAY_INCLUDE["harness/process/stdio"] | {"harness/dialect", "harness/sim"}
# What runs an experiment, and what runs many: each knows what stands before it.
MAY_INCLUDE["harness/experiment"] = RUN | {
    "checker/trace", "harness/lockstep", "harness/maelstrom", "harness/os", "harness/process", "harness/process/node", "harness/report",
    "harness/request", "harness/sim", "harness/services", "harness/systems", "harness/triage",
}
WITH_EXPERIMENTS = MAY_INCLUDE["harness/experiment"] | {"harness/experiment"}
MAY_INCLUDE["harness/check"] = WITH_EXPERIMENTS | {"checker/transactions", "history/formats"}
MAY_INCLUDE["harness/campaign"] = WITH_EXPERIMENTS | {"harness/search", "harness/shrink"}
WITH_CAMPAIGNS = MAY_INCLUDE["harness/campaign"] | {"harness/campaign"}
MAY_INCLUDE["harness/scorecard"] = WITH_CAMPAIGNS | {"raft/zoo"}
MAY_INCLUDE["harness/suite/work"] = WITH_CAMPAIGNS | {"harness/suite", "harness/store", "harness/toml", "harness/triage"}
MAY_INCLUDE["harness/compare/work"] = WITH_CAMPAIGNS | {"harness/compare"}
MAY_INCLUDE["harness/testing"] = WITH_CAMPAIGNS | {"raft", "raft/replica", "raft/server"}
MAY_INCLUDE["harness/cli"] = {folder for folder in MAY_INCLUDE if not folder.startswith("raft")}
# The headers of the checker's face that its parts may include: what a check, a model and an engine are.
SHARED_BY_THE_CHECKER = {f"checker/{name}.hpp" for name in
                         ("anomaly", "check", "engine", "linearization", "model", "taken_twice")}
# Transactions are a library above the face, and judge repeated values by linearizability.
ABOVE_THE_CHECKER = {("checker/transactions", "checker/linearizability.hpp")}
INCLUDE = re.compile(r'^\s*#\s*include\s+"([^"]+)"')
# Deciders: no clock, thread, socket or randomness may be named in them.
PURE = {"history", "raft", "raft/maelstrom", "raft/replica", "raft/server", "checker", "checker/explain",
        "checker/models", "checker/rules", "checker/search", "checker/trace", "checker/transactions", "checker/zones", "workloads", "nemesis", "harness",
        "harness/plan", "harness/run", "harness/judge", "harness/maelstrom", "harness/services", "harness/toml", "harness/sim", "harness/explore",
        "harness/report", "harness/search", "harness/shrink", "harness/suite", "harness/triage", "harness/compare", "harness/disk", "harness/lockstep",
        "harness/dialect"}
IMPURE = re.compile(
    r"#\s*include\s+<(thread|mutex|condition_variable|random|future|sys/socket\.h|boost/(asio|process)[^>]*)>"
    r"|(steady|system|high_resolution)_clock::now|random_device|clock_gettime|gettimeofday|\bstd::time\(|\brand\("
)
# Doers that live in a pure folder because they are its edge; and where keys are judged side by side, whose verdicts do
# not depend on it.
IMPURE_ALLOWED = {"history/recorder.cpp", "checker/dispatch.cpp"}
HEAVY = re.compile(r"#\s*include\s+<(boost/(asio|beast|process)[^>]*|nlohmann/json\.hpp|CLI/[^>]*)>")
# What these headers are for needs them; few files include one.
HEAVY_ALLOWED = ("harness/os/", "harness/process/", "raft/api/examples/", "raft/api/typed.hpp",
                 "raft/api/json_snapshot.hpp", "raft/net/", "raft/node/")
# Plans are run through a campaign::Executor. Only these files call the drivers themselves.
RUNS_A_PLAN = re.compile(r"\b(run_on_processes|run_processes|sim::simulate)\(")
MAY_RUN_A_PLAN = ("harness/campaign/executor.cpp", "harness/experiment/process_run.", "harness/process/run_processes.",
                  "harness/experiment/election_time.cpp", "harness/experiment/hosts.cpp", "harness/compare/runner/",
                  "harness/testing/machine_simulator.cpp")
# The diagram shows these folders without their subfolders, and harness/plan as a part of harness.
DRAWN_WHOLE = ("checker", "history", "harness/process")


def folder_of(path: str) -> str:
    parents = path.split("/")[:-1]
    while parents:
        candidate = "/".join(parents)
        if candidate in MAY_INCLUDE:
            return candidate
        parents.pop()
    return ""


def problems_in(path: str, text: str) -> list[str]:
    found = []
    folder = folder_of(path)
    for number, line in enumerate(text.splitlines(), 1):
        match = INCLUDE.match(line)
        if match:
            target = folder_of(match.group(1))
            if not target:
                found.append(f"{path}:{number}: \"{match.group(1)}\" is not named from the root")
            elif target != folder and target not in MAY_INCLUDE[folder]:
                found.append(f"{path}:{number}: {folder} may not know {target}")
            elif (folder.startswith("checker/") and target == "checker" and match.group(1) not in SHARED_BY_THE_CHECKER
                  and (folder, match.group(1)) not in ABOVE_THE_CHECKER):
                found.append(f"{path}:{number}: {folder} may not know the checker's {match.group(1)}")
        if folder in PURE and path not in IMPURE_ALLOWED and IMPURE.search(line):
            found.append(f"{path}:{number}: {folder} decides, so it may not touch: {line.strip()}")
        if RUNS_A_PLAN.search(line) and not path.startswith(MAY_RUN_A_PLAN):
            found.append(f"{path}:{number}: use a campaign::Executor: {line.strip()}")
        if path.endswith(".hpp") and HEAVY.search(line) and not path.startswith(HEAVY_ALLOWED):
            found.append(f"{path}:{number}: heavy headers stay in .cpp files: {line.strip()}")
    return found


def drawn_as(path: str) -> str:
    folder = folder_of(path)
    return next((whole for whole in DRAWN_WHOLE if folder.startswith(whole)), folder.replace("harness/plan", "harness"))


def diagram_problems(page: str, sources: dict[str, str]) -> list[str]:
    diagram = page.split("```")[1]
    row_of = {folder: row for row, line in enumerate(diagram.splitlines()) for folder in line.partition("|")[2].split()}
    folders = {drawn_as(path) for path in sources}
    found = [f"the diagram and the sources disagree about {folder}" for folder in sorted(folders ^ set(row_of))]
    for path, text in sources.items():
        own = drawn_as(path)
        for target in {drawn_as(match.group(1)) for match in map(INCLUDE.match, text.splitlines()) if match} - {own}:
            if row_of.get(target, 0) <= row_of.get(own, 0):
                found.append(f"{path}: {target} is not below {own} in the diagram")
    return found


def import_cycles(modules: dict[str, str]) -> list[str]:
    imports = {name: re.findall(r'^import .*"\./(.+)";', text, re.MULTILINE) for name, text in modules.items()}
    try:
        graphlib.TopologicalSorter(imports).prepare()
    except graphlib.CycleError as cycle:
        return ["the report's modules import each other: " + " -> ".join(cycle.args[1])]
    return []


def check_the_checker() -> None:
    sources = {"nemesis/a.cpp": '#include "history/a.hpp"', "history/a.hpp": ""}
    assert not diagram_problems("```\n| nemesis\n| history\n```", sources)
    assert diagram_problems("```\n| nemesis history\n```", sources)
    assert diagram_problems("```\n| nemesis\n| history raft\n```", sources)
    assert import_cycles({"a.js": 'import { b } from "./b.js";', "b.js": 'import { a } from "./a.js";'})
    assert problems_in("harness/cli/a.cpp", "sim::simulate(plan);\n")
    assert problems_in("raft/core.cpp", '#include "raft/server/server.hpp"\n')
    assert problems_in("harness/process/a.cpp", '#include "raft/core.hpp"\n')
    assert problems_in("harness/plan/a.cpp", '#include "harness/judge/judge.hpp"\n')
    assert problems_in("checker/models/a.cpp", '#include "checker/search/search.hpp"\n')
    assert problems_in("checker/models/a.cpp", '#include "checker/dispatch.hpp"\n')
    assert not problems_in("checker/models/a.cpp", '#include "checker/model.hpp"\n')
    assert problems_in("nemesis/a.cpp", "#include <random>\n")
    assert problems_in("checker/a.hpp", "#include <nlohmann/json.hpp>\n")
    assert not problems_in("harness/sim/a.cpp", '#include "raft/core.hpp"\n#include <vector>\n')


def main() -> int:
    check_the_checker()
    root = Path(sys.argv[1])
    found, sources = [], {}
    for top in ("history", "raft", "checker", "workloads", "nemesis", "harness"):
        for file in sorted((root / top).rglob("*")):
            if file.suffix in {".cpp", ".hpp"}:
                path = file.relative_to(root).as_posix()
                sources[path] = file.read_text()
                found += problems_in(path, sources[path])
    found += diagram_problems((root / "docs/internals/architecture.md").read_text(), sources)
    found += import_cycles({file.name: file.read_text() for file in (root / "harness/report/web/src").glob("*.js")})
    print("\n".join(found))
    if not sources:
        print("no source file found")
        return 1
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
