"""Unchanged programs in the simulator, as a user runs them: emulated_test.py SQUALL CASE"""
import json
import math
import os
import re
import resource
import shutil
import socket
import subprocess
import sys
import time
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "lockstep"))
from hosts_test import Case  # noqa: E402

STORE = HERE / "threaded_store.py"
SYSTEMS = HERE.parents[2] / "harness/systems"
SHORT = "--nodes 1 --time-limit 2 --interval 0.4 --election-timeout 0.2 --keys 1 --write-once-rate 0"

SERVICE = f"""squall_service = 1
[system]
name = "bridge"
election_timeout = "0.6s"
[settings.framing]
value = "json"
meaning = "json or length"
[settings.defect]
value = "none"
meaning = "none, generous or usurping"
[node]
command = ["sh", "-c", 'exec "$0" "$@"', "{sys.executable}", "{HERE}/raft_service.py", "{{node}}", "{{config}}/hosts",
           "{{data}}", "{{framing}}", "{{defect}}"]
[[node.file]]
name = "hosts"
text = "{{hosts}}"
[node.prepare]
command = ["{sys.executable}", "-Sc", "import os; os.chdir('{{data}}'); os.mkdir('prepared'); \
os.write(os.open('prepared/name', os.O_CREAT | os.O_WRONLY), b'{{node}}')"]
[lists.hosts]
each = "{{node}}={{host}}"
[client.read]
request = "POST /"
body = '{{"type":"read","key":"{{key}}"}}'
value = "/value"
none_status = 404
[client.write]
request = "POST /"
body = '{{"type":"write","key":"{{key}}","value":{{value}}}}'
[[client.definite]]
status = 503
"""
HOOKS = f"""[fault.poke]
inject.command = ["{sys.executable}", "-Sc", "import socket; socket.create_connection(('{{host}}', {{client_port}}))"]
[fault.piped]
inject.command = ["sh", "-c", "echo a | cat"]
[fault.signal]
inject.command = ["kill", "-0", "{{pid}}"]
"""
DECODER = """import base64, json, sys
buffers = {}
for line in sys.stdin:
    request, messages = json.loads(line), []
    old = buffers.get(request["stream"], b"")
    data, at = old + base64.b64decode(request["base64"]), 0
    while len(data) >= at + 4 and len(data) >= (end := at + 4 + int.from_bytes(data[at:at + 4], "big")):
        messages.append({"end": end - len(old), "body": json.loads(data[at + 4:end])})
        at = end
    buffers[request["stream"]] = data[at:]
    print(json.dumps({"messages": messages}), flush=True)
"""


class Store(Case):
    def threaded(self, code, defect, flags="--faults none", *arguments, rate=60):
        return self.squall(code, f"sim --jobs 1 --seed 1 {SHORT} --rate {rate} --no-shrink {flags} --bin",
                           sys.executable, "--", "-S", STORE, defect, *arguments)


class Programs(Store):
    def test_a_race_is_found_and_its_twin_passes(self):
        flags = "--faults stall --seeds"
        self.threaded(0, "none", f"{flags} 4", rate=300)
        self.assertIn("linearizable", self.threaded(1, "race", f"{flags} 40", rate=300))

    def test_only_power_loss_takes_unsynced_data(self):
        self.threaded(0, "none", "--faults power")
        self.threaded(0, "unsynced", "--faults kill")
        self.threaded(1, "unsynced", "--faults power --seeds 5")

    def test_a_plan_repeats_with_its_clocks_entropy_and_addresses(self):
        self.threaded(0, "none", "--faults kill,stall,clock")
        self.assertEqual(json.loads(self.read("plan.json"))["system"], "maelstrom")
        first = self.read("history.jsonl"), self.read("nodes/1/log")
        starts = {line.split(" with ")[1] for line in first[1].splitlines()}
        self.assertGreater(len(starts), 1)
        self.squall(0, "sim --plan runs/latest/plan.json")
        self.assertEqual((self.read("history.jsonl"), self.read("nodes/1/log")), first)

    def test_a_program_sees_no_effect_of_the_environment_the_stack_limit_or_other_writers(self):
        subprocess.run(["cc", "-o", self.folder / "addresses", HERE / "addresses.c"], check=True)
        limits = resource.getrlimit(resource.RLIMIT_STACK)
        self.addCleanup(resource.setrlimit, resource.RLIMIT_STACK, limits)
        seen = []
        for padding, limit in (0, limits[0]), (24, limits[0]), (5000, limits[1]):
            self.environment = {**self.environment, "PADDING": "x" * padding, "PYTHONUNBUFFERED": str(padding)}
            os.utime(self.folder, (padding, padding))
            resource.setrlimit(resource.RLIMIT_STACK, (limit, limits[1]))
            self.squall(1, f"sim --seed 1 {SHORT} --faults none --no-shrink --system maelstrom --bin ./addresses")
            alone = subprocess.run(["sh", self.folder / "runs/latest/nodes/1/replay.sh", "1"], env=self.environment,
                                   text=True, capture_output=True, check=True).stderr
            seen += [re.search("addresses 0x.*", log).group() for log in (self.read("nodes/1/log"), alone)]
        self.assertEqual(len(set(seen)), 1, seen)

    def test_an_unsupported_call_is_unknown_and_named(self):
        target = self.folder / "outside"
        for defect, words in [("fork", "called clone to start a child process"), ("call", "called linkat, which"),
                              ("flag", "called openat with the flags 0x2000"), ("outside", f"to change {target}"),
                              ("huge", "wrote or sent more than 47 MiB without waiting")]:
            with self.subTest(defect):
                output = self.threaded(2, defect, "--faults none", target)
                self.assertRegex(output, r"UNKNOWN: protocol: a limit of the simulator .* of n1")
                self.assertIn(words, output)
                self.assertIn("_PyEval_EvalFrameDefault", self.read("report.md"))
        self.assertFalse(target.exists())

    def test_no_real_socket_is_opened(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            self.threaded(0, "dial", "--faults none", server.getsockname()[1])
            self.assertIn("dialed: 111", self.read("nodes/1/log"))
            server.setblocking(False)
            self.assertRaises(BlockingIOError, server.accept)

    def test_a_crash_shows_its_message_and_stack_and_replays_alone(self):
        self.assertIn("exit code 7", self.threaded(1, "exit"))
        output = self.threaded(1, "fault")
        self.assertIn("signal 11 (Segmentation fault)", output)
        self.assertIn("the last words", output)
        self.assertIn("ffi_call", self.read("report.md"))
        replayed = subprocess.run(["sh", self.folder / "runs/latest/nodes/1/replay.sh"], env=self.environment,
                                  text=True, capture_output=True, check=True).stderr
        self.assertRegex(replayed, r"(?s)the last words.*ended with signal 11.*ffi_call")

    def test_a_stuck_program_shows_where_its_threads_wait(self):
        self.assertRegex(self.threaded(1, "hang"),
                         r'in n1 +a task waits.* at threaded_store.py:\d+ in <lambda>: "hang"')
        subprocess.run(["cc", "-g", "-O1", "-o", self.folder / "crossed", HERE / "crossed_locks.c"], check=True)
        output = self.squall(1, f"sim --seed 1 {SHORT} --faults none --no-shrink --bin ./crossed")
        for words in "n1 has a cycle of locks", "(&first);  // BACKWARDS", "(&second);  // FORWARDS":
            self.assertIn(words, output)

    def test_polling_lets_time_pass(self):
        self.threaded(0, "poll")

    def test_a_static_program_is_refused_with_an_alternative(self):
        static = shutil.which("ldconfig", path="/usr/sbin:/sbin")
        output = self.squall(64, "sim --seed 1 --system maelstrom --bin", static)
        self.assertIn("is statically linked, which the simulator cannot run unchanged; use squall run", output)
        output = self.squall(2, f"sim --seed 1 {SHORT} --system maelstrom --bin /bin/sh -- -c", f"exec {static} -V")
        self.assertIn("which is statically linked", output)

    def test_a_restart_runs_the_shutdown_of_the_program(self):
        flags = "--faults restart"
        self.assertRegex(self.threaded(0, "none", flags), r"restart +[1-9] injected; down \d+ ms, nodes stopped [1-9]")
        self.assertNotIn("did not end in time", self.threaded(0, "tidy", flags))
        self.assertIn("shutting down", self.read("nodes/1/log"))
        self.assertIn("linearizable", self.threaded(1, "untidy", flags))
        self.assertIn("exit code 9", self.threaded(1, "failing", flags))
        self.assertIn("because it did not end in time", self.threaded(0, "stubborn", flags))

    def test_an_upgrade_begins_with_the_previous_version(self):
        def upgrade(code, previous, current, *flags):
            return self.squall(code, f"sim --seed 1 {SHORT} --rate 60 --no-shrink --faults none", *flags,
                               "--upgrade-from", f"{sys.executable} -S {STORE} {previous}",
                               "--bin", sys.executable, "--", "-S", STORE, current)

        self.assertIn("nodes upgraded 1", upgrade(0, "none", "failing"))
        self.assertIn("exit code 9", upgrade(1, "none", "failing", "--rollback", "full"))
        self.assertIn("exit code 9", upgrade(1, "failing", "none"))


class Disks(Store):
    def test_a_directory_sync_saves_only_its_own_names(self):
        flags = "--faults power --strict-names --seeds"
        self.threaded(0, "none", f"{flags} 3")
        self.threaded(1, "wrong-directory", f"{flags} 20")

    def test_a_synchronous_write_saves_only_its_own_bytes(self):
        self.threaded(1, "header-only", "--faults power --seeds 20")

    def test_a_kill_keeps_the_order_of_stores_and_writes(self):
        self.threaded(0, "mapped", "--faults kill --seeds 6", rate=300)

    def test_corruption_takes_synced_data(self):
        self.threaded(0, "none", "--faults power")
        plan = json.loads(self.read("plan.json"))
        for truncations in (0, 3):
            action = {"power_loss": {"nodes": [1], "truncations": truncations, "any_file": True}}
            plan["faults"] = [{"id": 1, "name": "power", "at_ms": 1000, "duration_ms": 100, "action": action}]
            (self.folder / "plan.json").write_text(json.dumps(plan))
            output = self.squall(1 if truncations else 0, "sim --no-shrink --plan plan.json")
        self.assertRegex(output, r"(?s)INVALID: linearizable.*files truncated [1-3]")

    def test_disk_errors_are_said_not_to_reach_the_program(self):
        self.assertIn("only squall run tests how", self.threaded(0, "none", "--faults disk --seeds 6"))


class Commands(Store):
    def test_the_machine_shows_a_long_simulated_uptime_only(self):
        self.threaded(0, "uptime")
        self.assertIn("uptime: False True 65534 (65534, 65534, 65534)", self.read("nodes/1/log"))

    def test_transactions_hold_over_lin_kv_and_not_over_a_weak_service(self):
        flags = ("sim --system maelstrom --seed 1 -w txn-list-append --nodes 2 --time-limit 2 --election-timeout 0.1 "
                 "--rate 100 --no-shrink --faults partition --bin")
        program = sys.executable, "--", "-S", HERE.parents[2] / "scripts/examples/transactor.py"
        self.assertIn("link faults are not tested", self.squall(0, flags, *program, "lin-kv"))
        self.assertIn("INVALID: transactions", self.squall(1, flags, *program, "lww-kv"))

    def test_a_start_outside_the_emulator_is_announced(self):
        output = self.squall(3, f"sim --seed 1 {SHORT} --bin /bin/sh -- -c", "echo a | cat >&2")
        self.assertRegex(output, "runs as a host, with real files and sockets, because .* child process")

    def test_a_slow_host_that_also_speaks_maelstrom_is_a_host(self):
        # Only the probe has a data directory. The work takes four seconds, and its calls show that it is no spin.
        start = time.process_time()
        sum(range(10**7))
        rounds = math.ceil(4 / (time.process_time() - start))
        program = f"rounds = {rounds}\n" + """import os
line = input()
if "hello" in line and "SQUALL_DATA_DIR" in os.environ:
    for _ in range(rounds):
        sum(range(10**7))
        os.listdir(os.environ["SQUALL_DATA_DIR"])
kind = '"hello_ok","version":99' if "hello" in line else '"init_ok","in_reply_to":1'
print('{"src":"host","dest":"squall","body":{"type":%s}}' % kind, flush=True)
"""
        self.assertIn("version", self.squall(3, f"sim --seed 1 {SHORT} --bin", sys.executable, "--", "-Sc", program))

    def test_a_limit_after_hello_is_announced(self):
        program = """import os
if "hello" in input():
    %s
else:
    print('{"src":"n1","dest":"squall","body":{"type":"init_ok","in_reply_to":1}}', flush=True)
"""
        for reaction, announced in (("os.system('echo a | cat')", True), ("raise KeyError", False)):
            output = self.squall(1, f"sim --seed 1 {SHORT} --no-shrink --bin", sys.executable, "--", "-Sc",
                                 program % reaction)
            self.assertIn("INVALID: protocol", output)
            self.assertEqual("runs as a Maelstrom program, because" in output, announced, output)

    def test_a_privileged_program_is_refused(self):
        program = Path(shutil.copy("/bin/cat", self.folder))
        program.chmod(0o4755)
        self.assertIn("gains privileges", self.squall(64, "sim --seed 1 --system maelstrom --bin", program))

    def test_a_spinning_thread_is_a_limit(self):
        self.assertIn("computed for 5 s without a call", self.threaded(2, "spin", "--faults none --init-timeout 100"))

    def test_a_run_that_does_not_repeat_is_a_limit(self):
        # The map of a process has the inode numbers of its memory files.
        script = self.folder / "mapper.py"
        script.write_text("import mmap, os, runpy\nfile = os.open('/squall/tmp/x', os.O_RDWR | os.O_CREAT)\n"
                          f"os.write(file, b'x')\nkept = mmap.mmap(file, 1)\nrunpy.run_path('{STORE}')\n")
        output = self.squall(2, f"sim {SHORT} --faults none --bin", sys.executable, "--", script, "foreign-state")
        self.assertIn("the simulated program is not deterministic", output)

    def test_one_plan_runs_in_both_tiers(self):
        self.threaded(0, "none", "--faults kill,pause,stall")
        shutil.copy(self.folder / "runs/latest/plan.json", self.folder)
        self.assertRegex(self.squall(0, "run --plan plan.json"), r"kill +[1-9] injected")
        self.assertIn("the fault stall is left out, because only squall sim", self.read("report.md"))
        self.assertIn("is not possible", self.squall(64, "run --seed 1 --faults stall --bin", STORE))
        self.squall(0, "sim --plan runs/latest/plan.json")

    def test_the_search_finds_and_shrinks(self):
        output = self.squall(1, "sim --search --seeds 100 --seed 1 --nodes 1 --election-timeout 0.2 --shrink-budget 5s",
                             "--bin", sys.executable, "--", "-S", STORE, "unsynced")
        self.assertIn("still fails", output)
        self.squall(1, "sim --no-shrink --plan runs/latest/shrunk/plan.json")

    def test_compare(self):
        flags = "compare --tier sim --nodes 1 --election-timeout 0.2 --seed 1 --shrink-budget 1s --max-pairs 60"
        base, patch = (f"{sys.executable} -S {STORE} {defect}" for defect in ("none", "unsynced"))
        self.assertIn("introduces", self.squall(1, flags, "--base-cmd", base, "--patch-cmd", patch).lower())

    def test_bisect(self):
        def git(*words):
            subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *words], cwd=self.folder,
                           check=True, capture_output=True)

        git("init")
        program = self.folder / "store.py"
        for number, defect in enumerate(["none", "none", "unsynced", "unsynced"]):
            program.write_text(f"#!{sys.executable} -S\n# {number}\n"
                               + STORE.read_text().replace("sys.argv[1]", repr(defect)))
            program.chmod(0o755)
            git("add", program)
            git("commit", "-m", f"version {number}")
        self.squall(1, f"sim --seed 1 --seeds 9 {SHORT} --no-shrink --faults power --bin", program)
        output = self.squall(0, "bisect HEAD~3 HEAD --tier sim --build true --plan runs/latest/plan.json")
        self.assertRegex(output, r"first bad commit.*version 2")

    def test_a_suite_simulates_a_program_only_on_request(self):
        text = (f'[suite]\nname = "s"\nbudget = "5m"\nseed = 1\n[program.store]\nbin = "{sys.executable}"\n'
                f'arguments = ["-S", "{STORE}", "none"]\nelection_timeout_s = 0.2\nemulate = true\n'
                '[[matrix]]\nsystems = ["store"]\nnodes = [1]\nprofiles = ["kill+stall"]\ntime_limit = "3s"\n'
                'seeds = 1\n'
                '[[matrix]]\nsystems = ["store"]\nnodes = [1]\nsearch = true\nseeds = 4\n')
        (self.folder / "s.toml").write_text(text)
        self.assertIn("sim/store/search/n1", self.squall(0, "suite s.toml"))
        (self.folder / "s.toml").write_text(text.replace("emulate = true", ""))
        self.assertIn("emulate = true", self.squall(64, "suite s.toml"))


class Services(Case):
    def service(self, code, flags, more=""):
        (self.folder / "bridge.toml").write_text(SERVICE + more)
        return self.squall(code, "sim --system bridge.toml --seed 1 --nodes 3 --time-limit 4 --interval 1 --rate 15 "
                                 f"--write-once-rate 0 --no-shrink {flags}")

    def test_lines_of_json_get_the_rules_of_raft(self):
        (self.folder / "guess.toml").write_text("decode = true\n")
        known = self.service(0, "--faults partition,kill --message-mapping guess.toml")
        self.assertRegex(known, r"rules +1[4-9] of 32.*election-safety")
        # node.prepare might make one node the only founder.
        self.assertRegex(self.service(0, "--faults partition,kill"), r"rules +(1[0-3]|[1-9]) of 32")
        self.assertRegex(self.service(1, "--faults partition,kill --set defect=generous --seeds 5"), "INVALID: vote-")

    def test_other_messages_need_a_decoder(self):
        flags = "--faults partition --set framing=length"
        self.assertRegex(self.service(0, flags), r"rules +0 of 32.*peers\.decoder")
        (self.folder / "decoder.py").write_text(DECODER)
        table = f'[peers]\ndecoder = ["{sys.executable}", "{{folder}}/decoder.py"]\n'
        self.assertRegex(self.service(0, flags, table), r"rules +1[4-9] of 32")
        for script, words in [("print('[]')", "must be a JSON object"), ("raise SystemExit(3)", "exit code 3")]:
            (self.folder / "decoder.py").write_text(script)
            self.assertRegex(self.service(3, flags, table), f"the hook peers.decoder is broken.*{words}")

    def test_a_hook_runs_or_is_left_out_with_its_fault(self):
        self.assertRegex(self.service(0, "--faults poke", HOOKS), r"poke +[1-9] injected")
        report = self.read("report.md")
        self.assertRegex(report, r"user:piped is left out, because its hook .* to start a child process")
        self.assertRegex(report, r"user:signal is left out, because its hook .* needs the \\?\{pid\\?\}")
        self.assertIn("is not possible", self.service(64, "--faults piped", HOOKS))
        plan = json.loads(self.read("plan.json"))
        plan["service"] = json.loads(json.dumps(plan["service"]).replace("import socket;", "import os; os.fork();"))
        (self.folder / "plan.json").write_text(json.dumps(plan))
        self.assertNotRegex(self.squall(0, "sim --plan plan.json"), r"poke +[1-9] injected")
        self.assertIn("user:poke is left out", self.read("report.md"))

    def test_a_wrong_command_is_void(self):
        (self.folder / "bridge.toml").write_text(SERVICE.replace("raft_service.py", "missing.py"))
        self.assertRegex(self.squall(3, "sim --system bridge.toml --seed 1"),
                         r"(?s)ended at the start with exit code 2.*missing")

    def test_raft_node_with_its_client_program_hooks_and_traces(self):
        flags = "sim --system raft-node-service --seed 1 --nodes 3 --time-limit 5 --rate 20 --no-shrink --faults"
        self.assertRegex(self.squall(0, f"{flags} transfer,power"), r"transfer +[1-9] injected; leaders changed [1-9]")
        self.assertIn("applied-hash", self.checks("valid"))
        self.assertIn("first start are left out", self.read("report.md"))

    def test_raft_node_stops_gracefully_and_refuses_damaged_files(self):
        flags = "sim --system raft-node-service --seed 1 --nodes 3 --time-limit 4 --rate 20 --no-shrink --faults"
        self.assertNotRegex(self.squall(0, f"{flags} restart"), "in time|when it was stopped")
        self.squall(0, f"{flags} corrupt")
        self.assertIn("n3 exited: refused to start", self.read("history.jsonl"))

    def test_a_restored_node_may_lose_the_entries_in_its_traces(self):
        text = (SYSTEMS / "raft-node-service.toml").read_text().replace("{folder}", str(SYSTEMS))
        (self.folder / "own.toml").write_text(text.replace("[node]\n", "[node]\nsurvives_restore = true\n"))
        self.squall(0, "sim --system own.toml --seed 1 --nodes 3 --time-limit 5 --rate 20 --no-shrink --faults restore")
        self.assertIn("durable-hard-state", self.checks("valid"))

    def test_a_stop_hook_runs_or_is_left_out(self):
        hook = f'[node.stop]\ntimeout = "0.3s"\ncommand = ["{sys.executable}", "-Sc", "%s"]\n'
        stop = "import socket; socket.create_connection(('{host}', {client_port})).send(b'STOP\\\\n')"
        self.assertNotIn("did not end in time", self.service(0, "--faults restart", hook % stop))
        self.assertIn("did not end in time", self.service(0, "--faults restart", hook % "pass"))
        self.assertIn("needs the {pid}", self.service(64, "--faults restart", hook % "{pid}"))

    def test_traces_guide_the_search(self):
        output = self.squall(0, "sim --system raft-node-service --search --seed 1 --seeds 3 --nodes 3")
        self.assertRegex(output, r"search: [1-9]\d+ abstract states")

    def test_copies_of_a_client_share_their_imports_but_no_generator_or_time(self):
        text = (SYSTEMS / "raft-node-service.toml").read_text().replace("raft_node_client.py", "client.py")
        (self.folder / "own.toml").write_text(text)
        flags = "sim --system own.toml --seed 1 --nodes 3 --time-limit 3 --rate 50 --faults none"
        for module, call, distinct in [("random", "getrandbits(64)", 3), ("time", "monotonic_ns()", 2)]:
            (self.folder / "client.py").write_text(
                f"import runpy, sys, {module}\nprint('client', hash('text'), {module}.{call}, file=sys.stderr)\n"
                f"runpy.run_path('{SYSTEMS}/raft_node_client.py')\n")
            self.squall(0, flags)
            clients = re.findall(r"client (\S+) (\d+)", self.read("nodes/clients.log"))
            self.assertEqual(len({hashed for hashed, _ in clients}), 1)
            self.assertGreaterEqual(len({drawn for _, drawn in clients}), distinct)
        (self.folder / "client.py").write_text("import missing_module\n")
        self.assertIn("client program ended", self.squall(3, flags))


class OwnNode(Case):
    FLAGS = "sim --emulate --seed 1 --nodes 3 --time-limit 3 --rate 30 --no-shrink --faults"

    def test_members_change_under_the_rules_and_the_plan_repeats(self):
        output = self.squall(0, f"{self.FLAGS} member,power".replace("--seed 1", "--seed 3"))
        self.assertRegex(output, r"rules +2\d of 32")
        self.assertRegex(output, r"members changed [1-9]")
        first = self.read("history.jsonl")
        self.squall(0, "sim --plan runs/latest/plan.json")
        self.assertEqual(self.read("history.jsonl"), first)

    def test_transfers_and_changes_of_members_expose_their_bugs(self):
        for fault, seed, bug, words in [("transfer", 1, "transfer-flag-stays", "that no leader had requested"),
                                        ("member", 2, "joint-one-quorum", "commit-certificate")]:
            flags = f"sim --seed {seed} --emulate --nodes 3 --time-limit 6 --interval 0.5 --rate 30 --faults {fault}"
            flags += " --no-shrink"
            self.squall(0, flags)
            self.assertIn(words, self.squall(1, f"{flags} --bug {bug}"))

    def test_a_rule_finds_a_bug_in_the_messages(self):
        self.assertIn("read-rules", self.squall(1, f"{self.FLAGS} none --bug local-leader-read"))

    def test_tcp_gives_up_only_in_a_long_partition(self):
        self.squall(0, f"{self.FLAGS} none")
        plan = json.loads(self.read("plan.json"))
        for length, broken in [(1000, False), (2000, True)]:
            plan["faults"] = [{"id": 1, "name": "partition", "shape": "leader", "at_ms": 100, "duration_ms": length}]
            (self.folder / "cut.json").write_text(json.dumps(plan))
            self.squall(0, "sim --plan cut.json")
            inputs = "".join(self.read(f"nodes/{node}/input.jsonl") for node in (1, 2, 3))
            dials = re.findall(r'"src":"n\d","dest":"n\d","conn":"[^"]*","body":{"type":"connect"', inputs)
            self.assertEqual(len(dials) > 6, broken)


class RealTwin(Case):
    """The same programs and definitions on real processes."""

    @unittest.skipUnless(shutil.which("javac"), "no JDK is installed")
    def test_a_stuck_java_process_shows_its_stack(self):
        subprocess.run(["javac", "-Xlint:all", "-Werror", "-d", self.folder, HERE / "CrossedLocks.java"], check=True)
        output = self.squall(1, f"run --seed 1 {SHORT} --rate 30 --faults none --recovery-bound 1 --no-shrink "
                             "--bin java -- -cp", self.folder, "CrossedLocks")
        self.assertRegex(output, r"in n1 +2 tasks wait for a lock at CrossedLocks.java:\d+ in CrossedLocks")

    def test_a_stuck_python_process_shows_its_stack(self):
        output = self.squall(1, f"run --seed 1 {SHORT} --rate 30 --faults none --recovery-bound 1 --bin",
                             sys.executable, "--", "-S", STORE, "hang")
        self.assertRegex(output, r'in n1 +a task is at threaded_store.py:\d+ in <lambda>: "hang"')
        self.assertIn("most recent call first", self.read("nodes/1/stacks.txt"))
        self.assertNotIn("Aborted", output + self.read("nodes/1/log"))

    def service(self, code, flags, more=""):
        (self.folder / "bridge.toml").write_text(SERVICE + more)
        output = self.squall(code, "run --system bridge.toml --seed 1 --nodes 3 --time-limit 3 --rate 40 "
                                   f"--write-once-rate 0 {flags}")
        if "--network netns" in output:
            self.skipTest("no network namespace can be made here")
        return output

    def test_rules_see_json_and_decoded_messages(self):
        self.assertRegex(self.service(0, "--faults kill --interval 1"),
                         r"rules +[1-9]\d? of 32.*durable-acknowledgement")
        table = f'[peers]\ndecoder = ["{sys.executable}", "{{folder}}/decoder.py"]\n'
        (self.folder / "decoder.py").write_text(DECODER)
        self.assertRegex(self.service(0, "--faults none --set framing=length", table), r"rules +1\d of 32")
        (self.folder / "decoder.py").write_text("print('[]')")
        self.assertRegex(self.service(3, "--faults none --set framing=length", table),
                         "peers.decoder is broken.*JSON object")

    def test_a_rule_detects_a_leader_without_votes(self):
        # Every run has an election, so the verdicts do not depend on timing.
        (self.folder / "guess.toml").write_text("decode = true\n")
        flags = "--faults none --message-mapping guess.toml"
        self.assertRegex(self.service(0, flags), r"rules +[1-9]\d? of 32.*election-safety")
        self.assertIn("before it had received votes from a quorum", self.service(1, f"{flags} --set defect=usurping"))


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
