// Replicas on machines that a test can stop, copy and disconnect, in virtual time. Several machines
// may run one node id; each then receives all messages for that id.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "raft/replica/command.hpp"
#include "raft/replica/replica.hpp"
#include "tests/raft/core/disk_model.hpp"

namespace squall::raft::replica::machines {

using std::chrono::milliseconds;
using std::chrono::seconds;

/// Counts its commands. A faulty one returns another result for the command "odd".
class Tally final : public StateMachine {
  public:
    explicit Tally(bool faulty) : faulty_(faulty) {}

    std::optional<Outcome> apply(std::string_view command) override {
        count_ += faulty_ && command == "odd" ? 2 : 1;
        return Outcome{true, snapshot()};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view /*question*/) const override {
        return snapshot();
    }

    [[nodiscard]] std::string snapshot() const override { return std::to_string(count_); }

    bool restore(std::string_view bytes) override {
        count_ = std::stoi(std::string(bytes));
        return true;
    }

  private:
    bool faulty_;
    int count_ = 0;
};

struct Directory {
    test::DiskModel log;
    std::vector<DiskId> disks;
};

struct Machine {
    ReplicaConfig config;
    Directory directory;
    bool faulty = false;
    bool diverged = false;
    std::optional<Replica> replica{};
};

class Cluster {
  public:
    /// Machines 1 to `size` found a cluster, and have not started yet.
    explicit Cluster(NodeId size, const ReplicaConfig& config = {}) {
        for (NodeId id = 1; id <= size; ++id) {
            ReplicaConfig own = config;
            own.core.id = id;
            own.core.raises_level = own.core.whole_envelopes = true;
            for (NodeId voter = 1; voter <= size; ++voter) {
                own.core.voters.push_back(voter);
            }
            add(id, own);
        }
    }

    /// Gives the machine an empty disk.
    void add(NodeId place, const ReplicaConfig& config) {
        machines_.insert_or_assign(place, Machine{config, {test::DiskModel(), {++drawn_}}});
    }

    /// Copies the directory and the flags.
    void copy(NodeId from, NodeId to) {
        machines_.insert_or_assign(to, Machine{at(from).config, at(from).directory});
    }

    [[nodiscard]] Machine& at(NodeId place) { return machines_.at(place); }

    [[nodiscard]] Replica& operator[](NodeId place) { return at(place).replica.value(); }

    void start(NodeId place) {
        Machine& machine = at(place);
        ReplicaConfig config = machine.config;
        config.core.disks = machine.directory.disks;
        config.core.disk = config.core.disks.back();
        config.core.seed = config.core.new_disk_seed = ++drawn_;
        const auto make = [faulty = machine.faulty] { return std::make_unique<Tally>(faulty); };
        machine.replica.emplace(config, make, machine.directory.log.recovered(), now_);
    }

    void stop(NodeId place) { at(place).replica.reset(); }

    /// Starts all machines, and waits until machine 1 leads at the highest cluster version.
    void found() {
        for (const auto& [place, machine] : machines_) {
            start(place);
        }
        run(seconds(3));
        lead(1);
    }

    void lead(NodeId place) {
        const NodeId id = at(place).config.core.id;
        EXPECT_EQ(change(leader(), {{id, MemberChange::To::leader}}), ReplyStatus::ok);
        EXPECT_TRUE(run_until([&] { return leader() == place; }));
        run(milliseconds(200));
    }

    /// Returns the machine that leads the latest term, or 0.
    [[nodiscard]] NodeId leader() const {
        std::pair<Term, NodeId> latest;
        for (const auto& [place, machine] : machines_) {
            if (machine.replica && machine.replica->standing().role == Role::leader) {
                latest = std::max(latest, {machine.replica->standing().term, place});
            }
        }
        return latest.second;
    }

    Reply write(NodeId place, const std::string& command = "", CommandId id = {}) {
        return ask(place, ClientInput{++drawn_, Proposal{encode_command(id, command)}});
    }

    Reply read(NodeId place, Freshness freshness = Freshness::current) {
        return ask(place, ClientInput{++drawn_, Question{"", freshness}});
    }

    ReplyStatus change(NodeId place, std::vector<MemberChange> changes, Settings settings = {}) {
        return ask(place, MembersInput{++drawn_, std::move(changes), std::move(settings)}).status;
    }

    void run(Duration length) {
        static_cast<void>(run_until([] { return false; }, length));
    }

    [[nodiscard]] bool run_until(const std::function<bool()>& done, Duration limit = seconds(5)) {
        for (const Time end = now_ + limit; now_ < end && !done(); now_ += milliseconds(1)) {
            while (!under_way_.empty() && under_way_.front().at <= now_) {
                const Packet packet = std::move(under_way_.front());
                under_way_.pop_front();
                deliver(packet);
            }
            for (auto& [place, machine] : machines_) {
                if (machine.replica && machine.replica->next_deadline() <= now_) {
                    step(place, TickInput{});
                }
            }
        }
        return done();
    }

    Duration delay = milliseconds(1);
    /// Returns whether a message from one machine to another is lost.
    std::function<bool(NodeId, NodeId, const Message&)> drops = [](NodeId, NodeId, const Message&) {
        return false;
    };

  private:
    struct Packet {
        Time at;
        NodeId place;
        Envelope envelope;
    };

    void deliver(const Packet& packet) {
        const Envelope& sent = packet.envelope;
        for (auto& [place, machine] : machines_) {
            if (machine.replica && machine.config.core.id == sent.to &&
                !drops(packet.place, place, sent.message)) {
                step(place, PeerInput{decode(encode(sent), sent.from, sent.to).value()});
            }
        }
    }

    void step(NodeId place, Input first) {
        Machine& machine = at(place);
        try {
            for (std::vector<Input> inputs{std::move(first)}; !inputs.empty();) {
                Output output = machine.replica.value().step(now_, std::exchange(inputs, {}));
                for (const Persist& persist : output.persist) {
                    machine.directory.log.write(persist);
                    std::vector<DiskId>& disks = machine.directory.disks;
                    disks = persist.disks.empty() ? disks : persist.disks;
                    inputs.emplace_back(PersistedInput{persist.id});
                }
                for (Envelope& envelope : output.messages) {
                    under_way_.push_back({now_ + delay, place, std::move(envelope)});
                }
                for (ClientReply& reply : output.replies) {
                    replies_[reply.token] = std::move(reply.reply);
                }
            }
        } catch (const Diverged&) {
            machine.diverged = true;
            machine.replica.reset();
        }
    }

    /// The request's token is `drawn_`.
    Reply ask(NodeId place, Input request) {
        const RequestToken token = drawn_;
        step(place, std::move(request));
        Reply silence;
        silence.status = ReplyStatus::unknown;
        return run_until([&] { return replies_.contains(token); }) ? replies_[token] : silence;
    }

    Time now_{};
    std::uint64_t drawn_ = 100;
    std::map<NodeId, Machine> machines_;
    std::deque<Packet> under_way_;
    std::map<RequestToken, Reply> replies_;
};

}  // namespace squall::raft::replica::machines
