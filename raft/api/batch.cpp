#include "raft/api/batch.hpp"

#include <stdexcept>
#include <utility>

#include "raft/assert.hpp"
#include "raft/bytes.hpp"
#include "raft/replica/applied_state.hpp"

namespace squall::raft::api {

namespace {

// The byte before each outcome; the value follows behind the last two.
constexpr std::uint8_t unreadable = 0;
constexpr std::uint8_t applied = 1;
constexpr std::uint8_t refused = 2;
constexpr std::uint8_t applied_with_value = 3;
constexpr std::uint8_t refused_with_value = 4;

[[nodiscard]] std::uint8_t mark_of(const std::optional<replica::Outcome>& outcome) {
    if (!outcome) {
        return unreadable;
    }
    if (outcome->value) {
        return outcome->applied ? applied_with_value : refused_with_value;
    }
    return outcome->applied ? applied : refused;
}

[[nodiscard]] bool is_batch(std::string_view bytes) {
    ByteReader reader(bytes);
    while (!reader.failed() && !reader.rest().empty()) {
        static_cast<void>(reader.get_bytes());
    }
    return !reader.failed() && !bytes.empty();
}

[[nodiscard]] bool is_checked(const replica::CommandId& id) {
    const std::uint64_t number = id.session == 0 ? id.sequence : id.session;
    return marked_as_checked(number) == number;
}

void read_outcome(ByteReader& outcomes, replica::Reply& reply) {
    const auto mark = outcomes.get<std::uint8_t>();
    reply.applied = mark == applied || mark == applied_with_value;
    if (mark == unreadable) {
        reply.status = replica::ReplyStatus::malformed;
        reply.message = "unreadable command";
    } else if (mark == applied_with_value || mark == refused_with_value) {
        reply.value = outcomes.get_bytes();
    }
}

}  // namespace

std::string encode_batch(std::span<const std::string> commands) {
    std::string out;
    for (const std::string& command : commands) {
        put_bytes(out, command);
    }
    return out;
}

std::vector<replica::Reply> replies_of(const replica::Reply& batch, std::size_t count) {
    replica::Reply common = batch;
    common.value.reset();
    std::vector<replica::Reply> replies(count, common);
    if (batch.status != replica::ReplyStatus::ok) {
        return replies;
    }
    // The bytes are this node's own work, so they are right.
    ASSERT(batch.value.has_value());
    ByteReader outcomes(*batch.value);
    for (replica::Reply& reply : replies) {
        read_outcome(outcomes, reply);
    }
    ASSERT(outcomes.complete());
    return replies;
}

void unpack_single(replica::Reply& reply) {
    const std::optional<std::string> outcome = std::exchange(reply.value, std::nullopt);
    if (reply.status == replica::ReplyStatus::ok && outcome) {
        ByteReader reader(*outcome);
        read_outcome(reader, reply);
    }
}

std::optional<replica::Outcome> BatchMachine::apply_logged(const replica::Command& batch) {
    if (!is_batch(batch.body)) {
        return std::nullopt;
    }
    std::string outcomes;
    for (ByteReader commands(batch.body); !commands.rest().empty();) {
        const std::optional<replica::Outcome> outcome = inner_->apply(commands.get_bytes());
        const bool skipped = !outcome && checker_ != nullptr;
        if (skipped && is_checked(batch.id)) {
            throw std::runtime_error(
                "a committed command cannot be decoded; restart this node with a version whose "
                "command type decodes all earlier commands");
        }
        if (on_command_) {
            on_command_(skipped);
        }
        put(outcomes, mark_of(outcome));
        if (outcome && outcome->value) {
            put_bytes(outcomes, *outcome->value);
        }
    }
    return replica::Outcome{true, std::move(outcomes)};
}

std::optional<std::string> BatchMachine::query(std::string_view question) const {
    try {
        return inner_->query(question);
    } catch (const std::exception& error) {
        throw replica::QueryFailure(std::string("the query failed: ") + error.what());
    } catch (...) {
        throw replica::QueryFailure("the query failed");
    }
}

std::unique_ptr<replica::StateMachine> BatchMachine::copy() const {
    std::unique_ptr<replica::StateMachine> inner = inner_->copy();
    return inner == nullptr ? nullptr : std::make_unique<BatchMachine>(std::move(inner));
}

std::unique_ptr<replica::StateMachine> BatchMachine::snapshot_verifier() const {
    std::unique_ptr<replica::StateMachine> inner = replica::snapshot_verifier_of(*inner_);
    return inner == nullptr ? nullptr : std::make_unique<BatchMachine>(std::move(inner));
}

}  // namespace squall::raft::api
