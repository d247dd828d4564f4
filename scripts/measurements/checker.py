"""The checker on large generated histories."""
import json
import random
import statistics
from collections.abc import Iterator
from pathlib import Path

from .runner import BIN, Run, Squall, build, scratch

RATIO_MAX = 3
MEGABYTES_MAX = 500

# Function, argument, result, and whether it timed out.
Operation = tuple[str, object, object, bool]


def listed(size: int, lost: int) -> str:
    return "[" + " ".join(str(i) for i in range(size) if i != lost) + "]"


def one_set(size: int, faulty: bool) -> Iterator[Operation]:
    for i in range(size):
        yield "add", i, i, i % 100 == 1
        if (i + 1) % (size // 4) == 0:
            yield "read", "nil", listed(i + 1, size // 2 if faulty else -1), False


def dequeued(size: int, faulty: bool) -> Iterator[Operation]:
    for i in range(size):
        yield "enqueue", i, i, False
    for i in range(size):
        if not faulty or i != size // 2:
            yield "dequeue", "nil", i, False
    yield "dequeue", "nil", "nil", False


def drained(size: int, faulty: bool) -> Iterator[Operation]:
    for i in range(size):
        yield "enqueue", i, i, False
    yield "drain", "nil", listed(size, size // 2 if faulty else -1), False


def lock(size: int, faulty: bool) -> Iterator[Operation]:
    for i in range(size // 2):
        yield "acquire", "nil", "nil", False
        if not faulty or i != size // 2 - 10:
            yield "release", "nil", "nil", i % 50 == 0


def register(size: int, faulty: bool) -> Iterator[Operation]:
    """One write in twenty times out, which adds a client. The last read may be stale."""
    chance = random.Random(1)
    value = 0
    for _ in range(size):
        if value == 0 or chance.random() < 0.5:
            value += 1
            yield "write", value, value, chance.random() < 0.05
        else:
            yield "read", "nil", value, False
    yield "read", "nil", 1 if faulty else value, False


def write(path: Path, operations: Iterator[Operation]) -> None:
    clients = list(range(7))
    with path.open("w") as file:
        for i, (function, argument, result, timed_out) in enumerate(operations):
            place = i % len(clients)
            rest = f":process {clients[place]}, :f :{function}, :value"
            file.write(f"{{:type :invoke, {rest} {argument}}}\n")
            file.write(f"{{:type :{'info' if timed_out else 'ok'}, {rest} {result}}}\n")
            clients[place] += len(clients) if timed_out else 0


def check(squall: Squall, flags: str, history: Path) -> tuple[float, str, float, str]:
    """Returns the seconds, the verdict, the megabytes and the reason."""
    runs = [squall(f"check --json --time 60 {flags}", history) for _ in range(3)]
    result = json.loads(runs[-1].stdout)
    return min(run.cpu for run in runs), result["verdict"], result["peak_mb"], result["reason"]


def write_key_value(path: Path, size: int) -> None:
    """Ten clients overlap on groups of five keys. One mutation in a hundred times out after it took effect."""
    chance, revision = random.Random(1), 1
    store: dict[str, int] = {}
    with path.open("w") as file:
        for i in range(size):
            group = f"g{i // 500}"
            key, op = f"{group}-{chance.randrange(5)}", chance.choice(["put", "put", "delete", "range", "range", "get"])
            request: dict[str, object] = {"Op": op, "Key": key}
            value: object = store.get(key) if op == "get" else None
            if op == "put":
                request["Value"] = store[key] = i + 1
            if op == "range":
                request |= {"Key": f"{group}-", "End": f"{group}."}
                value = [[name, store[name]] for name in (f"{group}-{k}" for k in range(5)) if name in store]
            changed = op == "put" or (op == "delete" and store.pop(key, None) is not None)
            revision += changed
            returned = -1 if changed and chance.random() < 0.01 else 100 + 10 * i + chance.randrange(50)
            print(json.dumps({"ClientId": i % 10, "Input": request, "Call": 100 + 10 * i - chance.randrange(50),
                              "Output": {"Value": value, "Revision": revision}, "Return": returned}), file=file)


def key_value(squall: str = "", operations: int = 100_000) -> int:
    """How the check of deletes and range reads with revisions scales, and whether it agrees with brute force.

    The target is under 2 processor seconds, and at most 12 times that for ten times the operations. Times are the
    medians of five runs of `squall check`, which include reading the file.
    """
    program, history, seconds = Squall(squall), scratch() / "history.json", []
    for size in (operations, 10 * operations):
        write_key_value(history, size)
        seconds.append(statistics.median(program("check", history).expect(0).cpu for _ in range(5)))
        print(f"{size} operations: valid in {seconds[-1]:.2f} s ({seconds[-1] / seconds[0]:.1f} times)")
    build("property_tests")
    Run("env", f"SQUALL_PROPERTY_CASES={operations}", BIN.parent / "tests/property_tests",
        "--gtest_filter=KeyValue.*").expect(0)
    print(f"{operations} mutated histories: the same verdicts as by brute force")
    return seconds[0] >= 2 or seconds[1] > 12 * seconds[0]


def explanations(squall: str = "", operations: int = 100_000) -> int:
    """What the explanation of an invalid history costs.

    Each row checks a history with one fault, and compares it with the linearizability check of its valid twin. The
    target is at most three times the time, and under 500 MB. Times are the least processor seconds of three runs.
    """
    program, history, missed = Squall(squall), scratch() / "history.edn", False
    for name, workload, model, consistency in [
        ("set", one_set, "--model set", ""),
        ("queue", dequeued, "--model queue", ""),
        ("unordered queue, drained", drained, "--model unordered-queue", ""),
        ("mutex with timeouts", lock, "--model mutex", ""),
        ("causal with timeouts", register, "", "--consistency-model causal"),
    ]:
        write(history, workload(operations, False))
        base, valid, _, _ = check(program, model, history)
        write(history, workload(operations, True))
        seconds, invalid, megabytes, reason = check(program, f"{model} {consistency}", history)
        met = (valid, invalid) == ("valid", "invalid") and seconds <= RATIO_MAX * base and megabytes < MEGABYTES_MAX
        missed |= not met
        print(f"{name}, {operations}: {valid} in {base:.2f} s; {invalid} in {seconds:.2f} s "
              f"({seconds / base:.1f} times), {megabytes:.0f} MB{'' if met else ', MISSED'}\n  {reason}")
    return missed
