#!/usr/bin/env python3
"""commands_test.py BUILD [PAGE...]: runs the commands of the README and the guides, and checks their exit codes.

Without a PAGE, it runs all but the README, which has a test of its own.
Each page gets a scratch checkout with the real scripts and only the files that scripts/squall builds. README.md in this
directory has the conventions for pages.
"""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SKIPPED = 77
# The messages of the scripts for a package that they cannot provide.
UNAVAILABLE = re.compile(r"(squall: (could not (fetch|install) |no apt-get here|these packages are missing)"
                         r"|found no supported libraft|this host needs Go).*")

# By prefix. Every other command is run.
NOT_RUN = {
    "scripts/test": "it runs this test",
    "scripts/squall compare --base main": "it compiles the reader's branch; see tests/harness/compare",
    "squall compare": "it needs the reader's programs or repository; see tests/harness/hooks",
    "scripts/squall compare --system etcd": "it takes a minute of both cores; see scripts/measure service-jobs",
    "squall bisect": "it needs the reader's repository; see tests/harness/cli/bisect_test.cpp",
    "cmake --build build/release --target installation": "it compiles; see tests/package",
    "sudo cmake --install": "it changes the machine; tests/package installs into a prefix",
    "cpack": "it needs a complete build; see tests/package",
    "cmake -B build": "it needs an installation; tests/package builds the page's program",
    "./counter": "it is interactive; see tests/raft/api/counter_test.py",
}
REQUIRED = ("run", "run --faults all,power", "run --system etcd", "sim --seeds 100 --seed 1", "suite smoke",
            "suite nightly --budget 7m")
# Simulated runs keep their length: they do not depend on the machine, so their exit codes must match exactly.
LIMITS = {
    "run": {"--time-limit": "5", "--min-ok": "100"},
    "suite": {"--budget": "5s"},
    # A comparison ends at the first confirmed failure. A smaller --budget could only cut that short.
    "compare": {"--shrink-budget": "1s"},
}
# For suite files on a page, whose cells use real processes.
SUITE_FILE_LIMITS = {"time_limit": "5s", "budget": "12s"}


def read_page(text):
    """The files to save, and the commands with their exit codes."""
    saved = dict(re.findall(r"as\s+`([\w.-]+)`:\n\n```\w+\n(.*?)^```", text, re.MULTILINE | re.DOTALL))
    fence = re.compile(r"^```(\w*)\n(.*?)^```", re.MULTILINE | re.DOTALL)
    assert not re.search(r"^( {4}| +```)", fence.sub("", text), re.MULTILINE), "indented blocks are not run; use ```sh"
    commands = []
    for language, block in fence.findall(text):
        if language != "sh":
            assert language in ("cmake", "cpp", "edn", "go", "json", "python", "text", "toml", "yaml"), \
                f"use ```sh, not ```{language}"
            continue
        for line in block.replace("\\\n", "").splitlines():
            command, _, comment = line.partition(" # ")
            code = re.match(r"exit (\d+)", comment)
            commands.append((command.strip(), int(code[1]) if code else 0))
    return saved, commands


def exemption(command):
    return next((prefix for prefix in NOT_RUN if f"{command} ".startswith(f"{prefix} ")), None)


def subcommand(command):
    return command.split()[1] if command.startswith("scripts/squall ") else None


def shorten(command):
    name = subcommand(command)
    ends_early = "--until-violation" in command or (name == "suite" and ".toml" in command)
    flags = {} if ends_early else dict(LIMITS.get(name, {}))
    if name == "run" and "--search" in command:
        # Two drawn plans could miss their faults, and etcd has a real bug that a search may find.
        flags |= {"--seeds": "2", "--jobs": "2", "--faults": "none", "--rate": "100",
                  "--time-limit": "5" if re.search("--(bin|system) ", command) else "1"}
        flags |= {"--workload": "register"} if "--system " in command else {}
    if name in ("run", "sim", "suite", "compare") and not re.search(r"--(seed|plan) ", command):
        flags["--seed"] = "1"
    own, separator, program = command.partition(" -- ")
    for flag, value in flags.items():
        own = re.sub(rf' {flag} ("[^"]*"|\S+)', "", own) + f" {flag} {value}"
    return own + separator + program


def only_too_short(result):
    """Whether a suite is unknown only because this test cut its budget."""
    ran = [cell for cell in result["cells"] if cell["attempts"]]
    return bool(ran) and all(
        cell["verdict"] == "valid" or (cell["verdict"] == "unknown" and "coverage: " in cell["reason"]) for cell in ran)


def built_files(build, *targets):
    """The files in bin/ that building these targets produces."""
    steps = subprocess.run(["ninja", "-C", build, "-t", "commands", *targets], check=True, capture_output=True,
                           text=True).stdout
    return [build / name for name in sorted(set(re.findall(r" -o (bin/\S+)", steps)))]


class Checkout:
    def __init__(self, directory, programs):
        self.directory, self.bin = directory, directory / "build/release/bin"
        self.log, self.skipped = [], False
        # squall looks for its data next to a CMakeLists.txt above its own directory.
        for name in ("scripts", "hosts", "harness/systems"):
            shutil.copytree(ROOT / name, directory / name)
        shutil.copy(ROOT / "CMakeLists.txt", directory)
        self.bin.mkdir(parents=True)
        for program in programs:
            os.link(program, self.bin / program.name)
        if (ROOT / "build/peers").is_dir():
            (directory / "build/peers").symlink_to(ROOT / "build/peers")
        (directory / "my-service").symlink_to(ROOT / "tests/docs/my_service.py")

    def execute(self, command):
        environment = {**os.environ, "SQUALL_BIN_DIR": str(self.bin), "PATH": f"{os.environ['PATH']}:{self.directory}",
                       "SQUALL_COMPARE_CACHE": str(self.directory / "cache")}
        return subprocess.run(["bash", "-e", "-o", "pipefail", "-c", command], cwd=self.directory, env=environment,
                              check=False, text=True, errors="replace", stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def results(self):
        return {path.resolve() for path in self.directory.glob("runs/*/summary.json")}

    def passes(self, command, expected):
        if prefix := exemption(command):
            self.log.append(f"not run: {command}: {NOT_RUN[prefix]}")
            return self.flags_exist(command)
        before, began = self.results(), time.monotonic()
        done = self.execute(shorten(command))
        self.log.append(f"exit {done.returncode}, {time.monotonic() - began:4.1f} s: {shorten(command)}")
        if done.returncode == 2 and expected in (0, 2) and subcommand(command) == "suite":
            written = self.results() - before
            passed = bool(written) and all(only_too_short(json.loads(path.read_text())) for path in written)
        else:
            passed = done.returncode == expected
        # A suite continues without its optional hosts, so their absence does not explain its failure.
        could_not_start = done.returncode in (3, 64) and "suite nightly" not in command
        if not passed and could_not_start and (message := UNAVAILABLE.search(done.stdout)):
            self.log.append(f"{done.stdout}\nskipped: {message[0]}")
            self.skipped = passed = True
        if not passed:
            self.log.append(f"FAILED: expected exit {expected}\n{done.stdout[-4000:]}")
        return passed

    def flags_exist(self, command):
        program, *words = shlex.split(command)
        if not program.endswith("squall"):
            return True
        known = self.execute(f"scripts/squall help {words[0]}").stdout.split()
        unknown = [word for word in words if word.startswith("--") and word not in known]
        self.log += [f"FAILED: the help has no {flag}" for flag in unknown]
        return not unknown

    def follow(self, text):
        saved, commands = read_page(text)
        for name, content in saved.items():
            # The verdict of a search of a few seconds would depend on the machine. Its matrix is still parsed.
            short = content.replace("[suite]\n", '[suite]\nexclude = ["*/search"]\n')
            for key, value in SUITE_FILE_LIMITS.items():
                short = re.sub(rf"^{key} = .*", f'{key} = "{value}"', short, flags=re.MULTILINE)
            (self.directory / name).write_text(short)
        failed = [command for command, expected in commands if not self.passes(command, expected)]
        return not failed


def self_test(checkout):
    def follows(line):
        return checkout.follow(f"```sh\n{line}\n```\n")

    assert follows("scripts/squall --version"), checkout.log
    assert not follows("scripts/squall --version  # exit 1")
    assert not follows("scripts/squall run --no-such-flag")
    assert not follows("squall bisect --no-such-flag")
    assert not follows("echo 'squall: could not install libraft-dev'; exit 1") and not checkout.skipped
    assert follows("echo 'squall: could not install libraft-dev'; exit 64") and checkout.skipped
    (checkout.bin / "libsquall_disk.so").unlink(missing_ok=True)
    (checkout.bin / "squall-disk").unlink(missing_ok=True)
    assert not follows("scripts/squall run --faults all,power")
    assert "libsquall_disk.so" in checkout.log[-1], checkout.log[-1]
    assert not only_too_short({"cells": [{"attempts": 1, "verdict": "unknown", "reason": "linearizable: budget"}]})
    assert not only_too_short({"cells": [{"attempts": 0}]})


def main():
    build = Path(sys.argv[1]).resolve()
    if not (build / "build.ninja").exists():
        print("skipped: this is not a Ninja build")
        return SKIPPED
    pages = {page.stem: page.read_text() for page in (ROOT / "README.md", ROOT / "docs/reference/jepsen.md",
                                                    *sorted(ROOT.glob("docs/guides/*.md")))}
    commands = {name: [command for command, _ in read_page(text)[1]] for name, text in pages.items()}
    documented = set().union(*commands.values())
    assert not (missing := {f"scripts/squall {each}" for each in REQUIRED} - documented), f"not documented: {missing}"
    assert not (unused := set(NOT_RUN) - set(map(exemption, documented))), f"remove from NOT_RUN: {unused}"

    with tempfile.TemporaryDirectory(prefix="squall-docs-") as directory:
        scratch = Path(directory)
        # Copies, because squall would follow a symbolic link back into the complete build.
        programs = [Path(shutil.copy(file, scratch)) for file in built_files(build, "squall_programs")]
        self_test(Checkout(scratch / "self-test", programs))

        def follow(name):
            compares = any(subcommand(command) == "compare" and not exemption(command) for command in commands[name])
            checkout = Checkout(scratch / name, programs)
            if compares:
                shutil.copy(build / "bin/squall-runner", checkout.bin)
            if name in ("README", "nightly"):
                # The nightly suite would fetch and build its optional systems for minutes. Other tests cover those.
                (checkout.directory / "harness/systems/packages.txt").write_text("")
                for script in checkout.directory.glob("hosts/*/build"):
                    script.write_text("#!/bin/sh\nexit 1\n")
                    script.with_name("packages.txt").write_text("")
            passed = checkout.follow(pages[name])
            print("\n  ".join([name, *checkout.log]), flush=True)
            return (SKIPPED if checkout.skipped else 0) if passed else 1

        with ThreadPoolExecutor(len(pages)) as pool:
            codes = list(pool.map(follow, sys.argv[2:] or [name for name in pages if name != "README"]))
    return 1 if 1 in codes else max(codes)


if __name__ == "__main__":
    sys.exit(main())
