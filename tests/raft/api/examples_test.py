#!/usr/bin/env python3
"""Runs the examples of docs/reference/api: examples_test.py pages ROOT PROGRAM, or
examples_test.py squall SQUALL PROGRAM [FLAG...].

`pages` compares what an example prints with its page, and the code that the page quotes with the page's examples: those
of docs/reference/api/core.md are called core_*. `squall` lets Squall test a service while nodes are killed and cut off.
"""
import subprocess
import sys
import tempfile
from pathlib import Path


def blocks(page: str, language: str) -> list[str]:
    """The text of each fenced block of the language."""
    return [block.split("```", 1)[0] for block in page.split(f"```{language}\n")[1:]]


def without_indentation(text: str) -> str:
    return "\n".join(line.strip() for line in text.splitlines())


def compare_with_pages(root: Path, program: str) -> None:
    name = Path(program).name.split("_")[0]
    page = (root / f"docs/reference/api/{name}.md").read_text()
    printed = subprocess.run([program], check=True, capture_output=True, text=True).stdout
    assert [printed] == blocks(page, "text"), f"{name}.md does not show what the program prints: {printed}"
    examples = sorted((root / "raft/api/examples").glob(f"{name}_*.cpp"))
    sources = [without_indentation(file.read_text()) for file in examples]
    quotes = blocks(page, "cpp")
    assert quotes, f"{name}.md quotes no code"
    for quote in quotes:
        assert any(without_indentation(quote) in source for source in sources), f"no example has this code:\n{quote}"


def test_with_squall(squall: str, program: str, flags: list[str]) -> None:
    with tempfile.TemporaryDirectory() as folder:
        # In some other runs, all nodes that a partition separates are down anyway, which proves nothing.
        command = [squall, "run", "--bin", program, "--nodes", "3", "--faults", "kill,partition", "--time-limit", "6",
                   "--interval", "1", "--seed", "1", *flags]
        run = subprocess.run(command, cwd=folder, check=False, capture_output=True, text=True)
        print(run.stderr, run.stdout)
        assert run.returncode == 0, f"exit code {run.returncode}"
        assert "VALID:" in run.stdout


def main() -> None:
    mode, first, program, *flags = sys.argv[1:]
    if mode == "pages":
        compare_with_pages(Path(first), program)
    else:
        test_with_squall(first, program, flags)


if __name__ == "__main__":
    main()
