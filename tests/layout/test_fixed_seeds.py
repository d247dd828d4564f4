#!/usr/bin/env python3
"""Checks that no test draws a seed of its own: test_fixed_seeds.py ROOT.

`squall run` and `squall sim` draw a new seed by default and inject faults by default. A test that calls them must name
--plan or --seed, turn faults off, or expect a refusal. The check reads one statement at a time, with the variables that
it names replaced by their latest definitions.
"""
import ast
import re
import sys
from collections.abc import Iterator
from pathlib import Path

ENTROPY = re.compile(r"\b(random_device|getrandom|getentropy|urandom|SystemRandom)\b|\bRandom\(\)")
COMMAND = re.compile(r"""(?:[({\[,=]|SQUALL_PROGRAM)\s*f?["'] ?(?:run|sim)(?: -|["'],\s*["']-| ?["']\s*\+)"""
                     r"""|\bsquall\(["'](?:run|sim)["']\)""")
REPEATABLE = re.compile(r"""--(?:plan|seed|help)\b|--(?:faults|nemesis)["',=\s]+none|expect_(?:usage_error|refused)""")
CPP_TOKEN = re.compile(r"""R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])'|//[^\n]*|.""", re.DOTALL)
DEFINITION = re.compile(r"(\w+) =\s")
LITERAL = re.compile(r""""(?:\\.|[^"\\])*"|'[^']*'""")


def cpp_statements(text: str) -> Iterator[tuple[int, str]]:
    """Yields each statement without its comments, and the line on which it ends."""
    line, statement = 1, ""
    for match in CPP_TOKEN.finditer(text):
        token = match.group()
        line += token.count("\n")
        if token == ";":
            yield line, statement
            statement = ""
        elif not token.startswith("//"):
            statement += token


def python_statements(text: str) -> list[tuple[int, str]]:
    simple = ast.Assign | ast.Assert | ast.Expr | ast.Return
    return sorted((node.lineno, ast.unparse(node)) for node in ast.walk(ast.parse(text)) if isinstance(node, simple))


def violations(path: str, text: str) -> list[str]:
    if not ENTROPY.search(text) and not COMMAND.search(text):
        return []
    python = path.endswith(".py")
    starts_squall = python or re.search(r"\b(?:squall|start)\(|SQUALL_PROGRAM", text)
    found, definitions = [], {}
    for line, statement in python_statements(text) if python else cpp_statements(text):
        code = LITERAL.sub("", statement)
        expanded = statement + "".join(definitions.get(name, "") for name in re.findall(r"\b\w+\b(?! =)", code))
        if defined := DEFINITION.search(code):
            definitions[defined[1]] = statement
        if ENTROPY.search(statement):
            found.append(f"{path}:{line}: use a fixed seed or SQUALL_PROPERTY_SEED")
        if starts_squall and COMMAND.search(statement) and not REPEATABLE.search(expanded):
            found.append(f"{path}:{line}: this run draws random faults; add --plan or --seed")
    return found


def self_test() -> None:
    for bad in ('squall("run --faults kill");',
                'squall("run");',
                'squall("sim --seeds 3");',
                'squall("run" + program);  // --seed 1\n',
                'start({"run",\n"--faults",\n"pause"});',
                'auto out = squall("run --seed 1"); auto out = squall("run --nodes 3");',
                "std::mt19937 random(std::random_device{}());"):
        assert len(violations("a.cpp", bad)) == 1, bad
    for good in ('squall("run --faults kill "\n"--seed 1");',
                 'start({"run", "--plan", plan});',
                 'start({"run", "--faults",\n"none"});',
                 'std::string flags = "--seed 1"; squall("run " + flags);',
                 'expect_usage_error(squall("run --nodes 0"));',
                 "// No random_device here.\nint a;"):
        assert not violations("a.cpp", good), good
    assert violations("a.py", 'call([squall, "run", "--faults", "kill"])')
    assert violations("a.py", "draw = random.Random()")
    assert not violations("a.py", 'call([squall, "run", "--faults", "kill",\n"--seed", "1"])')


def main() -> int:
    self_test()
    root = Path(sys.argv[1])
    # The checks quote violations, and the tests of scripts call stubs of squall.
    exempt = {root / "tests/layout", root / "tests/scripts"}
    files = [file for file in sorted((root / "tests").rglob("*"))
             if file.suffix in (".cpp", ".hpp", ".py") and exempt.isdisjoint(file.parents)]
    found = [each for file in files for each in violations(file.relative_to(root).as_posix(), file.read_text())]
    print("\n".join(found))
    return 1 if found or not files else 0


if __name__ == "__main__":
    sys.exit(main())
