#!/usr/bin/env python3
"""hooks_test.py SQUALL CLASS: hooks, upgrades and patch checks of a service, through the command line."""
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
SQUALL = Path(sys.argv.pop(1)).resolve()
SKIPPED = 77
# In place of an exit code: a missed time bound, which is invalid unless Squall measured a stall of the machine.
LATE = "late"
STORE = '"python3", "-BS", "{folder}/hooked_store.py"'
NODE = """
[system]
name = "hooked"
election_timeout = "300ms"
ready_within = "READY"
[settings.habit]
value = "none"
[node]
command = [STORE, "serve", "{config}/node.json", "{habit}"]
ports = ["admin"]
[[node.file]]
name = "node.json"
text = '''{"node": "{node}", "host": "{host}", "port": {client_port}, "admin": {admin_port}, "data": "{data}",
"log": "{first_config}/log", "pem": "{first_config}/pem"}'''
""".replace("STORE", STORE)
HTTP = '[client.read]\nrequest = "GET /{key}"\n[client.write]\nrequest = "PUT /{key}"\nbody = "{value}"\n'
PROGRAM = f'[client]\nprotocol = "program"\ncommand = [{STORE}, "client"]\n'
# A request to stop stays pending until the store has logged its start, however long the interpreter takes.
DEFER_SIGNALS = "env --block-signal=INT,TERM"
PREVIOUS = DEFER_SIGNALS + " python3 -BS {folder}/hooked_store.py serve {config}/node.json old"


def ctl(path, host="{host}"):
    return f'command = [{STORE}, "ctl", "{host}:{{admin_port}}", "{path}"]\n'


def admin(path):
    return f'request = "GET {path}"\nport = "admin"\n'


def shell(script):
    return f'command = ["sh", "-c", {json.dumps(script)}]\n'


def cluster_hooks(init, status, transfer, members, remove, add):
    return (f'[[setup]]\n{init}[status]\n{status}self = "/self"\nleader = "/leader"\n[transfer]\n{transfer}'
            f'[member.list]\n{members}is = "{{node}} "\nid = "id=(.*)"\n[member.remove]\n{remove}[member.add]\n{add}')


class Service(unittest.TestCase):
    node = NODE

    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="squall-hooks-")))
        shutil.copy(HERE / "hooked_store.py", self.directory)
        self.count = 0
        self.out = self.directory
        self.output = ""
        self.define("")

    def define(self, extra, client=HTTP, ready="30s"):
        (self.directory / "s.toml").write_text(self.node.replace("READY", ready) + extra + client)

    def squall(self, code, *arguments, words=(), prefix=()):
        done = subprocess.run([*prefix, SQUALL, *arguments], cwd=self.directory, text=True, timeout=300, check=False,
                              env=os.environ | {"SQUALL_COMPARE_CACHE": f"{self.directory}/.cache"},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.output = done.stdout
        if code == LATE:
            excused = "INVALID" not in done.stdout and ", but the machine stalled" in done.stdout
            code = 2 if excused else 1
        self.assertEqual(done.returncode, code, done.stdout)
        for word in words:
            self.assertIn(word, done.stdout)

    def expect(self, code, flags, *words, seconds="2", rate="50"):
        self.count += 1
        self.out = self.directory / f"run-{self.count}"
        if code == 0:
            flags += f" --min-ok {13 * int(seconds)}"  # Coverage needs a quarter of 50 operations per second.
        self.squall(code, "run", "--system", "./s.toml", "--nodes", "3", "--rate", rate, "--keys", "2", "--seed", "1",
                    "--write-once-rate", "5", "--interval", "0.5", "--time-limit", seconds, "--out", self.out,
                    *shlex.split(flags), words=words)

    def log(self, node):
        return (self.out / f"nodes/{node}/log").read_text()


class Steps(Service):
    def check_all(self):
        self.squall(0, "system", "check", "./s.toml")
        for step in ("leader", "transfer", "member"):
            self.assertRegex(self.output, rf"(?m)^ok +{step} +(the nodes report|takes effect)")

    def test_commands(self):
        self.define(cluster_hooks(ctl("/leader/n1"), ctl("/status"), ctl("/leader/{to_node}"), ctl("/members"),
                                  ctl("/remove/{id}", "{via_host}"), ctl("/add/{node}", "{via_host}"))
                    # Each local read starts an interpreter, which can take seconds on a busy machine.
                    + '[client]\ntimeout = "30s"\n[client.local_read]\ntimeout = "30s"\n' + ctl("/local/{key}"))
        self.check_all()
        self.assertIn("every replica has the written value", self.output)

    def test_requests_to_the_client_program(self):
        ops = [f'op = "{op}"\n' for op in ("init", "status", "transfer", "members", "remove", "add")]
        self.define(cluster_hooks(*ops), PROGRAM)
        self.check_all()

    def test_a_member_list_that_outlasts_the_fault(self):
        slow = shell("sleep 1.6; exec python3 -BS {folder}/hooked_store.py ctl {host}:{admin_port} /members")
        self.define(cluster_hooks(admin("/leader/n1"), admin("/status"), admin("/leader/{to_node}"), slow,
                                  admin("/remove/{id}"), admin("/add/{node}")))
        self.check_all()

    def test_a_member_must_not_leave_unasked(self):
        hooks = cluster_hooks(admin("/leader/n1"), admin("/status"), admin("/leader/{to_node}"),
                              admin("/members") + "check_roles = true\n", admin("/remove/{id}"), admin("/add/{node}"))
        # To Squall, a removal by a user's fault is the service's own doing. It waits until all nodes were asked.
        evict = "sleep 1.2; exec python3 -BS {folder}/hooked_store.py ctl {host}:{admin_port} /remove/n3"
        self.define(hooks + "[fault.evict]\ninject." + shell(evict))
        self.expect(0, "--faults member")
        checks = json.loads((self.out / "results.json").read_text())["checks"]
        self.assertIn("lists of members", str([check for check in checks if check["name"] == "member-roles"]))
        self.expect(1, "--faults evict --no-shrink", "n3 was a member and is no member", seconds="3")

    def test_a_transfer_that_changes_nothing_has_no_effect(self):
        self.define(cluster_hooks(admin("/leader/n1"), admin("/status"), admin("/other/{to_id}"), admin("/members"),
                                  admin("/remove/{id}"), admin("/add/{node}")))
        self.expect(2, "--faults transfer --min-ok 25", "no transfer took effect")

    def test_only_offered_operations_are_issued(self):
        self.define("", PROGRAM)
        self.expect(0, "--faults none")
        self.assertNotIn('"cas"', (self.out / "history.jsonl").read_text())

    def test_prepare_runs_before_the_first_start(self):
        self.expect(3, "--faults none --set habit=prepared", "was not prepared")
        self.define('[node.prepare]\ncommand = ["touch", "{data}/prepared"]\n')
        self.expect(0, "--faults none --set habit=prepared")

    def test_values_are_not_read_by_a_shell(self):
        self.define('[node.prepare]\ncommand = ["touch", "{data}/{habit}"]\n')
        self.expect(0, "--faults none --keep-data --set 'habit=a; $(b) \"c'")
        self.assertTrue((self.out / 'nodes/1/data/a; $(b) "c').exists())


class Broken(Service):
    def test_a_hook_that_fails_makes_the_run_void_with_its_output(self):
        fails = shell("echo no such table >&2; exit 7")
        for extra, flags, name in [(f"[node.prepare]\n{fails}", "none", "node.prepare"),
                                   (f"[fault.f.inject]\n{fails}", "f", "fault.f.inject"),
                                   (f"[fault.f.inject]\n{shell(':')}[fault.f.heal]\ntimeout = 0.5\n{fails}", "f",
                                    "fault.f.heal"),
                                   (f"[node.stop]\ntimeout = 0.3\n{fails}", "restart", "node.stop"),
                                   (f"[checker]\n{fails}", "none", "checker")]:
            with self.subTest(name):
                self.define(extra)
                self.expect(3, f"--faults {flags}", f"the hook {name} is broken", "exit code 7; its output: no such")

    def test_status_and_setup_show_their_output_at_the_start(self):
        for table in ("[status]", "[[setup]]"):
            self.define(f"{table}\n" + shell("echo not yet; exit 1"), ready="3s")
            self.expect(3, "--faults none", "its output: not yet")

    def test_a_hook_has_a_timeout_and_bounded_output(self):
        self.define('[fault.f.inject]\ncommand = ["yes"]\ntimeout = "300ms"\n')
        self.expect(3, "--faults f", "did not end within 0.3 s")

    def test_a_node_that_crashes_on_a_hook_is_to_blame(self):
        self.define(f"[fault.f.inject]\n{admin('/crash')}")
        self.expect(1, "--faults f", "exit code 9")

    def test_a_missing_program_is_named(self):
        self.define('[fault.f.inject]\ncommand = ["no-such-tool"]\n')
        self.expect(3, "--faults f", 'there is no program "no-such-tool"')

    def test_system_check_obeys_ctrl_c(self):
        self.define("[fault.f.inject]\ncommand = ['sleep', '600']\ntimeout = '10m'\n")
        with subprocess.Popen([SQUALL, "system", "check", "./s.toml"], cwd=self.directory, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as check:
            next(line for line in check.stdout if line.startswith("ok    log"))
            check.send_signal(signal.SIGINT)
            self.assertIn("interrupted", check.communicate(timeout=60)[0])
            self.assertEqual(check.returncode, 3)


class Faults(Service):
    def test_a_user_fault_takes_part_in_coverage_and_the_timeline(self):
        self.define(f"[fault.slow]\non = 'one'\n[fault.slow.inject]\n{shell('kill -STOP {pid}')}"
                    f"[fault.slow.heal]\n{shell('kill -CONT {pid}')}")
        self.expect(0, "--faults slow", "hooks run")
        self.assertIn("user:slow n", (self.out / "history.jsonl").read_text())
        self.squall(0, "run", "--plan", self.out / "realised.json", "--out", "again", words=["hooks run"])

    def test_a_tolerated_failure_is_no_effect(self):
        self.define(f"[fault.f]\ntolerate = 'already'\n[fault.f.inject]\n{shell('echo already done; exit 1')}")
        self.expect(2, "--faults f --min-ok 25", "no user:f took effect")

    def test_shrinking_keeps_the_user_fault_that_loses_data(self):
        self.define(f"[fault.compact.inject]\n{admin('/forget')}[fault.harmless.inject]\n{admin('/nothing')}")
        self.expect(1, "--faults compact,harmless --min-ok 25")
        self.squall(1, "shrink", self.out, "--runs", "12", "--confirm", "1")
        faults = json.loads((self.out / "shrunk/plan.json").read_text())["faults"]
        self.assertIn("user:compact", {fault["name"] for fault in faults})

    def test_a_failure_pattern_in_a_log(self):
        patterns = "[log]\nfailure = ['^FATAL', 'panic']\n"
        self.define(f"{patterns}[fault.f.inject]\n{admin('/shout')}")
        self.expect(1, "--faults f", "logged: FATAL: the index is corrupt")
        self.expect(0, "--faults none")

    def test_a_line_during_teardown_counts(self):
        self.define("[log]\nfailure = 'stopped by'\n")
        self.expect(1, "--faults none", "logged: stopped by SIGTERM")

    def test_long_digests_are_compared_to_their_end(self):
        for code, end in [(0, "same"), (1, "{node}")]:
            self.define("[client.digest]\n" + shell(f"yes | head -c 8400000; echo {end}"))
            self.expect(code, "--faults none" + " --recovery-bound 2" * code, *["digests"] * code, seconds="1")
            self.assertLess((self.out / "audit.jsonl").stat().st_size, 1_000_000)

    def test_replicas_are_compared_on_collections_by_a_program_and_by_a_hook(self):
        program = PROGRAM.replace('"client"]', '"client", "cas", "local-read"]')
        hook = program + "[client.local_read]\n" + admin("/local/{key}")
        for client, workload in (program, "counter"), (hook, "set"):
            self.define("", client)
            flags = f"--faults none --workload {workload}"
            self.expect(0, flags, "3 of 3 compared", seconds="1")
            self.expect(1, flags + " --set habit=outdated --recovery-bound 2", "the replicas still differ", seconds="1")

    def test_the_definition_names_a_model(self) -> None:
        self.define('[model]\ncommand = ["sed", "-uf", "model.sed"]\n')
        self.expect(64, "--faults none", "s.toml:", "model.command: the model program exited")
        (self.directory / "model.sed").write_text('c{"state": 0, "states": []}\n')
        self.expect(1, "--faults none --min-ok 5", "satisfies the model sed -uf model.sed", seconds="1")

    def test_the_checker_gets_the_run_directory(self):
        for code, script in [(0, 'grep -q invoke "$0/history.jsonl"'), (1, "echo the sums differ; exit 1"),
                             (3, "echo checking; python3 -c 'import no_such_module'")]:
            self.define("[checker]\n" + shell(script))
            self.expect(code, "--faults none", *["user-checker: the sums differ"] * (code == 1))


class Owners(Service):
    RANGES = ('[client.delete]\nrequest = "DELETE /{key}"\n'
              '[client.range]\nrequest = "GET /{key}/{end}"\nkey = "/0"\nvalue = "/1"\n')
    # A busy machine completes few operations in the time limit, so a count bounds the run.
    UNTIL_FOUND = "--until-violation --min-ok 3000"

    def test_a_hook_follows_every_start(self):
        self.define(f"[node.after_start]\n{admin('/unseal')}")
        self.expect(0, "--faults restart --set habit=sealed")
        once = "test ! -e $0 && python3 -BS {folder}/hooked_store.py ctl {host}:{admin_port} /unseal && touch $0"
        self.define(f'[node.after_start]\ncommand = ["sh", "-c", "{once}", "{{config}}/once"]\n')
        self.expect(LATE, "--faults restart --set habit=sealed --recovery-bound 1", "503 sealed",
                    "node.after_start was still failing")

    def test_members_hooks_know_the_other_node_and_prepare_knows_the_origin(self):
        remove = shell("test -f {via_config}/node.json && "
                       "python3 -BS {folder}/hooked_store.py ctl {via_host}:{admin_port} /remove/{id}")
        self.define(cluster_hooks(admin("/leader/n1"), admin("/status"), admin("/leader/{to_node}"), admin("/members"),
                                  remove, admin("/add/{node}"))
                    + "[node.prepare]\n" + shell("echo {origin} >> {folder}/origins"))
        self.squall(0, "system", "check", "./s.toml")
        self.assertRegex((self.directory / "origins").read_text(), r"\A((founder\n){3})+(rejoin\n)+\Z")

    def test_deletes_need_no_ranges(self):
        self.define("", HTTP + self.RANGES.partition("[client.range]")[0])
        self.expect(0, "--workload key-value --faults none", rate="300", seconds="1")

    def test_deletes_and_ranges(self):
        for client, habit, faults, word in [(HTTP + self.RANGES, "torn", "none", "Non-atomic range read: "),
                                            (PROGRAM, "revives", "restart", "skipped a tombstone")]:
            self.define("", client)
            flags = f"--workload key-value --faults {faults}"
            self.expect(0, flags, rate="300")
            self.expect(1, f"{flags} --set habit={habit} {self.UNTIL_FOUND}", word, rate="300")

    def test_a_captured_value_reaches_headers_and_client_programs(self):
        self.node = NODE.replace("ports =", 'environment = ["STORE_PASSWORD=pin"]\nports =')
        for client in ('[client]\nheaders = ["X-Token: {token}"]\n' + HTTP, PROGRAM):
            self.define(f"[[setup]]\n{admin('/login/pin')}capture.token = '/token'\n", client)
            self.expect(0, "--faults none", seconds="1")

    def test_a_bundle_replays_elsewhere_without_the_password(self):
        self.node = NODE.replace("ports =", 'environment = ["STORE_PASSWORD={pin}"]\nports =')
        client = re.sub(r'(request = "[^"]*)', r"\1?{token}", HTTP + self.RANGES)
        self.define(f"[settings.pin]\nvalue = 'pin-4711'\n[[setup]]\n{admin('/login/{pin}')}capture.token = '/token'\n",
                    client)
        self.expect(1, f"--workload key-value --faults restart --set habit=revives {self.UNTIL_FOUND}", rate="300")
        self.squall(0, "report", self.out, "--bundle", "--out", "b.tar.gz",
                    words=["system/hooked_store.py", "1 password"])
        elsewhere = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="squall-bundle-")))
        subprocess.run(["tar", "-xf", "b.tar.gz", "-C", elsewhere], cwd=self.directory, check=True)
        for file in filter(Path.is_file, elsewhere.rglob("*")):
            self.assertNotIn("pin-4711", file.read_text(), file)
        self.assertIn("skipped a tombstone", (elsewhere / "squall-bundle/issue.md").read_text())
        self.assertIn("| restart |", (elsewhere / "squall-bundle/issue.md").read_text())
        (self.directory / "hooked_store.py").unlink()
        replay = subprocess.run([elsewhere / "squall-bundle/replay"], env=os.environ | {"SQUALL": str(SQUALL)},
                                capture_output=True, text=True, check=False)
        self.assertEqual(replay.returncode, 1, replay.stdout + replay.stderr)


class Bundles(Service):
    def setUp(self):
        super().setUp()
        with (self.directory / "hooked_store.py").open("a") as code:
            code.write('API_TOKEN = "In-Code-1"\n')
        self.define("[log]\nfailure = ['\\Qpanic [7]\\E']\n")
        self.expect(0, "--faults none", "log.failure[0]: this pattern is read as ECMAScript", seconds="1")

    def add_to_log(self, text):
        with (self.out / "nodes/1/log").open("a") as log:
            log.write(text)

    def test_a_mappings_token_field_is_no_secret(self):
        (self.out / "mapping.toml").write_text('message = [{ when = "a", token = "msg_id" }]\npassword = "plain"\n')
        self.squall(0, "report", self.out, "--bundle", "--out", "b.tar.gz", words=["review    mapping.toml, line 2:"])

    def test_the_archive_is_searched_and_names_its_programs(self):
        self.add_to_log("WARN: login with password=In-Log-1\nWARN: password=plain\n")
        self.squall(0, "report", self.out, "--bundle", "--out", "b.tar.gz",
                    words=[f"review    nodes/1/log, line {len(self.log(1).splitlines())}:"])
        self.assertNotRegex(self.output, r"review +(report|nodes/2)")
        packed = subprocess.check_output(["tar", "-xOf", "b.tar.gz"], cwd=self.directory, text=True)
        self.assertNotRegex(packed, "In-(Log|Code)-1")
        for name in ("issue.md", "replay"):
            text = subprocess.check_output(["tar", "-xOf", "b.tar.gz", f"squall-bundle/{name}"], cwd=self.directory)
            self.assertRegex(text.decode(), r"(?s)with your rights.*system/hooked_store.py")

    def test_a_failed_or_interrupted_bundle_changes_nothing(self):
        (self.directory / "b.tar.gz").write_text("earlier")
        for name in ("tools", "stage"):
            (self.directory / name).mkdir()
        tar = self.directory / "tools/tar"
        environment = ["env", f"PATH={tar.parent}:{os.environ['PATH']}", f"TMPDIR={self.directory}/stage"]
        for words, script in (("cannot read back", f'{shutil.which("tar")} "$@" && truncate -cs 5000 "$6"'),
                              ("interrupted", "kill $PPID; sleep 600")):
            tar.write_text(f"#!/bin/sh\n{script}\n")
            tar.chmod(0o755)
            self.squall(3, "report", self.out, "--bundle", "--out", "b.tar.gz", prefix=environment, words=[words])
            self.assertEqual((self.directory / "b.tar.gz").read_text(), "earlier")
            self.assertEqual([*self.directory.glob("stage/*"), *self.directory.glob("b.tar.gz.*")], [])
        self.squall(3, "report", self.out, "--bundle", "--out", "/dev/full", words=["No space left"])
        tar.write_text("#!/bin/sh\nkill -9 $PPID\n")
        bundle = ["report", self.out, "--bundle", "--out", "b.tar.gz"]
        self.squall(3, *bundle, prefix=environment, words=["signal 9"])
        self.assertEqual([*self.directory.glob("b.tar.gz.*")], [])
        (stale,) = self.directory.glob("stage/*")
        tar.unlink()
        self.squall(0, *bundle, prefix=["flock", stale, *environment])
        self.assertTrue(stale.exists())
        self.squall(0, *bundle, prefix=environment)
        self.assertEqual([*self.directory.glob("stage/*")], [])


class Upgrades(Service):
    node = NODE.replace(STORE, ", ".join([*map(json.dumps, DEFER_SIGNALS.split()), STORE]))

    def test_a_compatible_version_passes_and_every_node_moves(self):
        self.expect(0, f"--faults none --upgrade-from '{PREVIOUS}' --rollback full", "nodes upgraded 3",
                    "nodes rolled back 3", seconds="5")
        self.assertEqual(re.findall(r"format (\d)", self.log(2)), ["1", "2", "1"])
        system = json.loads((self.out / "results.json").read_text())["system"]
        self.assertRegex(system["previous_version"], r", hash [0-9a-f]{16}$")
        self.assertIn(system["previous_version"], (self.out / "report.md").read_text())

    def test_an_incompatible_log_format_is_invalid(self):
        self.expect(1, f"--faults none --set habit=incompatible --upgrade-from '{PREVIOUS}'", seconds="3")
        self.expect(0, "--faults restart --set habit=incompatible", seconds="3")

    def test_the_definitions_previous_version_runs_only_in_an_upgrade(self):
        self.define(f"[upgrade]\nfrom = {json.dumps(PREVIOUS.split())}\n")
        self.expect(0, "--faults none")
        self.assertNotIn("format 1", self.log(1))
        self.expect(0, "--faults upgrade", "nodes upgraded 3", seconds="3")

    def test_a_graceful_stop_uses_the_signal_or_the_command(self):
        for stop in ('signal = "INT"\n', ctl("/quit")):
            self.define("[node.stop]\n" + stop)
            self.expect(0, "--faults restart", "nodes stopped")
            logs = "".join(self.log(node) for node in (1, 2, 3))
            self.assertEqual(logs.count("started"), logs.count("stopped by SIGINT"), logs)

    def test_a_crash_during_a_graceful_stop_is_invalid(self):
        self.expect(1, "--faults restart --set habit=crashes-on-stop", "signal 11")

    def test_the_first_release_of_raft_node(self):
        released = ROOT / "build/released/raft-node"
        if not released.exists():
            self.skipTest("the first release is not built")
        self.squall(0, "run", "--upgrade-from", released, "--faults", "partition", "--nodes", "3", "--rate", "100",
                    "--time-limit", "6", "--min-ok", "100", "--seed", "1", words=["nodes upgraded 3"])


class Security(Service):
    def test_https_with_a_client_certificate(self):
        if not shutil.which("openssl"):
            self.skipTest("there is no openssl here")
        make = ("test -e $0.key || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "
                "-subj /CN=store -keyout $0.key -out $0.crt")
        prepare = f'[node.prepare]\ncommand = ["sh", "-c", "{make}", "{{first_config}}/pem"]\n'
        # A timeout closes the connection, so on a busy machine a short one would only repeat the handshakes.
        tls = ('[client]\nprotocol = "https"\ntimeout = "30s"\n'
               '[client.tls]\nca = "{first_config}/pem.crt"\nserver_name = "NAME"\n'
               'certificate = "{first_config}/pem.crt"\nkey = "{first_config}/pem.key"\n')
        self.define(prepare + tls.replace("NAME", "store"))
        self.expect(0, "--faults none --set habit=tls")
        self.define(prepare + tls.replace("NAME", "another"), ready="4s")
        self.expect(3, "--faults none --set habit=tls", "certificate verify failed")
        # An intermediate CA is the client's only trust anchor.
        new = "openssl req -x509 -newkey ed25519 -nodes"
        chain = (f"test -e $0.key || ({new} -subj /CN=root -keyout $0.root -out $0.root.crt && "
                 f"{new} -subj /CN=ca -keyout $0.ca -out $0.ca.crt -CA $0.root.crt -CAkey $0.root && "
                 f"{new} -subj /CN=store -keyout $0.key -out $0.crt -CA $0.ca.crt -CAkey $0.ca)")
        self.define(prepare.replace(make, chain) + tls.replace("NAME", "store").replace("pem.crt", "pem.ca.crt", 1))
        self.expect(0, "--faults none --set habit=tls")

    def test_redis_auth(self):
        for code, password, words in [(0, "secret", []), (3, "wrong", ["AUTH failed: WRONGPASS"])]:
            (self.directory / "s.toml").write_text(f"""
                system = {{name = "redis", ready_within = "{3 if code else 30}s"}}
                node.command = ["python3", "{ROOT}/tests/harness/cli/redis_store.py", "{{host}}", "{{client_port}}",
                                "secret"]
                [client]
                protocol = "redis"
                auth = ["{password}"]
                read.request = ["GET", "{{key}}"]
                write.request = ["SET", "{{key}}", "{{value}}"]""")
            self.squall(code, "run", "--system", "./s.toml", "--nodes", "1", "--faults", "none", "--time-limit", "1",
                        "--rate", "50", "--min-ok", "13", "--seed", "1", words=words)


class Users(Service):
    def test_an_ordinary_user_gets_clock_faults_in_a_user_namespace(self):
        user = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] if os.geteuid() == 0 else []
        usable = subprocess.run([*user, "unshare", "--user", SQUALL, "--version"], capture_output=True, check=False)
        if usable.returncode != 0:
            self.skipTest("an ordinary user has no user namespaces here, or cannot run this build")
        self.directory.chmod(0o777)
        self.squall(0, "run", "--system", "./s.toml", "--nodes", "3", "--rate", "50", "--faults", "clock",
                    "--seed", "1", "--network", "netns", "--time-limit", "2", "--min-ok", "25", prefix=user,
                    words=["clock changes"])


class Patches(Service):
    SHORT = ("--time-limit", "1", "--min-ok", "25", "--faults", "none", "--seed", "1", "--shrink-budget", "1s")

    def commit(self, message):
        for command in (["init", "-q"], ["add", "s.toml", "hooked_store.py"],
                        ["-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-qm", message]):
            subprocess.run(["git", *command], cwd=self.directory, check=True)

    def break_the_store(self):
        store = self.directory / "hooked_store.py"
        store.write_text(store.read_text().replace('"stale" in self.habits', "True"))

    def test_settings_with_cause_story_and_replay(self):
        self.squall(1, "compare", "--system", "./s.toml", "--patch-set", "habit=stale", "--out", "c", *self.SHORT,
                    words=["  cause  "])
        failure = json.loads((self.directory / "c/compare.json").read_text())["failures"][0]
        self.assertTrue(failure["cause"] and failure["story"], failure)
        self.squall(1, *shlex.split(failure["replay"])[1:])
        # Another definition gets the settings of the failing run.
        self.squall(1, "run", "--plan", f"{next(self.directory.glob('c/failures/1-*'))}/plan.json",
                    "--system", "./s.toml")

    def test_revisions_of_the_users_repository(self):
        self.commit("first")
        self.break_the_store()
        self.commit("cache reads")
        flags = ["compare", "--system", "./s.toml", "--base", "HEAD~", "--patch", "HEAD", *self.SHORT]
        self.squall(1, *flags, "--build", "true", "--out", "c", words=["PATCH INTRODUCES FAILURES"])
        # The builds of the comparison are gone, so the failure needs the working copy's definition.
        failure = str(next(self.directory.glob("c/failures/1-*")))
        self.squall(3, "run", "--plan", f"{failure}/plan.json", words=["--system"])
        self.squall(1, "run", "--plan", f"{failure}/plan.json", "--system", "./s.toml")
        self.squall(64, "shrink", failure, "--bin", "python3", words=["for a service, use --system"])
        shutil.copy(HERE / "hooked_store.py", self.directory)
        self.squall(0, "run", "--plan", f"{failure}/plan.json", "--system", "./s.toml", "--min-ok", "50")
        # A replay that does not fail is repeated, but never passes a patch.
        self.squall(2, "compare", "--system", "./s.toml", "--base", "HEAD~", "--patch", "HEAD~", "--build", "true",
                    "--plan", f"{failure}/plan.json", words=["did not fail in 5 pairs"])
        self.squall(3, *flags, "--build", "echo no compiler; false", words=["does not build", "no compiler"])

    def test_patch_files_are_read_leniently(self):
        self.commit("first")
        self.break_the_store()
        patch = subprocess.check_output(["git", "diff", "--no-prefix", "--color"], cwd=self.directory)
        flags = ["compare", "--system", "./s.toml", "--base", "HEAD", "--patch", "p", "--build", "git diff --quiet"]
        (self.directory / "p").write_bytes(patch.replace(b"\n", b"\r\n").rstrip())
        self.squall(3, *flags, *self.SHORT, words=["the patch was adapted", "does not build"])
        (self.directory / "p").write_bytes(patch.replace(b"stale", b"other"))
        self.squall(64, *flags, *self.SHORT, words=["does not apply to the base"])

    def test_a_program_that_no_revision_changes_is_refused(self):
        definition = self.directory / "s.toml"
        relative = '"sh", "-c", "exec python3 hooked_store.py $*", ""'
        definition.write_text(definition.read_text().replace(STORE, relative))
        self.commit("first")
        self.squall(64, "compare", "--system", "./s.toml", "--base", "HEAD", "--patch", "HEAD", "--build", "true",
                    *self.SHORT, words=["of your working copy"])
        definition.write_text(definition.read_text().replace("python3 hooked_store.py", "installed-store"))
        self.commit("second")
        self.squall(64, "compare", "--system", "./s.toml", "--base", "HEAD", "--patch", "HEAD", "--build", "true",
                    *self.SHORT, words=["every revision would run the same"])

    def test_a_budget_that_cannot_pass_is_reported_first(self):
        self.squall(2, "compare", "--system", "./s.toml", "--patch-set", "habit=none", "--budget", "2s", *self.SHORT)
        self.assertLess(self.output.index("too small for a pass"), self.output.index("COULD NOT TELL"))

    def test_a_suite_does_not_resume_after_the_script_changed(self):
        (self.directory / "suite.toml").write_text("""squall_suite = 1
            suite = {name = "t", budget = "2m", seed = 1, failures_per_cell = 1}
            program.s.system = "s.toml"
            matrix = [{tiers = "process", systems = "s", profiles = "none", nodes = 3, time_limit = 1}]""")
        with subprocess.Popen([SQUALL, "suite", "./suite.toml"], cwd=self.directory, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as suite:
            next(line for line in suite.stdout if "1 cell," in line)
            suite.send_signal(signal.SIGINT)
            suite.communicate(timeout=60)
        self.break_the_store()
        self.squall(1, "suite", "./suite.toml", words=["hooked_store.py has changed"])


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    sys.exit(1 if not result.wasSuccessful() else SKIPPED if len(result.skipped) == result.testsRun else 0)
