#include "harness/suite/cells.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include "harness/failure.hpp"
#include "harness/tier.hpp"

namespace squall::harness::suite {
namespace {

constexpr double simulated_rate = 150;
constexpr double process_rate = 300;
/// Starting nodes, healing, settling, final reads, judging.
constexpr double around_a_run_s = 6;

class Expander {
  public:
    Expander(const SuiteFile& file, std::string file_name, const Vocabulary& vocabulary)
        : file_(file), file_name_(std::move(file_name)), vocabulary_(vocabulary) {}

    Expansion expand() {
        for (const Matrix& matrix : file_.matrices) {
            for (const Tier tier : matrix.tiers) {
                expand(matrix, tier);
            }
        }
        if (done_.cells.empty()) {
            throw UsageError(fmt::format(
                "{}: matrix: there is no cell to run; left out: {}", file_name_, some_left_out()));
        }
        return std::move(done_);
    }

  private:
    void expand(const Matrix& matrix, Tier tier) {
        for (const std::string& system : matrix.systems) {
            const Program* own = program(system);
            if (own != nullptr && !own->missing.empty()) {
                const std::string name = fmt::format("{}/{}", to_string(tier), system);
                if (std::ranges::count(done_.left_out, name, &LeftOut::name) == 0) {
                    done_.left_out.push_back({name, own->missing});
                }
            } else if (matrix.swarm) {
                add_swarm(matrix, own);
            } else {
                for (const std::string& workload : workloads_of(matrix, system)) {
                    add_points(matrix, tier, system, workload);
                }
            }
        }
    }

    /// `host` is null for raft-node.
    void add_swarm(const Matrix& matrix, const Program* host) {
        const char* kind = matrix.search ? "search" : "swarm";
        Cell cell{
            .name = fmt::format("sim/{}{}{}", kind, matrix.bug.empty() ? "" : "/", matrix.bug),
            .swarm = true,
            .like = {},
            .heal = {}};
        cell.search = matrix.search;
        cell.like.bug = matrix.bug;
        if (host != nullptr) {
            cell.name = fmt::format("sim/{}/{}", host->name, kind);
            cell.like = host->plan;
            for (const std::string& setting : host->settings) {
                cell.host_flags.push_back("--set=" + setting);
            }
            if (host->host && host->election_timeout_s != 0) {
                cell.host_flags.push_back(
                    fmt::format("--election-timeout={}", host->election_timeout_s));
            }
        }
        add(matrix, std::move(cell));
    }

    void add_points(const Matrix& matrix,
                    Tier tier,
                    const std::string& system,
                    const std::string& workload) {
        for (const Profile& profile : matrix.profiles) {
            for (const std::uint32_t nodes : matrix.nodes) {
                for (const Configuration& configuration : matrix.configurations) {
                    add_combination(
                        matrix, tier, system, workload, {profile, nodes, configuration});
                }
            }
        }
    }

    struct Point {
        const Profile& profile;
        std::uint32_t nodes;
        const Configuration& configuration;
    };

    void add_combination(const Matrix& matrix,
                         Tier tier,
                         const std::string& system,
                         const std::string& workload,
                         const Point& point) {
        Cell cell{.name = fmt::format("{}/{}/{}/{}/n{}/{}",
                                      to_string(tier),
                                      system,
                                      workload,
                                      point.profile.name,
                                      point.nodes,
                                      point.configuration.name),
                  .tier = tier,
                  .like = {},
                  .heal = point.profile.heal};
        set_plan(cell, matrix, system, point);
        cell.like.workload = workload;
        cell.like.consistency_model = matrix.consistency_model;
        cell.like.strict_names = matrix.strict_names && tier == Tier::processes;
        if (std::string obstacle = obstacle_to(cell, system); !obstacle.empty()) {
            done_.left_out.push_back({cell.name, std::move(obstacle)});
            return;
        }
        vocabulary_.complete(cell.like);
        cell.run_s = tier == Tier::processes ? matrix.time_limit_s + around_a_run_s : 0;
        add(matrix, std::move(cell));
    }

    [[nodiscard]] const Program* program(const std::string& name) const {
        const auto found = std::ranges::find(file_.programs, name, &Program::name);
        return found == file_.programs.end() ? nullptr : &*found;
    }

    /// Of the user's programs that of the system that needs one.
    [[nodiscard]] const Vocabulary::System& kind_of(const std::string& name) const {
        if (const auto* system = vocabulary_.find(name)) {
            return *system;
        }
        const Program* own = program(name);
        const bool described = own != nullptr && !own->system.empty() && !own->plan.hosted();
        return *std::ranges::find_if(vocabulary_.systems, [&](const Vocabulary::System& system) {
            return system.needs_program && system.is_described == described;
        });
    }

    [[nodiscard]] std::vector<std::string> workloads_of(const Matrix& matrix,
                                                        const std::string& system) const {
        if (!matrix.workloads.empty()) {
            return matrix.workloads;
        }
        const Program* own = program(system);
        return {own != nullptr ? own->plan.workload : kind_of(system).workloads.front()};
    }

    [[nodiscard]] std::string obstacle_to(const Cell& cell, const std::string& system_name) const {
        const Vocabulary::System& system = kind_of(system_name);
        const Plan& plan = cell.like;
        const bool simulated = cell.tier == Tier::simulation;
        if (simulated != plan.hosted() && !system.has_simulation) {
            return simulated ? "your own programs cannot be simulated without host = true"
                             : "a host runs only in the simulator";
        }
        if (std::ranges::find(system.workloads, plan.workload) == system.workloads.end()) {
            return fmt::format("{} has no workload {}", system_name, plan.workload);
        }
        const std::vector<std::string> possible = vocabulary_.faults_of(plan, cell.tier).possible;
        const Program* own = program(system_name);
        const bool fixed_members =
            own != nullptr && own->system.empty() && !own->host && !own->members;
        for (const std::string& fault : plan.fault_classes) {
            if (std::ranges::find(possible, fault) == possible.end() ||
                (fixed_members &&
                 (fault == "member" || fault == "transfer" || fault == "catch-up"))) {
                return fmt::format("{} is not possible with {} {} of {}{}",
                                   fault,
                                   plan.nodes,
                                   simulated ? "simulated nodes" : "processes",
                                   system_name,
                                   plan.loopback ? " on the loopback network" : "");
            }
        }
        return "";
    }

    void set_plan(Cell& cell,
                  const Matrix& matrix,
                  const std::string& system,
                  const Point& point) const {
        Plan& plan = cell.like;
        if (const Program* own = program(system)) {
            plan = own->plan;
        } else {
            plan.system = system;
            plan.timing = point.configuration.timing;
        }
        plan.nodes = point.nodes;
        plan.concurrency = matrix.clients_per_node * point.nodes;
        plan.rate = matrix.rate > 0
                        ? matrix.rate
                        : (cell.tier == Tier::simulation ? simulated_rate : process_rate);
        plan.keys = matrix.keys;
        plan.time_limit = history::from_seconds(matrix.time_limit_s);
        plan.snapshot_interval = point.configuration.snapshot_interval;
        plan.limits = point.configuration.limits;
        plan.bug = point.configuration.bug;
        plan.fault_classes =
            point.profile.all ? vocabulary_.faults_of(plan, cell.tier).usual : point.profile.faults;
        plan.fault_interval = history::from_seconds(point.profile.interval_s);
    }

    void add(const Matrix& matrix, Cell cell) {
        if (!wanted(cell.name)) {
            done_.left_out.push_back({cell.name, "include or exclude removes it"});
            return;
        }
        if (!names_.insert(cell.name).second) {
            if (file_.overridden) {
                return;
            }
            throw UsageError(
                fmt::format("{}: matrix: the cell {} occurs twice; give one of the two its own "
                            "[profile.NAME] or [configuration.NAME]",
                            file_name_,
                            cell.name));
        }
        if (!cell.swarm && vocabulary_.check_plan) {
            vocabulary_.check_plan(
                fmt::format("{}: cell {}", file_name_, cell.name), cell.like, cell.tier);
        }
        cell.weight = matrix.weight;
        cell.seeds_max = matrix.seeds;
        for (const Weighting& weighting : file_.weightings) {
            if (matches(weighting.cell, cell.name)) {
                cell.weight *= weighting.factor;
            }
        }
        done_.cells.push_back(std::move(cell));
        if (done_.cells.size() > limits::cells_max) {
            throw UsageError(
                fmt::format("{}: matrix: there are more than {} cells; make the matrix smaller, or "
                            "split the suite",
                            file_name_,
                            limits::cells_max));
        }
    }

    [[nodiscard]] bool wanted(const std::string& name) const {
        const auto matching = [&](const std::string& pattern) { return matches(pattern, name); };
        return (file_.include.empty() || std::ranges::any_of(file_.include, matching)) &&
               std::ranges::none_of(file_.exclude, matching);
    }

    [[nodiscard]] std::string some_left_out() const {
        if (done_.left_out.empty()) {
            return "nothing";
        }
        const LeftOut& first = done_.left_out.front();
        return fmt::format("{} ({}){}",
                           first.name,
                           first.reason,
                           done_.left_out.size() == 1
                               ? ""
                               : fmt::format(" and {} more", done_.left_out.size() - 1));
    }

    const SuiteFile& file_;
    std::string file_name_;
    const Vocabulary& vocabulary_;
    Expansion done_;
    std::set<std::string> names_;
};

}  // namespace

bool matches(const std::string& pattern, const std::string& text) {
    return ::fnmatch(pattern.c_str(), text.c_str(), FNM_NOESCAPE) == 0;
}

Expansion expand(const SuiteFile& file,
                 const std::string& file_name,
                 const Vocabulary& vocabulary) {
    return Expander(file, file_name, vocabulary).expand();
}

}  // namespace squall::harness::suite
