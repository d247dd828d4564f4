#include "raft/runtime/inbox.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "raft/runtime/clock.hpp"

namespace squall::raft::runtime {

namespace {

/// `take` spins for this long before it sleeps, but only after a short wait.
constexpr auto spin_time = std::chrono::microseconds(50);
constexpr auto short_wait = std::chrono::microseconds(200);
/// If yielding takes this long, other work needs the processor, and spinning pauses.
constexpr auto lost_time_slice = std::chrono::milliseconds(1);
constexpr auto spin_pause = std::chrono::milliseconds(20);
/// Some builds of libstdc++ convert a deadline to the system clock, where Time::max() overflows.
constexpr auto longest_wait = std::chrono::hours(1);

}  // namespace

template <typename Item>
bool Inbox::push(Item item, std::size_t bytes, std::size_t& total) {
    bytes += sizeof(replica::Input);
    std::unique_lock lock(mutex_);
    if (total != 0 && total + bytes > max_bytes) {
        return false;
    }
    total += bytes;
    inputs_.emplace_back(std::move(item));
    announce(lock);
    return true;
}

bool Inbox::push_peer(Envelope envelope, std::size_t bytes) {
    return push(replica::PeerInput{std::move(envelope)}, bytes, peer_bytes_);
}

bool Inbox::push_client(replica::ClientInput request, std::size_t bytes) {
    return push(std::move(request), bytes, client_bytes_);
}

bool Inbox::push_client(replica::MembersInput request, std::size_t bytes) {
    return push(std::move(request), bytes, client_bytes_);
}

template <typename Change>
void Inbox::notify(const Change& change) {
    std::unique_lock lock(mutex_);
    change();
    announce(lock);
}

void Inbox::announce(std::unique_lock<std::mutex>& lock) {
    const bool first = !announced_.exchange(true);
    lock.unlock();
    if (!signal_) {
        changed_.notify_one();
    } else if (first) {
        signal_();
    }
}

/// Between threads of one process, sleeping and waking up take longer than a round of messages.
void Inbox::spin(Time begin) {
    Time now = begin;
    while (!announced_ && now - begin < spin_time) {
        std::this_thread::yield();
        now = monotonic_now();
    }
    if (now - begin > lost_time_slice) {
        spin_from_ = now + spin_pause;
    }
}

void Inbox::push_persisted(PersistId id) {
    notify([&] { persisted_ = id; });
}

void Inbox::push_snapshot(replica::SnapshotInput made) {
    notify([&] { made_ = std::move(made); });
}

void Inbox::wake() {
    notify([&] { woken_ = true; });
}

void Inbox::close(const std::string& failure) {
    notify([&] {
        closed_ = true;
        failure_ = failure_.empty() ? failure : failure_;
    });
}

std::string Inbox::failure() const {
    const std::scoped_lock lock(mutex_);
    return failure_;
}

std::optional<std::vector<replica::Input>> Inbox::take(Time deadline, bool persisted_only) {
    const Time begin = monotonic_now();
    const auto until =
        std::chrono::steady_clock::time_point(std::clamp(deadline, Time{}, begin + longest_wait));
    if (busy_ && begin < deadline && begin >= spin_from_) {
        spin(begin);
    }
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, until, [&] {
        return closed_ || woken_ || persisted_ || made_ || (!persisted_only && !inputs_.empty());
    });
    announced_ = false;
    busy_ = monotonic_now() - begin < short_wait;
    if (closed_) {
        return std::nullopt;
    }
    woken_ = false;
    std::vector<replica::Input> taken;
    if (!persisted_only) {
        taken = std::exchange(inputs_, {});
        peer_bytes_ = 0;
        client_bytes_ = 0;
    }
    if (const auto id = std::exchange(persisted_, std::nullopt)) {
        taken.emplace_back(replica::PersistedInput{*id});
    }
    if (auto made = std::exchange(made_, std::nullopt)) {
        taken.emplace_back(std::move(*made));
    }
    if (taken.empty()) {
        taken.emplace_back(replica::TickInput{});
    }
    return taken;
}

std::size_t Inbox::waiting_bytes() const {
    const std::scoped_lock lock(mutex_);
    return peer_bytes_ + client_bytes_;
}

}  // namespace squall::raft::runtime
