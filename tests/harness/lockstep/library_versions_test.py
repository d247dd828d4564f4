"""Versions, checkouts and known defects of a shipped system's library: library_versions_test.py SQUALL [CASE...]

The system `sample` is installed beside a copy of squall. Its library says in which modes it fails.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

import hosts_test
from hosts_test import ROOT, Case

SQUALL = Path(sys.argv[1])
RUN = "sim --seed 1 --nodes 1 --faults none --time-limit 2 --rate 30 --no-shrink"
SEARCH = "sim --system sample --search --seed 2 --seeds 12 --nodes 1 --no-shrink --jobs 1"
RELEASES = {"debian": {}, "1.0.0": {"bold": "old defect"}, "1.5.0": {"bold": "old defect", "fast": "new defect"},
            "1.6.0": {"safe": "old defect"}, "2.0.0": {}, "2.1.0": {"bold": "old defect"}}
BUILD = """#!/bin/sh
here=$(dirname "$0") version=${SQUALL_LIBRARY_VERSION:-debian}
library=${SQUALL_LIBRARY:-$here/$version}/raft.py
if ! [ -f "$library" ] || grep -q broken "$library"; then echo "this version is not supported" >&2; exit 1; fi
{ echo "#!$PYTHON -SE"; echo "SDK = '$here/../sdk'"; cat "$library" "$here/host.py"; } >"$1" && chmod +x "$1"
"""
MANIFEST = """version = "2.0.0"
fallback = "debian"
[[defect]]
reason = "The bold mode fails."
signature = "no-crash: *old defect*"
fixed = "2.0.0"
settings = { mode = "bold" }
"""
SUITE = """[suite]
name = "s"
budget = "60s"
seed = 1
shrink = 0
[program.p]
system = "sample"
optional = true
set = ["mode=bold"]
{keys}
[profile.calm]
faults = ["none"]
[[matrix]]
tiers = ["sim"]
systems = ["p"]
nodes = 1
profiles = ["calm"]
time_limit = "2s"
seeds = 1
[[quarantine]]
known = true
reason = "known"
"""


def write_library(folder, version, fails):
    folder.mkdir(exist_ok=True)
    (folder / "raft.py").write_text(f"VERSION, FAILS = {version!r}, {fails!r}\n")
    (folder / "go.mod").write_text(repr((version, fails)))  # The cache hashes only the files of compiled languages.


class Sample(Case):
    def setUp(self):
        super().setUp()
        (self.folder / "bin").mkdir()
        hosts_test.SQUALL = shutil.copy(SQUALL, self.folder / "bin")
        hosts = self.folder / "share/squall/hosts"
        self.system = hosts / "sample"
        shutil.copytree(Path(__file__).with_name("sample_library"), self.system)
        shutil.copytree(ROOT / "hosts/sdk/python", hosts / "sdk")
        shutil.copy(ROOT / "hosts/provide", hosts)
        for name, text in ("build", BUILD), ("library.toml", MANIFEST), ("packages.txt", "coreutils\n"):
            (self.system / name).write_text(text)
        (self.system / "build").chmod(0o755)
        for version, fails in RELEASES.items():
            write_library(self.system / version, version.replace("debian", "0.9.0-4"), fails)
        self.library = self.folder / "library"
        write_library(self.library, "2.0.0-1-gabc", {})
        self.environment |= {"XDG_CACHE_HOME": str(self.folder / "cache"), "PYTHON": sys.executable,
                             "SQUALL_LIBRARY": "", "SQUALL_LIBRARY_VERSION": "", "SQUALL_BUILD_HOSTS": ""}

    def sample(self, code, flags=""):
        return self.squall(code, f"{RUN} --system sample {flags}")

    def store_plan(self, **changes):
        plan = json.loads(self.read("plan.json")) | changes
        (self.folder / "plan.json").write_text(json.dumps({key: plan[key] for key in plan if plan[key] is not None}))

    def commit(self, name, fails):
        write_library(self.library, name, fails)
        identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com"]
        for words in ["init", "-q"], ["add", "."], [*identity, "commit", "-qm", name], ["tag", name]:
            subprocess.run(["git", "-C", self.library, *words], check=True)


class Briefly(Sample):
    """Checks each behaviour once. The other classes take a minute, so they need SQUALL_LONG_TESTS=1."""

    def test_a_release_is_built_once_labelled_and_replayed(self):
        output = self.sample(1, "--library-version 1.0.0 --set mode=bold")
        self.assertIn("building the host sample 1.0.0", output)
        self.assertIn("The bold mode fails.", output)
        self.store_plan()
        output = self.squall(1, "sim --plan plan.json --no-shrink --system sample")
        self.assertIn("sample-raft 1.0.0", output)
        self.assertNotIn("building", output)

    def test_only_the_default_falls_back(self):
        shutil.rmtree(self.system / "2.0.0")
        output = self.sample(0)
        self.assertIn("warning: sample 2.0.0 cannot be built", output)
        self.assertIn("sample-raft 0.9.0-4", output)
        self.assertIn("this version is not supported", self.sample(3, "--library-version 2.0.0"))

    def test_wrong_requests(self):
        self.assertIn("there is no directory", self.sample(64, "--library missing"))
        self.assertIn("is empty", self.squall(64, f"{RUN} --system sample --library", ""))
        self.assertIn("is no version", self.sample(64, "--library-version ../1"))
        self.assertIn("has its own version", self.sample(64, "--library library --library-version 1.0.0"))
        self.assertIn("name it, as in", self.squall(64, f"{RUN} --library-version 1.0.0"))
        self.environment["SQUALL_BUILD_HOSTS"] = "0"
        self.assertIn("sample/build ", self.sample(64))

    def test_a_checkout_is_tested_bisected_and_compared(self):
        self.commit("2.0.0", {})
        self.commit("2.0.1", {"safe": "a planted bug"})
        self.assertIn("sample-raft 2.0.1", self.sample(1, "--library library"))
        self.store_plan()
        found = self.squall(0, "bisect 2.0.0 2.0.1 --plan plan.json --library library")
        self.assertRegex(found, r"first bad commit: \w+ .*2\.0\.1")
        compare = "compare --system sample --library library --plan plan.json --shrink-budget 0.1s"
        compared = self.squall(1, f"{compare} --base 2.0.0 --patch 2.0.1")
        self.assertIn("a planted bug", compared)
        self.assertNotIn("the same commit", compared)
        self.assertIn("the same commit", self.squall(2, f"{compare} --base 2.0.1 --patch HEAD"))
        write_library(self.library, "broken", {})
        self.assertIn("cannot be built with the library in", self.sample(3, "--library library"))

    def test_a_suite_excuses_a_defect_only_in_its_versions(self):
        (self.folder / "s.toml").write_text(SUITE.format(keys='library_version = "1.0.0"'))
        self.assertNotIn("known = true", self.squall(0, "suite s.toml"))
        self.assertNotIn("known defect", self.squall(1, "suite s.toml --library-version 2.1.0"))
        text = (self.folder / "s.toml").read_text()
        (self.folder / "s.toml").write_text(text[:text.index("[[quarantine]]")])
        self.assertRegex(self.squall(1, "suite s.toml --out out"), "matches a known defect.*known = true")
        self.assertIn("matches a known defect", (self.folder / "out/index.html").read_text())

    def test_a_search_passes_a_known_defect_and_reports_a_new_one(self):
        self.assertIn("the search continues", self.squall(1, f"{SEARCH} --library-version 1.5.0"))
        self.assertIn("new defect", self.read("results.json"))


class Versions(Sample):
    def test_the_pinned_release_is_built_once(self):
        first = self.sample(0)
        self.assertIn("building the host sample 2.0.0", first)
        self.assertIn("sample-raft 2.0.0", first)
        self.assertNotIn("building", self.sample(0))
        self.assertIn("sample-raft 1.0.0", self.sample(0, "--library-version v1.0.0"))
        self.assertIn("sample-raft 0.9.0-4", self.sample(0, "--library-version debian"))
        self.assertNotIn("building", self.sample(0))
        (self.system / "main.c").touch()
        self.assertIn("building", self.sample(0))

    def test_a_checkout_is_tested_as_it_is_now(self):
        self.assertIn("sample-raft 2.0.0-1-gabc", self.sample(0, "--library library"))
        write_library(self.library, "2.0.0-2-gdef", {"safe": "a planted bug"})
        self.assertIn("a planted bug", self.sample(1, "--library library"))
        self.environment["SQUALL_LIBRARY"] = "library"
        self.sample(1)
        self.sample(0, "--library-version 2.0.0")
        write_library(self.library, "broken", {})
        self.assertIn("cannot be built with the library in", self.sample(3))

    def test_a_program_in_path_is_the_default(self):
        subprocess.run([self.system / "build", self.folder / "bin/sample-host"], env=self.environment, check=True)
        self.assertIn("sample-raft 0.9.0-4", self.sample(0))
        self.assertIn("sample-raft 1.0.0", self.sample(0, "--library-version 1.0.0"))

    def test_a_plan_replays_on_its_version(self):
        self.sample(1, "--library-version 1.0.0 --set mode=bold")
        self.store_plan()
        replay = "sim --plan plan.json --no-shrink"
        self.environment["SQUALL_LIBRARY"] = "library"
        self.assertIn("the plan keeps its library", self.squall(1, f"{replay} --system sample"))
        self.environment["SQUALL_LIBRARY"] = ""
        for flags in "", "--system sample":
            shutil.rmtree(self.folder / "cache")
            self.assertIn("sample-raft 1.0.0", self.squall(1, f"{replay} {flags}"))
        self.assertIn("sample-raft 2.0.0", self.squall(0, f"{replay} --library-version 2.0.0"))
        self.store_plan(library_system=None, library_version=None)
        self.assertIn("sample-raft 0.9.0-4", self.squall(0, f"{replay} --system sample"))
        self.environment["SQUALL_LIBRARY"] = "library"
        self.assertIn("sample-raft 2.0.0-1-gabc", self.squall(0, f"{replay} --system sample"))

    def test_a_plan_of_a_checkout_keeps_its_program(self):
        self.sample(0, "--library library")
        self.store_plan()
        write_library(self.library, "2.0.0-2-gdef", {"safe": "a planted bug"})
        self.squall(0, "sim --plan plan.json --no-shrink")
        shutil.rmtree(self.folder / "cache")
        self.assertIn("building it from the current", self.squall(1, "sim --plan plan.json --no-shrink"))

    def test_bisect_and_compare_build_each_revision(self):
        for number in range(4):
            self.commit(f"2.0.{number}", {"safe": "a planted bug"} if number >= 2 else {})
        self.sample(1, "--library library")
        self.store_plan()
        found = self.squall(0, "bisect 2.0.0 2.0.3 --plan plan.json --library library")
        self.assertRegex(found, r"first bad commit: \w+ .*2\.0\.2")
        compare = "compare --system sample --library library --nodes 1 --time-limit 2 --seed 1 --shrink-budget 1s"
        self.assertIn("a planted bug", self.squall(1, f"{compare} --base 2.0.1 --patch 2.0.2"))

    def test_a_suite_needs_the_library_that_it_was_given(self):
        (self.folder / "s.toml").write_text(SUITE.format(keys=""))
        self.squall(1, "suite s.toml --library-version 2.1.0")
        self.squall(0, "suite s.toml --library library")
        write_library(self.library, "broken", {})
        self.assertIn("no system of the suite was built", self.squall(3, "suite s.toml --library library"))
        self.environment["SQUALL_LIBRARY"] = "library"
        other = '[program.q]\nsystem = "sample"\nlibrary_version = "debian"'
        (self.folder / "s.toml").write_text(SUITE.format(keys=other))
        self.squall(3, "suite s.toml")
        self.environment["SQUALL_LIBRARY"] = ""
        (self.folder / "s.toml").write_text(SUITE.format(keys='library = "library"'))
        self.assertIn("cannot be built", self.squall(3, "suite s.toml"))

    def test_a_flag_replaces_the_version_of_a_searched_program(self):
        text = SUITE.format(keys='library_version = "2.1.0"')
        (self.folder / "s.toml").write_text(re.sub(r"nodes = 1\n.*\n.*\n", "search = true\n", text))
        self.assertNotIn("VOID", self.squall(1, "suite s.toml"))
        write_library(self.library, "2.2.0", {"bold": "a planted bug"})
        self.assertIn("a planted bug", self.squall(1, "suite s.toml --library library"))


class KnownDefects(Sample):
    def test_a_label_needs_version_settings_and_signature(self):
        for version, mode, known in ("1.0.0", "bold", True), ("2.1.0", "bold", False), ("1.6.0", "safe", False):
            output = self.sample(1, f"--library-version {version} --set mode={mode}")
            self.assertEqual("The bold mode fails." in output, known, output)
        write_library(self.library, "v1.2.0-3-gabc", {"bold": "old defect"})
        self.assertIn("known defect", self.sample(1, "--library library --set mode=bold"))
        write_library(self.library, "v1.2.0-3-gabc", {"bold": "another defect"})
        self.assertNotIn("known defect", self.sample(1, "--library library --set mode=bold"))

    def test_a_search_continues_and_stays_invalid(self):
        output = self.squall(1, f"{SEARCH} --library-version 1.0.0")
        self.assertEqual(output.count("the search continues"), 1)
        self.assertIn("only known defects", output)
        self.assertIn("old defect", self.read("results.json"))

    def test_only_the_known_group_is_labelled(self):
        output = self.squall(1, f"{SEARCH} --library-version 1.5.0 --keep-going --out groups")
        self.assertRegex(output, r"(?s)tested: sample-raft 1.5.0.*known +The bold mode fails")
        groups = json.loads((self.folder / "groups/groups.json").read_text())["groups"]
        self.assertEqual({("old defect" in group["signature"], group["known"]) for group in groups},
                         {(True, "The bold mode fails."), (False, "")})

    def test_a_quarantine_entry_covers_only_known_defects(self):
        (self.folder / "known.toml").write_text('[[quarantine]]\nknown = true\nreason = "known"\n')
        self.assertIn("all quarantined", self.squall(0, f"{SEARCH} --library-version 1.0.0 --quarantine known.toml"))
        self.squall(1, f"{SEARCH} --library-version 1.5.0 --quarantine known.toml")
        for version, code in ("1.0.0", 0), ("2.1.0", 1):
            (self.folder / "s.toml").write_text(SUITE.format(keys=f'library_version = "{version}"'))
            self.squall(code, "suite s.toml")

    def test_a_new_failure_that_shrinks_into_a_known_one_counts(self):
        (self.system / "library.toml").write_text(MANIFEST.replace('settings = { mode = "bold" }', ""))
        write_library(self.library, "1.0.0", {"safe": "old defect", "fast": "new defect", "bold": "new defect"})
        text = SUITE.format(keys='library = "library"').replace('set = ["mode=bold"]', "").replace("shrink = 0", "")
        (self.folder / "s.toml").write_text(re.sub(r"nodes = 1\n.*\n.*\n", "swarm = true\n", text))
        self.squall(1, "suite s.toml --out out")
        shrunk, = self.folder.glob("out/**/shrunk/results.json")
        self.assertIn("old defect", shrunk.read_text())


if __name__ == "__main__":
    cases = sys.argv[2:] or ([] if os.environ.get("SQUALL_LONG_TESTS") else ["Briefly"])
    unittest.main(argv=[sys.argv[0], *cases])
