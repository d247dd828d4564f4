#include "harness/systems/maelstrom/service_stores.hpp"

#include <algorithm>
#include <iterator>

namespace squall::harness::maelstrom {
namespace {

/// The memory that a map entry needs beside its key and value.
constexpr std::size_t entry_bytes = 128;

FoundValue copy_of(const std::string* value) {
    return value == nullptr ? std::nullopt : FoundValue(*value);
}

}  // namespace

FoundValue SequentialStore::apply(const std::string& client, const StoreRequest& request) {
    std::uint64_t& seen = seen_[client];
    seen = std::max(seen, oldest_state());
    seen += choices_.below(latest_ - seen + 1, 0, requests_++);
    const std::string* past = value_at(request.key, seen);
    if (!request.to || !request.stores(past) || (past != nullptr && *past == *request.to)) {
        return copy_of(past);
    }
    // A change cannot be inserted into the past, which other clients have already read.
    const std::string* current = value_at(request.key, latest_);
    FoundValue found = copy_of(current);
    if (request.stores(current)) {
        std::vector<Version>& versions = versions_[request.key];
        bytes_ += request.to->size() + (versions.empty() ? request.key.size() + entry_bytes : 0);
        versions.push_back({++latest_, *request.to});
        while (versions.size() > 1 && versions[1].since <= oldest_state()) {
            bytes_ -= versions.front().value.size();
            versions.erase(versions.begin());
        }
    }
    seen = latest_;
    return found;
}

const std::string* SequentialStore::value_at(const std::string& key, std::uint64_t state) const {
    const auto found = versions_.find(key);
    if (found == versions_.end()) {
        return nullptr;
    }
    const auto later = std::ranges::upper_bound(found->second, state, {}, &Version::since);
    return later == found->second.begin() ? nullptr : &std::prev(later)->value;
}

std::uint64_t SequentialStore::oldest_state() const {
    return latest_ - std::min(latest_, window_ - 1);
}

FoundValue LastWriteWinsStore::apply(const StoreRequest& request) {
    const std::uint64_t ordinal = requests_++;
    gossip(choices_.below(replica_count, 0, ordinal), choices_.below(replica_count, 1, ordinal));
    const std::size_t chosen = choices_.below(replica_count, 2, ordinal);
    Replica& replica = replicas_.at(chosen);
    const auto entry = replica.values.find(request.key);
    const std::string* current =
        entry == replica.values.end() ? nullptr : entry->second.value.get();
    FoundValue found = copy_of(current);
    if (request.to && request.stores(current)) {
        merge(replica,
              request.key,
              {{++replica.clock, chosen}, std::make_shared<const std::string>(*request.to)});
    }
    return found;
}

void LastWriteWinsStore::gossip(std::size_t from, std::size_t to) {
    Replica& sender = replicas_.at(from);
    Replica& receiver = replicas_.at(to);
    receiver.clock = std::max(receiver.clock, sender.clock);
    for (const std::string& key : std::exchange(sender.unsent.at(to), {})) {
        merge(receiver, key, sender.values.at(key));
    }
}

void LastWriteWinsStore::merge(Replica& replica, const std::string& key, const Write& write) {
    const auto [entry, fresh] = replica.values.try_emplace(key, write);
    if (fresh) {
        bytes_ += key.size() + entry_bytes;
    } else if (entry->second.time < write.time) {
        bytes_ -= entry->second.value->size() / replica_count;
        entry->second = write;
    } else {
        return;
    }
    bytes_ += write.value->size() / replica_count;
    for (std::set<std::string>& keys : replica.unsent) {
        keys.insert(key);
    }
}

}  // namespace squall::harness::maelstrom
