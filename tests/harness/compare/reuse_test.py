"""Tests that compare reuses the checkout's objects, and only those that match the revision.

usage: reuse_test.py SQUALL

The programs of a small project print the constants that they were compiled with, which shows a wrongly reused object.
"""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SQUALL = Path(sys.argv.pop(1)).resolve()
FILES = {
    ".gitignore": "build\nruns\n",
    "CMakeLists.txt": """cmake_minimum_required(VERSION 3.25)
        project(x CXX)
        set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
        add_subdirectory(raft)
        add_library(main OBJECT harness/main.cpp)
        link_libraries(main core log)
        add_executable(raft-node)
        add_executable(squall-runner)""",
    "harness/CMakeLists.txt": "",
    "harness/main.cpp": f"""#include <stdio.h>
        #include <unistd.h>
        int core();
        int entries();
        int main(int count, char** words) {{
            if (count > 1 && words[1][0] == '?') return !printf("%d %d", core(), entries());
            execv("{SQUALL.parent}/squall-runner", words);
        }}""",
    "raft/CMakeLists.txt": "add_library(core core.cpp)\nadd_library(log log.cpp)\nadd_compile_definitions(STEP=0)\n",
    "raft/core.cpp": "int core() {\n    return 1;\n}\n",
    "raft/log.hpp": "inline int size() {\n    return 10;\n}\n",
    "raft/log.cpp": '#include "log.hpp"\nint entries() {\n    return size() + STEP;\n}\n',
}
CHANGE_CORE = "sed -i s/1/2/ raft/core.cpp"
CHANGE_HEADER = "sed -i s/10/20/ raft/log.hpp"
SETUP = Path(__file__).resolve().parents[3] / "scripts/setup.sh"
COPY_SOURCES = f"bash -c '. \"{SETUP}\"; squall_root=$PWD; copy_built_sources build/release'"


class Reuse(unittest.TestCase):
    def setUp(self):
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = self.scratch / "checkout"
        for name, text in FILES.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)
        (self.scratch / "c++").write_text(f'#!/bin/sh\necho "$@" >>{self.scratch}/calls\nexec "$@"\n')
        (self.scratch / "c++").chmod(0o755)
        self.shell("git init -q; git add .; git -c user.name=a -c user.email=a@b -c commit.gpgsign=false commit -qm a")
        self.shell(f"CXX='{self.scratch}/c++ g++' cmake -G Ninja -B build/release -D CMAKE_BUILD_TYPE=Release "
                   "-D CMAKE_UNITY_BUILD=ON; ninja -C build/release")

    def shell(self, command):
        subprocess.run(["sh", "-ec", command], cwd=self.root, check=True, stdout=subprocess.DEVNULL)

    def compare(self, edit, before="true"):
        """Returns what the new sides print, and how often each target was compiled."""
        self.shell(f"{edit}; git add .; git diff --cached >../a.patch; git reset -q --hard; ninja -C build/release; "
                   f"{before}; : >../calls")
        cache = self.scratch / "cache"
        known = set(cache.glob("builds/*/raft-node"))
        times = {file: file.stat().st_mtime_ns for file in self.root.glob("build/**/*") if file.is_file()}
        arguments = "compare --base HEAD --patch ../a.patch --seed 1 --tier sim --max-pairs 1 --time-limit 1 --nodes 3"
        done = subprocess.run([SQUALL, *arguments.split()], cwd=self.root, text=True, capture_output=True, check=False,
                              env=os.environ | {"SQUALL_COMPARE_CACHE": str(cache)})
        self.assertEqual(done.returncode, 2, done)
        self.assertEqual(times, {file: file.stat().st_mtime_ns for file in times})
        calls = (self.scratch / "calls").read_text()
        return ({subprocess.check_output([node, "?"], text=True) for node in cache.glob("builds/*/raft-node")
                 if node not in known},
                {name: count for name in ("main", "core", "log")
                 if (count := calls.count(f"/{name}.dir/Unity/unity_0_cxx.cxx.o.d"))})

    def test_only_what_a_patch_affects_is_compiled(self):
        self.assertEqual(self.compare(CHANGE_CORE), ({"1 10", "2 10"}, {"core": 1}))
        self.assertEqual(self.compare(CHANGE_HEADER), ({"1 20"}, {"log": 1}))
        self.assertEqual(self.compare("sed -i s/=0/=5/ raft/CMakeLists.txt"), ({"1 15"}, {"core": 1, "log": 1}))
        add_file = "echo 'int more;' >raft/more.cpp; sed -i 's/core.cpp/& more.cpp/' raft/CMakeLists.txt"
        printed, compiled = self.compare(f"{CHANGE_CORE}; {add_file}")
        self.assertEqual((printed, set(compiled)), ({"2 10"}, {"core"}))

    def test_an_edit_in_the_checkout_reaches_neither_side(self):
        self.assertEqual(self.compare(CHANGE_CORE, f"{CHANGE_HEADER}; ninja -C build/release"),
                         ({"1 10", "2 10"}, {"core": 1, "log": 1}))

    def test_an_outdated_object_is_not_reused(self):
        reverted = f"{CHANGE_HEADER}; ninja -C build/release; git checkout -q .; touch CMakeLists.txt"
        self.assertEqual(self.compare(CHANGE_CORE, reverted), ({"1 10", "2 10"}, {"core": 1, "log": 1}))

    def test_an_edit_that_is_not_built_leaves_the_base_its_objects(self):
        self.assertEqual(self.compare(CHANGE_HEADER, f"{COPY_SOURCES}; {CHANGE_HEADER}"),
                         ({"1 10", "1 20"}, {"log": 1}))

    def test_the_copy_of_the_sources_vouches_only_for_the_objects_of_its_time(self):
        reverted = f"{CHANGE_HEADER}; ninja -C build/release; git checkout -q ."
        for before in (f"{COPY_SOURCES}; {reverted}", f"{reverted}; {COPY_SOURCES}"):
            self.assertEqual(self.compare(CHANGE_CORE, f"rm -rf ../cache; {before}"),
                             ({"1 10", "2 10"}, {"core": 1, "log": 1}))

    def test_a_missing_object_costs_only_itself(self):
        self.assertEqual(self.compare(CHANGE_CORE, "ninja -C build/release -t clean raft/liblog.a"),
                         ({"1 10", "2 10"}, {"core": 1, "log": 1}))


if __name__ == "__main__":
    unittest.main()
