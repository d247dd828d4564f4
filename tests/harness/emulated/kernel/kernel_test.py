"""Seeded programs of file, socket and wait calls give the same results on the kernel and in the emulator.

Usage: kernel_test.py LIBRARY [unittest arguments]
"""

import base64
import itertools
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = [sys.executable, "-I", "-S", "-B", str(pathlib.Path(__file__).resolve().with_name("calls.py"))]
ENVIRONMENT = {"LC_ALL": "C.UTF-8"}
library = None


def on_kernel(*tasks):
    with tempfile.TemporaryDirectory() as directory:
        command = [*PROGRAM, str(pathlib.Path(directory).resolve()), *tasks]
        return subprocess.check_output(command, env=ENVIRONMENT, stdin=subprocess.DEVNULL, text=True).splitlines()


def live(*tasks, files=None, prefix=()):
    """Runs one life of a node, and returns the lines of its output and all its effects."""
    command = [*prefix, "/usr/bin/env", f"LD_PRELOAD={library}", *PROGRAM, "/squall/data", *tasks]
    encoded = {name: {"size": len(content), "base64": base64.b64encode(content).decode()}
               for name, content in (files or {}).items()}
    inbox = [{"type": "start", "life": 1, "seed": 1, "files": encoded, "program": {"streams": "bytes"}}]
    effects, now = [], 0
    with subprocess.Popen(command, env=ENVIRONMENT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as node:
        while True:
            for body in [*inbox, {"type": "step", "now": now}]:
                node.stdin.write(json.dumps({"src": "squall", "dest": "n1", "body": body}) + "\n")
            node.stdin.flush()
            step = []
            while (effect := json.loads(node.stdout.readline())["body"])["type"] != "step_ok":
                step.append(effect)
            effects += step
            inbox = [{"type": "synced", "id": each["id"]} for each in step if "id" in each]
            if not inbox and "wake" not in effect:
                break
            now = now if inbox else effect["wake"]
    if not effects or effects[-1].get("code") != 0:
        raise AssertionError(f"the program did not finish: {effects[-1:]}")
    output = b"".join(base64.b64decode(each["base64"]) for each in effects if each["type"] == "output")
    return output.decode().splitlines(), effects


def disk_after(effects, files=None):
    """Applies the effects as docs/reference/lockstep.md defines them."""
    files = dict(files or {})
    for effect in effects:
        kind, name = effect["type"], effect.get("file")
        if kind == "write":
            old, data = files.get(name, b""), base64.b64decode(effect["base64"])
            offset = effect.get("offset", len(old))
            files[name] = old[:offset].ljust(offset, b"\0") + data + old[offset + len(data) :]
        elif kind == "truncate":
            files[name] = files[name][: effect["size"]]
        elif kind == "rename":
            files[effect["to"]] = files.pop(name)
        elif kind == "remove":
            del files[name]
    return files


def first_difference(expected, found):
    """Returns the first line that differs, after the calls that led to it, or None."""
    for index, (wanted, got) in enumerate(itertools.zip_longest(expected, found)):
        if wanted != got:
            return "\n".join([*expected[max(index - 30, 0) : index], f"expected {wanted}", f"found    {got}"])
    return None


def tree_in(lines):
    return [line for line in lines if line.startswith("tree: ")]


class Kernel(unittest.TestCase):
    def assert_same(self, expected, found):
        if difference := first_difference(expected, found):
            self.fail("\n" + difference)

    def compare(self, task, outcomes):
        expected = on_kernel(task)
        self.assert_same(expected, live(task)[0])
        reached = {line.rpartition(" = ")[2] for line in expected}
        self.assertEqual(set(outcomes.split()) - reached, set(), "the seeds no longer reach these outcomes")

    def test_files(self):
        self.compare("files:0:40", "EACCES EAGAIN EBADF EBUSY EEXIST EINVAL EISDIR ENOENT ENOTDIR ENOTEMPTY")

    def test_tcp(self):
        self.compare("tcp:0:30", "EAGAIN ECONNREFUSED ECONNRESET EINPROGRESS ENOTCONN EPIPE")

    def test_unix_sockets(self):
        self.compare("unix:0:50", "EAGAIN ECONNREFUSED ECONNRESET ENOTCONN EPIPE")

    def test_waits(self):
        self.compare("waits:0:30", "EAGAIN EBADF EEXIST EINVAL ELOOP ENOENT EPIPE")

    def test_signals(self):
        self.compare("signals", "EINTR 1")

    def test_options(self):
        self.assert_same(on_kernel("options"), live("options")[0])

    def test_a_process_id_may_equal_the_upper_half_of_a_pointer(self):
        prefix = ["/usr/bin/setarch", "-R", "unshare", "-Urpf", "--mount-proc", "sh", "-ec",
                  'echo 32766 >/proc/sys/kernel/ns_last_pid; "$@"; exit', "sh"]
        if subprocess.run([*prefix, "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("this machine does not let a user choose a process id")
        self.assert_same(on_kernel("waits:0:2"), live("waits:0:2", prefix=prefix)[0])

    def test_the_next_life_finds_the_same_tree(self):
        first, effects = live("files:100:10", "tree")
        files = disk_after(effects)
        self.assert_same(tree_in(first), live("tree", files=files)[0])
        # New directories must not be confused with those that were loaded.
        second, effects = live("files:110:5", "tree", files=files)
        self.assertLess(set(tree_in(first)), set(tree_in(second)))
        self.assert_same(tree_in(second), live("tree", files=disk_after(effects, files))[0])

    def test_the_comparison_can_fail(self):
        lines, effects = live("files:0:3", "tree")
        self.assertIsNotNone(first_difference(lines, lines[:-1]))
        # One side has a file more, and then one disk has lost its data.
        self.assertIsNotNone(first_difference(on_kernel("tree"), live("tree", files={"a": b""})[0]))
        without_data = [each for each in effects if "offset" not in each]
        self.assertIsNotNone(first_difference(tree_in(lines), live("tree", files=disk_after(without_data))[0]))


if __name__ == "__main__":
    library = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main()
