#include "raft/runtime/inbox.hpp"

#include <algorithm>
#include <utility>

namespace squall::raft::runtime {

template <typename Item>
bool Inbox::push(Item item, std::size_t bytes, std::size_t& total) {
    bytes += sizeof(replica::Input);
    {
        const std::scoped_lock lock(mutex_);
        if (total != 0 && total + bytes > max_bytes) {
            return false;
        }
        total += bytes;
        inputs_.emplace_back(std::move(item));
    }
    changed_.notify_one();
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
    {
        const std::scoped_lock lock(mutex_);
        change();
    }
    changed_.notify_one();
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
    std::unique_lock lock(mutex_);
    const auto until = std::chrono::steady_clock::time_point(std::max(deadline, Time{}));
    changed_.wait_until(lock, until, [&] {
        return closed_ || woken_ || persisted_ || made_ || (!persisted_only && !inputs_.empty());
    });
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
