#include "tests/raft/api/life_cycle.hpp"

#include <algorithm>
#include <iterator>
#include <mutex>
#include <ostream>
#include <set>
#include <sstream>
#include <vector>

#include <rapidcheck.h>
#include <rapidcheck/state.h>

#include "tests/raft/api/member_setup.hpp"
#include "tests/test_settings.hpp"

namespace squall::raft::api::member_test {
namespace {

using replica::Reply;

struct Model {
    std::set<NodeId> members;
    std::set<NodeId> running;

    [[nodiscard]] std::vector<NodeId> serving() const {
        std::vector<NodeId> both;
        std::ranges::set_intersection(members, running, std::back_inserter(both));
        return both;
    }

    [[nodiscard]] bool has_majority() const { return 2 * serving().size() > members.size(); }

    [[nodiscard]] bool serves(NodeId id) const {
        return has_majority() && members.contains(id) && running.contains(id);
    }
};

/// The outcomes of all commands. A command is its own number.
class Ledger {
  public:
    [[nodiscard]] std::size_t open() {
        const std::scoped_lock lock(mutex_);
        outcomes_.emplace_back();
        return outcomes_.size() - 1;
    }

    void complete(std::size_t number, replica::ReplyStatus status) {
        const std::scoped_lock lock(mutex_);
        outcomes_[number].push_back(status);
    }

    [[nodiscard]] std::vector<std::vector<replica::ReplyStatus>> outcomes() const {
        const std::scoped_lock lock(mutex_);
        return outcomes_;
    }

  private:
    mutable std::mutex mutex_;
    std::vector<std::vector<replica::ReplyStatus>> outcomes_;
};

struct World {
    std::unique_ptr<Subject> subject;
    std::shared_ptr<Ledger> ledger = std::make_shared<Ledger>();
    std::string last_read{};

    /// `then` runs in the callback.
    std::future<Reply> send(
        NodeId id, const std::function<void()>& then = [] {}) const {
        const std::size_t number = ledger->open();
        return future_of([&](const Done& done) {
            subject->send(id,
                          fmt::format("{} ", number),
                          [book = ledger, number, then, done](const Reply& reply) {
                              book->complete(number, reply.status);
                              try {
                                  then();
                              } catch (...) {
                                  done(reply);
                                  throw;
                              }
                              done(reply);
                          });
        });
    }

    void read(NodeId id) {
        const auto outcomes = ledger->outcomes();
        const Reply reply = awaited(subject->query(id));
        RC_ASSERT(reply.status == replica::ReplyStatus::ok);
        const std::string text = reply.value.value_or("");
        RC_ASSERT(text.starts_with(last_read));
        last_read = text;
        std::istringstream words(text);
        const std::multiset<std::size_t> applied{std::istream_iterator<std::size_t>(words), {}};
        for (std::size_t number = 0; number < outcomes.size(); ++number) {
            const auto status =
                outcomes[number].empty() ? replica::ReplyStatus::unknown : outcomes[number][0];
            if (status == replica::ReplyStatus::unknown) {
                RC_ASSERT(applied.count(number) <= 1U);
            } else {
                RC_ASSERT(applied.count(number) == (status == replica::ReplyStatus::ok ? 1U : 0U));
            }
        }
    }

    /// Afterwards the running members have stored the membership, as the model assumes.
    void settle(const Model& model) const {
        for (const NodeId id : model.serving()) {
            RC_ASSERT(awaited(send(id)).status == replica::ReplyStatus::ok);
        }
    }
};

template <typename Number>
Number below(Number limit) {
    return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange<Number>(0, limit));
}

struct Step : rc::state::Command<Model, World> {
    NodeId id = 1 + below(life_cycle_nodes);
};

/// Founds, joins or restarts, as the state of the node requires.
struct Start : Step {
    void checkPreconditions(const Model& model) const override {
        RC_PRE(model.members.empty() || model.members.contains(id) || model.has_majority());
    }

    void apply(Model& model) const override {
        model.members.insert(id);
        model.running.insert(id);
    }

    void run(const Model& model, World& world) const override {
        if (model.members.contains(id)) {
            world.subject->restart(id);
            return;
        }
        if (model.members.empty()) {
            world.subject->found(id);
        } else {
            world.subject->join(id, model.serving().back());
        }
        world.settle(nextState(model));
    }

    void show(std::ostream& out) const override { out << "start " << id; }
};

struct FailToStart : Step {
    unsigned way = below(3U);

    void run(const Model& model, World& world) const override {
        world.subject->fail_to_start(id, model.running.contains(id), way);
    }

    void show(std::ostream& out) const override {
        out << "fail to start " << id << ", way " << way;
    }
};

struct Remove : Step {
    NodeId through = 1 + below(life_cycle_nodes);

    void checkPreconditions(const Model& model) const override {
        RC_PRE(model.members.contains(id) && model.serves(through));
        RC_PRE(nextState(model).has_majority());
    }

    void apply(Model& model) const override { model.members.erase(id); }

    void run(const Model& model, World& world) const override {
        world.settle(model);  // A node that lags behind may never see its removal.
        world.subject->remove(id, model.running.contains(id), through);
        world.settle(nextState(model));
    }

    void show(std::ostream& out) const override {
        out << "remove " << id << " through " << through;
    }
};

// NOLINTBEGIN(misc-const-correctness): clang-tidy 16 misses the mutations in these commands.

/// Stops on two threads while two others send.
struct Stop : Step {
    bool destroys = below(2U) == 0;

    void apply(Model& model) const override { model.running.erase(id); }

    void run(const Model&, World& world) const override {
        const auto send = [&] {
            world.send(id);
            awaited(world.send(id));
        };
        const auto stop = [&] { world.subject->stop(id); };
        std::vector<std::future<void>> threads;
        for (int pair = 0; pair < 2; ++pair) {
            threads.push_back(std::async(std::launch::async, send));
            threads.push_back(std::async(std::launch::async, stop));
        }
        for (std::future<void>& thread : threads) {
            thread.get();
        }
        RC_ASSERT(awaited(world.send(id)).status == replica::ReplyStatus::overloaded);
        if (destroys) {
            world.subject->destroy(id);
        }
    }

    void show(std::ostream& out) const override { out << (destroys ? "destroy " : "stop ") << id; }
};

/// A callback stops the node, destroys it, or throws.
struct EndInCallback : Step {
    unsigned way = below(3U);

    void checkPreconditions(const Model& model) const override { RC_PRE(model.serves(id)); }

    void apply(Model& model) const override { model.running.erase(id); }

    void run(const Model&, World& world) const override {
        std::promise<void> sent;
        std::future<Reply> ended = world.send(id, [&, returned = sent.get_future().share()] {
            returned.wait_for(long_enough);  // No call may be in flight during a destruction.
            if (way == 0) {
                throw std::runtime_error("from a callback");
            }
            way == 1 ? world.subject->stop(id) : world.subject->destroy(id);
        });
        world.send(id);
        sent.set_value();
        RC_ASSERT(awaited(std::move(ended)).status == replica::ReplyStatus::ok);
        RC_ASSERT(eventually(
            [&] { return awaited(world.send(id)).status == replica::ReplyStatus::overloaded; }));
    }

    void show(std::ostream& out) const override { out << "end " << id << " in callback " << way; }
};

/// Sends on three threads. Without a majority the commands stay in flight.
struct Send : Step {
    void run(const Model& model, World& world) const override {
        std::vector<std::future<std::future<Reply>>> threads(3);
        for (auto& thread : threads) {
            thread = std::async(std::launch::async, [&] { return world.send(id); });
        }
        for (auto& thread : threads) {
            std::future<Reply> reply = thread.get();
            if (model.serves(id)) {
                RC_ASSERT(awaited(std::move(reply)).status == replica::ReplyStatus::ok);
            } else if (model.running.contains(id) && !model.members.contains(id)) {
                RC_ASSERT(awaited(std::move(reply)).status != replica::ReplyStatus::ok);
            }
        }
        if (model.serves(id)) {
            world.read(id);
        }
    }

    void show(std::ostream& out) const override { out << "send to " << id; }
};

// NOLINTEND(misc-const-correctness)

void run_sequence(const std::function<std::unique_ptr<Subject>()>& make) {
    Model model;
    // Starts are the most frequent, or the cluster would hardly ever have a majority.
    const auto any = rc::state::gen::execOneOfWithArgs<Start,
                                                       Start,
                                                       Start,
                                                       Start,
                                                       FailToStart,
                                                       Remove,
                                                       Remove,
                                                       Remove,
                                                       Stop,
                                                       EndInCallback,
                                                       Send,
                                                       Send>();
    const auto steps = *rc::gen::resize(40, rc::state::gen::commands(model, any));
    World world{make()};

    rc::state::runAll(steps, model, world);

    rc::state::applyAll(steps, model);
    for (const NodeId id : model.members) {
        world.subject->restart(id);
    }
    for (const NodeId id : model.members) {
        world.read(id);
    }
    world.subject = nullptr;
    RC_ASSERT(eventually([&] {
        return std::ranges::all_of(world.ledger->outcomes(),
                                   [](const auto& outcome) { return outcome.size() == 1; });
    }));
}

}  // namespace

void check_life_cycle(const std::function<std::unique_ptr<Subject>()>& make) {
    rc::detail::TestParams parameters = rc::detail::configuration().testParams;
    parameters.maxSuccess = static_cast<int>(test_settings::cases(6));
    // Threads make failures unrepeatable, and each attempt may wait for a timeout.
    parameters.disableShrinking = true;
    const auto result = rc::detail::checkTestable(
        [&] { run_sequence(make); }, rc::detail::TestMetadata{}, parameters);
    std::ostringstream message;
    rc::detail::printResultMessage(result, message);
    EXPECT_TRUE(result.is<rc::detail::SuccessResult>()) << message.str();
}

}  // namespace squall::raft::api::member_test
