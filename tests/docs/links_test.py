#!/usr/bin/env python3
"""Links, anchors and pages named in source files exist, and the manual stays short."""
import re
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DIRECTORIES = (".ci", "checker", "cmake", "docs", "harness", "history", "hosts", "nemesis", "raft", "scripts", "tests",
               "workloads")
GENERATED = {"golden", "node_modules", "__pycache__"}


def files(root):
    paths = [*root.iterdir(), *(path for name in DIRECTORIES for path in (root / name).rglob("*"))]
    return sorted(path for path in paths if path.is_file() and not GENERATED & set(path.relative_to(root).parts))


def prose(text):
    return re.sub(r"^ *```.*?^ *```", "", text, flags=re.MULTILINE | re.DOTALL)


def anchors(page):
    headings = re.findall(r"^#+ (.*)", prose(page.read_text()), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def references(root, file):
    """Pairs of a base directory and a reference relative to it."""
    text = file.read_text(errors="replace")
    if file.suffix == ".md":
        for link in re.findall(r"\]\((?!https?:)([^)\s]+)\)", re.sub(r"`[^`\n]*`", "", prose(text))):
            yield file.parent, link
    # The formatter may split a path across adjacent string literals.
    joined = re.sub(r'"\n\s*"|https?://\S+', "", text)
    for name in re.findall(r"docs/[\w/-]+\.md(?:#[\w-]+)?", joined):
        yield root, name


def broken(root):
    found = set()
    for file in files(root):
        for base, reference in references(root, file):
            path, _, anchor = reference.partition("#")
            target = base / path if path else file
            if not target.exists() or (anchor and anchor not in anchors(target)):
                found.add(f"{file.relative_to(root)}: {reference}")
    return sorted(found)


def words(page):
    return len(page.read_text().split())


def counted_pages():
    """All Markdown outside tests/, without the generated pages and the changelog."""
    exempt = {ROOT / "CHANGELOG.md", ROOT / "docs/reference/commands.md", ROOT / "docs/reference/support.md"}
    return {file for file in files(ROOT) if file.suffix == ".md" and ROOT / "tests" not in file.parents} - exempt


def harness_readmes():
    return {file for file in files(ROOT) if file.name == "README.md" and ROOT / "harness" in file.parents}


class Manual(unittest.TestCase):
    maxDiff = None

    def test_references_resolve(self):
        self.assertEqual(broken(ROOT), [])

    def test_broken_references_are_found(self):
        missing = Path("docs", "gone.md")
        with tempfile.TemporaryDirectory() as scratch:
            root = Path(scratch)
            (root / "a.md").write_text("# A `title`\n[1](#a-title) [2](b.md) [3](a.md#code)\n```\n# code\n[](x)\n```\n")
            (root / "a.cpp").write_text(f'"see {missing}"')
            self.assertEqual(broken(root), [f"a.cpp: {missing}", "a.md: a.md#code", "a.md: b.md"])

    def test_size_limits(self):
        readme, guides = ROOT / "README.md", list(ROOT.glob("docs/guides/*.md"))
        self.assertLessEqual(len(readme.read_text().splitlines()), 110)
        self.assertLessEqual(len(guides), 11)
        self.assertEqual([guide.name for guide in guides if words(guide) > 1200], [])
        self.assertLessEqual(sum(map(words, counted_pages())), 58000)

    def test_each_layer_has_one_short_readme(self):
        harness, readmes = ROOT / "harness", harness_readmes()
        layers = [path for path in harness.iterdir() if path.is_dir() and path.name not in GENERATED]
        self.assertEqual(readmes, {directory / "README.md" for directory in (harness, *layers)})
        self.assertEqual([readme for readme in readmes if words(readme) > 400], [])


if __name__ == "__main__":
    unittest.main()
