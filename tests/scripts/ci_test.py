"""Tests which parts .ci/run selects and when it records a full run, in a repository whose tools are stubs.

usage: ci_test.py SOURCE_ROOT
"""
import os
import shutil
import subprocess
import sys
import tempfile
import tomllib
import unittest
from fnmatch import fnmatchcase
from pathlib import Path

ROOT = Path(sys.argv.pop(1)).resolve()
ALWAYS = {"test", "harness", "lint"}
OPTIONAL = {"package", "browser", "hosts", "library", "lint-all"}
COMMIT = "git add . && git -c user.name=a -c user.email=a@b -c commit.gpgsign=false commit -qm a"
STUB = """#!/bin/sh
echo "called ${0##*/} $*"
mkdir -p build/test-results/remaining
touch build/test-results/steps.tsv build/test-results/remaining/steps.tsv
case "${0##*/} $*" in *"${FAIL:-nothing}"*) exit 1 ;; esac
"""


class Ci(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / ".ci", self.root / ".ci")
        for name in ("scripts/test_steps.sh", "scripts/test_summary.py", ".gitignore"):
            self.write(name, (ROOT / name).read_text())
        self.write("scripts/setup.sh", "# shellcheck shell=bash\nsquall_root=$PWD\n" + "".join(
            f"{name}() {{ :; }}\n"
            for name in ("ready_to_build", "resolve_python", "install_missing", "provide_clang_tidy", "build_preset")))
        for name in ("scripts/test", "scripts/lint", "build/ctest", "build/shellcheck", "build/clang-format-16",
                     "build/quick/harness/verdict/report/web/node_modules/.bin/tsc"):
            self.write(name, STUB)
        self.write("harness/verdict/report/old.cpp", "old")
        self.call(f"git init -q && {COMMIT} && git rev-parse HEAD >.ci/last-full-run && {COMMIT}")

    def write(self, name, text=""):
        file = self.root / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)
        return file

    def call(self, command, code=0):
        done = subprocess.run(["bash", "-c", command], cwd=self.root, text=True, capture_output=True, check=False,
                              env={"PATH": f"{self.root}/build:{Path(sys.executable).parent}:{os.environ['PATH']}"})
        self.assertEqual(done.returncode, code, done)
        return done.stdout

    def selected(self, prefix=""):
        parts = set(self.call(f"{prefix} .ci/run --list").split()[1:])
        self.assertLessEqual(ALWAYS, parts)
        return parts - ALWAYS

    def is_recorded(self):
        return (self.root / ".ci/last-full-run").read_text() == self.call("git rev-parse HEAD")

    def test_each_row_selects_its_part_and_an_unmapped_path_selects_all(self):
        for name, parts in {"harness/verdict/judge/a.cpp": set(), "harness/verdict/report/web/src/a b.js": {"browser"},
                            "hosts/a.go": {"hosts"}, "action.yml": {"package"},
                            "raft/api/a.hpp": {"library", "package"}, ".clang-tidy": {"lint-all"},
                            "cmake/A.cmake": OPTIONAL, "new/a.cpp": OPTIONAL}.items():
            file = self.write(name)
            self.assertEqual(self.selected(), parts, name)
            file.unlink()

    def test_a_missing_base_selects_all(self):
        for prefix in (f"SQUALL_CI_BASE={'1' * 40}", "SQUALL_CI_BASE=--quiet", "rm .ci/last-full-run;"):
            self.assertEqual(self.selected(prefix), OPTIONAL, prefix)

    def test_changes_accumulate_and_a_move_counts_under_both_names(self):
        (self.root / "harness/drivers").mkdir()
        self.call(f"git mv harness/verdict/report harness/drivers/lockstep && {COMMIT} && touch a.md && {COMMIT}")
        output = self.call(".ci/run")
        self.assertIn("called test \ncalled test --groups harness,hosts,browser\n", output)
        self.assertIn("called lint --changed\n", output)
        self.assertNotIn("sanitizers", output)
        self.assertIn("called lint", self.call("FAIL=browser .ci/run", 1))

    def test_a_full_run_is_recorded_when_all_parts_have_passed_on_a_commit(self):
        self.call("touch a.md && .ci/run --full && rm a.md")
        self.call(".ci/run --full test harness hosts library browser package optimized lint-all")
        self.call("FAIL=asan .ci/run --full sanitizers", 1)
        self.assertFalse(self.is_recorded())
        self.call(".ci/run --full sanitizers")
        self.assertTrue(self.is_recorded())

    def test_unknown_parts_and_rows_are_refused(self):
        self.call(".ci/run --full host", 64)
        self.call("sed -i s/^hosts/host/ .ci/paths.toml && .ci/run", 1)

    def test_every_pattern_matches_a_file(self):
        """After a move, a stale pattern would silently stop selecting its part."""
        tops = [top for top in ROOT.iterdir() if top.name not in ("build", "runs", ".git")]
        files = [str(file.relative_to(ROOT)) for top in tops for file in (top, *top.rglob("*"))]
        files.append(".ci/last-full-run")
        patterns = set().union(*tomllib.loads((ROOT / ".ci/paths.toml").read_text()).values())
        self.assertEqual([each for each in patterns if not any(fnmatchcase(file, each) for file in files)], [])


if __name__ == "__main__":
    unittest.main()
