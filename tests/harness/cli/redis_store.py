#!/usr/bin/env python3
"""GET, SET, APPEND and INCRBY as Redis has them, in the memory of one process: redis_store.py HOST PORT [PASSWORD]."""
import socketserver
import sys
import threading

values = {}
lock = threading.Lock()


class Store(socketserver.StreamRequestHandler):
    def handle(self):
        known = len(sys.argv) < 4
        while head := self.rfile.readline():
            words = []
            for _ in range(int(head[1:])):
                size = int(self.rfile.readline()[1:])
                words.append(self.rfile.read(size + 2)[:-2])
            if words[0] == b"AUTH":
                known = words[-1].decode() == sys.argv[3]
                self.wfile.write(b"+OK\r\n" if known else b"-WRONGPASS\r\n")
            elif not known:
                self.wfile.write(b"-NOAUTH\r\n")
            elif words[0] == b"SET":
                values[words[1]] = words[2]
                self.wfile.write(b"+OK\r\n")
            elif words[0] in (b"APPEND", b"INCRBY"):
                with lock:
                    old = values.get(words[1], b"")
                    appends = words[0] == b"APPEND"
                    values[words[1]] = old + words[2] if appends else b"%d" % (int(old or 0) + int(words[2]))
                self.wfile.write(b":1\r\n")
            elif words[1] in values:
                value = values[words[1]]
                self.wfile.write(b"$%d\r\n%s\r\n" % (len(value), value))
            else:
                self.wfile.write(b"$-1\r\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True


Server.request_queue_size = 128  # A client that overflows the default of 5 waits for a second.
Server((sys.argv[1], int(sys.argv[2])), Store).serve_forever()
