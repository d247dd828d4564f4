#include "tests/raft/api/api_life_cycle.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <future>
#include <map>
#include <mutex>
#include <sstream>
#include <stdexcept>
#include <thread>

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/state.h>

#include "tests/raft/node/node_process.hpp"

namespace squall::raft::api::api_life_cycle {
namespace {

using namespace std::chrono_literals;
using node::test::eventually;

enum class State : std::uint8_t { absent, running, stopped };

struct Model {
    std::map<NodeId, State> nodes{{1, State::running}, {2, State::running}, {3, State::running}};
    std::set<NodeId> members{1, 2, 3};
    std::vector<std::string> written{"first"};

    [[nodiscard]] std::set<NodeId> running() const {
        std::set<NodeId> found = members;
        std::erase_if(found, [this](NodeId node) { return nodes.at(node) != State::running; });
        return found;
    }

    [[nodiscard]] bool has_majority() const { return 2 * running().size() > members.size(); }

    [[nodiscard]] std::string next_value() const { return std::to_string(written.size()); }
};

class UnreadableStore final : public LogStore {
  public:
    [[nodiscard]] Recovered recover() override { throw std::runtime_error("unreadable"); }

    void write(std::span<const Persist>) override {}
};

/// The real nodes, and the checks that compare them with a model.
class Cluster {
  public:
    explicit Cluster(std::unique_ptr<Subject> subject) : subject_(std::move(subject)) {
        const Model model;
        for (const NodeId node : model.members) {
            replace_disk(node);
            start(node, model);
        }
        subject_->found();
        write(1, model.written.front(), model);
        expect_agreement(model);
    }

    Subject& subject() { return *subject_; }

    [[nodiscard]] CoreConfig config(NodeId node) const {
        CoreConfig config;
        config.id = node;
        config.replaced = joiners_.contains(node);
        config.voters = config.replaced ? std::vector<NodeId>{} : std::vector<NodeId>{1, 2, 3};
        config.heartbeat_interval = 10ms;
        config.election_timeout_min = 50ms;
        config.election_timeout_max = 100ms;
        config.compaction_margin = 0;
        return config;
    }

    void start(NodeId node, const Model& model) {
        subject_->start(node, config(node), *logs_.at(node), model.members);
    }

    void fail_to_start(NodeId node, const Model& model) {
        LogStore& log = *logs_.at(node);
        RC_ASSERT_THROWS_AS(subject_->start(node, config(no_node), log, model.members),
                            std::invalid_argument);
        if (model.nodes.at(node) == State::running) {
            RC_ASSERT_THROWS_AS(start(node, model), std::logic_error);
        } else {
            UnreadableStore unreadable;
            RC_ASSERT_THROWS_AS(subject_->start(node, config(node), unreadable, model.members),
                                std::runtime_error);
        }
    }

    /// A unique value, remembered as visible or as invisible if the response says so.
    Written attempt(NodeId node, const std::string& prefix) {
        const std::string value = fmt::format("{}/{}", prefix, ++attempts_);
        const Written written = subject_->write(node, value);
        const std::scoped_lock lock(mutex_);
        responses_[value] = written;
        return written;
    }

    /// Tries `node` and then the other running nodes in turn.
    void write(NodeId node, const std::string& prefix, const Model& model) {
        RC_ASSERT(eventually([&] {
            const NodeId tried = std::exchange(node, node % 3 + 1);
            return model.running().contains(tried) && attempt(tried, prefix) == Written::done;
        }));
    }

    /// Returns once `action` has ended; it may throw.
    void in_callback(NodeId node, const std::function<void()>& action) {
        const auto ended = std::make_shared<std::atomic<bool>>(false);
        subject_->in_callback(node, [ended, action] {
            const std::shared_ptr<void> on_exit(nullptr, [ended](void*) { *ended = true; });
            action();
        });
        RC_ASSERT(eventually([&] { return ended->load(); }));
    }

    void stop_under_load(NodeId node) {
        std::vector<std::future<void>> threads;
        const auto writes = [this, node] {
            for (int i = 0; i < 5; ++i) {
                attempt(node, "load");
            }
        };
        const auto stops = [this, node] {
            subject_->stop(node);
            if (!subject_->end(node)) {
                throw std::logic_error("stop returned before the node had stopped");
            }
        };
        threads.push_back(std::async(std::launch::async, writes));
        threads.push_back(std::async(std::launch::async, writes));
        std::this_thread::sleep_for(1ms);
        for (int i = 0; i < 3; ++i) {
            threads.push_back(std::async(std::launch::async, stops));
        }
        for (std::future<void>& thread : threads) {
            thread.get();
        }
    }

    void expect_end(NodeId node, const std::string& failure) {
        RC_ASSERT(eventually([&] { return subject_->end(node).has_value(); }));
        RC_ASSERT(subject_->end(node).value().find(failure) != std::string::npos);
        RC_ASSERT(attempt(node, "late") == Written::refused);
    }

    /// `next` is the model after `node` has joined or left.
    void change(NodeId node, const std::set<NodeId>& running, const Model& next) {
        RC_ASSERT(eventually([&] {
            bool done = true;
            for (const NodeId member : next.members) {
                done = done && subject_->voters(member) == next.members;
            }
            for (const NodeId member : done ? std::set<NodeId>() : running) {
                subject_->change(member, node, next.members);
            }
            return done;
        }));
    }

    void leave(NodeId node, const Model& model, const Model& next) {
        change(node, model.running(), next);
        subject_->destroy(node);
        replace_disk(node);
        joiners_.insert(node);
    }

    void join(NodeId node, const Model& next) {
        start(node, next);
        change(node, next.members, next);
    }

    void expect_agreement(const Model& model) {
        const std::set<NodeId> running = model.running();
        for (const NodeId node : running) {
            RC_ASSERT(!subject_->end(node).has_value());
        }
        if (!model.has_majority()) {
            return;
        }
        std::vector<std::string> view;
        const bool agree = eventually([&] {
            view = subject_->view(*running.begin());
            return !view.empty() && (!subject_->replicates() || has_all(view, model)) &&
                   std::ranges::all_of(running,
                                       [&](NodeId node) { return subject_->view(node) == view; });
        });
        RC_ASSERT(agree);
        if (subject_->replicates()) {
            RC_ASSERT(std::set<std::string>(view.begin(), view.end()).size() == view.size());
            for (const std::string& value : view) {
                RC_ASSERT(responses_.at(value) != Written::refused);
            }
        }
    }

  private:
    /// Node 1 has a real disk. The others keep the test fast.
    void replace_disk(NodeId node) {
        if (node == 1) {
            logs_[node] =
                std::make_unique<DiskLogStore>(directory_.path() / std::to_string(++disks_), node);
        } else {
            logs_[node] = std::make_unique<MemoryLogStore>();
        }
    }

    /// Whether the view has every confirmed value, and the model's in the model's order.
    [[nodiscard]] bool has_all(const std::vector<std::string>& view, const Model& model) const {
        std::vector<std::string> in_order;
        std::ptrdiff_t confirmed = 0;
        for (const std::string& value : view) {
            if (responses_.at(value) == Written::done) {
                ++confirmed;
                if (!value.starts_with("load")) {
                    in_order.push_back(value.substr(0, value.find('/')));
                }
            }
        }
        const auto done = [](const auto& response) { return response.second == Written::done; };
        return in_order == model.written && confirmed >= std::ranges::count_if(responses_, done);
    }

    node::test::TemporaryDirectory directory_;
    int disks_ = 0;
    std::map<NodeId, std::unique_ptr<LogStore>> logs_;
    std::set<NodeId> joiners_;
    std::atomic<int> attempts_ = 0;
    std::mutex mutex_;  ///< Of the responses, while several threads write.
    std::map<std::string, Written> responses_;
    std::unique_ptr<Subject> subject_;  ///< Last: uses the logs.
};

/// One kind of step: when it is allowed, its effect on the model, and what it does and checks.
struct Kind {
    const char* name;
    bool (*allowed)(const Model&, NodeId);
    void (*apply)(Model&, NodeId);
    void (*run)(Cluster&, NodeId, const Model& before, const Model& after);
};

bool runs(const Model& model, NodeId node) {
    return model.nodes.at(node) == State::running;
}

bool exists(const Model& model, NodeId node) {
    return model.nodes.at(node) != State::absent;
}

bool can_start(const Model& model, NodeId node) {
    return model.members.contains(node) && !runs(model, node);
}

template <State Next>
void becomes(Model& model, NodeId node) {
    model.nodes[node] = Next;
}

void changes_nothing(Model&, NodeId) {}

const std::array<Kind, 11> kinds{{
    {"start",
     can_start,
     becomes<State::running>,
     [](Cluster& cluster, NodeId node, const Model& model, const Model&) {
         cluster.start(node, model);
     }},
    {"fail to start",
     [](const Model&, NodeId) { return true; },
     changes_nothing,
     [](Cluster& cluster, NodeId node, const Model& model, const Model&) {
         cluster.fail_to_start(node, model);
     }},
    {"write",
     exists,
     [](Model& model, NodeId node) {
         if (runs(model, node) && model.has_majority()) {
             model.written.push_back(model.next_value());
         }
     },
     [](Cluster& cluster, NodeId node, const Model& model, const Model&) {
         if (!runs(model, node)) {
             cluster.expect_end(node, "");
         } else if (model.has_majority()) {
             cluster.write(node, model.next_value(), model);
         } else {
             const Written written = cluster.attempt(node, "alone");
             RC_ASSERT(written != Written::done || !cluster.subject().replicates());
         }
     }},
    {"stop under load",
     exists,
     becomes<State::stopped>,
     [](Cluster& cluster, NodeId node, const Model&, const Model&) {
         cluster.stop_under_load(node);
         cluster.expect_end(node, "");
     }},
    {"stop in a callback",
     runs,
     becomes<State::stopped>,
     [](Cluster& cluster, NodeId node, const Model&, const Model&) {
         cluster.in_callback(node, [&cluster, node] { cluster.subject().stop(node); });
         cluster.expect_end(node, "");
     }},
    {"throw in a callback",
     runs,
     becomes<State::stopped>,
     [](Cluster& cluster, NodeId node, const Model&, const Model&) {
         cluster.in_callback(node, [] { throw std::runtime_error("a user's error"); });
         cluster.expect_end(node, "a user's error");
     }},
    {"throw a number in a callback",
     runs,
     becomes<State::stopped>,
     [](Cluster& cluster, NodeId node, const Model&, const Model&) {
         cluster.in_callback(node, [] { throw 42; });
         cluster.expect_end(node, "exception");
     }},
    {"destroy",
     exists,
     becomes<State::absent>,
     [](Cluster& cluster, NodeId node, const Model&, const Model&) {
         cluster.subject().destroy(node);
     }},
    {"destroy in a callback",
     runs,
     becomes<State::absent>,
     [](Cluster& cluster, NodeId node, const Model&, const Model&) {
         const auto destroy = [&cluster, node] { cluster.subject().destroy(node); };
         cluster.subject().may_destroy_in_callback() ? cluster.in_callback(node, destroy)
                                                     : destroy();
     }},
    {"leave and lose the disk",
     [](const Model& model, NodeId node) {
         return model.running().size() - (runs(model, node) ? 1 : 0) == 2 &&
                model.members.size() == 3;
     },
     [](Model& model, NodeId node) {
         model.members.erase(node);
         model.nodes[node] = State::absent;
     },
     [](Cluster& cluster, NodeId node, const Model& model, const Model& next) {
         cluster.leave(node, model, next);
     }},
    {"join",
     [](const Model& model, NodeId node) {
         return !model.members.contains(node) && model.running() == model.members;
     },
     [](Model& model, NodeId node) {
         model.members.insert(node);
         model.nodes[node] = State::running;
     },
     [](Cluster& cluster, NodeId node, const Model&, const Model& next) {
         cluster.join(node, next);
     }},
}};

class Step final : public rc::state::Command<Model, Cluster> {
  public:
    Step(const Kind& kind, NodeId node) : kind_(kind), node_(node) {}

    void checkPreconditions(const Model& model) const override {
        RC_PRE(kind_.allowed(model, node_));
    }

    void apply(Model& model) const override { kind_.apply(model, node_); }

    void run(const Model& model, Cluster& cluster) const override {
        const Model next = nextState(model);
        kind_.run(cluster, node_, model, next);
        cluster.expect_agreement(next);
    }

    void show(std::ostream& out) const override { out << kind_.name << ": node " << node_; }

  private:
    const Kind& kind_;
    NodeId node_;
};

/// Most kinds end a node, so those that bring one back or write are chosen more often.
rc::Gen<std::shared_ptr<const Step::CommandType>> any_step(const Model& model) {
    std::vector<std::shared_ptr<const Step::CommandType>> steps;
    for (const Kind& kind : kinds) {
        const std::string_view name = kind.name;
        const std::size_t weight = name == "start" || name == "join" ? 16 : name == "write" ? 3 : 1;
        for (const NodeId node : {1U, 2U, 3U}) {
            if (kind.allowed(model, node)) {
                steps.insert(steps.end(), weight, std::make_shared<const Step>(kind, node));
            }
        }
    }
    return rc::gen::elementOf(std::move(steps));
}

}  // namespace

void check(const std::function<std::unique_ptr<Subject>()>& make_subject) {
    rc::detail::TestParams parameters = rc::detail::configuration().testParams;
    parameters.maxSuccess = std::max(1, parameters.maxSuccess / 10);
    parameters.maxSize = 30;
    // A liveness failure takes a whole timeout to repeat, and sequences are short.
    parameters.disableShrinking = true;
    const rc::detail::TestResult result = rc::detail::checkTestable(
        [&] {
            Cluster cluster(make_subject());
            rc::state::check(Model(), cluster, any_step);
        },
        rc::detail::TestMetadata(),
        parameters);
    std::ostringstream text;
    rc::detail::printResultMessage(result, text);
    EXPECT_TRUE(result.is<rc::detail::SuccessResult>()) << text.str();
}

}  // namespace squall::raft::api::api_life_cycle
