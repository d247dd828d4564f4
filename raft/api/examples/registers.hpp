// The state machine of the examples: registers that Squall's clients read, write and
// compare-and-set. Each face replicates it in its own way, so that each can be put under test.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "raft/api/maelstrom.hpp"
#include "raft/replica/reply.hpp"
#include "raft/replica/state_machine.hpp"

namespace squall::raft::api::examples {

class Registers final : public replica::StateMachine {
  public:
    /// The bytes of a write or cas. Questions are keys.
    [[nodiscard]] static std::string command_of(const MaelstromNode::Request& request) {
        return nlohmann::json{request.kind == MaelstromNode::Kind::cas,
                              request.key,
                              request.value,
                              request.expected,
                              request.create}
            .dump();
    }

    std::optional<replica::Outcome> apply(std::string_view command) override {
        const auto fields = nlohmann::json::parse(command, nullptr, false);
        if (!fields.is_array() || fields.size() != 5 || !fields[0].is_boolean() ||
            !fields[1].is_string() || !fields[2].is_string() || !fields[3].is_string() ||
            !fields[4].is_boolean()) {
            return std::nullopt;
        }
        const auto found = values_.find(fields[1].get<std::string>());
        const bool compares = fields[0].get<bool>();
        if (compares && found == values_.end() && !fields[4].get<bool>()) {
            return replica::Outcome{false, std::nullopt};
        }
        if (compares && found != values_.end() && found->second != fields[3].get<std::string>()) {
            return replica::Outcome{false, found->second};
        }
        values_[fields[1].get<std::string>()] = fields[2].get<std::string>();
        return replica::Outcome{};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view question) const override {
        const auto found = values_.find(std::string(question));
        return found == values_.end() ? std::nullopt : std::optional(found->second);
    }

    [[nodiscard]] std::string snapshot() const override { return nlohmann::json(values_).dump(); }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        const auto values = nlohmann::json::parse(bytes, nullptr, false);
        const auto is_text = [](const nlohmann::json& value) { return value.is_string(); };
        if (!values.is_object() || !std::all_of(values.begin(), values.end(), is_text)) {
            return false;
        }
        values.get_to(values_);
        return true;
    }

  private:
    std::map<std::string, std::string> values_;
};

[[nodiscard]] inline std::unique_ptr<replica::StateMachine> make_registers() {
    return std::make_unique<Registers>();
}

/// A client's request, for the APIs that deliver bytes instead of applying them.
struct Replicated {
    std::uint64_t incarnation = 0;  ///< Of the node that responds to the client.
    MaelstromNode::Request request;

    [[nodiscard]] std::string encode() const {
        return nlohmann::json{incarnation,
                              request.kind,
                              request.key,
                              request.value,
                              request.expected,
                              request.create,
                              request.client,
                              request.message_id}
            .dump();
    }

    /// Returns nothing for other bytes, which every node then skips.
    [[nodiscard]] static std::optional<Replicated> decode(std::string_view bytes) {
        try {
            const auto fields = nlohmann::json::parse(bytes);
            return Replicated{fields.at(0),
                              {fields.at(1),
                               fields.at(2),
                               fields.at(3),
                               fields.at(4),
                               fields.at(5),
                               fields.at(6),
                               fields.at(7)}};
        } catch (const nlohmann::json::exception&) {
            return std::nullopt;
        }
    }

    [[nodiscard]] replica::Reply apply_to(Registers& registers) const {
        replica::Reply reply;
        if (request.kind == MaelstromNode::Kind::read) {
            reply.value = registers.query(request.key);
        } else if (const auto outcome = registers.apply(Registers::command_of(request))) {
            reply.applied = outcome->applied;
            reply.value = outcome->value;
        }
        return reply;
    }
};

/// Answers the client by what became of its request.
inline void answer(MaelstromNode& node,
                   const MaelstromNode::Request& request,
                   const replica::Reply& reply) {
    using Error = MaelstromNode::Error;
    const bool reads = request.kind == MaelstromNode::Kind::read;
    if (reply.status == replica::ReplyStatus::unknown) {
        node.answer_error(request, Error::may_have_happened, reply.message);
    } else if (reply.status != replica::ReplyStatus::ok) {
        node.answer_error(request, Error::unavailable, reply.message);
    } else if (reads && reply.value) {
        node.answer_value(request, *reply.value);
    } else if (!reads && reply.applied) {
        node.answer_done(request);
    } else {
        node.answer_error(request, reply.value ? Error::other_value : Error::no_such_key);
    }
}

}  // namespace squall::raft::api::examples
