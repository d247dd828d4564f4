"""late_test.py SQUALL: a response after the client's timeout is checked, on each transport of a user's system."""
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SQUALL = Path(sys.argv.pop(1)).resolve()
STORE = str(Path(__file__).resolve().with_name("late_store.py"))
NODE = f"""[system]
name = "late"
election_timeout = "2s"
[settings.habit]
value = "honest"
[node]
command = {json.dumps([STORE, "http", "{habit}", "{host}", "{client_port}"])}
"""


class Late(unittest.TestCase):
    def check(self, client, system):
        directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="squall-late-")))
        (directory / "s.toml").write_text(NODE + client)
        flags = "--nodes 1 --concurrency 2 --faults none --rate 30 --keys 1 --time-limit 1 --seed 1 --min-ok 20"
        # With a shorter timeout, slow starts of client programs would be late too, and Squall awaits only a few.
        for habit, code in (("honest", 0), ("lying", 1)):
            done = subprocess.run([SQUALL, "run", *flags.split(), "--operation-timeout", "1.5", "--out", habit,
                                   *system(habit)], cwd=directory, text=True, capture_output=True, check=False)
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
            basis = json.loads((directory / habit / "results.json").read_text())["basis"]
            self.assertGreater(basis["late_responses"], 0)

    def check_service(self, client):
        self.check(client, lambda habit: ["--system", "./s.toml", "--network", "loopback", "--set", f"habit={habit}"])

    def test_standard_streams(self):
        self.check("", lambda habit: ["--bin", STORE, "--", "maelstrom", habit])

    def test_http(self):
        self.check_service('[client.read]\nrequest = "GET /{key}"\n[client.write]\nrequest = "GET /{key}/{value}"\n')

    def test_client_program(self):
        self.check_service(f'[client]\nprotocol = "program"\ncommand = {json.dumps([STORE, "client", "honest"])}\n')


unittest.main()
