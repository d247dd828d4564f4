#!/usr/bin/env python3
"""Compiles child.cpp against headers laid out as Boost has them since 1.88, made from the installed ones.

usage: boost_layout_test.py SOURCE_ROOT COMPILER
Boost.Process lies in boost/process/v1/ there, and what includes it by the old paths fails. Two ways: the names where
they always were, and in the inner namespace v1, as Boost has had them since 1.86.
"""
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

INSTALLED = Path("/usr/include/boost")
OLD_PLACE = "#error this header is in boost/process/v1/ since Boost 1.88\n"
INNER_NAMESPACE = """
#define BOOST_PROCESS_V1_INLINE
namespace boost::process { namespace v1 { using namespace ::boost::process; } }
"""


def lay_out(boost, inner_namespace):
    """Fills the folder `boost` with the new layout."""
    boost.mkdir(parents=True)
    process = INSTALLED / "process"
    if (process / "v1").is_dir():
        process = process / "v1"
    (boost / "process" / "v1").mkdir(parents=True)
    for header in process.iterdir():
        if header.suffix != ".hpp":
            continue
        text = f'#include "{header}"\n' + (INNER_NAMESPACE if inner_namespace else "")
        (boost / "process" / "v1" / header.name).write_text("#pragma once\n" + text)
    # Installed headers include one another by their old paths, but none of them this one.
    (boost / "process" / "child.hpp").write_text(OLD_PLACE)
    (boost / "version.hpp").write_text('#define BOOST_VERSION 108800\n#define BOOST_LIB_VERSION "1_88"\n')


def main():
    root, compiler = Path(sys.argv[1]).resolve(), sys.argv[2]
    ccache = ["ccache"] if shutil.which("ccache") else []
    for inner_namespace in (False, True):
        with tempfile.TemporaryDirectory() as scratch:
            lay_out(Path(scratch) / "boost", inner_namespace)
            # The path is relative, so that ccache recognizes a repetition.
            command = [*ccache, compiler, "-std=c++20", "-fsyntax-only", "-c", "-isystem", ".", "-I", str(root)]
            subprocess.run([*command, str(root / "harness/support/os/child.cpp")], cwd=scratch, check=True)


if __name__ == "__main__":
    main()
