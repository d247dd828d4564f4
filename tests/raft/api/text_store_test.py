#!/usr/bin/env python3
"""Speaks with three processes of the example text_store through sockets: text_store_test.py PROGRAM.

Nothing here waits for a certain time: requests are repeated until the answer is there that has to come in the end.
"""
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

HOST = "127.0.0.1"
NO_LEADER = "Error: no leader is known, try again later"


class Cluster:
    def __init__(self, program: str, folder: Path) -> None:
        self.program = program
        self.folder = folder
        # Ports of the system's choice. While a socket is bound to one, nobody else is given it, but a process that
        # names it may listen there.
        self.reserved = [self.reserve() for _ in range(6)]
        ports = [reserved.getsockname()[1] for reserved in self.reserved]
        self.ports = dict(zip((1, 2, 3), ports[:3], strict=True))
        self.peers = ",".join(f"{HOST}:{clients}/{nodes}" for clients, nodes in zip(ports[:3], ports[3:], strict=True))
        self.processes: dict[int, subprocess.Popen[str]] = {}

    @staticmethod
    def reserve() -> socket.socket:
        reserved = socket.socket()
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind((HOST, 0))
        return reserved

    def command(self, node: int) -> list[str]:
        return [self.program, "--id", str(node), "--peers", self.peers, "--data", str(self.folder / str(node))]

    def start(self, node: int, *flags: str) -> None:
        self.processes[node] = subprocess.Popen([*self.command(node), *flags], stdout=subprocess.PIPE, text=True)
        output = self.processes[node].stdout
        assert output is not None
        assert output.readline() == f"serving on {HOST}:{self.ports[node]}\n"

    def kill(self, node: int) -> None:
        process = self.processes.pop(node)
        process.kill()
        process.communicate()

    def ask(self, node: int, line: str) -> str:
        with socket.create_connection((HOST, self.ports[node]), timeout=30) as connection:
            connection.sendall(line.encode() + b"\n")
            return connection.makefile().readline().removesuffix("\n")

    def ask_until(self, node: int, line: str, wanted: Callable[[str], bool]) -> str:
        while not wanted(answer := self.ask(node, line)):
            assert answer.startswith(("Ok: ", "Error: ")), answer
        return answer

    def change(self, line: str) -> tuple[int, str]:
        """Asks a node, then the leader that it names; the leader and its answer."""
        node = next(iter(self.processes))
        while not (answer := self.ask(node, line)).startswith("Ok: "):
            leader = re.fullmatch(rf"Error: Leader is {HOST}:(\d+)", answer)
            assert leader or answer == NO_LEADER or "another leader has dropped" in answer, answer
            named = [other for other, port in self.ports.items() if leader and port == int(leader[1])]
            node = named[0] if named and named[0] in self.processes else next(iter(self.processes))
        return node, answer


def tells_of_a_value(answer: str) -> bool:
    return answer.startswith("Ok: ") or answer == "Error: value does not exist"


def check_appending(cluster: Cluster) -> None:
    leader, answer = cluster.change("put fruit red apple")
    assert re.fullmatch(r"Ok: Appended at \d+", answer), answer
    for node in (1, 2, 3):
        assert cluster.ask_until(node, "get fruit", lambda got: got == "Ok: red apple")
    other = leader % 3 + 1
    assert cluster.ask_until(other, "put fruit pear", lambda got: got.startswith("Error: Leader is "))
    cluster.change("del fruit")
    assert cluster.ask_until(other, "get fruit", lambda got: got == "Error: value does not exist")
    for nonsense in ("", "put fruit", "get", "get two keys", "drop fruit"):
        assert cluster.ask(other, nonsense) == "Error: unknown command; write put KEY VALUE, get KEY or del KEY"


def check_committing(cluster: Cluster) -> None:
    leader, answer = cluster.change("put drink tea")
    assert re.fullmatch(r"Ok: Committed at \d+", answer), answer
    cluster.kill(leader)
    other = leader % 3 + 1
    # The first read that is answered sees what was committed.
    assert cluster.ask_until(other, "get drink", tells_of_a_value) == "Ok: tea"
    cluster.change("put drink milk")
    cluster.start(leader, "--committed")
    assert cluster.ask_until(leader, "get drink", tells_of_a_value) == "Ok: milk"


def check_recovery(cluster: Cluster) -> None:
    """All nodes crash, and their databases hold everything, a torn last record, and nothing."""
    for line in ("put position kept", "put gone soon", "del gone", "put last word"):
        cluster.change(line)
    for node in (1, 2, 3):
        cluster.ask_until(node, "get last", lambda got: got == "Ok: word")
    for node in (1, 2, 3):
        cluster.kill(node)
    torn = max((cluster.folder / "2/leveldb").glob("*.log"))
    os.truncate(torn, torn.stat().st_size - 3)
    shutil.rmtree(cluster.folder / "3/leveldb")
    for node in (1, 2, 3):
        cluster.start(node, "--committed")
    for node in (1, 2, 3):
        assert [cluster.ask_until(node, f"get {key}", tells_of_a_value) for key in ("position", "gone", "last")] == [
            "Ok: kept", "Error: value does not exist", "Ok: word"]

    # Node 2 has applied the last command again. Damage inside that record must not be skipped.
    cluster.kill(2)
    damaged = max((cluster.folder / "2/leveldb").glob("*.log"))
    assert b"word" in damaged.read_bytes() and b"milk" not in damaged.read_bytes(), "it did not resume at its position"
    damaged.write_bytes(damaged.read_bytes().replace(b"word", b"ward"))
    refused = subprocess.run(cluster.command(2), capture_output=True, text=True, check=False, timeout=30)
    assert refused.returncode == 1 and "Corruption" in refused.stderr, refused.stderr


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        cluster = Cluster(sys.argv[1], Path(folder))
        try:
            for node in (1, 2, 3):
                cluster.start(node)
            check_appending(cluster)
            for node in (1, 2, 3):
                cluster.kill(node)
                cluster.start(node, "--committed")
            check_committing(cluster)
            if "leveldb" in Path(sys.argv[1]).name:
                check_recovery(cluster)
        finally:
            for node in list(cluster.processes):
                cluster.kill(node)


if __name__ == "__main__":
    main()
