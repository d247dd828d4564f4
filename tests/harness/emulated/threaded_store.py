"""A Maelstrom store of one node with a thread per request: threaded_store.py DEFECT [ARGUMENT].
It is correct with the defect "none". Most others strike at the twentieth request."""
import ctypes
import json
import mmap
import os
import signal
import socket
import sys
import threading
import time
import uuid
from pathlib import Path

DEFECT = sys.argv[1]
PATH = os.path.join(os.environ["SQUALL_DATA_DIR"], "sub", "journal")
lock, output_lock, values = threading.Lock(), threading.Lock(), {}


def respond(request, **body):
    body["in_reply_to"] = request["body"]["msg_id"]
    with output_lock:
        os.write(1, json.dumps({"src": request["dest"], "dest": request["src"], "body": body}).encode() + b"\n")


def sync_directory(path):
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def recover():
    os.makedirs(os.path.dirname(PATH), exist_ok=True)
    journal = os.open(PATH, os.O_RDWR | os.O_CREAT | os.O_APPEND)
    whole = 0
    for line in os.read(journal, 1 << 24).splitlines(keepends=True):
        if not line.endswith(b"\n") or b"\0" in line:
            break
        key, values[key] = json.loads(line)
        whole += len(line)
    os.ftruncate(journal, whole)
    if whole == 0:
        os.write(journal, b" " * 4096 + b'["header", 0]\n')
    os.fsync(journal)
    if DEFECT != "wrong-directory":
        sync_directory(os.path.dirname(PATH))
    sync_directory(os.environ["SQUALL_DATA_DIR"])
    return journal


def serve(request):
    body = request["body"]
    early = values.get(body["key"])
    time.monotonic()
    with lock:
        value = early if DEFECT == "race" else values.get(body["key"])
        if body["type"] != "write" and (value is None or value != body.get("from", value)):
            respond(request, type="error", code=20 if value is None else 22)
        elif body["type"] == "read":
            respond(request, type="read_ok", value=value)
        else:
            values[body["key"]] = body.get("value", body.get("to"))
            os.write(JOURNAL, json.dumps([body["key"], values[body["key"]]]).encode() + b"\n")
            if DEFECT == "mapped":
                COUNT[:8] = (int.from_bytes(COUNT[:8], "big") + 1).to_bytes(8, "big")
                os.pwrite(COPY, COUNT[:8], 0)
            if DEFECT == "header-only":
                os.pwrite(os.open(PATH, os.O_WRONLY | os.O_DSYNC), b" ", 0)
            elif DEFECT != "unsynced":
                os.fsync(JOURNAL)
            respond(request, type=body["type"] + "_ok")


def spin():
    while True:
        pass


def poll():
    deadline = time.monotonic() + 0.05
    while time.monotonic() < deadline:
        pass


def dial():
    print("dialed:", socket.socket().connect_ex(("127.0.0.1", int(sys.argv[2]))), file=sys.stderr)


MISDEEDS = {
    "fork": os.fork,
    "outside": lambda: open(sys.argv[2], "w").close(),
    "call": lambda: os.link(PATH, PATH + "2"),
    "flag": lambda: os.open(PATH, os.O_RDONLY | os.O_ASYNC),
    "fault": lambda: (print("the last words", file=sys.stderr), ctypes.string_at(0)),
    "exit": lambda: os._exit(7),
    "foreign-state": lambda: print(Path("/proc/self/maps").read_text(), file=sys.stderr),
    "uptime": lambda: (os.chdir("/"), print("uptime:", os.path.exists("proc/./uptime"), time.monotonic() > 3600,
                                            os.getuid(), os.getresgid(), file=sys.stderr)),
    "huge": lambda: os.write(JOURNAL, bytes(48 << 20)),
    "spin": spin,
    "hang": lambda: threading.Event().wait(),
    "poll": poll,
    "dial": dial,
}
ON_SIGTERM = {
    "tidy": lambda *_: (print("shutting down", file=sys.stderr), os._exit(0)),
    "untidy": lambda *_: (os.ftruncate(JOURNAL, 0), os._exit(0)),
    "failing": lambda *_: os._exit(9),
    "stubborn": signal.SIG_IGN,
}
JOURNAL = recover()
if DEFECT in ON_SIGTERM:
    signal.signal(signal.SIGTERM, ON_SIGTERM[DEFECT])
if DEFECT == "mapped":  # This is correct, as long as a kill keeps the order of a store and a later write.
    MAPPED, COPY = (os.open(PATH + suffix, os.O_RDWR | os.O_CREAT) for suffix in (".count", ".copy"))
    os.ftruncate(MAPPED, 8)
    COUNT = mmap.mmap(MAPPED, 8)
    assert COUNT[:8] >= os.pread(COPY, 8, 0)
print("started at", time.time(), "with", uuid.uuid4().hex, hash("text"), id(lock), file=sys.stderr)
for number, text in enumerate(sys.stdin):
    message = json.loads(text)
    if number == 20 and DEFECT in MISDEEDS:
        MISDEEDS[DEFECT]()
    if message["body"]["type"] == "init":
        respond(message, type="init_ok")
    else:
        threading.Thread(target=serve, args=(message,)).start()
