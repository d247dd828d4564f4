"""`squall compare` on the patches in tests/harness/compare/patches."""
import hashlib
import os
from collections import Counter
from pathlib import Path

from .runner import ROOT, Squall, read_json, require, scratch, scratch_file


def compare(budget: str = "10m", results: Path = Path("runs/measure-compare.tsv"), jobs: int = 2,
            harmless_budget: str = "") -> None:
    """Whether `squall compare` convicts all patches with real bugs, and accuses no harmless one.

    Each takes up to its budget, plus building. Patches that have a row in the results are not compared again.
    $BASE: their revision, HEAD. $SQUALL: a built squall. $SEED: of the first pair, 1. $PATCHES: a pattern of names, *.
    Columns: patch, verdict, budget, seconds in all, simulated pairs, of these identical, real pairs, seconds to build
    and to compare, answer, first reason, smallest rates of safety and service failures that the simulator would see.
    """
    patches = sorted(ROOT.glob(f"tests/harness/compare/patches/{os.getenv('PATCHES') or '*'}.patch"))
    require(patches, "no patch matches $PATCHES")
    squall = Squall(os.getenv("SQUALL"))
    results.parent.mkdir(parents=True, exist_ok=True)
    results.touch()
    for patch in patches:
        if f"\n{patch.stem}\t" in "\n" + results.read_text():
            continue
        # Neither the file's name nor anything in it tells what is expected.
        hidden = scratch_file(f"{hashlib.sha256(patch.read_bytes()).hexdigest()[:12]}.patch", patch.read_text())
        bad = patch.stem.startswith("bad-")
        given = budget if bad else harmless_budget or budget
        run = squall("compare --shrink-budget 20s", base=os.getenv("BASE") or "HEAD", patch=hidden, budget=given,
                     jobs=jobs, seed=os.getenv("SEED") or 1, out=scratch() / "out", cwd=ROOT)
        if run.code not in (0, 1, 2):
            print(f"{patch.stem}: exit {run.code}: {run.tail(3)}")
            continue
        verdict = ("convicted" if bad else "ACCUSED") if run.code == 1 else ("MISSED" if bad else "spared")
        found = read_json(run.out / "compare.json")
        pairs, sight = found["pairs"], found["could_have_been_seen"][0]
        simulated, real = (sum(p["pairs"] for p in pairs if p["tier"] == tier) for tier in ("simulator", "processes"))
        cells = [patch.stem, verdict, given, round(run.seconds), simulated, sum(p["identical"] for p in pairs), real,
                 *(round(found["timings"][key]) for key in ("build_s", "compare_s")),
                 found["verdict"], (found["reasons"] or [""])[0].split(":")[0],
                 *("" if sight[key] is None else f"{sight[key]:.6f}" for key in ("safety_rate", "service_rate"))]
        with results.open("a") as table:
            print(*cells, sep="\t", file=table)
        print(*cells, sep="\t")
    count = Counter(results.read_text().split("\t"))
    print(f"of bad patches convicted: {count['convicted']}, missed: {count['MISSED']}; "
          f"of harmless ones spared: {count['spared']}, accused: {count['ACCUSED']}")


def policies(*names: str, budget: str = "60s", pairs: int = 2000, seed: int = 1) -> None:
    """Whether `squall compare` passes legal changes of policy, and fails their harmful twins, in the simulator.

    Names are patterns, such as 'good-policy-0*'; the default is all. $SQUALL: a built squall.
    """
    folder = ROOT / "tests/harness/compare/patches"
    patches = [patch for name in names or ["*-policy-*"] for patch in sorted(folder.glob(f"{name}.patch"))]
    require(patches, f"no such patch in {folder}")
    squall = Squall(os.getenv("SQUALL"))
    wrong = []
    for patch in patches:
        run = squall("compare --base HEAD --tier sim --shrink-budget 1ms --jobs 1", patch=patch, budget=budget,
                     max_pairs=pairs, seed=seed, out=scratch() / patch.stem, cwd=ROOT).expect(0, 1, 2)
        found = read_json(run.out / "compare.json")
        failures = [f"{each['side']} fails {each['check']}: {each['reason']}" for each in found["failures"]]
        print(f"{patch.stem}: {found['verdict']} ({sum(each['pairs'] for each in found['pairs'])} pairs)",
              *(failures or found["reasons"]),
              *("{behaviour} (base {base_runs}, patch {patch_runs})".format(**each) for each in found["deviations"]),
              sep="\n  ", flush=True)
        accused = run.code == 1 or any(each["side"] == "patch" for each in found["failures"])
        if (run.code != 1) if patch.stem.startswith("bad-") else accused:
            wrong.append(patch.stem)
    if wrong:
        raise SystemExit(f"wrong verdicts: {', '.join(wrong)}")


def real_patches(*names: str, budget: str = "2m", seed: int = 1) -> None:
    """The verdicts and real runs of `squall compare` on patches to raft/runtime, raft/net and raft/api.

    Names are patterns, such as 'bad-real-0[12]'; the default is all. $SQUALL: a built squall.
    """
    folder = ROOT / "tests/harness/compare/patches"
    patches = [patch for name in names or ["*-real-*"] for patch in sorted(folder.glob(f"{name}.patch"))]
    require(patches, f"no such patch in {folder}")
    squall = Squall(os.getenv("SQUALL"))
    for patch in patches:
        run = squall("compare --base HEAD --shrink-budget 1ms", patch=patch, budget=budget, seed=seed,
                     out=scratch() / patch.stem, cwd=ROOT).expect(0, 1, 2)
        found = read_json(run.out / "compare.json")
        runs = sum(each["pairs"] + each["patch_only"] for each in found["pairs"] if each["tier"] == "processes")
        print(f"{patch.stem}: {found['verdict']}; {runs} conclusive real runs of the patch in "
              f"{found['timings']['compare_s']:.0f} s", *found["reasons"], sep="\n  ", flush=True)
