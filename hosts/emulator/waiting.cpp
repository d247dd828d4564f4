// The ways to wait for descriptors, and the small objects by which threads wake each other: pipes,
// eventfd and timerfd.
#include <algorithm>
#include <climits>
#include <cstring>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/select.h>
#include <sys/timerfd.h>
#include <vector>

#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/descriptors.hpp"
#include "hosts/emulator/files.hpp"
#include "hosts/emulator/scheduler.hpp"
#include "hosts/emulator/signals.hpp"

namespace squall::emulator {

namespace {

/// Adds the synonyms of the basic events, and keeps those that a waiter with this mask gets.
unsigned visible_events(const Description& description, unsigned mask) {
    const unsigned events = description.events();
    return (events | ((events & POLLIN) != 0 ? POLLRDNORM : 0) |
            ((events & POLLOUT) != 0 ? POLLWRNORM : 0)) &
           (mask | POLLERR | POLLHUP);
}

class PipeEnd final : public Description {
  public:
    PipeEnd(int status_flags, std::shared_ptr<std::string> bytes)
        : Description(status_flags), bytes_(std::move(bytes)) {}

    ~PipeEnd() override {
        if (other != nullptr) {
            other->other = nullptr;
            ++other->changes;
        }
    }

    long read(std::span<char> into) override {
        if (!into.empty() && !await(POLLIN | POLLHUP)) {
            return -EAGAIN;
        }
        if (other != nullptr && other->events() == 0) {
            ++other->departures;
        }
        return take_bytes(*bytes_, into);
    }

    long write(std::string_view bytes) override {
        long done = 0;
        while (!bytes.empty() && await(POLLOUT | POLLERR)) {
            if (other == nullptr) {
                return done > 0 ? done : broken_pipe();
            }
            const std::string_view part = bytes.substr(0, capacity - bytes_->size());
            *bytes_ += part;
            bytes.remove_prefix(part.size());
            done += std::ssize(part);
            ++other->arrivals;
        }
        return done > 0 || bytes.empty() ? done : -EAGAIN;
    }

    [[nodiscard]] unsigned events() const override {
        if (readable()) {
            return (bytes_->empty() ? 0U : POLLIN) | (other == nullptr ? POLLHUP : 0U);
        }
        return (bytes_->size() + PIPE_BUF > capacity ? 0U : POLLOUT) |
               (other == nullptr ? POLLERR : 0U);
    }

    [[nodiscard]] std::size_t unread() const override { return bytes_->size(); }

    PipeEnd* other = nullptr;

  private:
    static constexpr std::size_t capacity = std::size_t{64} << 10U;

    std::shared_ptr<std::string> bytes_;
};

long make_pipe(int* descriptors, int flags) {
    require_flags(flags, O_CLOEXEC | O_NONBLOCK);
    const auto bytes = std::make_shared<std::string>();
    const auto reader = std::make_shared<PipeEnd>(flags | O_RDONLY, bytes);
    const auto writer = std::make_shared<PipeEnd>(flags | O_WRONLY, bytes);
    reader->other = writer.get();
    writer->other = reader.get();
    descriptors[0] = static_cast<int>(install(reader, flags));
    descriptors[1] = static_cast<int>(install(writer, flags));
    return std::min(descriptors[1], 0);
}

/// An eventfd. A timerfd is a counter too, to which its alarm adds.
class Counter : public Description {
  public:
    Counter(int creation_flags, std::uint64_t count)
        : Description(O_RDWR | (creation_flags & O_NONBLOCK)),
          count_(count),
          semaphore_((creation_flags & EFD_SEMAPHORE) != 0) {}

    long read(std::span<char> into) override {
        if (into.size() < sizeof(count_)) {
            return -EINVAL;
        }
        if (!await(POLLIN)) {
            return -EAGAIN;
        }
        const std::uint64_t taken = semaphore_ ? 1 : count_;
        count_ -= taken;
        ++departures;
        std::memcpy(into.data(), &taken, sizeof(taken));
        return sizeof(taken);
    }

    long write(std::string_view bytes) override {
        std::uint64_t added = 0;
        if (bytes.copy(word_cast<char*>(&added), sizeof(added)) < sizeof(added) ||
            added == UINT64_MAX) {
            return -EINVAL;
        }
        if (!wait_until([&] { return added < UINT64_MAX - count_; }, blocks() ? never : 0)) {
            return -EAGAIN;
        }
        count_ += added;
        ++arrivals;
        return sizeof(added);
    }

    [[nodiscard]] unsigned events() const override {
        return (count_ < UINT64_MAX - 1 ? POLLOUT : 0U) | (count_ > 0 ? POLLIN : 0U);
    }

  protected:
    std::uint64_t count_;

  private:
    bool semaphore_;
};

class Timer final : public Counter {
  public:
    Timer(clockid_t clock, int creation_flags) : Counter(creation_flags, 0), clock_(clock) {}

    ~Timer() override { cancel_alarm(alarm_); }

    long write(std::string_view /*bytes*/) override { return -EINVAL; }

    [[nodiscard]] unsigned events() const override { return count_ > 0 ? POLLIN : 0U; }

    long get(itimerspec* into) const {
        if (into != nullptr) {
            *into = {to_timespec(interval_), to_timespec(std::max<Nanos>(alarm_.first - now(), 0))};
        }
        return 0;
    }

    void set(const itimerspec& value, bool absolute) {
        cancel_alarm(std::exchange(alarm_, {}));
        count_ = 0;
        interval_ = to_nanos(value.it_interval);
        if (const Nanos time = to_nanos(value.it_value); time != 0) {
            expire_at(absolute ? time - clock_offset(clock_) : now() + time);
        }
    }

  private:
    void expire_at(Nanos time) {
        if (time <= now()) {
            const Nanos expirations = interval_ == 0 ? 1 : 1 + (now() - time) / interval_;
            count_ += static_cast<std::uint64_t>(expirations);
            ++arrivals;
            time += expirations * interval_;
        }
        if (time > now()) {
            alarm_ = set_alarm(time, [this, time] { expire_at(time); });
        }
    }

    clockid_t clock_;
    Nanos interval_ = 0;
    Alarm alarm_{};
};

class Epoll final : public Description {
  public:
    Epoll() : Description(O_RDWR) {}

    long control(int operation, int descriptor, Description& target, const epoll_event* event) {
        std::erase_if(watches_, [](const Watch& watch) { return watch.alive.expired(); });
        const auto found = std::ranges::find_if(watches_, [&](const Watch& watch) {
            return watch.descriptor == descriptor && watch.target == &target;
        });
        if (&target == this || dynamic_cast<OpenFile*>(&target) != nullptr) {
            return &target == this ? -EINVAL : -EPERM;
        }
        if (operation == EPOLL_CTL_ADD && reaches_this(target)) {
            return -ELOOP;
        }
        if ((operation == EPOLL_CTL_ADD) != (found == watches_.end())) {
            return operation == EPOLL_CTL_ADD ? -EEXIST : -ENOENT;
        }
        if (operation == EPOLL_CTL_DEL) {
            watches_.erase(found);
            return 0;
        }
        // A modification reports the present state again, even if it is edge-triggered.
        const Watch watch{descriptor, &target, target.weak_from_this(), *event};
        (found == watches_.end() ? watches_.emplace_back() : *found) = watch;
        return 0;
    }

    long wait(std::span<epoll_event> into, Nanos deadline) {
        wait_until([this] { return events() != 0; }, deadline);
        std::size_t count = 0;
        auto watch = watches_.begin();
        for (; watch != watches_.end() && count < into.size(); ++watch) {
            if (const unsigned ready = watch->ready(); ready != 0) {
                into[count++] = {ready, watch->event.data};
                watch->reported = watch->wakes();
                watch->armed = (watch->event.events & EPOLLONESHOT) == 0;
            }
        }
        // Those that found no room come first next time.
        std::rotate(watches_.begin(), watch, watches_.end());
        return static_cast<long>(count);
    }

    [[nodiscard]] unsigned events() const override {
        return std::ranges::any_of(watches_, &Watch::ready) ? POLLIN : 0U;
    }

  private:
    struct Watch {
        int descriptor = 0;
        Description* target = nullptr;
        std::weak_ptr<Description> alive;
        epoll_event event{};
        std::uint64_t reported = 0;
        bool armed = true;

        [[nodiscard]] std::uint64_t wakes() const {
            return target->changes +
                   ((event.events & (EPOLLIN | EPOLLRDNORM)) != 0 ? target->arrivals : 0) +
                   ((event.events & (EPOLLOUT | EPOLLWRNORM)) != 0 ? target->departures : 0);
        }

        [[nodiscard]] unsigned ready() const {
            if (!armed || alive.expired()) {
                return 0;
            }
            // A nested epoll counts no changes, so it is reported whenever it is ready.
            const bool old = (event.events & EPOLLET) != 0 && reported == wakes() &&
                             typeid(*target) != typeid(Epoll);
            return old ? 0 : visible_events(*target, event.events);
        }
    };

    /// In a cycle, `events` would never return.
    [[nodiscard]] bool reaches_this(const Description& from) const {
        const auto* epoll = dynamic_cast<const Epoll*>(&from);
        return epoll == this || (epoll != nullptr &&
                                 std::ranges::any_of(epoll->watches_, [this](const Watch& watch) {
                                     return !watch.alive.expired() && reaches_this(*watch.target);
                                 }));
    }

    std::vector<Watch> watches_;
};

long wait_for_epoll(int descriptor, epoll_event* into, int room, Nanos deadline) {
    return with<Epoll>(descriptor, [&](Epoll& epoll) {
        return room <= 0 ? -EINVAL : epoll.wait({into, static_cast<std::size_t>(room)}, deadline);
    });
}

short polled_events(const pollfd& entry) {
    const auto description = description_of(entry.fd);
    return static_cast<short>(
        entry.fd < 0 ? 0
        : description == nullptr
            ? POLLNVAL
            : visible_events(*description, static_cast<unsigned>(entry.events)));
}

long poll_until(std::span<pollfd> entries, Nanos deadline) {
    wait_until([&entries] { return std::ranges::any_of(entries, polled_events); }, deadline);
    for (pollfd& entry : entries) {
        entry.revents = polled_events(entry);
    }
    return std::ranges::count_if(entries, &pollfd::revents);
}

long select_until(int count, const std::array<fd_set*, 3>& sets, Nanos deadline) {
    constexpr std::array<short, 3> masks{POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
    std::vector<std::pair<pollfd, fd_set*>> asked;
    for (int descriptor = 0; descriptor < std::min(count, FD_SETSIZE); ++descriptor) {
        for (std::size_t i = 0; i < sets.size(); ++i) {
            if (sets[i] != nullptr && FD_ISSET(descriptor, sets[i])) {
                asked.emplace_back(pollfd{descriptor, masks[i], 0}, sets[i]);
            }
        }
    }
    if (std::ranges::any_of(asked, [](const auto& one) { return !description_of(one.first.fd); })) {
        return -EBADF;
    }
    const auto ready = [](const auto& one) {
        return (polled_events(one.first) & one.first.events) != 0;
    };
    if (!wait_until([&] { return std::ranges::any_of(asked, ready); }, deadline) &&
        now() < deadline) {
        return -EINTR;  // The sets stay as they are.
    }
    for (const auto& one : asked) {
        if (!ready(one)) {
            FD_CLR(one.first.fd, one.second);
        }
    }
    return std::ranges::count_if(asked, ready);
}

long select_for(int count, fd_set* reads, fd_set* writes, fd_set* errors, timespec* timeout) {
    const Nanos deadline = deadline_after(timeout);
    const long result = select_until(count, {reads, writes, errors}, deadline);
    if (timeout != nullptr) {
        *timeout = to_timespec(std::max<Nanos>(deadline - now(), 0));
    }
    return result;
}

void add_object_calls() {
    on(SYS_pipe2, make_pipe);
    on(SYS_pipe, [](int* descriptors) { return make_pipe(descriptors, 0); });
    on(SYS_eventfd2, [](unsigned count, int flags) {
        require_flags(flags, EFD_CLOEXEC | EFD_NONBLOCK | EFD_SEMAPHORE);
        return install(std::make_shared<Counter>(flags, count), flags);
    });
    on(SYS_timerfd_create, [](clockid_t clock, int flags) {
        require_flags(flags, TFD_CLOEXEC | TFD_NONBLOCK);
        return install(std::make_shared<Timer>(clock, flags), flags);
    });
    on(SYS_timerfd_settime,
       [](int descriptor, int flags, const itimerspec* value, itimerspec* old) {
           require_flags(flags, TFD_TIMER_ABSTIME);
           return with<Timer>(descriptor, [&](Timer& timer) {
               timer.get(old);
               timer.set(*value, flags != 0);
               return 0L;
           });
       });
    on(SYS_timerfd_gettime, [](int descriptor, itimerspec* into) {
        return with<Timer>(descriptor, [into](Timer& timer) { return timer.get(into); });
    });
}

}  // namespace

void add_waiting_calls() {
    add_object_calls();
    on(SYS_epoll_create1, [](int flags) { return install(std::make_shared<Epoll>(), flags); });
    on(SYS_epoll_create, [] { return install(std::make_shared<Epoll>(), 0); });
    on(SYS_epoll_ctl, [](int descriptor, int operation, int target, const epoll_event* event) {
        return with(target, [&](Description& watched) {
            return with<Epoll>(descriptor, [&](Epoll& epoll) {
                return epoll.control(operation, target, watched, event);
            });
        });
    });
    for (const long number : {SYS_epoll_wait, SYS_epoll_pwait}) {
        on(number, [](int descriptor, epoll_event* into, int room, int timeout) {
            return wait_for_epoll(descriptor, into, room, deadline_after_ms(timeout));
        });
    }
    on(SYS_epoll_pwait2, [](int descriptor, epoll_event* into, int room, const timespec* timeout) {
        return wait_for_epoll(descriptor, into, room, deadline_after(timeout));
    });
    on(SYS_poll, [](pollfd* entries, nfds_t count, int timeout) {
        return poll_until({entries, count}, deadline_after_ms(timeout));
    });
    on(SYS_ppoll, [](pollfd* entries, nfds_t count, const timespec* timeout) {
        return poll_until({entries, count}, deadline_after(timeout));
    });
    on(SYS_pselect6, select_for);
    on(SYS_select, [](int count, fd_set* reads, fd_set* writes, fd_set* errors, timeval* timeout) {
        if (timeout == nullptr) {
            return select_for(count, reads, writes, errors, nullptr);
        }
        timespec left{timeout->tv_sec, timeout->tv_usec * microsecond};
        const long result = select_for(count, reads, writes, errors, &left);
        *timeout = {left.tv_sec, left.tv_nsec / microsecond};
        return result;
    });
}

}  // namespace squall::emulator
