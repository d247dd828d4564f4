"""Violations that occur only once must reach the verdict: evidence_test.py SQUALL"""
import contextlib
import json
import signal
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

SQUALL = sys.argv[1]
# A correct id generator, except that the first node to find the file `crash` exits. With `--out void`, seed 1
# fails to start after seed 2 has failed. With `--out once`, only its first run fails to start.
NODE = """
import json, os, sys, time
where = os.environ["SQUALL_DATA_DIR"]
if "/once/1/" in where:
    sys.exit(7)
while "/void/1/" in where:
    if os.path.exists(where.replace("/void/1/", "/void/2/") + "/../../../violation.txt"):
        sys.exit(7)
    time.sleep(0.05)
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    request = message["body"]
    if count == 5:
        try:
            os.remove(os.path.dirname(__file__) + "/crash")
            os._exit(9)
        except FileNotFoundError:
            pass
    body = {"type": request["type"] + "_ok", "id": f"{os.getpid()}-{count}", "in_reply_to": request["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
RUN = "run --bin sub/node --workload unique-ids --nodes 3 --rate 50 --recovery-bound 2 --seed 1"


def squall(folder, code, words):
    done = subprocess.run([SQUALL, *words.split()], cwd=folder, text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert done.returncode == code, done.stdout
    return done.stdout


def interrupt(folder, words, awaited, how=signal.SIGINT):
    """Sends the signal once the awaited file has content. Returns the output."""
    with subprocess.Popen([SQUALL, *words.split()], cwd=folder, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        while process.poll() is None:
            with contextlib.suppress(FileNotFoundError):
                if any(file.stat().st_size for file in folder.glob(awaited)):
                    break
            time.sleep(0.05)
        process.send_signal(how)
        return process.communicate()[0]


def suite(folder, profiles, seconds):
    (folder / "sub/version").write_text("v17")
    (folder / "sub/s.toml").write_text(
        "[suite]\nname = 's'\nbudget = '1h'\nseed = 1\n[program.p]\nbin = './node'\nversion_command = 'cat version'\n"
        "[[matrix]]\nsystems = 'p'\ntiers = 'process'\nworkloads = 'unique-ids'\nnodes = 3\nrate = 50\nseeds = 1\n"
        f"recovery_bound = 2\nprofiles = {profiles}\ntime_limit = {seconds}\n")
    return "suite sub/s.toml"


def read(path):
    return json.loads(path.read_text())


def calibration_of_a_run(folder):
    interrupt(folder, RUN + " --faults pause --time-limit 300 --out o", "o/history.jsonl")
    results = read(folder / "o/results.json")
    assert results["verdict"] == "invalid" and "measured how long" in str(results), results


def calibration_of_seeds(folder):
    output = interrupt(folder, RUN + " --faults pause --time-limit 300 --seeds 2 --out o", "o/1/history.jsonl")
    assert read(folder / "o/calibration/results.json")["verdict"] == "invalid", output


def calibration_of_a_suite(folder):
    output = squall(folder, 1, suite(folder, ["pause"], 10.1) + " --out o")
    assert "no-crash" in output, output
    # The version command has run in the directory of the suite file.
    assert read(folder / "o/cells/0000/1/run/results.json")["system"]["version"] == "v17"


def measurements_are_stored(folder):
    (folder / "sub/crash").unlink()
    words = suite(folder, ["pause", "kill"], 300)
    outputs = [interrupt(folder, f"{words} --shard {part}/2 --out {part}", f"{part}/cells/0000/{attempt}/run/plan.json")
               for part, attempt in ((1, 1), (1, 2), (2, 1))]
    assert ["measuring how long" in output for output in outputs] == [True, False, False], outputs
    assert "resuming" in outputs[1] and "violation" not in outputs[0], outputs
    assert read(folder / "1/summary.json")["verdict"] == "unknown"


def interrupted_suite(folder, how=signal.SIGINT):
    words = suite(folder, ["none"], 300) + " --out o"
    interrupt(folder, words, "o/cells/0000/1/run/violation.txt", how)
    assert "no-crash" in squall(folder, 1, words)


def killed_suite(folder):
    interrupted_suite(folder, signal.SIGKILL)


def searched_suite(folder):
    words = suite(folder, ["none"], "1\nsearch = true\nmin_ok = 25")
    assert "process/p/search/unique-ids/none/n3" in squall(folder, 1, words + " --out o")
    assert "--until-failure" in (folder / "o/summary.json").read_text()
    squall(folder, 0, words)


def killed_search(folder):
    words = suite(folder, ["none"], "300\nsearch = true") + " --out o"
    interrupt(folder, words, "o/cells/0000/1/run/*/violation.txt", signal.SIGKILL)
    # On a busy machine, the suite may have finished before the signal.
    summary = folder / "o/summary.json"
    if not summary.exists() or not read(summary)["finished"]:
        squall(folder, 1, words)
    assert "no-crash" in summary.read_text()


def search_repeats_a_void_run(folder):
    output = squall(folder, 1, RUN + " --search --seeds 1 --faults none --time-limit 300 --no-shrink --out once")
    assert "no-crash" in output and not list(folder.glob("once/1*")), output


def violation_behind_a_void_seed(folder):
    output = squall(folder, 1, RUN + " --faults none --time-limit 300 --init-timeout 120 --seeds 2 --jobs 2 --out void")
    assert "VOID" in output and read(folder / "void/2/results.json")["verdict"] == "invalid", output


def check(case):
    with tempfile.TemporaryDirectory() as name:
        node = Path(name, "sub/node")
        node.parent.mkdir()
        node.write_text(f"#!{sys.executable}{NODE}")
        node.chmod(0o755)
        node.with_name("crash").touch()
        case(Path(name))
        print("ok", case.__name__, flush=True)


CASES = [calibration_of_a_run, calibration_of_seeds, calibration_of_a_suite, measurements_are_stored,
         interrupted_suite, killed_suite, searched_suite, killed_search, violation_behind_a_void_seed,
         search_repeats_a_void_run]
with ThreadPoolExecutor(len(CASES)) as pool:  # The cases mostly wait.
    list(pool.map(check, CASES))
