#!/usr/bin/env python3
"""Squall as other projects get it: an installation, a .deb, a binary tarball, and the sources from git.

The same consumer is built outside the source tree each time; what its programs print is what the documentation shows.
Usage: package_test.py PROJECT BUILD SCRATCH [CASE...]
"""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import textwrap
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
CCACHE = ["ccache"] if shutil.which("ccache") else []
# The depend mode spares a cache miss the preprocessor. Headers that were just installed are complete, however new.
os.environ.update(CCACHE_DEPEND="1", CCACHE_SLOPPINESS="include_file_ctime,include_file_mtime")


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
        launcher = ["-DCMAKE_CXX_COMPILER_LAUNCHER=ccache"] if CCACHE else []
        run("cmake", "-S", source, "-B", build, "-G", "Ninja", "-DCMAKE_UNITY_BUILD=ON", *launcher, *options)
        return build

    def compile(self, *command):
        """With paths relative to the scratch directory, cases share cached objects. Huge pages spare page faults."""
        run(*command, cwd=self.scratch, CCACHE_BASEDIR=str(self.scratch), GLIBC_TUNABLES="glibc.malloc.hugetlb=1")

    def build_consumer(self, *options):
        build = self.configure(CONSUMER, f"-DCMAKE_CXX_FLAGS={STRICT}", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", *options)
        self.compile("cmake", "--build", build, "--parallel", 2)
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
        prefix = prefix.rename(self.scratch / "usr")

        with self.subTest("find_package"):
            self.build_consumer("-DSQUALL_COMES=installed", f"-DCMAKE_PREFIX_PATH={prefix}", *HIDDEN)
        with self.subTest("pkg-config"):
            self.check_pkg_config(prefix)
        with self.subTest("headers"):
            self.check_headers(prefix)
        with self.subTest("examples"):
            self.check_examples(prefix)
        with self.subTest("hosts"):
            self.check_hosts(prefix)
        with self.subTest("versions"):
            self.check_versions(prefix)
        with self.subTest("programs"):
            self.check_programs_of_users(prefix / "bin")

    def check_pkg_config(self, prefix):
        found = next(prefix.rglob("pkgconfig"))
        for program, package in (("check_history", "squall-checker"), ("replicate", "squall-raft")):
            flags, libraries = (run("pkg-config", kind, package, PKG_CONFIG_PATH=str(found)).split()
                                for kind in ("--cflags", "--libs"))
            self.assertNotIn("-lssl", libraries, "it needs OpenSSL's development package")
            self.compile(*CCACHE, "c++", "-std=c++20", *flags, "-MD", "-c", CONSUMER / f"{program}.cpp")
            self.compile("c++", f"{program}.o", "-o", program, *libraries)
        self.check_programs(self.scratch)

    def check_headers(self, prefix):
        """Each finds what it includes. The supported ones are compiled alone, and so are those without a source file,
        which would show it."""
        include, alone = prefix / "include/squall", supported_headers()
        self.assertGreater(len(alone), 15)
        self.assertEqual([name for name in alone if not (include / name).exists()], [])
        for header in sorted(include.rglob("*.hpp")):
            for name in re.findall(r'^#include "([^"]+)"', header.read_text(), re.MULTILINE):
                self.assertTrue((include / name).exists(), f"{header} includes {name}, which is not installed")
            name = header.relative_to(include)
            if name not in alone and not (PROJECT / name).with_suffix(".cpp").exists():
                alone.append(name)
        sources = [self.scratch / f"header_{number}.cpp" for number in range(len(alone))]
        for source, name in zip(sources, alone, strict=True):
            source.write_text(f'#include "{name}"\n')
        build = self.configure_project(prefix, "set(CMAKE_CXX_STANDARD 20)", f"include_directories({include})",
                                       f"add_library(headers OBJECT {' '.join(map(str, sources))})")
        self.compile("cmake", "--build", build, "--parallel", 2)

    def configure_project(self, prefix, *lines):
        """Every call uses the same directories, so CMake examines the compiler once."""
        source = self.scratch / "project"
        if not source.exists():
            source.mkdir()
            shutil.rmtree(self.scratch / "build", ignore_errors=True)
        (source / "CMakeLists.txt").write_text("\n".join([
            "cmake_minimum_required(VERSION 3.25)", "project(user LANGUAGES CXX)", *lines, ""]))
        return self.configure(source, f"-DCMAKE_PREFIX_PATH={prefix}", "-DCMAKE_UNITY_BUILD=OFF", "-Usquall_DIR")

    def check_examples(self, prefix):
        """Without optimization, and with no include directory but that of squall::raft."""
        examples = sorted((prefix / "share/squall/examples").glob("*.cpp"))
        self.assertEqual([path.name for path in examples],
                         sorted(path.name for path in (PROJECT / "raft/api/examples").glob("*.cpp")))
        # Most of the time goes into templates that all examples use, so they share a unit with a namespace for each.
        # The main build shows that each compiles alone. The one that is run keeps the global namespace.
        includes, bodies = [], []
        for example in sorted(examples, key=lambda path: path.stem == "typed_accounts"):
            condition = "#ifdef WITH_LEVELDB" if "leveldb" in example.stem else "#if 1"
            includes += [condition, *re.findall(r"^#include .*", example.read_text(), re.MULTILINE), "#endif"]
            body = f'#include "{example.name}"'
            if example.stem != "typed_accounts":
                body = f"namespace example_{example.stem} {{\n{body}\n}}"
            bodies += [condition, body, "#endif"]
        unit = examples[0].with_name("unit.cxx")
        unit.write_text("\n".join([*includes, *bodies, ""]))
        lines = ["find_package(squall REQUIRED)", "find_library(LEVELDB leveldb)", "link_libraries(squall::raft)",
                 "if(LEVELDB)", "link_libraries(${LEVELDB})", "add_compile_definitions(WITH_LEVELDB)", "endif()",
                 f'add_executable(typed_accounts "{unit}")']
        build = self.configure_project(prefix, *lines)
        self.compile("cmake", "--build", build, "--parallel", 2)
        self.assertEqual(run(build / "typed_accounts"), "42\n")

    def check_hosts(self, prefix):
        released = prefix / "share/squall/examples/hosts"
        self.assertEqual([path for path in (released, *released.rglob("*")) if path.is_symlink()], [])
        for source, installed in (("scripts/examples/hosts", released), ("hosts", prefix / "share/squall/hosts")):
            run("diff", "-r", "-x__pycache__", "-xtarget", "-xCargo.lock", PROJECT / source, installed)
            run(installed / "hashicorp-raft/build", "host", "--help")
        build = self.configure_project(prefix, "enable_language(C)", "find_package(squall REQUIRED COMPONENTS host)",
                                       f'add_executable(single "{PROJECT}/tests/harness/lockstep/libraries/single.c")',
                                       "target_link_libraries(single squall::host)")
        self.compile("cmake", "--build", build)
        run(prefix / "bin/squall", "sim", "--seed", 1, "--nodes", 1, "--time-limit", 3, "--faults", "none",
            "--bin", build / "single", "--", '"settings": {"syncs": [true]}', cwd=self.scratch)

    def check_versions(self, prefix):
        for version in ("0.1", "0.1.0", "0.2", "0.3", "0.3.0", "0.4"):
            self.configure_project(prefix, f"find_package(squall {version} REQUIRED)")
        for version in ("0.5", "1.0"):
            with self.assertRaisesRegex(AssertionError, r"squallConfig.cmake, version: 0\.4\.0"):
                self.configure_project(prefix, f"find_package(squall {version} REQUIRED)")

    def check_programs_of_users(self, programs):
        user = self.scratch / "user"
        user.mkdir()

        def squall(*arguments):
            return run("squall", *arguments, cwd=user, PATH=f"{programs}:{os.environ['PATH']}", SQUALL_CALLED_AS="")

        said = squall("run", "--nodes", 3, "--time-limit", 2, "--faults", "clock", "--interval", 0.5, "--seed", 1,
                      "--min-ok", 100)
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
        self.compile("cmake", "--build", build)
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


class Packaged(Case):
    SUITE = """
        [suite]
        name = "s"
        budget = "10m"
        shrink = "0s"
        failures_per_cell = 1
        [[matrix]]
        profiles = ["partition"]
        nodes = [3]
        seeds = 2
        """
    BUG = 'configurations = ["broken"]\n[configuration.broken]\nbug = "ack-before-commit"\n'

    def setUp(self):
        super().setUp()
        # Inside the checkout, squall would find files that the package lacks.
        self.outside = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="squall-package-"))).resolve()
        # Without sources, the action cannot compile.
        for name in ("scripts", "hosts", "harness/systems"):
            shutil.copytree(PROJECT / name, self.outside / "action" / name)
        (self.outside / "s.toml").write_text(self.SUITE)

    def package(self, kind):
        printed = subprocess.check_output([PROJECT / "scripts/package", "--build", BUILD, "--out", self.scratch, kind])
        package, = self.scratch.iterdir()
        self.assertEqual(printed.decode(), f"{package}\n")
        return package

    def action(self, package, arguments="--seed 1", parts=""):
        """Runs the main step of action.yml as a runner does, and returns the suite's verdict."""
        step = re.search(r"PACKAGE: \${{ inputs.package }}\n(?:.*\n)*? +run: \|\n((?: {8}.*\n)+)",
                         (PROJECT / "action.yml").read_text())[1]
        run("bash", "-eo", "pipefail", "-c", textwrap.dedent(step), cwd=self.outside, SUITE="s.toml", WORDS=arguments,
            PARTS=parts, PACKAGE=str(package), SQUALL_NIGHTS=str(self.outside), RUNNER_TEMP=str(self.outside / "temp"),
            GITHUB_ACTION_PATH=str(self.outside / "action"), GITHUB_RUN_ID="1", GITHUB_RUN_ATTEMPT="1")
        return json.loads((self.outside / "runs/nightly/summary.json").read_text())["verdict"]


class Debian(Packaged):
    def test_consumer(self):
        package = self.package("deb")
        self.assertRegex(run("dpkg-deb", "--field", package, "Depends"), r"libfmt-dev.*libsqlite3")
        run("dpkg-deb", "-x", package, self.scratch)

        self.assertRegex(run(self.scratch / "usr/bin/squall", "--version"), r"^\d+\.\d+\.\d+\+")
        self.build_consumer("-DSQUALL_COMES=installed", f"-DCMAKE_PREFIX_PATH={self.scratch}/usr")
        self.assertEqual(self.action(package), "valid")


class Binaries(Packaged):
    def test_programs_and_action(self):
        package = self.package("tarball")
        run("tar", "-xf", package, "-C", self.outside)
        prefix = self.outside / package.name.removesuffix(".tar.gz")

        self.check_libraries(prefix)
        run(prefix / "bin/squall", "run", "--nodes", 3, "--time-limit", 2, "--faults", "clock", "--interval", 0.5,
            "--min-ok", 100,
            "--seed", 1, cwd=self.outside)
        self.assertEqual(self.action(self.scratch / "*.tar.gz", "--seed 1 --shard 1/1"), "valid")
        (self.outside / "runs/nightly").unlink()
        (self.outside / "runs").rename(self.outside / "part-1")
        self.assertEqual(self.action(package, "", parts="part-*"), "valid")
        (self.outside / "s.toml").write_text(self.SUITE + self.BUG)
        with self.assertRaisesRegex(AssertionError, "(?s)ended with 1:.*INVALID"):
            self.action(package)

    def check_libraries(self, prefix):
        def beyond_runtime(file):
            return {Path(path).resolve() for name, path in re.findall(r"(\S+)\.so\S* => (\S+)", run("ldd", file))
                    if name not in ("libc", "libm", "libdl", "libpthread", "librt")}

        programs = [*prefix.glob("bin/*"), prefix / "lib/squall/squall-disk"]
        self.assertEqual(set().union(*map(beyond_runtime, programs)), set(prefix.glob("lib/squall/bundled/*")))
        for preloaded in ("libsquall_clock.so", "libsquall_disk.so", "libsquall_emulator.so"):
            self.assertEqual(beyond_runtime(prefix / "lib/squall" / preloaded), set())
            self.assertNotRegex(run("readelf", "-d", prefix / "lib/squall" / preloaded), "RPATH|RUNPATH")
        for licence in ("libfmt*.copyright", "libfuse3*.copyright", "libtomlplusplus*.copyright", "LGPL-2*",
                        "gcc-runtime.copyright"):
            self.assertTrue(any(prefix.glob(f"share/doc/squall/third-party/{licence}")), licence)

    def test_the_action_refuses_other_files(self):
        (self.outside / "s.deb").write_text("Not Found")
        run("tar", "-czf", "sources.tar.gz", "action/harness", cwd=self.outside)
        for package, problem in (("absent.deb", "matches 0 files"), ("s.*", "matches 2 files"),
                                 ("s.deb", "cannot unpack"), ("s.toml", "cannot unpack"),
                                 ("sources.tar.gz", "contains no bin/squall")):
            with self.subTest(package), self.assertRaisesRegex(AssertionError, f"(?s)ended with 64:.*{problem}"):
                self.action(package)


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
        self.assertNotIn("no-git", (build / "harness/jobs/experiment/version.cpp").read_text())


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
