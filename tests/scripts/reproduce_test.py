"""Tests scripts/reproduce and its catalogue: reproduce_test.py ROOT"""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(sys.argv.pop(1)).resolve()
# Its replays fail the check in FAILS, and that in AVOIDED_FAILS if they have a setting.
FAKE_SQUALL = """
import io, json, os, pathlib, sys, tarfile
words = sys.argv[1:]
if words[0] == "sim":
    out = pathlib.Path(words[words.index("--out") + 1])
    out.mkdir()
    check = os.environ["AVOIDED_FAILS" if "--set" in words else "FAILS"]
    (out / "results.json").write_text(json.dumps({"checks": [{"name": check, "verdict": "invalid"}]}))
    sys.exit(3 if check == "void" else 1)
with tarfile.open(words[1] + "/bundle.tar.gz", "w:gz") as bundle:
    member, text = tarfile.TarInfo("squall-bundle/issue.md"), b"# Headline\\n\\nEvidence\\n"
    member.size = len(text)
    bundle.addfile(member, io.BytesIO(text))
"""


class Reproduce(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def reproduce(self, code, *arguments, **environment):
        done = subprocess.run([sys.executable, ROOT / "scripts/reproduce", "--search-s", "0", *arguments], text=True,
                              cwd=self.folder, env=os.environ | environment, capture_output=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def listed(self):
        return {line.split()[0] for line in self.reproduce(0).splitlines()}

    def test_each_defect_has_a_row_and_a_portable_plan(self):
        plans = list((ROOT / "docs/found").glob("*/*.json"))
        self.assertEqual(self.listed(), {f"{plan.parent.name}/{plan.stem}" for plan in plans})
        for plan in plans:
            fields = json.loads(plan.read_text())
            self.assertNotIn("/", fields["program"][0], plan)
            self.assertFalse(fields.get("service_file", "").startswith("/"), plan)

    def test_a_failure_counts_only_if_the_workaround_removes_it(self):
        squall = self.folder / "squall"
        squall.write_text(f"#!{sys.executable}{FAKE_SQUALL}")
        squall.chmod(0o755)
        issue = self.folder / "runs/found/etcd-raft/single-read/issue.md"
        for code, fails, avoided_fails in ((0, "linearizable", "none"), (2, "linearizable", "linearizable"),
                                           (2, "progress", "none"), (3, "void", "none")):
            self.reproduce(code, "etcd-raft/single-read", SQUALL=str(squall), FAILS=fails, AVOIDED_FAILS=avoided_fails)
            self.assertEqual(issue.with_name("bundle.tar.gz").exists(), code == 0)
            if code == 0:
                self.assertRegex(issue.read_text(), r"(?s)# Headline.*`IsSingleton`.*pull/105.*Evidence")
        self.reproduce(64, "etcd-raft/misspelt")

    @unittest.skipUnless(os.environ.get("SQUALL_LONG_TESTS"), "it builds four hosts from the registries")
    def test_each_stored_plan_shows_its_defect(self):
        # Debian 12 has an older libraft.
        self.reproduce(0, *(name for name in sorted(self.listed()) if not name.startswith("libraft/")))


if __name__ == "__main__":
    unittest.main()
