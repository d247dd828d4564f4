#include "raft/server/kv.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>
#include <vector>

#include "raft/assert.hpp"
#include "raft/server/command.hpp"
#include "raft/server/transaction.hpp"

namespace squall::raft::server {

namespace {

std::optional<std::int64_t> sum_of(std::string_view a, std::string_view b) {
    const auto left = integer_of(a);
    const auto right = integer_of(b);
    std::int64_t sum = 0;
    return left && right && !__builtin_add_overflow(*left, *right, &sum) ? std::optional(sum)
                                                                         : std::nullopt;
}

}  // namespace

std::optional<std::string> KeyValueStore::get(std::string_view key) const {
    const std::string* found = values_.find(key);
    return found == nullptr ? std::nullopt : std::optional(*found);
}

KeyValueStore::Outcome KeyValueStore::apply(const Request& mutation) {
    ASSERT(!is_read(mutation.operation));
    Late late = std::exchange(late_, {});
    Outcome outcome = carry_out(mutation);
    settle(std::move(late));
    return outcome;
}

void KeyValueStore::settle(Late late) {
    set(std::move(late.writes));
    const std::string* queue = late.queue.empty() ? nullptr : values_.find(late.queue);
    if (queue != nullptr && queue->starts_with(late.taken)) {
        values_.set(late.queue, queue->substr(late.taken.size()));
    }
}

void KeyValueStore::set(Writes writes) {
    for (auto& [key, value] : writes) {
        values_.set(key, std::move(value));
    }
}

KeyValueStore::Outcome KeyValueStore::carry_out(const Request& mutation) {
    if (mutation.operation == Operation::put) {
        values_.set(mutation.key, mutation.value);
        return {};
    }
    const std::string* found = values_.find(mutation.key);
    const auto refused = [found]() -> Outcome {
        return {false, found == nullptr ? std::nullopt : std::optional(*found)};
    };
    switch (mutation.operation) {
        case Operation::cas:
            if ((found != nullptr) != mutation.expected.has_value()) {
                return refused();
            }
            [[fallthrough]];
        case Operation::cas_or_create:
            if (found != nullptr && *found != *mutation.expected) {
                return refused();
            }
            values_.set(mutation.key, mutation.value);
            return {};
        case Operation::erase:
            values_.erase(mutation.key);
            return {};
        case Operation::append:
            if (found == nullptr) {
                values_.set(mutation.key, mutation.value);
                return {};
            }
            if (mutation.value.size() > max_value_bytes - found->size()) {
                return refused();
            }
            values_.set(mutation.key, *found + mutation.value);
            return {};
        case Operation::add: {
            const auto sum =
                sum_of(found != nullptr ? std::string_view(*found) : "0", mutation.value);
            if (!sum) {
                return refused();
            }
            values_.set(mutation.key, std::to_string(*sum));
            return {};
        }
        case Operation::transaction:
            return transact(mutation.value);
        case Operation::take:
            return take(mutation.key);
        case Operation::next:
            return keep(mutation.key, next_number(found));
        case Operation::lock:
            return keep(mutation.key, server::lock(found, mutation.value));
        case Operation::unlock:
            return keep(
                mutation.key,
                unlock(found, mutation.value, bugs_.has(zoo::Bug::lock_obeys_former_holder)));
        case Operation::put:
        case Operation::get:
        case Operation::get_anywhere:
        case Operation::get_stale:
            break;
    }
    return {};
}

KeyValueStore::Outcome KeyValueStore::keep(const std::string& key, Change change) {
    if (change.value) {
        values_.set(key, std::move(*change.value));
    }
    return std::move(change.outcome);
}

KeyValueStore::Outcome KeyValueStore::take(const std::string& key) {
    Change change = take_first(values_.find(key));
    if (change.value && bugs_.has(zoo::Bug::queue_delivers_first)) {
        late_.queue = key;
        late_.taken = *change.outcome.value + ',';
        change.value.reset();
    }
    return keep(key, std::move(change));
}

KeyValueStore::Outcome KeyValueStore::transact(std::string_view bytes) {
    std::optional<std::vector<Step>> steps = decode_steps(bytes);
    ASSERT(steps.has_value());  // problem_of and decode_body accepted it.
    Writes written;
    const auto held = [&](const std::string& key) {
        const auto found = written.find(key);
        return found != written.end() ? std::optional(found->second) : get(key);
    };
    const bool holds = std::ranges::all_of(*steps, [&](const Step& step) {
        return step.kind != StepKind::expect || get(step.key) == step.value ||
               (!step.value && bugs_.has(zoo::Bug::txn_lost_compare));
    });
    std::size_t answered = 0;
    bool writes = holds;
    for (Step& step : *steps) {
        if (step.kind == StepKind::otherwise) {
            writes = !holds;
        } else if (step.kind == StepKind::read) {
            step.value = held(step.key);
        } else if (step.kind == StepKind::write && writes) {
            written[step.key] = *step.value;
        } else if (step.kind == StepKind::append && writes) {
            std::string value = held(step.key).value_or("") + *step.value;
            if (value.size() > max_value_bytes) {
                return {false, std::nullopt};
            }
            written[step.key] = std::move(value);
        }
        answered += step.value ? step.value->size() : 0;
        if (answered > max_value_bytes) {
            return {false, std::nullopt};
        }
    }
    if (bugs_.has(zoo::Bug::txn_first_write_only) && written.size() > 1) {
        written.erase(std::next(written.begin()), written.end());
    }
    if (bugs_.has(zoo::Bug::txn_in_parts) && written.size() > 1) {
        late_.writes = std::exchange(written, {});
        written.insert(late_.writes.extract(late_.writes.begin()));
    }
    set(std::move(written));
    return {holds, encode_steps(*steps)};
}

std::optional<KeyValueStore::Outcome> KeyValueStore::apply(std::string_view command) {
    const std::optional<Request> mutation = decode_body(command);
    return mutation ? std::optional(apply(*mutation)) : std::nullopt;
}

std::string KeyValueStore::snapshot() const {
    std::string out;
    encode(out);
    return out;
}

bool KeyValueStore::restore(std::string_view bytes) {
    ByteReader reader(bytes);
    decode(reader);
    return reader.complete();
}

void KeyValueStore::encode(std::string& out) const {
    if (!late_.writes.empty() || !late_.queue.empty()) {
        KeyValueStore whole = *this;
        whole.settle(std::exchange(whole.late_, {}));
        whole.encode(out);
        return;
    }
    put(out, std::uint64_t{values_.size()});
    values_.each([&out](const std::string& key, const std::string& value) {
        put_bytes(out, key);
        put_bytes(out, value);
    });
}

void KeyValueStore::decode(ByteReader& reader) {
    values_ = {};
    const auto count = reader.get<std::uint64_t>();
    std::string_view last;
    for (std::uint64_t i = 0; i < count && !reader.failed(); ++i) {
        const std::string_view key = reader.get_bytes();
        const std::string_view value = reader.get_bytes();
        if (value.size() > max_value_bytes || (i > 0 && key <= last)) {
            reader.fail();
        } else {
            values_.set(key, std::string(value));
        }
        last = key;
    }
}

}  // namespace squall::raft::server
