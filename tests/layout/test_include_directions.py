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
JUDGED = {"history", "checker", "workloads", "nemesis", "harness/support"}
PLANNED = JUDGED | {"harness/run/plan", "harness/run"}
RUN = PLANNED | {"harness/verdict/judge"}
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
    "checker/etcd": {"history", "checker", "checker/explain"},
    "checker/explain": {"history", "checker"},
    "checker/models": {"history", "checker"},
    "checker/rules": {"history", "checker", "checker/trace"},
    "checker/search": {"history", "checker"},
    "checker/trace": {"history", "checker"},
    "checker/transactions": {"history", "checker"},
    "checker/zones": {"history", "checker"},
    "workloads": {"checker", "history"},
    "nemesis": {"history"},
    "harness/support": {"history"},
    "harness/run/plan": {"history", "workloads", "nemesis", "harness/support"},
    "harness/run": JUDGED | {"checker/trace", "harness/run/plan"},
    "harness/verdict/judge": PLANNED | {"checker/rules", "checker/transactions"},
    "harness/support/toml": {"history", "harness/support"},
    "harness/systems/services": JUDGED | {"harness/run/plan", "harness/run", "harness/support/toml"},
    # Of the Raft only the names of its switchable bugs.
    "harness/systems": PLANNED | {"harness/systems/services", "raft/zoo"},
    "harness/systems/dialect": JUDGED | {"checker/rules", "harness/run", "harness/support/toml"},
    "harness/jobs/request": RUN | {"harness/systems/dialect", "harness/systems/maelstrom", "harness/search",
                              "harness/systems/services", "harness/systems"},
    "harness/systems/maelstrom": JUDGED | {"harness/run"},
    "harness/systems/messages": PLANNED | {"checker/rules", "raft"},
    "harness/support/os": {"harness/support"},
    "harness/drivers/disk": {"history", "nemesis"},
    "harness/drivers/sim": PLANNED | {"checker/rules", "checker/trace", "harness/systems/messages", "raft", "raft/storage",
                              "raft/replica", "raft/server", "raft/zoo"},
    "harness/drivers/lockstep": PLANNED | {"checker/trace", "harness/drivers/disk", "harness/systems/maelstrom", "harness/systems/services",
                                   "checker/rules", "harness/systems/dialect", "harness/drivers/sim",
                                   "harness/systems/messages", "raft/storage"},
    "harness/search/explore": {"history", "harness/support", "harness/drivers/sim", "raft", "raft/zoo"},
    "harness/verdict/report": RUN | {"checker/rules", "checker/trace", "checker/transactions"},
    "harness/search/shrink": JUDGED | {"harness/run/plan", "harness/verdict/judge"},
    "harness/search": RUN | {"checker/trace"},
    "harness/verdict/store": {"checker", "harness/support"},
    "harness/verdict/triage": RUN | {"checker/trace", "harness/verdict/store"},
    "harness/jobs/suite": RUN | {"harness/verdict/report", "harness/verdict/store", "harness/support/toml",
                               "harness/jobs/request", "harness/systems", "harness/verdict/triage"},
    "harness/jobs/compare": RUN | {"checker/trace", "harness/verdict/report", "harness/search"},
    "harness/jobs/compare/runner": RUN | {"harness/jobs/compare", "harness/drivers/sim"},
}
# The parts of the process driver, from the bottom up. Parts on one level do not include each other.
below = RUN | {"checker/rules", "checker/trace", "harness/drivers/disk", "harness/systems/maelstrom", "harness/support/os",
               "harness/systems/services", "harness/systems"}
for level in (["/clock_shim", "/disk_shim", "/volume"], ["/node", "/disk_server"], ["/link"],
              ["/socket", "/stdio", "/netns"], ["/service"], [""]):
    MAY_INCLUDE |= {"harness/drivers/process" + part: below for part in level}
    below = below | {"harness/drivers/process" + part for part in level}
# The proxy decodes and logs peer messages as the simulator does.
MAY_INCLUDE["harness/drivers/process/socket"] = MAY_INCLUDE["harness/drivers/process/socket"] | {"harness/systems/messages", "raft"}
for part in ("link", "stdio", "service"):
    MAY_INCLUDE["harness/drivers/process/" + part] = MAY_INCLUDE["harness/drivers/process/" + part] | {
        "harness/systems/dialect", "harness/systems/messages"}
# The simulator of unchanged programs joins the lock-step driver and the clients of real services.
MAY_INCLUDE["harness/drivers/emulated"] = MAY_INCLUDE["harness/drivers/lockstep"] | below | {"harness/drivers/lockstep"}
# What runs an experiment, and what runs many: each knows what stands before it.
MAY_INCLUDE["harness/jobs/experiment"] = RUN | {
    "checker/trace", "harness/drivers/lockstep", "harness/systems/maelstrom", "harness/support/os", "harness/drivers/process", "harness/drivers/process/node", "harness/verdict/report",
    "harness/jobs/request", "harness/drivers/sim", "harness/systems/services", "harness/systems", "harness/verdict/triage",
    "checker/explain", "harness/drivers/emulated", "harness/systems/dialect",
}
WITH_EXPERIMENTS = MAY_INCLUDE["harness/jobs/experiment"] | {"harness/jobs/experiment"}
MAY_INCLUDE["harness/jobs/check"] = WITH_EXPERIMENTS | {
    "checker/etcd", "checker/explain", "checker/models", "checker/transactions", "harness/support/toml",
    "history/formats"}
MAY_INCLUDE["harness/jobs/campaign"] = WITH_EXPERIMENTS | {"harness/search", "harness/search/shrink"}
WITH_CAMPAIGNS = MAY_INCLUDE["harness/jobs/campaign"] | {"harness/jobs/campaign"}
MAY_INCLUDE["harness/jobs/scorecard"] = WITH_CAMPAIGNS | {"raft/zoo"}
MAY_INCLUDE["harness/jobs/suite/work"] = WITH_CAMPAIGNS | {"harness/jobs/suite", "harness/verdict/store", "harness/support/toml", "harness/verdict/triage"}
MAY_INCLUDE["harness/jobs/compare/work"] = WITH_CAMPAIGNS | {"harness/jobs/compare"}
MAY_INCLUDE["harness/jobs/campaign/work"] = WITH_CAMPAIGNS | {
    "harness/jobs/compare", "harness/jobs/compare/work", "harness/jobs/suite", "harness/jobs/suite/work"}
MAY_INCLUDE["harness/testing"] = WITH_CAMPAIGNS | {"raft", "raft/replica", "raft/server"}
MAY_INCLUDE["harness/cli"] = {folder for folder in MAY_INCLUDE if not folder.startswith("raft")}
# The headers of the checker's face that its parts may include: what a check, a model and an engine are.
SHARED_BY_THE_CHECKER = {f"checker/{name}.hpp" for name in
                         ("anomaly", "check", "engine", "linearization", "model", "taken_twice", "variants")}
# Transactions are a library above the face, and judge repeated values by linearizability.
ABOVE_THE_CHECKER = {("checker/transactions", "checker/linearizability.hpp")}
INCLUDE = re.compile(r'^\s*#\s*include\s+"([^"]+)"')
# Deciders: no clock, thread, socket or randomness may be named in them.
PURE = {"history", "raft", "raft/maelstrom", "raft/replica", "raft/server", "checker", "checker/etcd", "checker/explain",
        "checker/models", "checker/rules", "checker/search", "checker/trace", "checker/transactions", "checker/zones", "workloads", "nemesis", "harness/support",
        "harness/run/plan", "harness/run", "harness/verdict/judge", "harness/systems/maelstrom", "harness/systems/services", "harness/support/toml", "harness/drivers/sim", "harness/search/explore",
        "harness/verdict/report", "harness/search", "harness/search/shrink", "harness/jobs/suite", "harness/verdict/triage", "harness/jobs/compare", "harness/drivers/disk", "harness/drivers/lockstep",
        "harness/systems/dialect", "harness/systems/messages"}
IMPURE = re.compile(
    r"#\s*include\s+<(thread|mutex|condition_variable|random|future|sys/socket\.h|boost/(asio|process)[^>]*)>"
    r"|(steady|system|high_resolution)_clock::now|random_device|clock_gettime|gettimeofday|\bstd::time\(|\brand\("
)
# Doers that live in a pure folder because they are its edge; and where keys are judged side by side, whose verdicts do
# not depend on it.
IMPURE_ALLOWED = {"history/recorder.cpp", "checker/dispatch.cpp"}
HEAVY = re.compile(r"#\s*include\s+<(boost/(asio|beast|process)[^>]*|nlohmann/json\.hpp|CLI/[^>]*)>")
# What these headers are for needs them; few files include one.
HEAVY_ALLOWED = ("harness/support/os/", "harness/drivers/process/", "raft/api/examples/", "raft/api/typed.hpp",
                 "raft/api/json_snapshot.hpp", "raft/net/", "raft/node/")
# Plans are run through a campaign::Executor. Only these files call the drivers themselves.
RUNS_A_PLAN = re.compile(r"\b(run_on_processes|run_processes|sim::simulate)\(")
MAY_RUN_A_PLAN = ("harness/jobs/campaign/executor.cpp", "harness/jobs/experiment/process_run.", "harness/drivers/process/run_processes.",
                  "harness/jobs/experiment/election_time.cpp", "harness/jobs/experiment/hosts.cpp", "harness/jobs/compare/runner/",
                  "harness/testing/machine_simulator.cpp")
HARNESS_ENTRIES_MAX = 11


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
    """The diagram shows the direct subfolders of harness/ and raft/, and all other folders whole."""
    parts = folder_of(path).split("/")
    return "/".join(parts[:2 if parts[0] in ("harness", "raft") else 1])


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
    assert problems_in("harness/drivers/process/a.cpp", '#include "raft/core.hpp"\n')
    assert problems_in("harness/run/plan/a.cpp", '#include "harness/verdict/judge/judge.hpp"\n')
    assert problems_in("checker/models/a.cpp", '#include "checker/search/search.hpp"\n')
    assert problems_in("checker/models/a.cpp", '#include "checker/dispatch.hpp"\n')
    assert not problems_in("checker/models/a.cpp", '#include "checker/model.hpp"\n')
    assert problems_in("nemesis/a.cpp", "#include <random>\n")
    assert problems_in("checker/a.hpp", "#include <nlohmann/json.hpp>\n")
    assert not problems_in("harness/drivers/sim/a.cpp", '#include "raft/core.hpp"\n#include <vector>\n')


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
    found += import_cycles({file.name: file.read_text() for file in (root / "harness/verdict/report/web/src").glob("*.js")})
    if len(list(root.glob("harness/[!.]*"))) > HARNESS_ENTRIES_MAX:
        found.append(f"harness/ has more than {HARNESS_ENTRIES_MAX} entries; see docs/internals/architecture.md")
    print("\n".join(found))
    if not sources:
        print("no source file found")
        return 1
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
