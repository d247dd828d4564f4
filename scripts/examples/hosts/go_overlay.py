"""Makes Go deterministic for squallhost/sim, by editing copies of a few files of the installed toolchain.

The edits only connect the files in squallhost/_overlay, and keep all line numbers.
"""
import re
from pathlib import Path

# The runtime's internals change with every minor version.
SUPPORTED = (1, 26)
ADDED = Path(__file__).resolve().parent / "squallhost/_overlay"
MAPS = "internal/runtime/maps"


class Mismatch(Exception):
    """The toolchain's source lacks something that an edit needs."""


class Overlay:
    def __init__(self, goroot: Path) -> None:
        self.source = goroot / "src"
        self.files: dict[Path, str] = {}

    def edit(self, names: str, pattern: str, replacement: str) -> None:
        found = False
        for path in self.source.glob(names):
            if not path.name.endswith("_test.go"):
                text = self.files.get(path) or path.read_text(encoding="utf-8")
                text, count = re.subn(pattern, replacement, text, flags=re.MULTILINE)
                if count:
                    self.files[path], found = text, True
        if not found:
            raise Mismatch(f"{self.source / names} has nothing that matches {pattern}")

    def begin(self, name: str, functions: str, statement: str) -> None:
        """Inserts a statement at the start of each of these functions or methods."""
        for function in functions.split():
            self.edit(name, rf"^func (\([^)]*\) )?{function}\(.*{{$", rf"\g<0> {statement};")

    def before(self, name: str, function: str, start: str, statement: str) -> None:
        """Inserts a statement before one at the top level of a function."""
        self.edit(name, rf"^func {function}\(.*\n(?:(?!}}).*\n)*?\t(?={start})", rf"\g<0>{statement}; ")

    def import_runtime(self, name: str) -> None:
        self.edit(name, r"^package \w+$", r'\g<0>; import simruntime "runtime"')


def schedule(go: Overlay) -> None:
    go.edit("runtime/runtime2.go", r"^\tbubble +\*\w+", r"\g<0>; sim SimGoroutine")
    go.before("runtime/proc.go", "newproc1", "return", "newg.sim = SimGoroutine{waits: newg.bubble != nil && !parked}")
    go.begin("runtime/proc.go", "runqput", "if simHold(gp) { return }")
    go.before("runtime/proc.go", "park_m", "schedule", "simParked(gp)")
    go.begin("runtime/proc.go", "goexit0", "if gp.bubble != nil { simPassTurn() }")
    # Bubbles would count their goroutines in order to advance the clock, which is Squall's job.
    go.begin("runtime/synctest.go", "changegstatus incActive decActive", "return")
    go.begin("runtime/sema.go", "internal_sync_nanotime", "return time_runtimeNano()")
    go.before("runtime/panic.go", "gopanic", "preprintpanics", "simFail(e)")
    go.begin("runtime/panic.go", "sync_fatal internal_sync_fatal", "simFail(s)")

    point = "simPoint(sys.GetCallerPC())"
    go.begin("runtime/chan.go", "chansend1 chanrecv1 chanrecv2 selectnbsend selectnbrecv closechan", point)
    go.begin("runtime/select.go", "selectgo", point)
    go.begin("runtime/proc.go", "Gosched", point)
    for name in ("sync/mutex.go", "sync/rwmutex.go", "sync/pool.go"):
        go.edit(name, r"^func \(\w+ \*[A-Z]\w+\) (?=(R?Lock|R?Unlock|Get|Put)\()", r"\g<0>real")


def seed(go: Overlay) -> None:
    go.edit("runtime/select.go", r"\bcheaprandn\(", "simBelow(")
    go.edit("runtime/time.go", r"\bcheaprand\(\)", "uint32(SimRand())")
    go.edit("runtime/alg.go", r"\bbootstrapRand\(\)", "simDraw(&simRandom)")
    go.begin("runtime/rand.go", "rand", "return simSalt()")
    for name in ("math/rand/rand.go", "math/rand/v2/rand.go"):
        go.import_runtime(name)
        go.edit(name, r"(?<!func )\bruntime_rand\(\)", "simruntime.SimRand()")
    # Seeding the global generator would replace the nodes' own ones.
    go.edit("math/rand/rand.go", r"^func Seed\(.*", r"\g<0> return;")
    entropy = "crypto/internal/sysrand/rand.go"
    go.import_runtime(entropy)
    go.begin(entropy, "Read", "for i := range b { b[i] = byte(simruntime.SimRand()) }; return")


def forget_history(go: Overlay) -> None:
    """Hides addresses and everything else that depends on the earlier runs of the process."""
    go.edit(f"{MAPS}/*.go", r"\b([\w.]+)\.Hasher\(", r"simHash(\1, ")
    go.edit(f"{MAPS}/table.go", r"^(const maxTableCapacity =) \d+", r"\1 8192")
    go.begin(f"{MAPS}/table.go", "split", "simCheckSplit(t)")
    # A select starts the timers of its channels in the order of their sort keys.
    go.edit("runtime/chan.go", r"^\tbubble +\*\w+", r"\g<0>; simSerial uintptr")
    go.before("runtime/chan.go", "makechan", "return", "c.simSerial = atomic.Xadduintptr(&simChannels, 1)")
    go.begin("runtime/select.go", "sortkey", "return c.simSerial")
    go.begin("encoding/gob/type.go", "idToType lookupTypeInfo", "simSwitch()")


def generate(goroot: Path) -> dict[Path, str]:
    """Returns the new content of each changed or added file. Raises Mismatch."""
    go = Overlay(goroot)
    schedule(go)
    seed(go)
    forget_history(go)
    for package in ("runtime", "sync", MAPS, "encoding/gob"):
        go.files[go.source / package / "squall.go"] = (ADDED / f"{Path(package).name}.go").read_text()
    return go.files
