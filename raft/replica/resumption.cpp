#include "raft/replica/resumption.hpp"

#include <algorithm>
#include <stdexcept>
#include <string>
#include <utility>

#include "raft/assert.hpp"
#include "raft/bytes.hpp"
#include "raft/replica/streaming_state_machine.hpp"

namespace squall::raft::replica {

namespace {

// A receipt is `u64 hash`, `u8 flags` and, with the last flag, `bytes value`.
constexpr unsigned receipt_has_outcome = 1;
constexpr unsigned receipt_applied = 2;
constexpr unsigned receipt_has_value = 4;

[[noreturn]] void refuse_state(const std::string& problem, Index index) {
    throw std::runtime_error("the state machine's durable state " + problem + " entry " +
                             std::to_string(index) +
                             "; start it with its own log, or delete that state so that the node "
                             "rebuilds it");
}

void require_same_hash(std::uint64_t recorded, const AppliedState& state) {
    if (recorded != state.hash()) {
        refuse_state("differs from the log at", state.last().index);
    }
}

}  // namespace

class Resumption::Proxy final : public StreamingStateMachine {
  public:
    explicit Proxy(std::shared_ptr<Resumption> owner) : owner_(std::move(owner)) {}

    [[nodiscard]] Resumption* owner() const { return owner_.get(); }

    std::optional<Outcome> apply(std::string_view command) override {
        return apply_logged({{}, command});
    }

    std::optional<Outcome> apply_logged(const Command& command) override {
        if (!owner_->replaying_) {
            owner_->outcome_ = inner().apply_logged(command);
        }
        return owner_->outcome_;
    }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        return !owner_->loading_ || inner().restore(bytes);
    }

    [[nodiscard]] bool load(std::istream& in) override {
        return !owner_->loading_ || load_state(inner(), in);
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view question) const override {
        return inner().query(question);
    }

    [[nodiscard]] std::string snapshot() const override { return inner().snapshot(); }

    void save(std::ostream& out) const override { save_state(inner(), out); }

    [[nodiscard]] bool streams() const override { return is_streaming(inner()); }

    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override { return inner().copy(); }

    [[nodiscard]] std::unique_ptr<StateMachine> snapshot_verifier() const override {
        return snapshot_verifier_of(inner());
    }

  private:
    [[nodiscard]] StateMachine& inner() const { return *owner_->machine_; }

    std::shared_ptr<Resumption> owner_;
};

Resumption::Resumption(std::unique_ptr<StateMachine> machine, DurableState& durable)
    : machine_(std::move(machine)), durable_(durable), applied_(durable.applied()) {}

std::unique_ptr<StateMachine> Resumption::make_proxy() {
    return std::make_unique<Proxy>(shared_from_this());
}

Resumption* Resumption::of(const StateMachine& machine) {
    const auto* proxy = dynamic_cast<const Proxy*>(&machine);
    return proxy == nullptr ? nullptr : proxy->owner();
}

void Resumption::recover(AppliedState& state, const Recovered& recovered) {
    // Only durable entries are applied, so such a log has lost entries that it acknowledged.
    const Index logged = recovered.entries.empty() ? 0 : recovered.entries.back().index;
    if (ahead_of(std::max(logged, state.last().index))) {
        refuse_state("is ahead of the log, which lacks", applied_);
    }
    if (recovered.snapshot) {
        adopt(state, *recovered.snapshot);
    }
}

void Resumption::adopt(AppliedState& state, const Snapshot& snapshot) {
    ASSERT(state.last() == snapshot.last);
    if (applied_ >= snapshot.last.index) {
        require_same_hash(read_receipt(snapshot.last.index), state);
        return;
    }
    loading_ = true;
    const bool loaded = state.load(snapshot);
    loading_ = false;
    if (!loaded) {
        throw std::runtime_error("the state machine cannot restore the snapshot at index " +
                                 std::to_string(snapshot.last.index) +
                                 "; correct `restore` or `load` and restart");
    }
    outcome_.reset();
    commit(state);
}

Reply Resumption::apply(AppliedState& state, const Entry& entry) {
    ASSERT(entry.index <= applied_ + 1);
    replaying_ = entry.index <= applied_;
    outcome_.reset();
    const std::uint64_t recorded = replaying_ ? read_receipt(entry.index) : 0;
    Reply reply = state.apply(entry);
    if (replaying_) {
        require_same_hash(recorded, state);
    } else {
        commit(state);
    }
    return reply;
}

void Resumption::note(const std::vector<Persist>& writes) {
    for (const Persist& write : writes) {
        if (write.snapshot) {
            snapshot_write_ = write.id;
            snapshot_index_ = write.snapshot->last.index;
        }
    }
}

void Resumption::persisted(PersistId id) {
    if (snapshot_write_ != 0 && id >= snapshot_write_) {
        snapshot_write_ = 0;
        durable_.discard_receipts(snapshot_index_);
    }
}

std::uint64_t Resumption::read_receipt(Index index) {
    const std::string receipt = durable_.receipt(index).value_or("");
    ByteReader reader(receipt);
    const auto hash = reader.get<std::uint64_t>();
    const unsigned flags = reader.get<std::uint8_t>();
    if ((flags & receipt_has_outcome) != 0) {
        outcome_ = Outcome{(flags & receipt_applied) != 0, std::nullopt};
        if ((flags & receipt_has_value) != 0) {
            outcome_->value = reader.get_bytes();
        }
    }
    if (!reader.complete()) {
        refuse_state("has no valid receipt for", index);
    }
    return hash;
}

void Resumption::commit(const AppliedState& state) {
    ASSERT(state.last().index > applied_);
    const bool has_value = outcome_ && outcome_->value;
    std::string receipt;
    put(receipt, state.hash());
    put(receipt,
        static_cast<std::uint8_t>((outcome_ ? receipt_has_outcome : 0) |
                                  (outcome_ && outcome_->applied ? receipt_applied : 0) |
                                  (has_value ? receipt_has_value : 0)));
    if (has_value) {
        put_bytes(receipt, *outcome_->value);
    }
    durable_.commit(state.last().index, receipt);
    applied_ = state.last().index;
}

}  // namespace squall::raft::replica
