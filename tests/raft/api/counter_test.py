#!/usr/bin/env python3
"""Follows docs/guides/raft-library.md with the program that it shows: counter_test.py ROOT PROGRAM."""
import os
import subprocess
import sys
import tempfile
from pathlib import Path


class Node:
    def __init__(self, program: str, folder: str, number: int, addresses: list[str]) -> None:
        self.process = subprocess.Popen([program, str(number), *addresses], cwd=folder, text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def ask(self, line: str) -> str:
        self.process.stdin.write(line + "\n")
        self.process.stdin.flush()
        return self.process.stdout.readline().strip()

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


def main() -> None:
    root, program = sys.argv[1:]
    page = (Path(root) / "docs/guides/raft-library.md").read_text()
    assert (Path(root) / "raft/api/examples/counter.cpp").read_text() in page, "the page shows another program"
    # A loopback address of this test's own: no other test has its ports.
    pid = os.getpid()
    addresses = [f"127.{pid >> 14 & 127 | 128}.{pid >> 7 & 127}.{pid & 127}:{port}" for port in (7001, 7002, 7003)]
    with tempfile.TemporaryDirectory() as folder:
        nodes = [Node(program, folder, number, addresses) for number in (1, 2, 3)]
        try:
            assert nodes[0].ask("5") == "5"
            assert nodes[1].ask("37") == "42"
            assert nodes[2].ask("?") == "42"
            assert nodes[2].ask("many") == "unreadable command"
            nodes[0].kill()
            assert nodes[1].ask("-2") == "40"
            nodes[0] = Node(program, folder, 1, addresses)
            assert nodes[0].ask("?") == "40"
        finally:
            for node in nodes:
                node.kill()


if __name__ == "__main__":
    main()
