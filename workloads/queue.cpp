// Queues: put a new element at the end, take the first one. What is lost, delivered twice or out of
// turn shows in what the next clients get.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "history/random.hpp"
#include "workloads/key_columns.hpp"
#include "workloads/workload.hpp"

namespace squall::workloads {

namespace {

using history::Value;

/// A queue that holds as many is emptied before more is put: what is at its end would hardly ever
/// be seen.
constexpr std::int64_t longest = 6;

/// What every node is asked for in the end, of each queue. Together they empty it, mostly.
constexpr int last_takes = 3;

class QueueGenerator final : public Generator {
  public:
    explicit QueueGenerator(const GeneratorConfig& config)
        : config_(config), columns_(config), choices_(config.seed, "workloads/queue") {}

    [[nodiscard]] Request operation(std::uint32_t slot, std::uint64_t ordinal) override {
        const std::uint64_t column = choices_.below(config_.keys, slot, ordinal * draws);
        const std::uint64_t key = columns_.key(column, ordinal);
        const std::string name = fmt::format("q{}", key);
        const std::int64_t length = lengths_[name];
        if (length >= longest || choices_.below(2, slot, ordinal * draws + 1) == 0) {
            return take_from(name);
        }
        // No two elements of a run are the same.
        return {"enqueue",
                name,
                static_cast<std::int64_t>(1 + ordinal * config_.slots + slot),
                Object::list};
    }

    void observe(const Request& request, const history::Event& completion) override {
        if (completion.type != history::EventType::ok) {
            return;
        }
        if (request.function == "enqueue") {
            ++lengths_[request.key];
        } else if (!completion.value.is_null()) {
            --lengths_[request.key];
        }
    }

    [[nodiscard]] std::vector<Request> final_requests() const override {
        std::vector<Request> requests;
        for (const auto& [name, length] : lengths_) {
            requests.insert(requests.end(), last_takes, take_from(name));
        }
        return requests;
    }

  private:
    static constexpr std::uint64_t draws = 2;  // Random numbers per operation.

    [[nodiscard]] static Request take_from(const std::string& name) {
        return {"dequeue", name, Value(), Object::list};
    }

    GeneratorConfig config_;
    KeyColumns columns_;
    history::Stream choices_;
    std::map<std::string, std::int64_t> lengths_;  ///< As far as answers tell.
};

class QueueWorkload final : public Workload {
  public:
    /// `model` is the name of the workload, too.
    QueueWorkload(std::string_view model, std::string_view description)
        : model_(model), description_(description) {}

    [[nodiscard]] std::string_view name() const override { return model_; }

    [[nodiscard]] std::string_view description() const override { return description_; }

    [[nodiscard]] std::string_view model() const override { return model_; }

    [[nodiscard]] Object object() const override { return Object::list; }

    [[nodiscard]] Interface interface() const override { return Interface::queues; }

    [[nodiscard]] bool needs_newest_level() const override { return true; }

    [[nodiscard]] std::unique_ptr<Generator> generator(
        const GeneratorConfig& config) const override {
        return std::make_unique<QueueGenerator>(config);
    }

  private:
    std::string_view model_;
    std::string_view description_;
};

}  // namespace

const Workload& queue_workload() {
    static const QueueWorkload instance(
        "queue", "independent queues: enqueue a new element, dequeue the oldest one");
    return instance;
}

const Workload& unordered_queue_workload() {
    static const QueueWorkload instance(
        "unordered-queue", "independent queues that may deliver their elements in any order");
    return instance;
}

}  // namespace squall::workloads
