// Typed commands, queries and responses over `Node`, `Mailbox` and `Raft`, which carry bytes. A
// codec converts between the two. The default needs the headers of nlohmann/json.
//
//     Node node({config, log, transport, make_typed<Accounts>});
//     const TypedClient<Accounts> client(node);
//     client.submit({"ann", 5}).get().value;                // std::optional<Accounts::Response>
//
// A request that cannot be decoded is refused before it is logged. Commands and snapshots are
// stored in encoded form, so a new version of a type must decode the old bytes, or its node stops.
#pragma once

#include <concepts>
#include <cstddef>
#include <exception>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "raft/api/done.hpp"
#include "raft/api/json_snapshot.hpp"
#include "raft/api/mailbox.hpp"
#include "raft/api/node.hpp"
#include "raft/api/raft.hpp"
#include "raft/replica/streaming_state_machine.hpp"

namespace squall::raft::api {

/// Encodes every type that nlohmann/json converts. Your own codec needs the same two functions:
/// both are deterministic and thread-safe, and report an error by throwing a std::exception.
class JsonCodec {
  public:
    /// Of arrays and objects. Conversions recurse, so deeper input could overflow the stack.
    static constexpr std::size_t max_depth = 256;

    /// Throws for a string that is not UTF-8, and for nesting beyond `max_depth`.
    template <class T>
    [[nodiscard]] static std::string encode(const T& value) {
        std::string text = nlohmann::json(value).dump();
        check_depth(text);
        return text;
    }

    /// Throws if the bytes are not the JSON of a `T`.
    template <class T>
    [[nodiscard]] static T decode(std::string_view bytes) {
        check_depth(bytes);
        return nlohmann::json::parse(bytes).get<T>();
    }

  private:
    static void check_depth(std::string_view text) {
        std::size_t depth = 0;
        bool quoted = false;
        for (std::size_t i = 0; i < text.size(); ++i) {
            const char letter = text[i];
            if (letter == '"') {
                quoted = !quoted;
            } else if (quoted) {
                i += letter == '\\' ? 1U : 0U;
            } else if (letter == '[' || letter == '{') {
                if (++depth > max_depth) {
                    throw std::invalid_argument("the JSON is nested too deeply; flatten the type");
                }
            } else if ((letter == ']' || letter == '}') && depth > 0) {
                --depth;
            }
        }
    }
};

/// The replicated state: a deterministic value type, whose copies share nothing mutable. The codec
/// encodes the object itself as the snapshot, so it must not contain unordered containers.
template <class State>
concept TypedState = std::semiregular<State> && requires(State& state,
                                                         const typename State::Command& command,
                                                         const typename State::Query& query) {
    { state.apply(command) } -> std::convertible_to<typename State::Response>;
    { std::as_const(state).query(query) } -> std::convertible_to<typename State::QueryResponse>;
};

namespace typed_detail {

/// Returns nothing if the conversion throws. A lack of memory differs between nodes, so it must
/// stop this one instead of making it skip a command that the others apply.
template <class Convert>
[[nodiscard]] auto attempt(const Convert& convert) -> std::optional<decltype(convert())> {
    try {
        return std::optional<decltype(convert())>(std::in_place, convert());
    } catch (const std::bad_alloc&) {
        throw;
    } catch (const std::exception&) {
        return std::nullopt;
    }
}

template <class Codec, class T>
[[nodiscard]] std::optional<T> try_decode(std::string_view bytes) {
    return attempt([&]() -> T { return Codec::template decode<T>(bytes); });
}

template <class Codec, class T>
[[nodiscard]] std::optional<std::string> try_encode(const T& value) {
    return attempt([&] { return Codec::encode(value); });
}

template <class Codec, class State>
[[nodiscard]] std::optional<replica::Outcome> apply_encoded(State& state, std::string_view bytes) {
    const auto command = try_decode<Codec, typename State::Command>(bytes);
    if (!command) {
        return std::nullopt;
    }
    return replica::Outcome{
        true, typed_detail::try_encode<Codec, typename State::Response>(state.apply(*command))};
}

template <class Codec, class State>
[[nodiscard]] std::optional<std::string> query_encoded(const State& state, std::string_view bytes) {
    const auto query = try_decode<Codec, typename State::Query>(bytes);
    if (!query) {
        return std::nullopt;
    }
    return typed_detail::try_encode<Codec, typename State::QueryResponse>(state.query(*query));
}

}  // namespace typed_detail

/// Adapts a `State` to the byte interface. Exceptions from `State::apply`, `State::query` and the
/// encoding of a snapshot follow the rule for user code in raft/api/node.hpp.
template <TypedState State, class Codec = JsonCodec>
class TypedStateMachine final : public replica::StateMachine, public replica::CheckedCommands {
  public:
    explicit TypedStateMachine(State state = {}) : state_(std::move(state)) {}

    /// For `NodeParts::on_applied`; valid during that callback.
    [[nodiscard]] const State& state() const { return state_; }

    std::optional<replica::Outcome> apply(std::string_view command) override {
        return typed_detail::apply_encoded<Codec>(state_, command);
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view question) const override {
        return typed_detail::query_encoded<Codec>(state_, question);
    }

    [[nodiscard]] bool decodes(std::string_view command) const override {
        return typed_detail::try_decode<Codec, typename State::Command>(command).has_value();
    }

    /// Throws if the codec cannot decode the result, so that a node stops with its log intact.
    [[nodiscard]] std::string snapshot() const override {
        std::string bytes = encode_state();
        try {
            static_cast<void>(decode_state(bytes));
        } catch (const std::bad_alloc&) {
            throw;
        } catch (const std::exception& error) {
            throw std::runtime_error(std::string("the new snapshot cannot be read back (") +
                                     error.what() +
                                     "); correct the encoding of the state and restart");
        }
        return bytes;
    }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        auto decoded = typed_detail::attempt([&] { return decode_state(bytes); });
        if (decoded) {
            state_ = std::move(*decoded);
        }
        return decoded.has_value();
    }

    [[nodiscard]] std::unique_ptr<replica::StateMachine> copy() const override {
        return std::make_unique<TypedStateMachine>(state_);
    }

  private:
    [[nodiscard]] std::string encode_state() const {
        if constexpr (std::same_as<Codec, JsonCodec>) {
            // Text is preferred wherever it restores the state, because every release reads it.
            const nlohmann::json tree(state_);
            auto text = typed_detail::attempt([&] { return tree.dump(); });
            if (text && !json_snapshot::is_lossy_as_text(tree)) {
                return *std::move(text);
            }
            const auto restored = typed_detail::try_decode<Codec, State>(text.value_or(""));
            if (text && restored && json_snapshot::same_values(tree, nlohmann::json(*restored))) {
                return *std::move(text);
            }
            return json_snapshot::to_binary(tree);
        } else {
            return Codec::encode(state_);
        }
    }

    [[nodiscard]] static State decode_state(std::string_view bytes) {
        if constexpr (std::same_as<Codec, JsonCodec>) {
            if (bytes.starts_with(json_snapshot::binary_prefix)) {
                return json_snapshot::from_binary(bytes, Codec::max_depth).template get<State>();
            }
        }
        return Codec::template decode<State>(bytes);
    }

    State state_;
};

/// A `replica::MakeStateMachine` that starts from a default-constructed `State`.
template <TypedState State, class Codec = JsonCodec>
[[nodiscard]] std::unique_ptr<replica::StateMachine> make_typed() {
    return std::make_unique<TypedStateMachine<State, Codec>>();
}

/// A state that writes its own snapshots, under the contract of replica::StreamingStateMachine.
template <class State>
concept StreamingTypedState =
    TypedState<State> && requires(State& state, std::ostream& out, std::istream& in) {
        std::as_const(state).save(out);
        { state.load(in) } -> std::convertible_to<bool>;
    };

/// As TypedStateMachine, but the codec never sees the state. A node loads each new snapshot into a
/// fresh `State` before it compacts its log, in parallel with `apply` on the live one. Copies of a
/// large state should share immutable parts.
template <StreamingTypedState State, class Codec = JsonCodec>
class StreamingTypedStateMachine final : public replica::StreamingStateMachine,
                                         public replica::CheckedCommands {
  public:
    explicit StreamingTypedStateMachine(State state = {}) : state_(std::move(state)) {}

    /// For `NodeParts::on_applied`; valid during that callback.
    [[nodiscard]] const State& state() const { return state_; }

    std::optional<replica::Outcome> apply(std::string_view command) override {
        return typed_detail::apply_encoded<Codec>(state_, command);
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view question) const override {
        return typed_detail::query_encoded<Codec>(state_, question);
    }

    [[nodiscard]] bool decodes(std::string_view command) const override {
        return typed_detail::try_decode<Codec, typename State::Command>(command).has_value();
    }

    void save(std::ostream& out) const override { state_.save(out); }

    [[nodiscard]] bool load(std::istream& in) override {
        state_ = State{};
        return state_.load(in);
    }

    [[nodiscard]] std::unique_ptr<replica::StateMachine> copy() const override {
        return std::make_unique<StreamingTypedStateMachine>(state_);
    }

    [[nodiscard]] std::unique_ptr<replica::StateMachine> snapshot_verifier() const override {
        return std::make_unique<StreamingTypedStateMachine>();
    }

  private:
    State state_;
};

/// As `make_typed`. After a switch from that, `State::load` also receives the codec's snapshots.
template <StreamingTypedState State, class Codec = JsonCodec>
[[nodiscard]] std::unique_ptr<replica::StateMachine> make_streaming_typed() {
    return std::make_unique<StreamingTypedStateMachine<State, Codec>>();
}

/// `replica::Reply` with a decoded value, which is present exactly if `status` is `ok`.
template <class T>
struct TypedReply {
    replica::ReplyStatus status = replica::ReplyStatus::ok;
    NodeId leader = no_node;
    std::optional<T> value{};
    LogId position{};
    std::string message{};
};

/// Sends typed requests through an API whose state machine is `make_typed<State, Codec>`, with the
/// guarantees and errors of that API. It is cheap to copy and may be used on any thread; callbacks
/// run where `Done` does, even after the client is destroyed.
///
/// A request that the node cannot decode is `malformed`. So is a query whose response cannot be
/// encoded or decoded; such a command has been applied and is `unknown`. If the request itself
/// cannot be encoded, or the callback is empty, the call throws std::invalid_argument.
template <TypedState State, class Codec = JsonCodec>
class TypedClient {
  public:
    using Command = typename State::Command;
    using Query = typename State::Query;
    using CommandReply = TypedReply<typename State::Response>;
    using QueryReply = TypedReply<typename State::QueryResponse>;

    /// Uses `submit` and `query`. `node` outlives all calls.
    explicit TypedClient(Node& node)
        : submit_([&node](std::string bytes, Done done) {
              node.submit(std::move(bytes), std::move(done));
          }),
          query_([&node](std::string bytes, Done done) {
              node.query(std::move(bytes), std::move(done));
          }) {}

    /// Uses `send` and `query` of a copy of `mailbox`.
    explicit TypedClient(const Mailbox& mailbox)
        : submit_([mailbox](std::string bytes, Done done) {
              mailbox.send(std::move(bytes), std::move(done));
          }),
          query_([mailbox](std::string bytes, Done done) {
              mailbox.query(std::move(bytes), std::move(done));
          }) {}

    /// Uses `client_write` and `client_read`, which only the leader serves. `raft` outlives all
    /// calls.
    explicit TypedClient(Raft& raft)
        : submit_([&raft](std::string bytes, Done done) {
              raft.client_write(std::move(bytes), std::move(done));
          }),
          query_([&raft](std::string bytes, Done done) {
              raft.client_read(std::move(bytes), std::move(done));
          }) {}

    void submit(const Command& command, std::function<void(CommandReply)> done) const {
        call(submit_, command, std::move(done), replica::ReplyStatus::unknown);
    }

    [[nodiscard]] std::future<CommandReply> submit(const Command& command) const {
        const auto promise = std::make_shared<std::promise<CommandReply>>();
        auto future = promise->get_future();
        submit(command, [promise](CommandReply reply) { promise->set_value(std::move(reply)); });
        return future;
    }

    void query(const Query& request, std::function<void(QueryReply)> done) const {
        call(query_, request, std::move(done), replica::ReplyStatus::malformed);
    }

    [[nodiscard]] std::future<QueryReply> query(const Query& request) const {
        const auto promise = std::make_shared<std::promise<QueryReply>>();
        auto future = promise->get_future();
        query(request, [promise](QueryReply reply) { promise->set_value(std::move(reply)); });
        return future;
    }

  private:
    using Send = std::function<void(std::string, Done)>;

    /// `unreadable` is the status of a served request without a usable response.
    template <class Request, class T>
    static void call(const Send& send,
                     const Request& request,
                     std::function<void(TypedReply<T>)> done,
                     replica::ReplyStatus unreadable) {
        if (!done) {
            throw std::invalid_argument("the callback is empty; pass one, or use the future");
        }
        std::string bytes;
        try {
            bytes = Codec::encode(request);
        } catch (const std::exception& error) {
            throw std::invalid_argument(std::string("cannot encode the request: ") + error.what());
        }
        send(std::move(bytes), [done = std::move(done), unreadable](const replica::Reply& reply) {
            done(decoded<T>(reply, unreadable));
        });
    }

    template <class T>
    [[nodiscard]] static TypedReply<T> decoded(const replica::Reply& reply,
                                               replica::ReplyStatus unreadable) {
        TypedReply<T> typed{reply.status, reply.leader, {}, reply.position, reply.message};
        if (reply.status != replica::ReplyStatus::ok) {
            return typed;
        }
        if (!reply.value) {
            typed.status = unreadable;
            typed.message = "the node could not decode the query or encode the response";
            return typed;
        }
        try {
            typed.value.emplace(Codec::template decode<T>(*reply.value));
        } catch (const std::exception& error) {
            typed.status = unreadable;
            typed.message = std::string("cannot decode the response: ") + error.what();
        }
        return typed;
    }

    Send submit_;
    Send query_;
};

}  // namespace squall::raft::api
