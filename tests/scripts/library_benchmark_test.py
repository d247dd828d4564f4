#!/usr/bin/env python3
"""The split of scripts/measure library-benchmark, and its records with a small library and a mock squall."""
import contextlib
import hashlib
import importlib
import io
import json
import os
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

sys.path.insert(0, f"{sys.argv.pop(1)}/scripts")
script, libraries, runner = (importlib.import_module(f"measurements.{name}")
                             for name in ("library_benchmark", "libraries", "runner"))

RUST = """impl A {
    pub fn one(&self) {
        if x {
        }
        y
    }
    fn two<T>() {
        y
    }
}
"""
# It reports every patch that contains "wrong", and fails to build one that contains "broken".
SQUALL = """#!/bin/sh
echo "$@" >>"${0%/*}/calls"
for out; do [ "$previous" != --patch ] || patch=$out; previous=$out; done
! grep -q broken "$patch" || exit 3
echo "squall: comparing for 1s" >&2
verdict="no difference found" code=0
! grep -q wrong "$patch" || verdict="patch introduces failures" code=1
mkdir "$out"
echo '{"verdict": "'"$verdict"'", "reasons": [], "version": "1", "timings": {"interrupted": false}, "groups": [],
       "coverage": {"lines": [{"state": "ran"}, {"state": "never ran"}]}}' >"$out/compare.json"
exit $code
"""


class Items(unittest.TestCase):
    def test_the_split_follows_the_hash_and_never_changes(self) -> None:
        bugs = sorted(script.items("tuning") + script.items("sealed"))
        self.assertEqual(bugs, sorted(script.split(bugs)))
        self.assertEqual([len(script.items(half)) for half in ("tuning", "sealed", "harmless")], [22, 22, 20])
        names = " ".join(bug.name for bug in bugs)
        self.assertEqual(hashlib.sha256(names.encode()).hexdigest()[:16], "2e0ef0dc37b121d2")

    @unittest.skipUnless(os.environ.get("SQUALL_LONG_TESTS"), "needs the registries")
    def test_each_edit_matches_its_release_once(self) -> None:
        for file in script.FOLDER.glob("*/*.toml"):
            library = libraries.Library(file.stem, file)
            kind = "harmless" if file.parent.name == "harmless" else "bug"
            for name in library.data[kind]:
                library.apply(kind, name)
                self.assertTrue(library.git("diff"), name)

    def test_an_edit_stays_within_its_rust_function(self) -> None:
        for name, place in (("one", RUST.index("y")), ("two", RUST.rindex("y"))):
            self.assertEqual(libraries.edited(RUST, {"within": name, "find": "y", "put": "z"}, "").index("z"), place)
        for edit in ({"within": "on", "find": "y"}, {"within": "two", "find": "x"}, {"find": "y"}):
            self.assertRaises(runner.UsageError, libraries.edited, RUST, edit | {"put": "z"}, "")


class Records(unittest.TestCase):
    def setUp(self) -> None:
        tree = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.chdir(tree))
        Path("squall").write_text(SQUALL)
        Path("squall").chmod(0o755)
        Path("source").mkdir()
        Path("source/a.rs").write_text(RUST)
        self.enterContext(mock.patch.multiple(script, FOLDER=tree, SYSTEMS=("raft-rs",)))
        self.enterContext(mock.patch.multiple(runner, BIN=tree, PREBUILT=tree))
        self.enterContext(mock.patch.object(libraries, "download", return_value=tree / "source"))
        # The hashes of these names are in the order d, c, b.
        self.write("tuning", "bug", d="wrong", b="subtle")
        self.write("sealed", "bug", c="wrong")
        self.write("harmless", "harmless", h="fine")

    def write(self, half: str, kind: str, **puts: str) -> None:
        Path(half).mkdir(exist_ok=True)
        tables = [f'{kind}.{name}.edits = [{{file = "a.rs", find = "x", put = "{put}"}}]' for name, put in puts.items()]
        Path(half, "raft-rs.toml").write_text("\n".join(['library = "raft"', 'version = "1"', *tables]))

    def measure(self, *names: str, **flags: Any) -> tuple[int, str]:
        with contextlib.redirect_stdout(io.StringIO()) as output:
            return script.library_benchmark(*names, **flags), output.getvalue()

    def recorded(self) -> list[str]:
        return [json.loads(line)["name"] for line in Path("runs/library-benchmark.jsonl").read_text().splitlines()]

    def test_resumes_and_repeats_only_what_differs(self) -> None:
        self.assertIn("tuning: not run: 1 of 2", self.measure(at_most=1)[1])
        self.assertRegex(self.measure()[1], r"\| d \| raft-rs \| patch introduces failures \| 0 \| partly \|")
        self.assertEqual(self.recorded(), ["d", "b"])
        self.measure("b", budget=60, jobs=2)
        self.assertEqual(self.recorded(), ["d", "b", "b"])
        self.assertIn("--jobs 2 --budget 30s", Path("calls").read_text())

    def test_a_sealed_bug_runs_only_in_its_half(self) -> None:
        self.assertRaises(runner.UsageError, self.measure, "c")
        self.measure(half="sealed")
        self.assertEqual(self.recorded(), ["c"])
        self.write("tuning", "bug", c="wrong", b="subtle")
        self.write("sealed", "bug", d="wrong")
        self.assertRaisesRegex(runner.UsageError, "hash", self.measure)

    def test_a_reported_harmless_commit_and_a_failed_build_are_failures(self) -> None:
        self.assertEqual(self.measure(half="harmless")[0], 0)
        self.write("harmless", "harmless", h="wrong")
        self.assertEqual(self.measure(half="harmless")[0], 1)
        self.write("harmless", "harmless", h="broken")
        self.assertRaisesRegex(SystemExit, "exit 3", self.measure, "h")
        self.assertEqual(self.recorded(), ["h", "h"])


if __name__ == "__main__":
    unittest.main()
