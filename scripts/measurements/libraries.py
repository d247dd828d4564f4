"""Bugs from the history of the libraries, put back into a copy of a release.

library_bugs/SYSTEM.toml has `library`, its import path, and a table for each bug, harmless patch or fix. Each has
`what` and `edits`. An edit replaces the only match of the regular expression `find` in `file`, or in its function
`within`, with `put`, where \\g<0> is the match. A bug that only wastes resources names its metric as `cost`, and counts
as reported if compare lists that among the significant changes.

The release is Debian 12's, unless the file has a `version` of the Go module or crate. Its `parts` are crates that the
library depends on, with their versions. Each is copied into a directory of its name, so that edits can reach it.
"""
import json
import os
import re
import shutil
import tomllib
from pathlib import Path
from typing import Any, Literal

from .runner import ROOT, Run, Squall, checks, provide, read_json, require, require_among, row, scratch, scratch_file

System = Literal["etcd-raft", "hashicorp-raft"]


def edited(text: str, edit: dict[str, str], place: str) -> str:
    begin, end = 0, len(text)
    if within := edit.get("within"):
        name = re.escape(within)
        go, rust = rf"^func (?:\([^)]*\) )?{name}\(.*?^}}", rf"^( *)[\w() ]*\bfn {name}[(<].*?^\1}}"
        functions = list(re.finditer(f"(?ms){go}|{rust}", text))
        require(len(functions) == 1, f"{place}: {len(functions)} functions are named {within}")
        begin, end = functions[0].span()
    part, matches = re.subn(edit["find"], edit["put"], text[begin:end])
    require(matches == 1, f"{place}: '{edit['find']}' matches {matches} times; it must match once")
    return text[:begin] + part + text[end:]


def download(name: str, version: str) -> Path:
    """Returns the sources of a release in the cache of Go or Cargo. Only the names of Go modules have a slash."""
    if "/" in name:
        return Path(json.loads(Run("go", "mod", "download", "-json", f"{name}@v{version}").expect(0).stdout)["Dir"])
    Run("cargo", "info", f"{name}@{version}").expect(0)
    cache = Path(os.environ.get("CARGO_HOME") or Path.home() / ".cargo", "registry/src")
    copies = sorted(cache.glob(f"*/{name}-{version}"))
    require(copies, f"Cargo did not unpack {name} {version} in {cache}")
    return copies[0]


class Library:
    """A git repository with a copy of a library, whose working tree has one patch at a time."""

    def __init__(self, system: str, data: Path | None) -> None:
        self.system, self.file = system, data or Path(__file__).with_name("library_bugs") / f"{system}.toml"
        require(self.file.is_file(), f"there is no file {self.file}")
        self.data = tomllib.loads(self.file.read_text())
        if version := self.data.get("version"):
            source = download(self.data["library"], version)
        else:
            provide(system)
            source = Path("/usr/share/gocode/src", self.data["library"])
            require(source.is_dir(), f"{source} is missing; install the packages of the host {system}")
        self.root = scratch() / "library"
        Run("cp", "-rL", "--no-preserve=mode", source, self.root).expect(0)  # Go's cache is read-only.
        for part, release in self.data.get("parts", {}).items():
            shutil.copytree(download(part, release), self.root / part)
            path = {"file": "Cargo.toml", "find": rf"\[dependencies\.{part}]", "put": rf'\g<0>\npath = "{part}"'}
            self.edit(path, "parts")
        self.git("init")
        self.commit()
        if version:
            self.git(f"tag v{version}")  # It selects the known defects.

    def commit(self) -> None:
        self.git("add .")
        self.git("-c user.name=measure -c user.email=measure@localhost commit -m base")

    def git(self, words: str) -> str:
        return Run("git", *words.split(), cwd=self.root).expect(0).stdout

    def patches(self, kind: str) -> dict[str, Any]:
        return dict(self.data.get(kind, {}))

    def apply(self, kind: str, name: str) -> None:
        self.git("checkout .")
        for edit in self.data[kind][name]["edits"]:
            self.edit(edit, f"{kind}.{name}")

    def edit(self, edit: dict[str, str], table: str) -> None:
        file, place = self.root / edit["file"], f"{self.file}: {table}: {edit['file']}"
        require(file.is_file(), f"{place}: the library has no such file")
        file.write_text(edited(file.read_text(), edit, place))

    def sides(self) -> list[str]:
        """Returns the flags with which `squall compare`, in `root`, judges the applied patch and shrinks nothing."""
        patch = scratch_file("change.patch", self.git("diff"))
        return ["--system", self.system, "--base", "HEAD", "--patch", str(patch), "--shrink-budget", "1ms"]

    def host(self) -> Path:
        program = scratch() / "host"
        script = ROOT / "hosts" / self.system / "build"
        Run("env", f"SQUALL_LIBRARY={self.root}", script, program).expect(0)
        return program


def library_bugs(system: System, *names: str, by: Literal["compare", "search"] = "compare", budget: str = "2m",
                 seed: int = 1, jobs: int = 2, flags: str = "", fixed: str = "", data: Path | None = None) -> int:
    """Whether Squall reports real bugs of etcd's and HashiCorp's raft, and passes harmless patches.

    Names select from scripts/measurements/library_bugs/SYSTEM.toml, or from --data; the default is all.
    The names `harmless` and `tuned` select the harmless patches, and the bugs that were not chosen blind.
    --flags go to squall. A search also stops at the defects of the unpatched library unless they exclude those,
    as --flags='--set workarounds=true' does for etcd-raft. --fixed names a fix that both sides get.
    Results are kept in runs/. A reported harmless patch exits with 1.
    """
    squall, library = Squall(targets="squall-runner"), Library(system, data)
    kinds = {name: kind for kind in ("bug", "harmless") for name in library.patches(kind)}
    groups = {"harmless": list(library.patches("harmless")),
              "tuned": [name for name, bug in library.patches("bug").items() if "source" not in bug]}
    names = tuple(each for name in names for each in groups.get(name) or [name])
    require_among(names, kinds)
    if fixed:
        require_among([fixed], library.patches("fix"))
        library.apply("fix", fixed)
        library.commit()
    for name in names or kinds:
        library.apply(kinds[name], name)  # A bad edit fails before the first long run.
    reported: dict[str, list[bool]] = {"bug": [], "harmless": []}
    for name in names or kinds:
        library.apply(kinds[name], name)
        out, common = scratch() / "out", f"--seed {seed} --jobs {jobs} {flags}"
        costly = False
        if by == "compare":
            run = squall(f"compare {common}", *library.sides(), budget=budget, out=out, cwd=library.root)
            found = read_json(run.expect(0, 1, 2).out / "compare.json")
            result = ": ".join([found["verdict"], *found["reasons"][:1]])
            if cost := library.data[kinds[name]][name].get("cost"):
                first_screen = (out / "compare.md").read_text().partition("<details>")[0]
                costly = bool(re.search(rf"(?m)^\| simulator \| {cost}.* \| \+", first_screen))
        else:
            run = squall(f"sim --search --no-shrink --for {budget} {common}", bin=library.host(), out=out)
            result = run.expect(0, 1, 2).find(r"^(?:VALID|INVALID|UNKNOWN).*")
        reported[kinds[name]].append(run.code == 1 or costly)
        outcome = "reported" if run.code == 1 else "reported as a cost" if costly else "not reported"
        row(name, kinds[name], outcome, f"{run.seconds:.0f} s", result, run.keep(f"{system}-{name}"))
    for kind, results in reported.items():
        print(f"{kind}: {sum(results)} of {len(results)} reported")
    return int(any(reported["harmless"]))


def library_fixes(system: System, search: Path, *, data: Path | None = None) -> None:
    """Which fixes of a library repair the failures in the directory of `squall sim --search --keep-going`.

    A fix can also hide a failure by changing the schedule, so confirm each cause in the report.
    """
    plans = sorted(search.absolute().glob("[0-9]*/plan.json"), key=lambda plan: int(plan.parent.name))
    require(plans, f"{search} has no groups of failures")
    squall, library = Squall(), Library(system, data)
    hosts = {}
    for name in library.patches("fix"):
        library.apply("fix", name)
        hosts[name] = library.host()
    for plan in plans:
        repairs = [name for name, host in hosts.items()
                   if squall("sim --no-shrink", plan=plan, bin=host).expect(0, 1, 2).code != 1]
        row(plan.parent.name, ", ".join(checks(plan.parent)), ", ".join(repairs) or "no single fix")
