#include "checker/etcd/store.hpp"

#include <algorithm>
#include <functional>

#include "history/assert.hpp"
#include "history/random.hpp"

namespace squall::checker::etcd {
namespace {

std::uint64_t mixed(std::uint64_t hash, std::int64_t number) {
    return history::mix(history::mix(hash) + static_cast<std::uint64_t>(number));
}

std::uint64_t hash_of(const std::string& key, const Entry& entry, std::int64_t lease) {
    const std::uint64_t content = history::mix(std::hash<std::string>{}(key)) + entry.value.hash();
    return mixed(mixed(mixed(content, entry.modified), entry.version), lease);
}

}  // namespace

Response Store::apply(const Request& request, std::vector<WatchEvent>& events) {
    events.clear();
    Response response;
    const bool historical = request.revision != 0 && request.revision != now_.revision;
    if (request.revision > now_.revision) {
        return {.kind = Response::Kind::future_revision};
    }
    switch (request.kind) {
        case Request::Kind::range:
            if (historical && request.revision < now_.compacted) {
                return {.kind = Response::Kind::compacted};
            }
            if (!historical) {
                response.results.push_back(range(request.on_success.at(0)));
            }
            break;
        case Request::Kind::transaction:
            response = transact(request, events);
            break;
        case Request::Kind::grant:
            // A failed grant has no id, so no other request can name its lease.
            if (request.lease != 0 && !leases_.contains(request.lease)) {
                toggle_lease(request.lease);
            }
            break;
        case Request::Kind::revoke:
            revoke(request.lease, events);
            break;
        case Request::Kind::compact:
            if (request.revision <= now_.compacted) {
                return {.kind = Response::Kind::compacted};
            }
            now_.compacted = request.revision;
            break;
    }
    now_.revision += events.empty() ? 0 : 1;
    response.revision = now_.revision;
    return response;
}

Response Store::transact(const Request& request, std::vector<WatchEvent>& events) {
    const auto entry_of = [this](const std::string& key) {
        const auto found = keys_.find(key);
        return found == keys_.end() ? Entry{} : found->second.entry;
    };
    Response response;
    response.failed = std::ranges::any_of(request.comparisons, [&](const auto& comparison) {
        const Entry entry = entry_of(comparison.key);
        return comparison.version > 0 ? entry.version != comparison.version
                                      : entry.modified != comparison.modified;
    });
    for (const Step& step : response.failed ? request.on_failure : request.on_success) {
        Result& result = response.results.emplace_back(Result{.count = 0});
        if (step.kind == Step::Kind::range) {
            result = range(step);
        } else if (step.kind == Step::Kind::remove && keys_.contains(step.key)) {
            change(step.key, std::nullopt, events);
            result.deleted = 1;
        } else if (step.kind == Step::Kind::put &&
                   (step.lease == 0 || leases_.contains(step.lease))) {
            const Entry entry{step.value, now_.revision + 1, entry_of(step.key).version + 1};
            change(step.key, Slot{entry, step.lease}, events);
        }
    }
    return response;
}

void Store::revoke(std::int64_t lease, std::vector<WatchEvent>& events) {
    if (!leases_.contains(lease)) {
        return;
    }
    toggle_lease(lease);
    for (auto next = keys_.begin(); next != keys_.end();) {
        if (const auto& [key, slot] = *next++; slot.lease == lease) {
            change(std::string(key), std::nullopt, events);
        }
    }
}

Result Store::range(const Step& step) const {
    const bool open_ended = step.end == std::string(1, '\0');
    Result result;
    std::int64_t count = 0;
    for (auto next = keys_.lower_bound(step.key); next != keys_.end(); ++next, ++count) {
        if (step.end.empty() ? next->first != step.key : !open_ended && next->first >= step.end) {
            break;
        }
        if (step.limit <= 0 || count < step.limit) {
            result.entries.emplace_back(next->first, next->second.entry);
            if (step.keys_only) {
                result.entries.back().second.value = std::string();
            }
        }
    }
    result.count = count;
    return result;
}

void Store::change(const std::string& key,
                   std::optional<Slot> slot,
                   std::vector<WatchEvent>& events) {
    auto old = keys_.extract(key);
    SQUALL_ASSERT(slot || !old.empty());
    WatchEvent& event = events.emplace_back(
        WatchEvent{.revision = now_.revision + 1, .key = key, .created = old.empty()});
    key_changes_.emplace_back(key, old.empty() ? std::nullopt : std::optional(old.mapped()));
    now_.key_changes = key_changes_.size();
    if (!old.empty()) {
        event.previous = old.mapped().entry;
        now_.hash ^= hash_of(key, old.mapped().entry, old.mapped().lease);
    }
    if (slot) {
        event.value = slot->entry.value;
        now_.hash ^= hash_of(key, slot->entry, slot->lease);
        keys_.emplace(key, std::move(*slot));
    }
}

void Store::toggle_lease(std::int64_t lease) {
    if (leases_.erase(lease) == 0) {
        leases_.insert(lease);
    }
    lease_changes_.push_back(lease);
    now_.lease_changes = lease_changes_.size();
    now_.hash ^= mixed(1, lease);
}

std::uint64_t Store::hash() const {
    return mixed(mixed(now_.hash, now_.revision), now_.compacted);
}

void Store::rewind(const Mark& mark) {
    SQUALL_ASSERT(mark.key_changes <= key_changes_.size() &&
                  mark.lease_changes <= lease_changes_.size());
    for (; key_changes_.size() > mark.key_changes; key_changes_.pop_back()) {
        auto& [key, slot] = key_changes_.back();
        if (slot) {
            keys_.insert_or_assign(key, std::move(*slot));
        } else {
            keys_.erase(key);
        }
    }
    for (; lease_changes_.size() > mark.lease_changes; lease_changes_.pop_back()) {
        if (leases_.erase(lease_changes_.back()) == 0) {
            leases_.insert(lease_changes_.back());
        }
    }
    now_ = mark;
}

}  // namespace squall::checker::etcd
