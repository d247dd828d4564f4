#include "harness/compare/work/build.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/compare/real_programs.hpp"
#include "harness/compare/work/instrument.hpp"
#include "harness/compare/work/scratch.hpp"
#include "harness/failure.hpp"
#include "harness/os/files.hpp"
#include "harness/os/tool.hpp"
#include "history/random.hpp"

namespace squall::harness::compare::work {
namespace {

namespace fs = std::filesystem;

/// Flags of both sides: those of the preset release, but file by file: a patch costs the files that
/// it changes. Warnings are errors, as for every commit.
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
          examples_(options.examples) {}

    BuiltSide go() {
        const std::string version = call({"sh", "-c", compiler() + " --version"}).output;
        if (options_.sites != nullptr) {
            const bool can_graft =
                options_.finished != nullptr ||
                compare::can_graft({.root = source_, .build = build_}, tree_, {});
            not_instrumented_ = obstacle_to_counters(version, can_graft);
        }
        kept_ = fs::path(options_.cache) / "builds" / (side_.tree + "-" + toolchain(version));
        if (fs::exists(kept_ / "raft-node") && fs::exists(kept_ / "done")) {
            std::error_code ignored;
            fs::last_write_time(kept_, fs::file_time_type::clock::now(), ignored);
            return kept(true);
        }
        checkout_.write_tree(side_.tree, source_.string(), (tree_ / "index").string());
        if (options_.finished == nullptr) {
            configure();
            build_programs();
        }
        // Counters are always grafted, if necessary onto the full build of the same tree.
        if (options_.finished != nullptr || counts()) {
            write_graft(options_.finished != nullptr ? *options_.finished : own_build());
            build_programs();
        }
        require_same_checkout();
        keep(simulator_problem_);
        drop_oldest();
        return kept(false);
    }

  private:
    /// A graft uses the compiler of the finished build, whatever CXX says now.
    [[nodiscard]] std::string compiler() const {
        if (options_.finished != nullptr) {
            std::ifstream cache(options_.finished->build + "/CMakeCache.txt");
            for (std::string line; std::getline(cache, line);) {
                if (line.starts_with("CMAKE_CXX_COMPILER:")) {
                    return line.substr(line.find('=') + 1);
                }
            }
        }
        const char* chosen = std::getenv("CXX");
        return chosen == nullptr ? "c++" : chosen;
    }

    [[nodiscard]] bool counts() const {
        return options_.sites != nullptr && not_instrumented_.empty();
    }

    void build_programs() {
        if (const os::ToolResult node = ninja("raft-node"); node.code != 0) {
            require_same_checkout();
            throw failed(node, "raft-node");
        }
        if (simulator_problem_.empty()) {
            const os::ToolResult simulator = ninja("squall-runner");
            simulator_problem_ =
                simulator.code == 0 ? "" : problem_with(simulator, "squall-runner");
        }
        std::erase_if(examples_, [&](const std::string& name) {
            const os::ToolResult result = ninja(example_target(name));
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

    [[nodiscard]] compare::FinishedBuild own_build() {
        std::vector<std::string> words = targets();
        words.insert(words.begin(), {"ninja", "-C", build_.string(), "-t", "commands"});
        const auto ask = [&](std::vector<std::string> question) {
            return os::run_tool({.words = std::move(question),
                                 .log = options_.scratch + "/ninja.log",
                                 .stop_requests = options_.stop_requests})
                .output;
        };
        return {.tree = side_.tree,
                .root = source_,
                .build = build_,
                .commands = ask(std::move(words)),
                .deps = ask({"ninja", "-C", build_.string(), "-t", "deps"})};
    }

    /// The next `write_tree` restores the sources.
    void instrument(const compare::Graft& graft) {
        write_counted_sources(*options_.sites, source_, build_);
        // A unit that fails here fails again, and is reported, when a program needs it.
        static_cast<void>(ninja("assembly", "0"));
        probes_ = insert_counters(*options_.sites, graft, build_);
    }

    /// What makes another program of the same tree: a side that was built before the compiler was
    /// replaced differs from one that was built after.
    [[nodiscard]] std::string toolchain(std::string said) const {
        for (const char* flag : flags) {
            said += flag;
        }
        said += fmt::format("{}", fmt::join(options_.examples, " "));
        if (options_.finished != nullptr) {
            said += "graft 3" + options_.finished->commands;
        }
        for (std::size_t i = 0; counts() && i < options_.sites->files.size(); ++i) {
            said += fmt::format("counters 1 {} {}\n",
                                options_.sites->files[i].path,
                                fmt::join(compare::watched_lines(*options_.sites, i), " "));
        }
        return fmt::format("{:016x}", history::stream_hash(said));
    }

    /// The objects of the finished build are linked, so whatever was compiled there meanwhile is
    /// in the programs.
    void require_same_checkout() {
        if (options_.finished == nullptr) {
            return;
        }
        const auto now = finished_build(checkout_,
                                        options_.finished->tree,
                                        options_.examples,
                                        options_.scratch,
                                        *options_.stop_requests);
        if (!now || now->commands != options_.finished->commands) {
            throw Failure(
                "the checkout was changed or built during the comparison; run it again, or work in "
                "another checkout meanwhile");
        }
    }

    void write_graft(const compare::FinishedBuild& finished) {
        const compare::Graft graft =
            compare::graft(finished, source_.string(), options_.changed, targets(), counts());
        build_ = tree_ / "graft";
        fs::remove_all(build_);
        fs::create_directories(build_);
        std::ofstream(build_ / "build.ninja", std::ios::binary) << graft.ninja;
        for (const std::string& name : graft.generated) {
            fs::create_directories((build_ / name).parent_path());
            std::ofstream(build_ / name, std::ios::binary) << compare::moved_source(
                os::content_of(fs::path(finished.build) / name), finished, source_.string());
        }
        if (counts()) {
            instrument(graft);
        }
    }

    /// Anew when anything it depends on is different, lest settings of another revision stay.
    void configure() {
        std::string wanted = checkout_.build_files(side_.tree);
        std::vector<std::string> words{
            "cmake", "--fresh", "-S", source_.string(), "-B", build_.string()};
        words.insert(words.end(), flags.begin(), flags.end());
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
    os::ToolResult ninja(const std::string& target, const char* failures = "1") {
        return call({"ninja",
                     "-C",
                     build_.string(),
                     "-j",
                     std::to_string(options_.jobs),
                     "-k",
                     failures,
                     target});
    }

    os::ToolResult call(std::vector<std::string> words) {
        os::ToolResult result = os::run_tool(
            {.words = std::move(words),
             // Equal sources are compiled once, wherever the tree stands. Paths outside
             // stay as they are: made relative they would depend on how deep it stands.
             .environment = {{"CCACHE_BASEDIR", source_.string()},
                             {"CCACHE_NOHASHDIR", "1"},
                             {"LC_ALL", "C"}},
             .log = options_.scratch + "/tool.log",
             .limit = build_limit,
             .stop_requests = options_.stop_requests});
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
    std::vector<std::string> examples_;
    std::string simulator_problem_;
    std::string not_instrumented_;
    std::vector<compare::Probe> probes_;
};

}  // namespace

std::optional<compare::FinishedBuild> finished_build(GitCheckout& checkout,
                                                     const std::string& tree,
                                                     const std::vector<std::string>& examples,
                                                     const std::string& scratch,
                                                     const std::atomic<int>& stop_requests) {
    compare::FinishedBuild finished{.tree = tree,
                                    .root = checkout.root(),
                                    .build = checkout.root() + "/build/release",
                                    .commands = {},
                                    .deps = {}};
    // A checkout that was configured under another name knows its files by that.
    const bool here =
        os::content_of(finished.build + "/CMakeCache.txt")
            .find("CMAKE_HOME_DIRECTORY:INTERNAL=" + finished.root + "\n") != std::string::npos;
    if (!here || !fs::exists(finished.build + "/build.ninja") || !checkout.stands_at(tree)) {
        return std::nullopt;
    }
    const auto ask = [&](std::vector<std::string> words) {
        words.insert(words.begin(), {"ninja", "-C", finished.build});
        return os::run_tool({.words = std::move(words),
                             .log = scratch + "/ninja.log",
                             .stop_requests = &stop_requests});
    };
    const auto programs = targets_with(examples);
    const auto with_programs = [&](std::vector<std::string> words) {
        words.insert(words.end(), programs.begin(), programs.end());
        return words;
    };
    // -n: nothing is built there.
    if (ask(with_programs({"-n"})).output.find("no work to do") == std::string::npos) {
        return std::nullopt;
    }
    finished.commands = ask(with_programs({"-t", "commands"})).output;
    finished.deps = ask({"-t", "deps"}).output;
    return finished;
}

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
