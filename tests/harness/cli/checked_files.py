"""A base class for tests that give files to `squall check`. The first argument of the test names the program."""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SQUALL = str(Path(sys.argv.pop(1)).resolve())
SEED = int(os.environ.get("SQUALL_PROPERTY_SEED", "1"))


def json_lines(forms):
    return "".join(json.dumps(form) + "\n" for form in forms)


def sequential(*calls):
    """Returns Porcupine's operations for pairs of an input and an output, one after the other."""
    return [{"ClientId": 0, "Input": request, "Call": 10 * i + 1, "Output": response, "Return": 10 * i + 5}
            for i, (request, response) in enumerate(calls)]


def edn(*calls):
    """Each call has a process, a function, an argument and a result, and optionally a type of completion."""
    return "".join(f"{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n"
                   for process, function, argument, result, *outcome in calls
                   for kind, value in (("invoke", argument), (outcome[0] if outcome else "ok", result)))


class CheckedFiles(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.written = 0

    def write(self, content, name=None):
        """A dictionary is a directory, and a list has one JSON text for each line. Returns the name."""
        self.written += 1
        name = name or f"h{self.written}"
        if isinstance(content, dict):
            for inner, text in content.items():
                self.write(text, f"{name}/{inner}")
        else:
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(content if isinstance(content, str) else json_lines(content))
        return name

    def squall(self, *words):
        return subprocess.run([SQUALL, *map(str, words)], cwd=self.folder, capture_output=True, text=True, check=False,
                              timeout=300)

    def check_all(self, histories, *flags):
        done = self.squall("check", "--json", *map(self.write, histories), *flags)
        results = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual(len(results), len(histories), done.stderr)
        return results

    def expect(self, verdict, history, *flags, words=""):
        """`verdict` is None for a refusal."""
        result = self.check_all([history], *flags)[0]
        self.assertEqual(result["verdict"], verdict, result)
        self.assertIn(words, "{check}: {reason} ".format(**result) + result.get("error", ""))
        return result
