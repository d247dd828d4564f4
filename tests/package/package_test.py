#!/usr/bin/env python3
"""Squall as other projects get it: an installation, a .deb, and the sources from git.

The same consumer is built outside the source tree each time; what its programs print is what the documentation shows.
Usage: package_test.py PROJECT BUILD SCRATCH [CASE...]
"""
import json
import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

PROJECT, BUILD, SCRATCH = (Path(sys.argv.pop(1)).resolve() for _ in range(3))
CONSUMER = PROJECT / "tests/package/consumer"
PAGE = (PROJECT / "docs/guides/check-from-cpp.md").read_text()
# These flags are the consumer's own: no header of Squall may break them.
STRICT = "-Wall -Wextra -Wconversion -Wshadow -Werror"
# What only the harness needs must not be looked for: it would not be found.
HIDDEN = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON"
          for name in ("CLI11", "GTest", "OpenSSL", "SQLite3", "ZLIB", "rapidcheck", "tomlplusplus")]


def run(*command, cwd=None, **environment):
    done = subprocess.run([str(word) for word in command], cwd=cwd, env={**os.environ, **environment}, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, command))} ended with {done.returncode}:\n{done.stdout}")
    return done.stdout


def block(language, beginning="", page=PAGE):
    """The page's first block of that language which begins like this."""
    return next(text for text in re.findall(rf"```{language}\n(.*?)```", page, re.DOTALL) if text.startswith(beginning))


def supported_headers():
    page = (PROJECT / "docs/reference/api/headers.md").read_text()
    rows = re.findall(r"^\| `([\w/]+/)` \| (.*) \|$", page, re.MULTILINE)
    return [Path(directory, name) for directory, names in rows for name in re.findall(r"`(\w+\.hpp)`", names)]


class Case(unittest.TestCase):
    def setUp(self):
        # The folder is always the same one, so that ccache knows the files that are compiled in it.
        self.scratch = SCRATCH / type(self).__name__
        shutil.rmtree(self.scratch, ignore_errors=True)
        self.scratch.mkdir(parents=True)

    def configure(self, source, *options):
        build = self.scratch / "build"
        launcher = ["-DCMAKE_CXX_COMPILER_LAUNCHER=ccache"] if shutil.which("ccache") else []
        run("cmake", "-S", source, "-B", build, "-G", "Ninja", "-DCMAKE_UNITY_BUILD=ON", *launcher, *options)
        return build

    def build_consumer(self, *options):
        build = self.configure(CONSUMER, f"-DCMAKE_CXX_FLAGS={STRICT}", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", *options)
        run("cmake", "--build", build, "--parallel", 2)
        self.check_programs(build)
        return build

    def check_programs(self, directory):
        said = run(directory / "check_history")
        self.assertIn("a read during a write: valid\n", said)
        self.assertIn("a read after a write: invalid\n  key x: c2 read 1 (#4)", said)
        self.assertEqual(said, block("text"))
        self.assertEqual(run(directory / "replicate"), "".join(f"n{id}: colour is green\n" for id in (1, 2, 3)))


class Installed(Case):
    def test_consumer_and_programs(self):
        prefix = self.scratch / "first"
        run("cmake", "--install", BUILD, "--prefix", prefix)
        # Nothing in it may know where it was installed.
        prefix = prefix.rename(self.scratch / "moved")

        with self.subTest("find_package"):
            self.build_consumer("-DSQUALL_COMES=installed", f"-DCMAKE_PREFIX_PATH={prefix}",
                                *(flag for flag in HIDDEN if "OpenSSL" not in flag))
        with self.subTest("pkg-config"):
            self.check_pkg_config(prefix)
        with self.subTest("headers"):
            self.check_headers(prefix / "include/squall")
        with self.subTest("examples"):
            self.check_examples(prefix)
        with self.subTest("versions"):
            self.check_versions(prefix)
        with self.subTest("programs"):
            self.check_programs_of_users(prefix / "bin")

    def check_pkg_config(self, prefix):
        found = next(prefix.rglob("pkgconfig"))
        for program, package in (("check_history", "squall-checker"), ("replicate", "squall-raft")):
            flags = run("pkg-config", "--cflags", "--libs", package, PKG_CONFIG_PATH=str(found)).split()
            run("c++", "-std=c++20", CONSUMER / f"{program}.cpp", "-o", self.scratch / program, *flags)
        self.check_programs(self.scratch)

    def check_headers(self, include):
        """Each finds what it includes. The supported ones are compiled alone, and so are those without a source file,
        which would show it."""
        alone = supported_headers()
        self.assertGreater(len(alone), 15)
        self.assertEqual([name for name in alone if not (include / name).exists()], [])
        for header in sorted(include.rglob("*.hpp")):
            for name in re.findall(r'^#include "([^"]+)"', header.read_text(), re.MULTILINE):
                self.assertTrue((include / name).exists(), f"{header} includes {name}, which is not installed")
            name = header.relative_to(include)
            if name not in alone and not (PROJECT / name).with_suffix(".cpp").exists():
                alone.append(name)
        lines = [f"add_library(h{number} OBJECT {number}.cpp)" for number in range(len(alone))]
        source = self.scratch / "headers"
        source.mkdir()
        for number, name in enumerate(alone):
            (source / f"{number}.cpp").write_text(f'#include "{name}"\n')
        (source / "CMakeLists.txt").write_text("\n".join([
            "cmake_minimum_required(VERSION 3.25)", "project(headers LANGUAGES CXX)", "set(CMAKE_CXX_STANDARD 20)",
            f"include_directories({include})", *lines, ""]))
        shutil.rmtree(self.scratch / "build")
        run("cmake", "--build", self.configure(source), "--parallel", 2)

    def configure_project(self, name, prefix, *lines):
        source = self.scratch / name
        source.mkdir(exist_ok=True)
        (source / "CMakeLists.txt").write_text("\n".join([
            "cmake_minimum_required(VERSION 3.25)", f"project({name} LANGUAGES CXX)", *lines, ""]))
        shutil.rmtree(self.scratch / "build", ignore_errors=True)
        return self.configure(source, f"-DCMAKE_PREFIX_PATH={prefix}", "-DCMAKE_UNITY_BUILD=OFF")

    def check_examples(self, prefix):
        """Without optimization, and with no include directory but that of squall::raft."""
        examples = sorted((prefix / "share/squall/examples").glob("*.cpp"))
        self.assertEqual([path.name for path in examples],
                         sorted(path.name for path in (PROJECT / "raft/api/examples").glob("*.cpp")))
        lines = ["find_package(squall REQUIRED)", "find_library(LEVELDB leveldb)", "link_libraries(squall::raft)"]
        for example in examples:
            target = f'add_executable({example.stem} "{example}")'
            if "leveldb" in example.stem:
                target = f"if(LEVELDB)\n{target}\ntarget_link_libraries({example.stem} ${{LEVELDB}})\nendif()"
            lines.append(target)
        build = self.configure_project("examples", prefix, *lines)
        run("cmake", "--build", build, "--parallel", 2)
        self.assertEqual(run(build / "typed_accounts"), "42\n")

    def check_versions(self, prefix):
        for version in ("0.1", "0.1.0", "0.2"):
            self.configure_project("version", prefix, f"find_package(squall {version} REQUIRED)")
        for version in ("0.3", "1.0"):
            with self.assertRaisesRegex(AssertionError, r"squallConfig.cmake, version: 0\.2\.0"):
                self.configure_project("version", prefix, f"find_package(squall {version} REQUIRED)")

    def check_programs_of_users(self, programs):
        user = self.scratch / "user"
        user.mkdir()

        def squall(*arguments):
            return run("squall", *arguments, cwd=user, PATH=f"{programs}:{os.environ['PATH']}", SQUALL_CALLED_AS="")

        said = squall("run", "--nodes", 3, "--time-limit", 2, "--faults", "clock", "--interval", 0.5, "--seed", 1)
        self.assertRegex(said, r"reproduce +squall run --seed 1 ")
        self.assertTrue((user / "runs/latest/report.html").exists())
        said = squall("sim", "--seed", 1, "--time-limit", 5, "--faults", "none")
        self.assertRegex(said, r"reproduce +squall sim --seed 1 ")
        self.assertIn("process/raft-node/register", squall("suite", "smoke", "--dry-run"))


class Testing(Case):
    """The test in docs/guides/raft-library.md, with the guide's counter and with two broken ones."""

    GUIDE = (PROJECT / "docs/guides/raft-library.md").read_text()
    # One program has all three counters, because compiling it takes most of the time.
    DEFECTS = {"sum_ += number;": 'sum_ += number + (std::getenv("RANDOM_APPLY") ? std::rand() % 2 : 0);',
               "snapshot() const override { return ":
               'snapshot() const override { return std::getenv("NO_SUM") ? "0" : '}

    def build_test(self):
        prefix, source = self.scratch / "prefix", self.scratch / "source"
        run("cmake", "--install", BUILD, "--prefix", prefix)
        self.assertEqual(sorted(path.name for path in (prefix / "include/squall/harness").rglob("*.hpp")),
                         ["gtest.hpp", "state_machine_test.hpp"])
        counter = block("cpp", page=self.GUIDE).partition("int main(")[0]
        for correct, broken in self.DEFECTS.items():
            self.assertIn(correct, counter)
            counter = counter.replace(correct, broken)
        test = block("cpp", '#include "counter.hpp"', self.GUIDE)
        self.assertLessEqual(len(test.splitlines()), 25)
        source.mkdir()
        (source / "counter.hpp").write_text(counter)
        (source / "counter_test.cpp").write_text(test)
        (source / "CMakeLists.txt").write_text(block("cmake", page=self.GUIDE).partition("add_executable")[0] +
                                               block("cmake", "find_package", self.GUIDE))
        build = self.configure(source, f"-DCMAKE_PREFIX_PATH={prefix}", f"-DCMAKE_CXX_FLAGS={STRICT}")
        run("cmake", "--build", build)
        return build / "counter_test"

    def failure(self, *command, **environment):
        with self.assertRaises(AssertionError) as failed:
            run(*command, cwd=self.scratch, **environment)
        return str(failed.exception)

    def test_counter(self):
        program = self.build_test()

        run(program, cwd=self.scratch)
        self.assertRegex(self.failure(program, RANDOM_APPLY="1"), "is not deterministic|Replicas differ")
        said = self.failure(program, NO_SUM="1", SQUALL_SEED="5")
        reason = re.search("The snapshot does not restore the state.*", said)[0]
        command = re.search("repeat  (.*)", said)[1]
        self.assertIn(command, Path(re.search("report  (.*)", said)[1]).with_suffix(".md").read_text())
        self.assertIn(reason, self.failure("sh", "-c", command, NO_SUM="1"))


class Debian(Case):
    def test_consumer(self):
        run("cpack", "--config", BUILD / "CPackConfig.cmake", "-B", self.scratch)
        package, = self.scratch.glob("*.deb")
        self.assertRegex(run("dpkg-deb", "--field", package, "Depends"), r"libfmt-dev.*libsqlite3")
        root = self.scratch / "root"
        run("dpkg-deb", "-x", package, root)

        self.assertRegex(run(root / "usr/bin/squall", "--version"), r"^\d+\.\d+\.\d+\+")
        self.build_consumer("-DSQUALL_COMES=installed", f"-DCMAKE_PREFIX_PATH={root}/usr")


class Fetched(Case):
    def test_consumer(self):
        # A repository of its own holds the files as they are now, committed or not.
        origin = self.scratch / "origin"
        run("git", "init", "-q", "-b", "main", origin)
        git = ["git", f"--git-dir={origin}/.git", f"--work-tree={PROJECT}",
               "-c", "user.name=test", "-c", "user.email=test"]
        run(*git, "add", "--all", cwd=PROJECT)
        run(*git, "commit", "-q", "-m", "now", cwd=PROJECT)

        build = self.build_consumer("-DSQUALL_COMES=fetched", f"-DSQUALL_URL=file://{origin}", *HIDDEN)

        self.assertNotIn("npm ci", (build / "build.ninja").read_text())
        for entry in json.loads((build / "compile_commands.json").read_text()):
            self.assertNotIn("SQUALL_ZOO", entry["command"])
            if "_deps" not in entry["file"]:
                self.assertNotIn("-Wswitch-enum", entry["command"], "Squall's own warnings are not the consumer's")
        with self.assertRaisesRegex(AssertionError, "configure with -D SQUALL_HARNESS=ON"):
            run("cmake", "--build", build, "--target", "squall_testing_needs_the_harness")


class Tarball(Case):
    def test_it_is_built_without_node(self):
        run("cpack", "--config", BUILD / "CPackSourceConfig.cmake", "-B", self.scratch)
        archive, = self.scratch.glob("*.tar.gz")
        run("tar", "-xf", archive, "-C", self.scratch)

        build = self.configure(self.scratch / archive.name.removesuffix(".tar.gz"), "-DSQUALL_TESTS=OFF")
        run("cmake", "--build", build, "--target", "squall_report_web", "squall_version")

        self.assertNotIn("npm ci", (build / "build.ninja").read_text())
        self.assertNotIn("no-git", (build / "harness/experiment/version.cpp").read_text())


class Page(unittest.TestCase):
    def test_it_shows_the_files_that_are_tested(self):
        self.assertEqual(block("cpp"), (CONSUMER / "check_history.cpp").read_text())
        self.assertEqual(block("cmake", "include"), (CONSUMER / "fetched.cmake").read_text())
        shown = block("cmake", "cmake_minimum_required")
        tested = (CONSUMER / "CMakeLists.txt").read_text().replace(
            "include(${SQUALL_COMES}.cmake)\n", (CONSUMER / "installed.cmake").read_text())
        self.assertTrue(tested[tested.index("cmake_minimum"):].startswith(shown), shown)


if __name__ == "__main__":
    unittest.main()
