"""Makes seeded sequences of system calls, and prints each call with its result or error.

Usage: calls.py DIRECTORY TASK...
A task is `tree`, which prints what the directory contains, `signals`, `options`, or FAMILY:FIRST_SEED:COUNT.

The output leaves out whatever differs between kernels, file systems or runs: ports, times, the order of listings and
events, and the size of buffers. Paths stay below DIRECTORY, and sockets connect only to those that the program holds.
"""

import contextlib
import ctypes
import errno
import fcntl
import mmap
import os
import random
import select
import signal
import socket
import stat
import struct
import sys
import termios
import threading
import time
import zlib

LIBC = ctypes.CDLL(None, use_errno=True)
CLOSED = 999  # A descriptor that is never open.
ALL_EVENTS = select.POLLIN | select.POLLOUT | select.POLLRDHUP | select.POLLPRI
HOUR = 3600 * 10**9
FLOCK = struct.Struct("hhqqi4x")
TIMER = struct.Struct("4q")
EPOLL_EVENT = struct.Struct("=IQ")
ADD, DELETE, MODIFY = 1, 2, 3


def libc(name, *arguments):
    result = getattr(LIBC, name)(*arguments)
    if result < 0:
        raise OSError(ctypes.get_errno(), name)
    return result


def brief(value):
    if isinstance(value, bytes) and len(value) > 12:
        return f"<{len(value)} bytes, {zlib.crc32(value):08x}>"
    return ascii(value)


def tree(path="."):
    for entry in sorted(os.scandir(path), key=lambda each: each.name):
        if entry.is_dir():
            yield f"{entry.path!a}/"
            yield from tree(entry.path)
        else:
            with open(entry.path, "rb") as file:
                yield f"{entry.path!a} {brief(file.read())}"


def status(target, directory=None):
    found = os.stat(target, dir_fd=directory)
    return "directory" if stat.S_ISDIR(found.st_mode) else (found.st_size, found.st_nlink)


def unread(descriptor):
    return struct.unpack("i", fcntl.ioctl(descriptor, termios.FIONREAD, bytes(4)))[0]


def poll(descriptors, mask=ALL_EVENTS, timeout=0):
    poller = select.poll()
    for descriptor in descriptors:
        poller.register(descriptor, mask)
    return sorted(poller.poll(timeout))


def select_now(descriptors):
    return select.select(descriptors, descriptors, descriptors, 0)


def epoll_ctl(epoll, operation, descriptor, mask):
    return libc("epoll_ctl", epoll, operation, descriptor, EPOLL_EVENT.pack(mask, descriptor))


def epoll_wait(epoll, timeout=0):
    events = ctypes.create_string_buffer(64 * EPOLL_EVENT.size)
    count = libc("epoll_wait", epoll, events, 64, timeout)
    return sorted((data, mask) for mask, data in EPOLL_EVENT.iter_unpack(events[: count * EPOLL_EVENT.size]))


class Sequence:
    """The methods `do_NAME` are the steps. `steps` lists them as NAME:WEIGHT."""

    steps = ""
    length = 0

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.lines = []
        self.open = []

    def run(self):
        weights = dict(step.split(":") for step in self.steps.split())
        for name in self.random.choices(list(weights), map(float, weights.values()), k=self.length):
            getattr(self, "do_" + name)()
        self.finish()
        for descriptor in self.open:
            os.close(descriptor)
        return self.lines

    def finish(self):
        pass

    def call(self, function, *arguments, **named):
        """Returns None after an error."""
        try:
            result = function(*arguments, **named)
            text = brief(result)
        except OSError as error:
            result, text = None, errno.errorcode[error.errno]
        self.lines.append(f"{function.__name__}({', '.join(map(brief, [*arguments, *named.values()]))}) = {text}")
        return result

    def pick(self, *choices):
        return self.random.choice(choices)

    def some(self, *flags, chance=0.3):
        return sum(flag for flag in flags if self.random.random() < chance)

    def keep(self, descriptor):
        if descriptor is not None:
            self.open.append(descriptor)
        return descriptor

    def descriptor(self):
        return self.pick(*self.open[-6:]) if self.open and self.random.random() < 0.98 else CLOSED

    def close(self, descriptor):
        self.call(os.close, descriptor)
        self.open = [each for each in self.open if each != descriptor]

    def do_close(self):
        self.close(self.descriptor())

    def do_dup(self):
        self.keep(self.call(fcntl.fcntl, self.descriptor(), self.pick(fcntl.F_DUPFD, fcntl.F_DUPFD_CLOEXEC), 0))


class Files(Sequence):
    length = 200
    steps = "open:14 close:3 dup:1 dup2:1 flags:2 read:6 write:10 seek:3 truncate:3 allocate:2 sync:1"
    steps += " status:4 mkdir:5 remove:4 rename:7 list:2 chdir:1 flock:4 lock:6 map:2 store:4 copy:1"

    def __init__(self, seed):
        super().__init__(seed)
        self.root = os.getcwd()
        self.maps = []

    def finish(self):
        for mapping in self.maps:
            mapping.close()
        os.chdir(self.root)
        self.lines += tree()

    def path(self):
        # The last name has the characters that the emulator's flat directory must escape.
        a, b, c = (self.pick("a", "b", "c", '1:%41 @2"é') for _ in range(3))
        unusual = self.pick(f"{a}/", f"{a}/.", f"./{a}//{b}", f"{a}/../{b}", f"{a}/..", f"{a}/{b}/{c}", ".", "")
        return self.pick(a, a, a, a, f"{a}/{b}", f"{a}/{b}", unusual)

    def base(self):
        return self.descriptor() if self.random.random() < 0.2 else None

    def offset(self):
        return self.pick(0, 1, 7, 100, 4090, 4096, 9000, self.pick(-1, 3))

    def data(self):
        return self.random.randbytes(self.pick(0, 1, 5, 12, 300, 5000))

    def do_open(self):
        flags = self.pick(os.O_RDONLY, os.O_WRONLY, os.O_RDWR, os.O_RDWR) | self.some(os.O_CREAT, chance=0.6)
        flags |= self.some(os.O_EXCL, os.O_TRUNC, os.O_APPEND, os.O_NONBLOCK, chance=0.15)
        # Kernels disagree about O_DIRECTORY with O_CREAT.
        flags = self.pick(flags, flags, flags, flags, os.O_RDONLY, os.O_DIRECTORY)
        self.keep(self.call(os.open, self.path(), flags, 0o644, dir_fd=self.base()))

    def do_dup2(self):
        if self.open:
            self.call(os.dup2, self.descriptor(), self.pick(*self.open))

    def do_flags(self):
        descriptor = self.descriptor()
        self.call(fcntl.fcntl, descriptor, fcntl.F_SETFL, self.some(os.O_APPEND, os.O_NONBLOCK))
        self.call(fcntl.fcntl, descriptor, self.pick(fcntl.F_GETFL, fcntl.F_GETFD))

    def do_read(self):
        def readv(descriptor, *sizes):
            parts = [bytearray(size) for size in sizes]
            return os.readv(descriptor, parts), zlib.crc32(b"".join(parts))

        size = self.pick(1, 10, 6000)
        function, *rest = self.pick((os.read, size), (os.pread, size, self.offset()), (readv, 3, 0, size))
        self.call(function, self.descriptor(), *rest)

    def do_write(self):
        def writev(descriptor, *parts):
            return os.writev(descriptor, parts)

        data = self.data()
        function, *rest = self.pick((os.write, data), (os.pwrite, data, self.offset()), (writev, data, b"", b"end"))
        self.call(function, self.descriptor(), *rest)

    def regular(self):
        """Positions in directories, and copies from them, depend on the file system."""
        descriptor = self.descriptor()
        return CLOSED if descriptor == CLOSED or status(descriptor) == "directory" else descriptor

    def do_seek(self):
        descriptor = self.regular()
        whence = self.pick(os.SEEK_SET, os.SEEK_CUR, os.SEEK_END, self.pick(os.SEEK_CUR, 9))
        self.call(os.lseek, descriptor, self.offset() * self.pick(1, 1, -1), whence)
        self.call(unread, descriptor)

    def do_copy(self):
        source, target = self.regular(), self.regular()
        # A copy within one file may read what it wrote, and only the emulator can append one.
        if CLOSED in (source, target) or os.path.sameopenfile(source, target):
            return
        if not fcntl.fcntl(target, fcntl.F_GETFL) & os.O_APPEND:
            self.call(os.sendfile, target, source, self.pick(None, 2), 500)

    def do_truncate(self):
        self.call(os.truncate, self.pick(self.descriptor(), self.path()), self.offset())

    def do_allocate(self):
        def fallocate(descriptor, mode, offset, size):
            return libc("fallocate", descriptor, mode, ctypes.c_long(offset), ctypes.c_long(size))

        keep_size, punch_hole = 1, 2
        mode = self.pick(0, 0, keep_size, keep_size | punch_hole)
        self.call(fallocate, self.descriptor(), mode, self.offset(), self.offset())

    def do_sync(self):
        # A real disk would take most of the test's time.
        if self.random.random() < 0.1:
            self.call(self.pick(os.fsync, os.fdatasync), self.descriptor())

    def do_status(self):
        self.call(status, *self.pick([self.descriptor()], [self.path(), self.base()]))

    def do_mkdir(self):
        self.call(os.mkdir, self.path(), dir_fd=self.base())

    def do_remove(self):
        self.call(self.pick(os.unlink, os.rmdir), self.path(), dir_fd=self.base())

    def do_rename(self):
        def rename(source_base, source, target_base, target, no_replace):
            at = [-100 if base is None else base for base in (source_base, target_base)]  # AT_FDCWD
            return libc("renameat2", at[0], os.fsencode(source), at[1], os.fsencode(target), no_replace)

        self.call(rename, self.base(), self.path(), self.base(), self.path(), self.some(1, chance=0.2))

    def do_list(self):
        def listing(target):
            with os.scandir(target) as entries:
                return sorted((entry.name, entry.is_dir()) for entry in entries)

        self.call(listing, self.pick(self.descriptor(), self.path(), "."))

    def do_chdir(self):
        def getcwd():
            return os.path.relpath(os.getcwd(), self.root)

        self.call(getcwd)
        self.call(os.chdir, self.pick(self.descriptor(), self.path()))
        if self.random.random() < 0.3:
            self.lines.append("chdir to the root")
            os.chdir(self.root)

    def do_flock(self):
        kind = self.pick(fcntl.LOCK_SH, fcntl.LOCK_EX, fcntl.LOCK_UN)
        self.call(fcntl.flock, self.descriptor(), kind | fcntl.LOCK_NB)

    def do_lock(self):
        def lock(descriptor, command, kind, start, size):
            found = FLOCK.unpack(fcntl.fcntl(descriptor, command, FLOCK.pack(kind, os.SEEK_SET, start, size, 0)))
            # Any of several conflicting locks may be reported.
            return found[0] == fcntl.F_UNLCK, found[4]

        command = self.pick(fcntl.F_OFD_SETLK, fcntl.F_OFD_SETLK, fcntl.F_OFD_GETLK)
        kinds = [fcntl.F_RDLCK, fcntl.F_WRLCK] + [fcntl.F_UNLCK] * (command == fcntl.F_OFD_SETLK)
        self.call(lock, self.descriptor(), command, self.pick(*kinds), self.pick(0, 2, 4, 6), self.pick(0, 1, 2, 5))

    def do_map(self):
        def map_file(descriptor, access):
            self.maps.append(mmap.mmap(descriptor, os.fstat(descriptor).st_size, access=access))

        descriptor = self.regular()
        if descriptor != CLOSED and status(descriptor)[0] > 0:
            self.call(map_file, descriptor, self.pick(mmap.ACCESS_WRITE, mmap.ACCESS_WRITE, mmap.ACCESS_COPY))

    def do_store(self):
        def store(index, offset, data):
            mapping = self.maps[index]
            # Beyond the end of a shortened file, an access would raise SIGBUS.
            end = min(len(mapping), mapping.size())
            data = data[: max(end - offset, 0)]
            mapping[offset : offset + len(data)] = data
            return mapping[:end]

        if self.maps:
            self.call(store, self.random.randrange(len(self.maps)), abs(self.offset()), self.data())


class Watching(Sequence):
    """The steps that observe descriptors without blocking."""

    def __init__(self, seed):
        super().__init__(seed)
        self.epolls = [libc("epoll_create1", 0) for _ in range(2)]

    def finish(self):
        self.open += self.epolls

    def comparable(self, _descriptor, mask):
        return mask

    def do_poll(self):
        self.call(poll, [*self.open, CLOSED], self.pick(ALL_EVENTS, ALL_EVENTS, select.POLLIN, 0))

    def do_select(self):
        self.call(select_now, self.open)

    def do_watch(self):
        descriptor, operation = self.descriptor(), self.pick(ADD, ADD, MODIFY, DELETE)
        mask = self.some(select.EPOLLIN, select.EPOLLOUT, select.EPOLLRDHUP, chance=0.7)
        mask |= self.pick(0, select.EPOLLET, select.EPOLLET, select.EPOLLONESHOT)
        self.call(epoll_ctl, self.pick(*self.epolls), operation, descriptor, self.comparable(descriptor, mask))

    def do_events(self):
        self.call(epoll_wait, self.pick(*self.epolls))


class Waits(Watching):
    length = 150
    steps = "pipe:2 eventfd:2 timerfd:1 close:2 dup:1 read:8 write:8 fill:1 arm:3 poll:3 select:2"
    steps += " watch:10 nest:4 events:12 block:0.3"

    def do_pipe(self):
        self.open += self.call(os.pipe2, os.O_NONBLOCK)

    def do_eventfd(self):
        self.keep(self.call(os.eventfd, self.pick(0, 3), os.EFD_NONBLOCK | self.some(os.EFD_SEMAPHORE)))

    def do_timerfd(self):
        self.keep(self.call(libc, "timerfd_create", time.CLOCK_MONOTONIC, os.O_NONBLOCK))

    def do_read(self):
        self.call(os.read, self.descriptor(), self.pick(0, 4, 8, 8, 100))

    def do_write(self):
        count = self.pick(0, 1, 1, 2, 5, 2**64 - 2, 2**64 - 1)
        self.call(os.write, self.descriptor(), struct.pack("Q", count)[: self.pick(8, 8, 8, 8, 3, 0)])

    def do_fill(self):
        def fill_and_drain():
            reader, writer = os.pipe2(os.O_NONBLOCK)
            with select.epoll() as epoll:
                epoll.register(writer, select.EPOLLOUT | select.EPOLLET)
                seen = [epoll.poll(0)]
                with contextlib.suppress(BlockingIOError):
                    while True:
                        os.write(writer, bytes(select.PIPE_BUF))
                seen.append(poll([reader, writer]))
                for _ in range(2):
                    os.read(reader, select.PIPE_BUF)
                    seen.append(epoll.poll(0))
            os.close(reader)
            os.close(writer)
            return seen

        self.call(fill_and_drain)

    def do_arm(self):
        def arm(descriptor, when, interval):
            value = {"never": 0, "soon": 50_000, "late": HOUR, "now": time.monotonic_ns()}[when]
            setting = TIMER.pack(*divmod(interval, 10**9), *divmod(value, 10**9))
            old = ctypes.create_string_buffer(TIMER.size)
            libc("timerfd_settime", descriptor, int(when == "now"), setting, old)
            if when in ("soon", "now"):
                poll([descriptor], select.POLLIN, None)
            fields = TIMER.unpack(old)
            return fields[0], fields[2] > 0

        self.call(arm, self.descriptor(), self.pick("never", "soon", "late", "now"), self.pick(0, HOUR))

    def do_nest(self):
        self.call(epoll_ctl, self.pick(*self.epolls), self.pick(ADD, DELETE), self.pick(*self.epolls), select.EPOLLIN)

    def do_block(self):
        """The result is the same whether the other thread acts before the wait or during it."""

        def block(kind, how, act):
            reader, writer = os.pipe() if kind == "pipe" else (end.detach() for end in socket.socketpair())
            thread = threading.Timer(0.0002, os.close if act == "close" else lambda end: os.write(end, b"x"), [writer])
            with select.epoll() as epoll:
                epoll.register(reader, select.EPOLLIN | select.EPOLLET)
                thread.start()
                seen = {
                    "read": lambda: os.read(reader, 8),
                    "poll": lambda: poll([reader], select.POLLIN, None),
                    "select": lambda: select.select([reader], [], []),
                    "epoll": epoll.poll,
                }[how]()
            thread.join()
            for end in [reader] if act == "close" else [reader, writer]:
                os.close(end)
            return seen

        how = self.pick("read", "poll", "select", "epoll")
        self.call(block, self.pick("pipe", "socket"), how, self.pick("write", "close"))


@contextlib.contextmanager
def borrowed(descriptor):
    wrapper = socket.socket(socket.AF_INET, socket.SOCK_STREAM, 0, descriptor)
    try:
        yield wrapper
    finally:
        wrapper.detach()


def send(descriptor, data):
    return libc("send", descriptor, data, len(data), socket.MSG_NOSIGNAL)


def recv(descriptor, size, flags):
    into = ctypes.create_string_buffer(size)
    return into[: libc("recv", descriptor, into, size, flags)]


def pending_error(descriptor):
    with borrowed(descriptor) as end:
        return errno.errorcode.get(end.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR))


def has_peer(descriptor):
    with borrowed(descriptor) as end:
        return end.getpeername() is not None


class Unix(Watching):
    length = 80
    steps = "connect:4 accept:4 send:8 recv:8 shutdown:2 close:2 dup:0.5 ask:3 poll:5 select:1"
    steps += " watch:5 events:6 stop:0.2"
    family = socket.AF_UNIX

    def __init__(self, seed):
        super().__init__(seed)
        # A socket that is bound but does not listen refuses connections, and keeps others from its address.
        self.listener, self.refuser = self.bound("listener"), self.bound("refuser")
        self.listener.listen(100)
        self.listening = True

    def new_socket(self):
        return socket.socket(self.family)

    def bound(self, name):
        end = self.new_socket()
        end.bind(name if self.family == socket.AF_UNIX else ("127.0.0.1", 0))
        end.setblocking(False)
        return end

    def finish(self):
        super().finish()
        self.listener.close()
        self.refuser.close()

    def comparable(self, _descriptor, mask):
        # Room in a buffer makes edges for writers, and the emulator has no such buffers.
        return mask & ~select.EPOLLOUT if mask & select.EPOLLET else mask

    def settle(self):
        pass

    def do_connect(self):
        def connect(target, blocks):
            end = self.new_socket()
            self.keep(end.fileno())
            try:
                end.setblocking(blocks)
                end.connect(getattr(self, target).getsockname())
            finally:
                end.setblocking(False)
                end.detach()

        if self.family == socket.AF_UNIX and self.random.random() < 0.5:
            self.open += [end.detach() for end in socket.socketpair(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)]
            self.lines.append(f"socketpair() = {self.open[-2:]}")
        else:
            accepts = self.listening and self.random.random() < 0.85
            self.call(connect, "listener" if accepts else "refuser", self.pick(True, False))
        self.settle()
        if self.random.random() < 0.7:
            self.do_accept()

    def do_accept(self):
        if self.listener.fileno() >= 0:
            self.call(poll, [self.listener.fileno()])
            self.keep(self.call(libc, "accept4", self.listener.fileno(), None, None, socket.SOCK_NONBLOCK))

    def do_stop(self):
        self.listening = False
        if self.family == socket.AF_INET and self.listener.fileno() >= 0 and self.pick(True, False):
            self.call(libc, "shutdown", self.listener.fileno(), socket.SHUT_RDWR)
        else:
            self.call(self.listener.close)
        self.settle()

    def do_send(self):
        self.call(send, self.descriptor(), self.random.randbytes(self.pick(0, 1, 5, 5, 200)))

    def do_recv(self):
        # After a short read with MSG_WAITALL, a Unix socket forgets its pending error.
        flags = self.some(socket.MSG_PEEK, socket.MSG_WAITALL if self.family == socket.AF_INET else 0)
        self.call(recv, self.descriptor(), self.pick(1, 4, 1000), flags)

    def do_shutdown(self):
        self.shutdown(self.descriptor())

    def shutdown(self, descriptor):
        how = self.pick(socket.SHUT_RD, socket.SHUT_WR, socket.SHUT_WR, socket.SHUT_RDWR, self.pick(socket.SHUT_WR, 7))
        self.call(libc, "shutdown", descriptor, how)
        self.settle()

    def do_close(self):
        super().do_close()
        self.settle()

    def do_ask(self):
        if self.open:
            self.call(self.pick(pending_error, has_peer, unread), self.pick(*self.open))


class Tcp(Unix):
    steps = Unix.steps + " linger:0.5 dup:0"  # The descriptor identifies a socket in `sends` and `shut`.
    family = socket.AF_INET

    def __init__(self, seed):
        super().__init__(seed)
        self.marker = self.new_socket()
        self.marker.connect(self.listener.getsockname())
        poll([self.listener], select.POLLIN, None)
        self.echo = self.listener.accept()[0]
        self.sends = {}
        self.shut = set()

    def new_socket(self):
        end = super().new_socket()
        end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return end

    def finish(self):
        super().finish()
        self.marker.close()
        self.echo.close()

    def settle(self):
        """A processor handles loopback packets in order, so these follow any exchange of three, such as a handshake."""
        for source, target in [(self.marker, self.echo), (self.echo, self.marker)] * 2:
            source.send(b".")
            target.recv(1)

    def close(self, descriptor):
        super().close(descriptor)
        self.sends.pop(descriptor, None)
        self.shut.discard(descriptor)

    def comparable(self, descriptor, mask):
        return mask & ~select.EPOLLET if descriptor in self.shut else mask

    def shutdown(self, descriptor):
        # The acknowledgement of a FIN makes an edge, and a timer may delay it.
        self.shut.add(descriptor)
        for epoll in self.epolls:
            self.call(epoll_ctl, epoll, MODIFY, descriptor, ALL_EVENTS)
        super().shutdown(descriptor)

    def do_send(self):
        # Beyond the initial congestion window, data would wait for a delayed acknowledgement.
        descriptor = self.descriptor()
        self.sends[descriptor] = self.sends.get(descriptor, 0) + 1
        if self.sends[descriptor] <= 8:
            self.call(send, descriptor, self.random.randbytes(self.pick(0, 1, 5, 5, 200)))
            self.settle()

    def do_linger(self):
        abort = struct.pack("ii", 1, 0)
        self.call(libc, "setsockopt", self.descriptor(), socket.SOL_SOCKET, socket.SO_LINGER, abort, len(abort))


def outcome(name, *arguments):
    try:
        return libc(name, *arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def options():
    yield os.sched_getparam(0)
    with socket.socket() as end:
        one = struct.pack("i", 1)
        for _ in range(2):
            yield end.getsockopt(socket.SOL_SOCKET, socket.SO_RCVLOWAT)
            yield outcome("setsockopt", end.fileno(), socket.SOL_SOCKET, socket.SO_RCVLOWAT, one, len(one))
        # The emulator acts as a kernel without TCP_INQ, which must refuse it as it does an unknown option.
        option = 36 if os.getcwd() == "/squall/data" else 9999
        yield outcome("setsockopt", end.fileno(), socket.IPPROTO_TCP, option, one, len(one))


def during_signals(name, *arguments, release=None):
    """Another thread signals the process until the call returns, or three times before it releases the call."""
    returned = threading.Event()

    def disturb():
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
        sent = 0
        while not returned.wait(0.001):
            os.kill(os.getpid(), signal.SIGUSR1)
            if (sent := sent + 1) == 3 and release:
                release()

    thread = threading.Thread(target=disturb)
    thread.start()
    result = outcome(name, *arguments)
    returned.set()
    thread.join()
    return f"{name} = {result}"


def signals():
    """The wakeup descriptor counts the runs of the C handler."""
    (handled, wakeup), (reader, writer), (near, _far) = os.pipe2(os.O_NONBLOCK), os.pipe(), socket.socketpair()
    signal.signal(signal.SIGUSR1, lambda *_: None)
    signal.set_wakeup_fd(wakeup)
    near.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("2q", 3600, 0))
    epoll, buffer, hour = select.epoll(), ctypes.create_string_buffer(128), struct.pack("2q", 3600, 0)
    nothing, only = bytes(128), (1 << signal.SIGUSR1 - 1).to_bytes(128, "little")
    for restarts in (False, True):
        signal.siginterrupt(signal.SIGUSR1, not restarts)
        yield during_signals("read", reader, buffer, 1, release=restarts and (lambda: os.write(writer, b"x")))
        for call in [("recv", near.fileno(), buffer, 1, 0), ("poll", None, 0, -1), ("pause",),
                     ("epoll_wait", epoll.fileno(), buffer, 1, -1), ("sigtimedwait", nothing, None, hour)]:
            yield during_signals(*call)
        yield during_signals("nanosleep", hour, buffer), 3000 < struct.unpack_from("q", buffer)[0] <= 3600
        wanted = ctypes.create_string_buffer((1 << reader).to_bytes(128, "little"))
        yield during_signals("select", reader + 1, wanted, None, None, None), any(wanted.raw)

    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    source = libc("signalfd", -1, only, os.O_NONBLOCK)
    os.read(handled, 1 << 16)
    for call in [("ppoll", None, 0, hour, nothing), ("pselect", 0, None, None, None, hour, nothing),
                 ("epoll_pwait", epoll.fileno(), buffer, 1, -1, nothing), ("sigsuspend", nothing),
                 ("ppoll", None, 0, struct.pack("2q", 0, 1000), only), ("sigtimedwait", only, buffer, hour),
                 ("read", source, buffer, 128)]:
        for _ in range(2):
            os.kill(os.getpid(), signal.SIGUSR1)
        yield poll([source]), unread(handled), outcome(*call), unread(handled), signal.sigpending(), poll([source])
    yield struct.unpack_from("3i", buffer), outcome("read", source, buffer, 128)
    yield during_signals("sigwaitinfo", only, None)

    # A thread that does not block the signal takes it.
    def accept():
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGUSR1])
        os.read(reader, 1)

    os.kill(os.getpid(), signal.SIGUSR1)
    os.read(handled, 1 << 16)
    thread = threading.Thread(target=accept)
    thread.start()
    for send_again in (lambda: signal.pthread_kill(thread.ident, signal.SIGUSR1), lambda: os.write(writer, b"x")):
        yield poll([handled], select.POLLIN, None), os.read(handled, 9)
        send_again()
    thread.join()
    signal.raise_signal(signal.SIGUSR1)
    yield signal.sigpending(), signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGUSR1]), unread(handled)


def main(directory, *tasks):
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})  # See Tcp.settle.
    lines = []
    for task in tasks:
        os.chdir(directory)
        if fixed := {"tree": tree, "signals": signals, "options": options}.get(task):
            lines += (f"{task}: {line}" for line in fixed())
            continue
        family, first, count = task.split(":")
        for seed in range(int(first), int(first) + int(count)):
            os.mkdir(f"{directory}/{family}{seed}")
            os.chdir(f"{directory}/{family}{seed}")
            sequence = {"files": Files, "waits": Waits, "unix": Unix, "tcp": Tcp}[family](seed)
            lines += (f"{family} {seed}: {line}" for line in sequence.run())
    print("\n".join(lines))


if __name__ == "__main__":
    main(*sys.argv[1:])
