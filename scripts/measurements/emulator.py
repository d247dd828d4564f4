"""The cost of the emulator against that of real processes."""
import contextlib
import statistics
import threading
from pathlib import Path

from .runner import Squall, provide, scratch

# Only the first repeat is followed by the determinism check, as in a search.
REPEATS = 10


def plans_of_search(squall: Squall, system: str, count: int, seed: int) -> list[bytes]:
    """A search deletes its valid runs, so their plans are copied while it runs."""
    out = scratch() / "search"
    plans: dict[Path, bytes] = {}
    done = threading.Event()

    def watch() -> None:
        while not done.wait(0.5):
            with contextlib.suppress(OSError):
                plans.update({path: path.read_bytes() for path in sorted(out.glob("other/*/plan.json"))})

    watcher = threading.Thread(target=watch)
    watcher.start()
    try:
        squall("run --search --keep-going --no-shrink", system=system, seeds=count, seed=seed, out=out).expect(0, 1, 2)
    finally:
        done.set()
        watcher.join()
    return list(dict.fromkeys(plans.values()))


def emulator_speed(*systems: str, plans: int = 7, seed: int = 1) -> None:
    """The time of a search's plans in the emulator, as a share of their time on real processes.

    The default systems are raft-node and rmqtt-raft. Prints each plan, and the medians.
    """
    squall = Squall()
    for system in systems or ["raft-node", "rmqtt-raft"]:
        provide(system)
        shares = []
        for text in plans_of_search(squall, system, plans, seed):
            path = scratch() / "plan.json"
            path.write_bytes(text)
            real = squall("run", plan=path).expect(0, 1, 2)
            words = "sim --jobs 1 --no-shrink" + (" --emulate" if system == "raft-node" else "")
            simulated = squall(words, plan=path, repeat=REPEATS).expect(0, 1, 2)
            if simulated.code != 0:
                print(f"{system}: a plan is left out, because its repeats ended early")
                continue
            cpu, wall = simulated.cpu / REPEATS, simulated.seconds / REPEATS
            print(f"{system}: {cpu:.2f} of {real.cpu:.2f} CPU-s, {wall:.2f} of {real.seconds:.1f} s")
            shares.append((cpu / real.cpu, wall / real.seconds))
        cpu, wall = (statistics.median(share[part] for share in shares) for part in (0, 1))
        print(f"{system}: {len(shares)} plans; medians: {cpu:.2f} of the CPU time, {wall:.3f} of the wall time")
