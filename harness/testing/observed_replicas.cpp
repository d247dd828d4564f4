#include "harness/testing/observed_replicas.hpp"

#include <stdexcept>
#include <utility>

#include "harness/run/attempts.hpp"
#include "raft/bytes.hpp"
#include "raft/server/command.hpp"

namespace squall::testing {

using raft::replica::Outcome;
using raft::replica::StateMachine;

/// Wraps one instance. After that has failed, the wrapper goes on without it, so that the run ends
/// normally and the failure is reported once.
class ObservedReplicas::Replica final : public StateMachine {
  public:
    Replica(ObservedReplicas& owner, history::NodeId node) : owner_(owner), node_(node) {}

    void start() {
        attempt([this] { machine_ = owner_.make_(); });
    }

    std::optional<Outcome> apply(std::string_view command) override {
        const auto found = owner_.calls_.find(raft::server::decode_body(command).value().key);
        if (found == owner_.calls_.end()) {
            // The simulator writes this after the final reads, so it shows the final state.
            use([this] { observe(Observation::Kind::snapshot, text_of(machine_->snapshot())); });
            return Outcome{};
        }
        // Replicas that apply different commands violate the invariants of the traces.
        if (++commands_ > owner_.log_.size()) {
            owner_.log_.push_back(&found->second);
        }
        // A rejection becomes a response, too, so that the session suppresses its retries.
        Outcome outcome;
        use([&] {
            outcome.value = found->second.on(*machine_);
            observe(Observation::Kind::response, *outcome.value);
        });
        return outcome;
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view key) const override {
        std::optional<std::string> answer;
        if (const auto found = owner_.calls_.find(key); found != owner_.calls_.end()) {
            owner_.queried_after_[found->second.op] = commands_;
            use([&] { answer = found->second.on(*machine_); });
        }
        return answer;
    }

    [[nodiscard]] std::string snapshot() const override {
        std::string bytes;
        raft::put(bytes, commands_);
        use([&] {
            machine_->write_part(bytes);
            observe(Observation::Kind::snapshot, text_of(machine_->snapshot()));
        });
        return bytes;
    }

    bool restore(std::string_view bytes) override {
        raft::ByteReader reader(bytes);
        commands_ = reader.get<std::uint64_t>();
        use([&] {
            machine_->read_part(reader);
            if (!reader.complete()) {
                throw std::runtime_error("restore() refused a snapshot");
            }
        });
        return true;
    }

    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override {
        auto copied = std::make_unique<Replica>(owner_, node_);
        copied->commands_ = commands_;
        use([&] { copied->machine_ = machine_->copy(); });
        return copied->machine_ == nullptr ? nullptr : std::move(copied);
    }

  private:
    template <typename Work>
    void attempt(const Work& work) const {
        try {
            work();
        } catch (...) {
            observe(Observation::Kind::failure, exception_text());
            machine_.reset();
        }
    }

    template <typename Work>
    void use(const Work& work) const {
        if (machine_ != nullptr) {
            attempt(work);
        }
    }

    void observe(Observation::Kind kind, std::string text) const {
        owner_.observations_.push_back({kind, node_, commands_, std::move(text)});
    }

    ObservedReplicas& owner_;
    history::NodeId node_;
    mutable std::unique_ptr<StateMachine> machine_;
    std::uint64_t commands_ = 0;
};

std::unique_ptr<StateMachine> ObservedReplicas::make_state_machine(history::NodeId node) {
    auto replica = std::make_unique<Replica>(*this, node);
    replica->start();
    return replica;
}

harness::Invocation ObservedReplicas::carrier(const harness::Invocation& invocation) {
    const workloads::Request& request = invocation.request;
    harness::Invocation carrier = invocation;
    carrier.request.key = std::to_string(invocation.op);
    if (request.function == "apply") {
        const std::string text = harness::to_wire(request.value);
        calls_[carrier.request.key] = {
            invocation.op, true, "apply(\"" + text + "\")", inputs_.commands.at(text)};
        carrier.request.function = "write";
    } else if (request.key != command_key) {
        calls_[carrier.request.key] = {
            invocation.op, false, "query(" + request.key + ")", inputs_.queries.at(request.key)};
    }
    return carrier;
}

std::vector<Call> ObservedReplicas::order() const {
    std::vector<std::vector<harness::OpId>> queries(log_.size() + 1);
    for (const auto& [op, commands] : queried_after_) {
        queries.at(commands).push_back(op);
    }
    std::vector<Call> order;
    for (std::size_t commands = 0; commands < queries.size(); ++commands) {
        if (commands > 0) {
            order.push_back(*log_[commands - 1]);
        }
        for (const harness::OpId op : queries[commands]) {
            order.push_back(calls_.at(std::to_string(op)));
        }
    }
    return order;
}

}  // namespace squall::testing
