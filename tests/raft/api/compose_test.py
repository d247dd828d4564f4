#!/usr/bin/env python3
"""Runs the command lines of the examples' compose.yaml without Docker: compose_test.py COMPOSE_FILE PROGRAM.

Each service gets a network namespace on one bridge and its own volume, and a private /etc/hosts has the service names.
"""
import os
import re
import shlex
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

SKIPPED = 77
ISOLATED = ["unshare", "--user", "--map-root-user", "--net", "--mount", "--pid", "--kill-child", "--mount-proc"]


def shell(script: str) -> None:
    subprocess.run(["sh", "-ec", script], check=True)


class Stack:
    def __init__(self, services: dict, program: str, folder: Path) -> None:
        self.services, self.program, self.folder = services, program, folder
        self.processes: dict[str, subprocess.Popen[str]] = {}
        self.addresses: dict[str, str] = {}
        (folder / "hosts").touch()
        (folder / "nsswitch.conf").write_text("hosts: files\n")
        # A bridge without an address of its own takes that of a port. Killing that service would then leave the
        # others with a stale ARP entry for the client.
        shell(f"mount --bind {folder}/hosts /etc/hosts; mount --bind {folder}/nsswitch.conf /etc/nsswitch.conf; "
              "ip link add hub address 02:00:00:00:00:01 type bridge; "
              "ip address add 10.0.0.254/24 dev hub; ip link set hub up")
        self.hosts = iter(range(1, 254))

    def start(self, name: str) -> None:
        """As with Docker, a name resolves only while its service runs, and to a new address each time."""
        service, host = self.services[name], next(self.hosts)
        volume, target = service["volumes"][0].split(":")
        words = [str(self.folder / volume) if word == target else word for word in shlex.split(service["command"])]
        assert target in shlex.split(service["command"]), "the data is not on the volume"
        command = ["unshare", "--net", "sh", "-c", 'echo; read _; exec "$@"', "-", self.program, *words]
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.processes[name] = process
        assert process.stdin is not None and process.stdout is not None
        process.stdout.readline()
        shell(f"ip link add v{host} type veth peer name eth0 netns {process.pid}; ip link set v{host} master hub up; "
              f"nsenter -t {process.pid} -n sh -ec 'ip address add 10.0.0.{host}/24 dev eth0; ip link set eth0 up'")
        self.addresses[name] = f"10.0.0.{host}"
        self.write_hosts()
        print(file=process.stdin, flush=True)
        assert process.stdout.readline().startswith("serving on ")

    def kill(self, name: str) -> None:
        process = self.processes.pop(name)
        process.kill()
        process.communicate()
        del self.addresses[name]
        self.write_hosts()

    def write_hosts(self) -> None:
        (self.folder / "hosts").write_text("".join(f"{address} {name}\n" for name, address in self.addresses.items()))

    def request(self, name: str, line: str) -> str:
        """Follows redirects, and repeats the request until it succeeds. Uses the ports that the file publishes."""
        deadline = time.monotonic() + 40
        while True:
            port = int(self.services[name]["ports"][0].split(":")[-1])
            with socket.create_connection((name, port), timeout=30) as connection:
                connection.sendall(line.encode() + b"\n")
                response = connection.makefile().readline().strip()
            if response.startswith("Ok: ") or response == "Error: value does not exist":
                return response
            assert time.monotonic() < deadline, response
            leader = re.fullmatch(r"Error: Leader is (\w+):(\d+)", response)
            if leader and leader[1] in self.processes:
                name = leader[1]
                assert self.services[name]["ports"] == [f"127.0.0.1:{leader[2]}:{leader[2]}"]
            time.sleep(0.02)


def check(stack: Stack) -> None:
    names = list(stack.services)
    assert len(names) == 3
    for name in names:
        stack.start(name)
    for name in names:
        assert stack.request(name, f"put {name} first").startswith("Ok: Committed")
    for name, other in zip(names, names[1:] + names[:1], strict=True):
        stack.kill(name)
        stack.request(other, f"put {name} second")
        stack.start(name)
        assert stack.request(name, f"get {name}") == "Ok: second"


def main() -> int:
    try:
        import yaml
        subprocess.run([*ISOLATED, "sh", "-ec", "ip link add hub type bridge; ip link add type veth"], check=True)
    except (ImportError, OSError, subprocess.CalledProcessError) as error:
        print(f"skipped: this needs python3-yaml, iproute2 and user namespaces: {error}")
        return SKIPPED
    if sys.argv[1] != "--isolated":
        os.execvp(ISOLATED[0], [*ISOLATED, sys.executable, __file__, "--isolated", *sys.argv[1:]])
    assert os.getpid() == 1, "the mounts and the bridge belong in private namespaces"
    file, program = Path(sys.argv[2]), sys.argv[3]
    services = yaml.safe_load(file.read_text())["services"]
    for service in services.values():
        dockerfile = (file.parent / service["build"]["context"] / service["build"]["dockerfile"]).read_text()
        assert f'ENTRYPOINT ["{Path(program).name}"]' in dockerfile
    # The nodes end with this process, which is the first one of their PID namespace.
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        check(Stack(services, program, Path(folder)))
    return 0


if __name__ == "__main__":
    sys.exit(main())
