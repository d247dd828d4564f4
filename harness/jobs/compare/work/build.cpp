#include "harness/jobs/compare/work/build.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <system_error>
#include <utility>
#include <vector>

#include <boost/algorithm/string/erase.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/compare/real_programs.hpp"
#include "harness/jobs/compare/work/build_progress.hpp"
#include "harness/jobs/compare/work/instrument.hpp"
#include "harness/jobs/compare/work/object_reuse.hpp"
#include "harness/jobs/compare/work/scratch.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/remark.hpp"
#include "history/random.hpp"

namespace squall::harness::compare::work {
namespace {

namespace fs = std::filesystem;

/// Flags of both sides, in addition to their preset `release`. Warnings are errors, as for every
/// commit.
constexpr std::array<const char*, 5> flags{"-DCMAKE_BUILD_TYPE=Release",
                                           "-DCMAKE_CXX_FLAGS_RELEASE=-O2 -DNDEBUG",
                                           "-DSQUALL_TESTS=OFF",
                                           "-DSQUALL_WARNING_FLAGS=-Werror",
                                           "-GNinja"};
/// Finished builds in the cache; the oldest goes.
constexpr std::size_t cached_builds_max = 24;
constexpr std::chrono::seconds build_limit = std::chrono::minutes(60);

std::string example_target(const std::string& name) {
    return fmt::format("{}/{}", compare::examples_directory, name);
}

std::vector<std::string> targets_with(const std::vector<std::string>& examples) {
    std::vector<std::string> names{"raft-node", "squall-runner"};
    for (const std::string& name : examples) {
        names.push_back(example_target(name));
    }
    return names;
}

/// The first complaints of a compiler or of cmake, with some of what follows.
std::string complaints(const std::string& output, const std::string& source) {
    std::istringstream in(output);
    std::vector<std::string> lines;
    constexpr std::size_t lines_max = 40;
    std::size_t follow = 0;
    for (std::string line; std::getline(in, line) && lines.size() < lines_max;) {
        const bool complaint =
            line.find("error:") != line.npos || line.find("CMake Error") != line.npos ||
            line.find("undefined reference") != line.npos || line.find("ninja: error") != line.npos;
        follow = complaint ? 4 : follow;
        if (follow > 0) {
            --follow;
            lines.push_back(line);
        }
    }
    std::string text;
    for (std::string& line : lines) {
        // As seen from the top of the tree, not from where it was built.
        for (const std::string& top : {source + "/", std::string("../source/")}) {
            for (std::size_t at = line.find(top); at != line.npos; at = line.find(top, at)) {
                line.erase(at, top.size());
            }
        }
        text += (line.starts_with("../../") ? line.substr(6) : line) + "\n";
    }
    return text.empty() ? output.substr(output.size() > 2000 ? output.size() - 2000 : 0) : text;
}

class Builder {
  public:
    Builder(GitCheckout& checkout, const compare::Side& side, const BuildOptions& options)
        : side_(side),
          options_(options),
          tree_lock_((fs::path(options.cache) / "tree").string()),
          tree_(tree_lock_.held() ? fs::path(options.cache) / "tree"
                                  : fs::path(options.scratch) / "tree"),
          source_(tree_ / "source"),
          build_(source_ / "build" / "compare"),
          checkout_(checkout),
          progress_(options.role) {}

    BuiltSide go() {
        const std::string version = call({"sh", "-c", compiler() + " --version"}).output;
        if (options_.sites != nullptr) {
            not_instrumented_ = obstacle_to_counters(version, compare::is_plain(build_.string()));
        }
        kept_ = fs::path(options_.cache) / "builds" / (side_.tree + "-" + toolchain(version));
        if (fs::exists(kept_ / "raft-node") && fs::exists(kept_ / "done")) {
            std::error_code ignored;
            fs::last_write_time(kept_, fs::file_time_type::clock::now(), ignored);
            return kept(true);
        }
        if (counts()) {
            build_with_counters();
        } else {
            build_tree(side_.tree);
        }
        keep(simulator_problem_);
        drop_oldest();
        return kept(false);
    }

  private:
    /// The objects of the checkout's build are reused, so its compiler takes precedence over CXX.
    [[nodiscard]] std::string compiler() const {
        if (const std::string used = checkout_setting(checkout_.root(), "CMAKE_CXX_COMPILER");
            !used.empty()) {
            // CMake splits a compiler such as "ccache g++" into two variables.
            const std::string rest = checkout_setting(checkout_.root(), "CMAKE_CXX_COMPILER_ARG1");
            return rest.empty() ? used : used + " " + rest;
        }
        const char* chosen = std::getenv("CXX");
        return chosen == nullptr ? "c++" : chosen;
    }

    [[nodiscard]] bool counts() const {
        return options_.sites != nullptr && not_instrumented_.empty();
    }

    /// The options for CMake that decide what the programs are.
    [[nodiscard]] std::vector<std::string> settings() const {
        std::vector<std::string> words(flags.begin(), flags.end());
        for (const char* name : {"CMAKE_EXE_LINKER_FLAGS",
                                 "CMAKE_PREFIX_PATH",
                                 "CMAKE_CXX_FLAGS",
                                 "CMAKE_CXX_FLAGS_RELEASE",
                                 "CMAKE_UNITY_BUILD",
                                 "SQUALL_SANITIZE",
                                 "SQUALL_ZOO"}) {
            if (const std::string value = checkout_setting(checkout_.root(), name);
                !value.empty()) {
                words.push_back(fmt::format("-D{}={}", name, value));
            }
        }
        return words;
    }

    void write_sources(const std::string& tree) {
        checkout_.write_tree(tree, source_.string(), (tree_ / "index").string());
        // The simulator links the report's page but never uses it. An empty one needs no npm.
        // Revisions up to 0.3.0 have it in the second place.
        for (const char* place : {"harness/verdict/report/web", "harness/report/web"}) {
            const fs::path web = source_ / place;
            if (fs::exists(web / "empty_bundle.cpp")) {
                fs::copy_file(web / "empty_bundle.cpp",
                              web / "web_bundle.cpp",
                              fs::copy_options::update_existing);
            } else {
                fs::remove(web / "web_bundle.cpp");
            }
        }
    }

    void build_tree(const std::string& tree) {
        examples_ = options_.examples;
        simulator_problem_.clear();
        write_sources(tree);
        configure(tree);
        compare::FinishedBuild wanted{.root = source_, .build = build_};
        // One query each, because an old revision may lack some of the targets.
        for (const std::string& target : targets()) {
            wanted.commands += query({"commands", target});
        }
        const std::size_t staged =
            stage_objects(checkout_.root(), wanted, options_.scratch, options_.stop_requests);
        if (tree == side_.tree) {
            remark("squall: the {} reuses {} of its {} objects from build/release\n",
                   options_.role,
                   staged,
                   compare::compilations(wanted.commands).size());
        }
        build_programs();
    }

    /// Counters are grafted onto a finished build, whose dependencies show what the patch affects.
    /// That of the base serves if it can, so that the affected objects are compiled only once.
    void build_with_counters() {
        build_tree(options_.base_tree);
        if (simulator_problem_.empty() &&
            compare::can_graft(own_build(), tree_, options_.changed)) {
            write_sources(side_.tree);
        } else {
            build_tree(side_.tree);
        }
        write_graft(own_build());
        build_programs();
    }

    void build_programs() {
        // One call keeps all cores busy. After a failure, separate calls attribute it to a program.
        if (ninja(targets()).code == 0) {
            return;
        }
        if (const os::ToolResult node = ninja({"raft-node"}); node.code != 0) {
            throw failed(node, "raft-node");
        }
        if (simulator_problem_.empty()) {
            const os::ToolResult simulator = ninja({"squall-runner"});
            simulator_problem_ =
                simulator.code == 0 ? "" : problem_with(simulator, "squall-runner");
        }
        std::erase_if(examples_, [&](const std::string& name) {
            const os::ToolResult result = ninja({example_target(name)});
            if (result.code != 0 && result.output.find("unknown target") == std::string::npos) {
                throw failed(result, name);
            }
            return result.code != 0;
        });
    }

    /// Returns the programs that have not failed to build.
    [[nodiscard]] std::vector<std::string> targets() const {
        std::vector<std::string> names = targets_with(examples_);
        if (!simulator_problem_.empty()) {
            std::erase(names, "squall-runner");
        }
        return names;
    }

    /// Returns the output of one of Ninja's tools.
    [[nodiscard]] std::string query(std::vector<std::string> words) const {
        words.insert(words.begin(), {"ninja", "-C", build_.string(), "-t"});
        return os::run_tool({.words = std::move(words),
                             .log = options_.scratch + "/ninja.log",
                             .stop_requests = options_.stop_requests})
            .output;
    }

    [[nodiscard]] compare::FinishedBuild own_build() const {
        std::vector<std::string> words = targets();
        words.insert(words.begin(), "commands");
        return {.root = source_,
                .build = build_,
                .commands = boost::erase_all_copy(query(std::move(words)), reuse_launcher),
                .deps = query({"deps"})};
    }

    /// The next `write_tree` restores the sources.
    void instrument(const compare::Graft& graft) {
        write_counted_sources(*options_.sites, source_, build_);
        // A unit that fails here fails again, and is reported, when a program needs it.
        static_cast<void>(ninja({"assembly"}, "0"));
        probes_ = insert_counters(*options_.sites, graft, build_);
    }

    /// What makes another program of the same tree: a side that was built before the compiler was
    /// replaced differs from one that was built after.
    [[nodiscard]] std::string toolchain(std::string said) const {
        said += fmt::format("reuse 1 {} {} {}",
                            compiler(),
                            fmt::join(settings(), " "),
                            fmt::join(options_.examples, " "));
        for (std::size_t i = 0; counts() && i < options_.sites->files.size(); ++i) {
            said += fmt::format("counters 1 {} {}\n",
                                options_.sites->files[i].path,
                                fmt::join(compare::watched_lines(*options_.sites, i), " "));
        }
        return fmt::format("{:016x}", history::stream_hash(said));
    }

    void write_graft(const compare::FinishedBuild& finished) {
        const compare::Graft graft =
            compare::graft(finished, source_.string(), options_.changed, targets(), true);
        build_ = tree_ / "graft";
        fs::remove_all(build_);
        fs::create_directories(build_);
        std::ofstream(build_ / "build.ninja", std::ios::binary) << graft.ninja;
        for (const std::string& name : graft.generated) {
            fs::create_directories((build_ / name).parent_path());
            std::ofstream(build_ / name, std::ios::binary) << compare::moved_source(
                os::content_of(fs::path(finished.build) / name), finished, source_.string());
        }
        instrument(graft);
    }

    /// Anew when anything it depends on is different, lest settings of another revision stay.
    void configure(const std::string& tree) {
        std::string wanted = checkout_.build_files(tree) + compiler();
        std::vector<std::string> words{"cmake",
                                       "--fresh",
                                       "-S",
                                       source_.string(),
                                       "-B",
                                       build_.string(),
                                       reuse_option(build_)};
        if (fs::exists(source_ / "CMakePresets.json")) {
            words.emplace_back("--preset=release");
        }
        std::ranges::copy(settings(), std::back_inserter(words));
        for (const std::string& word : words) {
            wanted += word + "\n";
        }
        const fs::path note = tree_ / "configured";
        if (os::content_of(note) == wanted) {
            return;
        }
        std::error_code ignored;
        fs::remove(note, ignored);
        const os::ToolResult result = call(std::move(words));
        if (result.code != 0) {
            throw failed(result, "");
        }
        std::ofstream(note, std::ios::binary) << wanted;
    }

    [[nodiscard]] std::string problem_with(const os::ToolResult& result,
                                           const std::string& target) const {
        return !target.empty() && result.output.find("unknown target") != std::string::npos
                   ? fmt::format("this revision is too old: it has no {}\n", target)
                   : complaints(result.output, source_.string());
    }

    [[nodiscard]] BuildError failed(const os::ToolResult& result, const std::string& target) const {
        return {fmt::format("the {}, {},", options_.role, side_.name),
                problem_with(result, target)};
    }

    /// Stops after `failures` failed commands; "0" is no limit.
    os::ToolResult ninja(std::vector<std::string> words, const char* failures = "1") {
        words.insert(
            words.begin(),
            {"ninja", "-C", build_.string(), "-j", std::to_string(options_.jobs), "-k", failures});
        return call(std::move(words));
    }

    os::ToolResult call(std::vector<std::string> words) {
        const std::string log = options_.scratch + "/tool.log";
        os::ToolResult result = os::run_tool(
            {.words = std::move(words),
             // Equal sources are compiled once, wherever the tree stands. Paths outside
             // stay as they are: made relative they would depend on how deep it stands.
             .environment = {{"CCACHE_BASEDIR", source_.string()},
                             {"CCACHE_NOHASHDIR", "1"},
                             {"CXX", compiler()},
                             {"LC_ALL", "C"},
                             {"NINJA_STATUS", ninja_status}},
             .log = log,
             .limit = build_limit,
             .stop_requests = options_.stop_requests,
             .while_running = [&] { progress_.poll(log); }});
        std::ofstream(options_.log, std::ios::binary | std::ios::app) << result.output;
        return result;
    }

    void keep(const std::string& problem) {
        const fs::path fresh = fs::path(options_.scratch) / (side_.tree.substr(0, 12) + "-kept");
        fs::create_directories(fresh);
        for (const std::string& name : targets()) {
            if (const fs::path file = build_ / compare::program_file(name); fs::exists(file)) {
                fs::copy_file(file, fresh / file.filename());
            }
        }
        std::ofstream(fresh / "probes") << compare::write_probes(probes_);
        std::ofstream(fresh / "done") << problem;
        fs::create_directories(kept_.parent_path());
        std::error_code ignored;  // Somebody else may have built the same meanwhile.
        fs::rename(fresh, kept_, ignored);
    }

    [[nodiscard]] BuiltSide kept(bool from_cache) const {
        BuiltSide built{.node = (kept_ / "raft-node").string(), .from_cache = from_cache};
        if (fs::exists(kept_ / "squall-runner")) {
            built.simulator = (kept_ / "squall-runner").string();
        }
        built.problem = os::content_of(kept_ / "done");
        for (const std::string& name : options_.examples) {
            if (fs::exists(kept_ / name)) {
                built.examples[name] = kept_ / name;
            }
        }
        built.probes = compare::read_probes(os::content_of(kept_ / "probes"));
        built.not_instrumented = not_instrumented_;
        return built;
    }

    void drop_oldest() const {
        std::error_code ignored;
        std::vector<std::pair<fs::file_time_type, fs::path>> found;
        for (const auto& entry : fs::directory_iterator(kept_.parent_path(), ignored)) {
            found.emplace_back(entry.last_write_time(ignored), entry.path());
        }
        std::ranges::sort(found);
        for (std::size_t i = 0; i + cached_builds_max < found.size(); ++i) {
            fs::remove_all(found[i].second, ignored);
        }
    }

    const compare::Side& side_;
    const BuildOptions& options_;
    fs::path kept_;
    DirectoryLock tree_lock_;
    fs::path tree_;
    fs::path source_;
    fs::path build_;
    GitCheckout& checkout_;
    BuildProgress progress_;
    std::vector<std::string> examples_;
    std::string simulator_problem_;
    std::string not_instrumented_;
    std::vector<compare::Probe> probes_;
};

}  // namespace

BuiltSide build_side(GitCheckout& checkout,
                     const compare::Side& side,
                     const BuildOptions& options) {
    try {
        return Builder(checkout, side, options).go();
    } catch (const fs::filesystem_error& error) {
        throw Failure(fmt::format("cannot build {}: {}", side.name, error.what()));
    }
}

}  // namespace squall::harness::compare::work
