#include "harness/jobs/suite/cells.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include "harness/jobs/request/plan_check.hpp"
#include "harness/jobs/request/resolve.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/tier.hpp"
#include "nemesis/episodes.hpp"

namespace squall::harness::suite {
namespace {

using request::Rank;
using request::Request;

/// Starting nodes, healing, settling, final reads, judging.
constexpr double around_a_run_s = 6;

class Expander {
  public:
    Expander(const SuiteFile& file, std::string file_name, const Context& context)
        : file_(file), file_name_(std::move(file_name)), context_(context) {}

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
            const Program& program = *std::ranges::find(file_.programs, system, &Program::name);
            Request asked = Request{.tier = tier}.add(program.request).add(matrix.request);
            if (tier == Tier::simulation && program.emulated &&
                program.plan.has(Ability::own_raft)) {
                asked.add("emulate", "", Rank::file);
            }
            if (!program.missing.empty()) {
                leave_out(fmt::format("{}/{}", to_string(tier), system), program.missing);
            } else if (matrix.search && (tier == Tier::processes || program.emulated)) {
                add_searches(matrix, program, asked.erase("swarm"));
            } else if (asked.has("swarm")) {
                add_swarms(matrix, program, asked);
            } else {
                asked.add("rate", tier == Tier::simulation ? "150" : "300", Rank::preset);
                asked.add("time-limit", "20", Rank::preset).add("concurrency", "2n", Rank::preset);
                asked.add("heal", "drawn", Rank::preset);
                for (const std::string& workload : matrix.workloads) {
                    asked.add("workload",
                              workload.empty() ? program.plan.workload : workload,
                              Rank::file);
                    add_points(matrix, program, asked);
                }
            }
        }
    }

    void add_swarms(const Matrix& matrix, const Program& program, Request asked) {
        if (matrix.nodes.empty()) {
            // As in 0.2.0, the flags do not restrict a matrix that samples all sizes.
            for (const char* name : {"nodes", "node-count"}) {
                if (asked.has(name)) {
                    context_.machine.warn(
                        fmt::format("--{}: is ignored for a simulated swarm or search unless its "
                                    "matrix has the key nodes",
                                    name));
                    asked.erase(name);
                }
            }
            add_swarm(matrix, program, asked);
        }
        for (const std::uint32_t nodes : matrix.nodes) {
            add_swarm(matrix, program, asked.add("nodes", std::to_string(nodes), Rank::file));
        }
    }

    void add_swarm(const Matrix& matrix, const Program& program, const Request& asked) {
        Cell cell{.name = matrix.search ? "search" : "swarm",
                  .swarm = true,
                  .like = {},
                  .request = request::admit(asked, program.plan, context_.machine, "swarm"),
                  .search = matrix.search};
        cell.like = request::describe(cell.request, context_.machine);
        cell.name += matrix.nodes.empty() ? "" : fmt::format("/n{}", cell.like.nodes);
        cell.name = fmt::format("sim/{}{}{}",
                                program.name == Plan().system ? "" : program.name + "/",
                                cell.name,
                                cell.like.bug.empty() ? "" : "/" + cell.like.bug);
        add(matrix, std::move(cell));
    }

    /// The search chooses whatever the matrix leaves open.
    void add_searches(const Matrix& matrix, const Program& program, const Request& common) {
        for (const std::string& workload : matrix.workloads) {
            for (const Profile& profile : matrix.profiles) {
                Request asked = Request(common).add(profile.request);
                if (!workload.empty()) {
                    asked.add("workload", workload, Rank::file);
                }
                if (matrix.nodes.empty()) {
                    add_search(matrix, program, profile, asked);
                }
                for (const std::uint32_t nodes : matrix.nodes) {
                    add_search(matrix,
                               program,
                               profile,
                               asked.add("nodes", std::to_string(nodes), Rank::file));
                }
            }
        }
    }

    void add_search(const Matrix& matrix,
                    const Program& program,
                    const Profile& profile,
                    Request asked) {
        const request::Given* nodes = asked.find(asked.has("node-count") ? "node-count" : "nodes");
        std::vector<std::string> parts{to_string(asked.tier),
                                       program.name == Plan().system ? "" : program.name,
                                       "search",
                                       request::workload_named(asked.text("workload")),
                                       name_of(profile) == "all" ? "" : name_of(profile),
                                       nodes == nullptr ? "" : fmt::format("n{}", nodes->whole()),
                                       asked.text("bug")};
        std::erase(parts, "");
        Cell cell{.name = fmt::format("{}", fmt::join(parts, "/")),
                  .tier = asked.tier,
                  .swarm = true,
                  .like = {},
                  .request = asked.add("workload", program.plan.workload, Rank::preset),
                  .search = true};
        if (const std::string why = set_plan(cell, program, Configuration()); !why.empty()) {
            leave_out(cell.name, why);
            return;
        }
        // The command gets options instead of the plan, so they must omit the impossible classes
        // too.
        cell.request = request::admit(cell.request, cell.like, context_.machine);
        const std::vector<std::string>& classes = cell.like.fault_classes;
        std::vector<std::string> words = request::fault_words(asked.text("faults"));
        if (std::erase_if(words, [&](const std::string& word) {
                return nemesis::find_fault_class(word) != nullptr &&
                       std::ranges::count(classes, word) == 0;
            }) > 0) {
            cell.request.add("faults", fmt::format("{}", fmt::join(words, ",")));
        }
        if (std::ranges::count(classes, "upgrade") == 0) {
            cell.request.erase("upgrade-from").erase("rollback");
        }
        if (!asked.has("time-limit") && cell.tier == Tier::processes) {
            constexpr int usual_timeouts = 20;
            cell.run_s = history::to_seconds(usual_timeouts * cell.like.timing.election_max) +
                         around_a_run_s;
        }
        add(matrix, std::move(cell));
    }

    [[nodiscard]] std::string name_of(const Profile& profile) const {
        if (!context_.flags.has("faults")) {
            return profile.name;
        }
        std::string faults = context_.flags.text("faults");
        std::ranges::replace(faults, ',', '+');
        return faults;
    }

    void add_points(const Matrix& matrix, const Program& program, const Request& common) {
        for (const Profile& profile : matrix.profiles) {
            const std::string faults = name_of(profile);
            for (const std::uint32_t nodes : matrix.nodes) {
                for (const Configuration& configuration : matrix.configurations) {
                    Request asked = Request(common).add(profile.request).add(configuration.request);
                    asked.add("nodes", std::to_string(nodes), Rank::file);
                    Cell cell{
                        .name = fmt::format(
                            "{}/{}/{}/{}/n{}/{}",
                            to_string(asked.tier),
                            program.name,
                            request::workload_named(asked.text("workload")),
                            faults,
                            asked.find(asked.has("node-count") ? "node-count" : "nodes")->whole(),
                            configuration.name),
                        .tier = asked.tier,
                        .like = {},
                        .request = asked};
                    if (const std::string why = set_plan(cell, program, configuration);
                        !why.empty()) {
                        leave_out(cell.name, why);
                    } else {
                        add(matrix, std::move(cell));
                    }
                }
            }
        }
    }

    /// Returns why the cell is impossible, or nothing.
    [[nodiscard]] std::string set_plan(Cell& cell,
                                       const Program& program,
                                       const Configuration& configuration) const {
        const systems::Machine& machine = context_.machine;
        const systems::System& system = *systems::find_system(program.plan.system);
        const bool simulated = cell.tier == Tier::simulation;
        if (!(simulated && program.emulated) &&
            !system.abilities().has(simulated ? Ability::simulation : Ability::processes)) {
            return simulated ? "your own programs cannot be simulated without host = true or "
                               "emulate = true"
                             : "a host runs only in the simulator";
        }
        const std::string workload = request::workload_named(cell.request.text("workload"));
        const HostOffer* offer = system.offer(program.plan, machine);
        if (std::ranges::count(system.workloads(), workload) == 0 ||
            (offer != nullptr && std::ranges::count(offer->workloads, workload) == 0)) {
            return fmt::format("{} has no workload {}", program.name, workload);
        }
        Plan& plan = cell.like = request::describe(cell.request, machine);
        plan.limits = configuration.limits;
        if (system.abilities().has(Ability::tuning)) {
            plan.timing = configuration.timing;
            if (context_.flags.has("version-command")) {
                machine.warn(
                    "--version-command: is ignored for raft-node, which has Squall's version");
            }
        } else if (plan.limits || configuration.timing != NodeTiming()) {
            machine.warn(
                fmt::format("{}: configuration.{}: limits and timings are ignored for {}, because "
                            "they are those of raft-node",
                            file_name_,
                            configuration.name,
                            program.name));
        }
        if (!simulated && cell.request.has("interval") &&
            plan.fault_interval == Plan().fault_interval) {
            // Otherwise the planner would take this interval for the default, and shorten it.
            plan.episode_gap = nemesis::episode_gap(plan.timing.election_max);
        }
        const systems::Profile profile(plan, cell.tier, machine);
        // As in `squall run`, the flag adds the class; the key leaves that to the profiles.
        const bool upgrades =
            (context_.flags.has("upgrade-from") || context_.flags.has("rollback")) && !simulated;
        plan.fault_classes = request::read_fault_classes(cell.request.text("faults"), profile);
        if (upgrades && std::ranges::count(plan.fault_classes, "upgrade") == 0) {
            plan.fault_classes.emplace_back("upgrade");
        }
        const bool all =
            std::ranges::count(request::fault_words(cell.request.text("faults")), "all") > 0;
        const std::vector<std::string> named = plan.fault_classes;
        for (const std::string& fault : named) {
            if (profile.is_possible(fault) &&
                (program.members || !profile.find_fault(fault)->needs().changes_members())) {
                continue;
            }
            std::string why = fmt::format("{} is not possible with {} {} of {}{}",
                                          fault,
                                          plan.nodes,
                                          simulated ? "simulated nodes" : "processes",
                                          program.name,
                                          plan.loopback ? " on the loopback network" : "");
            if (!all) {
                return why;
            }
            machine.warn(why + ", so such cells run without it");
            std::erase(plan.fault_classes, fault);
        }
        cell.run_s = simulated ? 0 : history::to_seconds(plan.time_limit) + around_a_run_s;
        return "";
    }

    void leave_out(const std::string& name, const std::string& reason) {
        if (left_out_.insert(name).second) {
            done_.left_out.push_back({name, reason});
        }
    }

    /// Applies the checks of the command that runs the cell, which reads the plan from a file.
    void check(const Cell& cell) const {
        const std::string name = fmt::format("{}: cell {}", file_name_, cell.name);
        try {
            request::check_plan(
                name, plan_from_json(to_json(cell.like), name), cell.tier, context_.machine);
        } catch (const std::runtime_error& error) {
            request::refuse(
                "{} (SQUALL_EXIT_CODES=0.1 runs the other cells, and counts this one as void)",
                error.what());
        }
    }

    void add(const Matrix& matrix, Cell cell) {
        if (!wanted(cell.name)) {
            leave_out(cell.name, "include or exclude removes it");
            return;
        }
        if (!names_.insert(cell.name).second) {
            // Flags can replace axes, so that matrices have cells in common.
            if (!context_.flags.values.empty()) {
                return;
            }
            throw UsageError(
                fmt::format("{}: matrix: the cell {} occurs twice; give one of the two its own "
                            "[profile.NAME] or [configuration.NAME]",
                            file_name_,
                            cell.name));
        }
        if ((!cell.swarm || cell.tier == Tier::processes) && !context_.machine.first_exit_codes()) {
            check(cell);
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
    const Context& context_;
    Expansion done_;
    std::set<std::string> names_;
    std::set<std::string> left_out_;
};

}  // namespace

bool matches(const std::string& pattern, const std::string& text) {
    return ::fnmatch(pattern.c_str(), text.c_str(), FNM_NOESCAPE) == 0;
}

Expansion expand(const SuiteFile& file, const std::string& file_name, const Context& context) {
    return Expander(file, file_name, context).expand();
}

}  // namespace squall::harness::suite
