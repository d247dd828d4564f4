#!/usr/bin/env python3
"""Restarts the example leveldb_counters with and without its database and its log: leveldb_counters_test.py PROGRAM."""
import shutil
import socket
import subprocess
import sys
import tempfile
from pathlib import Path


def main() -> None:
    with tempfile.TemporaryDirectory() as directory, socket.socket() as reserved:
        # While this socket is bound, the system gives its port to no other process.
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        command = [sys.argv[1], "1", f"127.0.0.1:{reserved.getsockname()[1]}", directory]

        def run(*lines: str) -> subprocess.CompletedProcess[str]:
            return subprocess.run(command, input="\n".join(lines), capture_output=True, text=True, check=False)

        def expect(lines: list[str], wanted: list[str]) -> None:
            result = run(*lines)
            assert result.returncode == 0 and result.stdout.splitlines() == wanted, result

        expect(["a", "a", "b"], ["1", "2", "1"])
        expect(["?a", "a"], ["2", "3"])
        shutil.rmtree(Path(directory, "leveldb"))
        expect(["?a", "?b"], ["3", "1"])
        shutil.rmtree(Path(directory, "log"))
        refused = run("?a")
        assert refused.returncode == 1 and "ahead of the log" in refused.stderr, refused


if __name__ == "__main__":
    main()
