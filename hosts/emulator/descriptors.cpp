#include "hosts/emulator/descriptors.hpp"

#include <algorithm>
#include <linux/close_range.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <vector>

#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/copies.hpp"
#include "hosts/emulator/files.hpp"
#include "hosts/emulator/json.hpp"
#include "hosts/emulator/scheduler.hpp"

namespace squall::emulator {

namespace {

constexpr int descriptors_max = 65'536;

class StandardInput final : public Description {
  public:
    StandardInput() : Description(O_RDONLY) {}

    long read(std::span<char> into) override {
        become_copy();
        return await(POLLIN | POLLHUP) ? take_bytes(waiting, into) : -EAGAIN;
    }

    [[nodiscard]] unsigned events() const override {
        const Streams streams = incarnation().streams;
        return !waiting.empty()                                         ? POLLIN
               : streams == Streams::log || streams == Streams::command ? POLLHUP
                                                                        : 0;
    }

    [[nodiscard]] std::size_t unread() const override { return waiting.size(); }

    std::string waiting;
};

class StandardOutput final : public Description {
  public:
    explicit StandardOutput(void (*sink)(std::string_view)) : Description(O_WRONLY), sink_(sink) {}

    long write(std::string_view bytes) override {
        sink_(bytes);
        return std::ssize(bytes);
    }

    [[nodiscard]] unsigned events() const override { return POLLOUT; }

  private:
    void (*sink_)(std::string_view);
};

struct Slot {
    std::shared_ptr<Description> description;
    bool closes_on_exec = false;
};

const auto standard_input = std::make_shared<StandardInput>();
const std::array<Slot, 3> initial_slots{Slot{standard_input},
                                        Slot{std::make_shared<StandardOutput>(write_output)},
                                        Slot{std::make_shared<StandardOutput>(write_log)}};
std::vector<Slot> slots(initial_slots.begin(), initial_slots.end());

Slot& slot_of(int descriptor) {
    const auto index = static_cast<std::size_t>(descriptor);
    slots.resize(std::max(slots.size(), index + 1));
    return slots[index];
}

long close_descriptor(int descriptor) {
    return with(descriptor, [descriptor](Description&) {
        slot_of(descriptor) = {};
        return 0L;
    });
}

long close_descriptors(unsigned first, unsigned last, int flags) {
    require_flags(flags, CLOSE_RANGE_CLOEXEC);
    for (std::size_t index = first; index <= last && index < slots.size(); ++index) {
        slots[index] = flags == 0 ? Slot() : Slot{slots[index].description, true};
    }
    return 0;
}

long duplicate_to(int from, int to, int flags) {
    if (description_of(from) == nullptr || to < 0 || to >= descriptors_max) {
        return -EBADF;
    }
    if (from != to) {
        slot_of(to) = {description_of(from), (flags & O_CLOEXEC) != 0};
    }
    return to;
}

long control(int descriptor, int command, long argument) {
    constexpr int changeable = O_APPEND | O_NONBLOCK | O_DIRECT | O_NOATIME;
    return with(descriptor, [&](Description& open) -> long {
        const auto value = static_cast<int>(argument);
        switch (command) {
            case F_DUPFD:
            case F_DUPFD_CLOEXEC:
                return install(open.shared_from_this(), command == F_DUPFD ? 0 : O_CLOEXEC, value);
            case F_GETFD:
                return slot_of(descriptor).closes_on_exec ? FD_CLOEXEC : 0;
            case F_SETFD:
                slot_of(descriptor).closes_on_exec = (value & FD_CLOEXEC) != 0;
                return 0;
            case F_GETFL:
                return open.flags;
            case F_SETFL:
                require_flags(value, ~O_ASYNC);
                open.flags = (open.flags & ~changeable) | (value & changeable);
                return 0;
            default:
                return control_locks(descriptor, command, word_cast<struct flock*>(argument));
        }
    });
}

long control_device(int descriptor, unsigned request, int* value) {
    return with(descriptor, [&](Description& open) -> long {
        switch (request) {
            case FIONBIO:
                open.flags = *value != 0 ? open.flags | O_NONBLOCK : open.flags & ~O_NONBLOCK;
                return 0;
            case FIONREAD:
                *value = static_cast<int>(open.unread());
                return 0;
            case FIOCLEX:
            case FIONCLEX:
                slot_of(descriptor).closes_on_exec = request == FIOCLEX;
                return 0;
            default:
                if (_IOC_TYPE(request) != 'T') {
                    unsupported("with the request " + to_hex(request));
                }
                return -ENOTTY;  // No descriptor is a terminal.
        }
    });
}

long read_bytes(int descriptor, char* into, std::size_t size) {
    return with(descriptor, [&](Description& open) {
        return open.readable() ? open.read({into, size}) : -EBADF;
    });
}

long write_bytes(int descriptor, const char* bytes, std::size_t size) {
    return with(descriptor, [&](Description& open) {
        return open.writable() ? open.write({bytes, size}) : -EBADF;
    });
}

}  // namespace

long Description::status(struct stat& into) const {
    into = {};
    into.st_mode = S_IFIFO | S_IRUSR | S_IWUSR;
    into.st_nlink = 1;
    into.st_blksize = 4096;
    return 0;
}

unsigned Description::events() const {
    return POLLIN | POLLOUT;
}

bool Description::await(unsigned wanted, Nanos deadline) const {
    return wait_until([this, wanted] { return (events() & wanted) != 0; }, blocks() ? deadline : 0);
}

long install(std::shared_ptr<Description> description, int flags, int first) {
    for (int descriptor = first; descriptor >= 0 && descriptor < descriptors_max; ++descriptor) {
        if (Slot& slot = slot_of(descriptor); slot.description == nullptr) {
            slot = {std::move(description), (flags & O_CLOEXEC) != 0};
            return descriptor;
        }
    }
    return first < 0 ? -EINVAL : -EMFILE;
}

std::shared_ptr<Description> description_of(int descriptor) {
    const auto index = static_cast<std::size_t>(descriptor);
    return index < slots.size() ? slots[index].description : nullptr;
}

long take_bytes(std::string& from, std::span<char> into) {
    const std::size_t count = from.copy(into.data(), into.size());
    from.erase(0, count);
    return static_cast<long>(count);
}

std::string gather(std::span<const iovec> parts) {
    std::string all;
    for (const iovec& part : parts) {
        all.append(static_cast<const char*>(part.iov_base), part.iov_len);
    }
    return all;
}

long scatter(std::span<const iovec> parts, const std::function<long(std::span<char>)>& read) {
    if (parts.size() == 1) {
        return read({static_cast<char*>(parts[0].iov_base), parts[0].iov_len});
    }
    std::size_t room = 0;
    for (const iovec& part : parts) {
        room += part.iov_len;
    }
    std::string all(room, '\0');
    const long count = read(all);
    std::string_view rest(all.data(), static_cast<std::size_t>(std::max(count, 0L)));
    for (const iovec& part : parts) {
        rest.remove_prefix(rest.copy(static_cast<char*>(part.iov_base), part.iov_len));
    }
    return count;
}

void feed_input(std::string_view bytes) {
    standard_input->waiting += bytes;
    ++standard_input->arrivals;
}

bool has_initial_descriptors() {
    for (std::size_t i = 0; i < slots.size(); ++i) {
        const auto inherited = slots[i].closes_on_exec ? nullptr : slots[i].description;
        // Both outputs of a service go to its log, so it may redirect one to the other.
        const bool swapped = incarnation().streams == Streams::log && (i == 1 || i == 2) &&
                             inherited == initial_slots.at(3 - i).description;
        if (!swapped && inherited != (i < 3 ? initial_slots.at(i).description : nullptr)) {
            return false;
        }
    }
    return true;
}

void add_descriptor_calls() {
    on(SYS_read, read_bytes);
    on(SYS_write, write_bytes);
    on(SYS_readv, [](int descriptor, const iovec* parts, std::size_t count) {
        return scatter({parts, count}, [descriptor](std::span<char> into) {
            return read_bytes(descriptor, into.data(), into.size());
        });
    });
    on(SYS_writev, [](int descriptor, const iovec* parts, std::size_t count) {
        const std::string all = gather({parts, count});
        return write_bytes(descriptor, all.data(), all.size());
    });
    on(SYS_fstat, [](int descriptor, struct stat* into) {
        return with(descriptor, [into](Description& open) { return open.status(*into); });
    });
    on(SYS_close, close_descriptor);
    on(SYS_close_range, close_descriptors);
    on(SYS_dup, [](int descriptor) { return control(descriptor, F_DUPFD, 0); });
    on(SYS_dup2, [](int from, int to) { return duplicate_to(from, to, 0); });
    on(SYS_dup3, [](int from, int to, int flags) {
        return from == to ? -EINVAL : duplicate_to(from, to, flags);
    });
    on(SYS_fcntl, control);
    on(SYS_ioctl, control_device);
}

}  // namespace squall::emulator
