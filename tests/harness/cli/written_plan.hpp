// Plans for three nodes whose faults have explicit targets. A drawn fault is skipped when it finds
// no target, which depends on timing. These faults are injected in any state of the cluster.
#pragma once

#include <chrono>
#include <fstream>
#include <set>
#include <string>

#include <nlohmann/json.hpp>

namespace squall::harness::cli {

class WrittenPlan {
  public:
    struct Period {
        int at_ms = 0;
        int duration_ms = 0;
    };

    /// Half a second of service at this rate yields the 100 answers that a valid run needs.
    explicit WrittenPlan(std::chrono::milliseconds time_limit)
        : plan_{{"squall_plan", 1},
                {"seed", 7},
                {"nodes", 3},
                {"rate", 200},
                {"time_limit_ms", time_limit.count()}} {}

    /// Sets a top-level field of the plan format.
    WrittenPlan& set(const std::string& field, const nlohmann::json& value) {
        plan_[field] = value;
        return *this;
    }

    WrittenPlan& kill(int node, Period period) { return add("kill", {{"kill", {node}}}, period); }

    WrittenPlan& pause(int node, Period period) {
        return add("pause", {{"pause", {node}}}, period);
    }

    WrittenPlan& isolate(int node, Period period) {
        nlohmann::json links;
        for (const int other : {node % 3 + 1, (node + 1) % 3 + 1}) {
            links.push_back({{"from", node}, {"to", other}, {"cut", true}});
            links.push_back({{"from", other}, {"to", node}, {"cut", true}});
        }
        return add("partition", {{"links", links}}, period);
    }

    /// `way` is "leader", "learner", "removed" or "replaced".
    WrittenPlan& change_member(int node, const std::string& way, Period period) {
        return add(way == "leader" ? "transfer" : "member",
                   {{"members", {{"nodes", {node}}, {"way", way}}}},
                   period);
    }

    /// `members` is the action of an operator procedure.
    WrittenPlan& operate(const nlohmann::json& members, Period period) {
        return add("operator", {{"members", members}}, period);
    }

    using Fault = WrittenPlan& (WrittenPlan::*)(int, Period);

    /// Applies the fault to one node after the other until the time limit.
    WrittenPlan& rotate(Fault fault) {
        const int end_ms = plan_.at("time_limit_ms");
        for (int round = 0; 2000 * round + 2500 <= end_ms; ++round) {
            (this->*fault)(round % 3 + 1, {2000 * round + 1000, 1500});
        }
        return *this;
    }

    /// Writes `directory`/written.json and returns its path.
    [[nodiscard]] std::string save(const std::string& directory) const {
        std::string path = directory + "/written.json";
        std::ofstream(path) << plan_;
        return path;
    }

  private:
    /// Faults must be added in the order of their start. Each class must take effect.
    WrittenPlan& add(const std::string& name, const nlohmann::json& action, Period period) {
        classes_.insert(name);
        plan_["fault_classes"] = classes_;
        nlohmann::json& faults = plan_["faults"];
        faults.push_back({{"id", faults.size() + 1},
                          {"name", name},
                          {"at_ms", period.at_ms},
                          {"duration_ms", period.duration_ms},
                          {"action", action}});
        return *this;
    }

    nlohmann::json plan_;
    std::set<std::string> classes_;
};

}  // namespace squall::harness::cli
