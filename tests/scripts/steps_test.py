"""Tests the steps and the summary of scripts/test with the real ctest.

usage: steps_test.py SOURCE_ROOT
"""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(sys.argv.pop(1)).resolve()
TESTS = """
add_test(good /bin/true)
add_test(bad /bin/false)
add_test(unbuilt /no/such/program)
add_test(absent /bin/sh -c "echo skipped: no browser && exit 77")
add_test(alike /bin/sh -c "echo skipped: no browser && exit 77")
set_tests_properties(absent alike PROPERTIES SKIP_RETURN_CODE 77)
add_test(partly /bin/echo "test_x (A.test_x) ... skipped 'needs root'")
"""


class Summary(unittest.TestCase):
    def expect(self, steps, code, totals):
        scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (scratch / "scripts").symlink_to(ROOT / "scripts")
        (scratch / "build/x").mkdir(parents=True)
        (scratch / "build/x/CTestTestfile.cmake").write_text(TESTS)
        script = f'set -euo pipefail; . scripts/test_steps.sh; begin_steps "$PWD/results"; {steps}; end_steps'
        done = subprocess.run(["bash", "-c", script], cwd=scratch, text=True, capture_output=True, check=False)
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), (code, totals), done)
        self.assertEqual("== all tests passed" in done.stdout, code == 0)
        return done.stdout

    def test_skipped_tests_are_listed_with_their_reasons(self):
        output = self.expect("test_step 'a b' x -R 'good|absent|partly'", 0, "2 passed, 0 failed, 2 skipped")
        self.assertIn("skipped: absent (no browser)\nskipped: partly: test_x (needs root)\n", output)
        self.assertRegex(output, r"\d+ s  a b")

    def test_a_reason_for_skipping_takes_one_line(self):
        output = self.expect("test_step a x -R 'good|absent|alike'", 0, "1 passed, 0 failed, 2 skipped")
        self.assertEqual([line for line in output.splitlines()[:-1] if "skip" in line.lower()],
                         ["skipped: absent and 1 more (no browser)"])

    def test_later_steps_run_after_a_failure(self):
        output = self.expect("test_step a x -R bad; test_step b x -R good", 1, "1 passed, 1 failed, 0 skipped")
        self.assertIn("failed: bad\n", output)

    def test_a_background_step_counts_and_prints_after_the_others(self):
        steps = "background_test_step a x -R bad; test_step b x -R good; await_background_step"
        output = self.expect(steps, 1, "1 passed, 1 failed, 0 skipped")
        self.assertLess(output.index("== b: "), output.index("== a\n"))

    def test_a_missing_program_an_empty_selection_and_a_failed_build_are_failures(self):
        for steps in ("test_step a x -R unbuilt", "test_step a x -R nothing", "step build false || true"):
            self.expect(steps, 1, "0 passed, 1 failed, 0 skipped")


if __name__ == "__main__":
    unittest.main()
