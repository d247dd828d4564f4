#!/usr/bin/env python3
"""A store for the tests of hooks. Its nodes share one log file, so it is linearizable under every fault.

hooked_store.py serve CONFIG [HABIT...]   a node
hooked_store.py ctl HOST:PORT PATH        a request to the admin port
hooked_store.py client                    a client program
"""
import fcntl
import http.client
import http.server
import json
import os
import signal
import socketserver
import sys
import threading


class Log:
    """Records are [format, key, value]. The habit "incompatible" skips those of the other format."""

    def __init__(self, path, habits):
        self.file = os.fdopen(os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND), "r+b", buffering=0)
        self.habits, self.keys, self.offset, self.lock = habits, {}, 0, threading.Lock()
        self.format = 1 if "old" in habits else 2

    def get(self, key):
        with self.lock:
            if "stale" in self.habits and key in self.keys and not key.startswith("@"):
                return self.keys[key]
            fcntl.flock(self.file, fcntl.LOCK_SH)
            text = os.pread(self.file.fileno(), 1 << 26, self.offset)
            fcntl.flock(self.file, fcntl.LOCK_UN)
            self.offset += len(text)
            for number, name, value in map(json.loads, text.splitlines()):
                if name == "@forget":
                    self.keys = {each: kept for each, kept in self.keys.items() if each.startswith("@")}
                elif number == self.format or "incompatible" not in self.habits or name.startswith("@"):
                    self.keys[name] = value
            return self.keys.get(key)

    def put(self, key, value):
        with self.lock:
            fcntl.flock(self.file, fcntl.LOCK_EX)
            self.file.write(json.dumps([self.format, key, value]).encode() + b"\n")
            fcntl.flock(self.file, fcntl.LOCK_UN)


def administer(log, node, verb, argument):
    if verb == "status":
        return json.dumps({"self": node, "leader": log.get("@leader")})
    if verb == "members":
        ids = {each: log.get("@member" + each) or "first" for each in ("n1", "n2", "n3")}
        return "".join(f"{each} id={each}-{number}\n" for each, number in ids.items() if number != "gone")
    if verb == "local":
        return (log.get(argument) or "") + "\n"
    if verb == "shout":
        print("FATAL: the index is corrupt", flush=True)
    elif verb == "quit":
        threading.Timer(0.05, os.kill, (os.getpid(), signal.SIGINT)).start()
    elif verb == "remove":
        log.put("@member" + argument[:2], "gone")
    elif verb == "add":
        log.put("@member" + argument, os.urandom(4).hex())
    else:
        log.put("@" + verb, argument)
    return "done"


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128

    def handle_error(self, request, client_address):
        pass


def serve(path, *habits):
    with open(path, encoding="utf-8") as file:
        config = json.load(file)
    if "prepared" in habits and not os.path.exists(config["data"] + "/prepared"):
        sys.exit("the data directory was not prepared")
    log = Log(config["log"], habits)

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def do_GET(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
            if self.server.server_address[1] == config["admin"]:
                verb, _, argument = self.path[1:].partition("/")
                text = administer(log, config["node"], verb, argument)
            elif self.command == "PUT":
                log.put(self.path[1:], body)
                text = ""
            else:
                text = log.get(self.path[1:]) or ""
            self.wfile.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())

        do_PUT = do_GET

        def log_message(self, *_):
            pass

    def stop(number, _frame):
        if "crashes-on-stop" in habits:
            os.kill(os.getpid(), signal.SIGSEGV)
        print("stopped by", signal.Signals(number).name, flush=True)
        os._exit(0)

    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, stop)
    print("started with format", log.format, flush=True)
    admin = Server((config["host"], config["admin"]), Handler)
    clients = Server((config["host"], config["port"]), Handler)
    if "tls" in habits:
        import ssl  # noqa: PLC0415 - It slows down every start.
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=config["pem"] + ".crt")
        context.load_cert_chain(config["pem"] + ".crt", config["pem"] + ".key")
        context.verify_mode = ssl.CERT_REQUIRED
        clients.socket = context.wrap_socket(clients.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=admin.serve_forever, daemon=True).start()
    clients.serve_forever()


def request(address, path, body=None):
    connection = http.client.HTTPConnection(address, timeout=0.8)
    connection.request("GET" if body is None else "PUT", path, body)
    return connection.getresponse().read().decode()


def client():
    """It offers no cas."""
    for asked in map(json.loads, sys.stdin):
        op, names = asked["op"], asked.get("arguments", {})
        paths = {"status": "/status", "init": "/leader/n1", "transfer": f"/leader/{names.get('to_node')}",
                 "members": "/members", "remove": f"/remove/{names.get('id')}", "add": f"/add/{names.get('node')}"}
        said = {"type": "ok", "ops": ["read", "write", *paths]}
        try:
            if op in paths:
                host = asked["address"].split(":")[0]
                said["value"] = request(f"{host}:{names['admin_port']}", paths[op])
            elif op != "hello":
                body = str(asked["value"]) if op == "write" else None
                said["value"] = request(asked["address"], "/" + asked["key"], body) or None
        except ConnectionRefusedError:
            said = {"type": "elsewhere"}
        except (OSError, http.client.HTTPException):
            said = {"type": "info"}
        print(json.dumps({"id": asked["id"], **said}), flush=True)


if __name__ == "__main__":
    {"serve": serve, "client": client, "ctl": lambda *words: print(request(*words), end="")}[sys.argv[1]](*sys.argv[2:])
