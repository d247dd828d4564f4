#include "harness/jobs/compare/work/object_reuse.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include "harness/jobs/compare/graft.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/os/tool.hpp"
#include "history/assert.hpp"

namespace squall::harness::compare::work {
namespace {

namespace fs = std::filesystem;

constexpr const char* optimized_build = "/build/release";

/// Within that build: the copy of raft/ that scripts/setup.sh makes, and the file that dates it.
constexpr const char* built_sources = "/built-from";
constexpr const char* built_stamp = "/built-from/stamp";

constexpr const char* launcher_script = R"(for word; do
    case $previous in
        -o) object=$word ;;
        -MF) dependencies=$word ;;
    esac
    previous=$word
done
[ -f "staged/$object.d" ] || exec "$@"
mv "staged/$object.d" "$dependencies" && cp "staged/$object" "$object"
)";

void write_build_file(const fs::path& file, const std::string& text) {
    if (!(std::ofstream(file, std::ios::binary) << text << std::flush)) {
        throw Failure("cannot write " + file.string());
    }
}

/// `file` has the content that the donor has compiled as `input`.
bool equals_counterpart(const std::string& input,
                        const std::string& file,
                        const compare::FinishedBuild& donor,
                        const compare::FinishedBuild& wanted) {
    const std::string counterpart = compare::relocated(input, donor, wanted);
    if (counterpart == input) {
        return true;
    }
    std::string ours = os::content_of(file);
    const std::string theirs = os::content_of(counterpart);
    // The sizes differ if a file is missing, or too large to be read whole.
    std::error_code ignored;
    if (ours.size() != fs::file_size(file, ignored) ||
        theirs.size() != fs::file_size(counterpart, ignored)) {
        return false;
    }
    if (compare::below(input, donor.build)) {
        ours = compare::moved_source(std::move(ours), donor, wanted.root);
    }
    return ours == theirs;
}

/// Returns the inputs as they were when an outdated object was compiled, or nothing. The copy of
/// raft/ keeps the times of its files, so it qualifies if they precede the object and it does not.
std::vector<std::string> earlier_inputs(const std::string& object,
                                        std::vector<std::string> inputs,
                                        const compare::FinishedBuild& donor) {
    const auto in_order = [](const std::string& earlier, const std::string& later) {
        std::error_code first;
        std::error_code second;
        return fs::last_write_time(earlier, first) < fs::last_write_time(later, second) && !first &&
               !second;
    };
    const std::string file = donor.build + "/" + object;
    for (std::string& input : inputs) {
        if (compare::below(input, donor.root + "/raft")) {
            input.replace(0, donor.root.size(), donor.build + built_sources);
        }
    }
    // A newer manifest may have another command.
    const bool known =
        in_order(donor.build + "/build.ninja", file) && in_order(file, donor.build + built_stamp) &&
        std::ranges::all_of(inputs, [&](const auto& input) { return in_order(input, file); });
    return known ? inputs : std::vector<std::string>();
}

/// After `since`, `files` were found to hold the object's inputs. The user may edit or build
/// meanwhile, so the times of all files are checked after they have been read.
bool stage_object(const std::string& object,
                  const std::vector<std::string>& inputs,
                  const std::vector<std::string>& files,
                  const compare::FinishedBuild& donor,
                  const compare::FinishedBuild& wanted,
                  fs::file_time_type since) {
    SQUALL_ASSERT(!inputs.empty() && inputs.size() == files.size());
    std::string rule = object + ":";
    for (std::size_t i = 0; i < inputs.size(); ++i) {
        if (!equals_counterpart(inputs[i], files[i], donor, wanted)) {
            return false;
        }
        rule += " " + compare::relocated(inputs[i], donor, wanted);
    }
    const fs::path original = fs::path(donor.build) / object;
    const fs::path copy = fs::path(wanted.build) / "staged" / object;
    fs::create_directories(copy.parent_path());
    std::error_code error;
    const auto untouched = [&](const fs::path& file) {
        return fs::last_write_time(file, error) < since && !error;
    };
    if (!fs::copy_file(original, copy, error) || !untouched(original) ||
        !std::ranges::all_of(files, untouched)) {
        return false;
    }
    // The launcher uses only objects that have this file.
    write_build_file(copy.string() + ".d", rule + "\n");
    return true;
}

}  // namespace

std::string reuse_option(const std::string& build) {
    fs::create_directories(build);
    write_build_file(build + "/reuse.sh", launcher_script);
    // Squall's own CMake files would override CMAKE_CXX_COMPILER_LAUNCHER.
    const std::string file = build + "/reuse.cmake";
    const std::string text =
        std::string("set_property(GLOBAL PROPERTY RULE_LAUNCH_COMPILE \"") + reuse_launcher + "\")";
    if (os::content_of(file) != text) {  // A new file time would make CMake run again.
        write_build_file(file, text);
    }
    return "-DCMAKE_PROJECT_INCLUDE=" + file;
}

std::string checkout_setting(const std::string& root, const std::string& name) {
    std::ifstream cache(root + optimized_build + "/CMakeCache.txt");
    for (std::string line; std::getline(cache, line);) {
        if (line.starts_with(name + ":")) {
            return line.substr(line.find('=') + 1);
        }
    }
    return "";
}

std::size_t stage_objects(const std::string& root,
                          const compare::FinishedBuild& wanted,
                          const std::string& scratch,
                          const std::atomic<int>* stop_requests) {
    fs::remove_all(wanted.build + "/staged");
    // The build knows its files by the path that it was configured with, which may contain a link.
    const std::string home = checkout_setting(root, "CMAKE_HOME_DIRECTORY");
    std::error_code ignored;
    if (!fs::equivalent(home, root, ignored) || !compare::is_plain(wanted.build)) {
        return 0;
    }
    const auto since = fs::file_time_type::clock::now();
    compare::FinishedBuild donor{.root = home, .build = home + optimized_build};
    const auto query = [&](std::vector<std::string> words) {
        // Given by its absolute path, an outdated manifest does not end a dry run.
        words.insert(words.begin(),
                     {"ninja", "-C", donor.build, "-f", donor.build + "/build.ninja"});
        return os::run_tool({.words = std::move(words),
                             .environment = {{"NINJA_STATUS", "[%f/%t] "}},
                             .log = scratch + "/ninja.log",
                             .stop_requests = stop_requests});
    };
    donor.commands = query({"-t", "commands"}).output;
    donor.deps = query({"-t", "deps"}).output;
    const compare::ByObject alike = compare::objects_compiled_alike(donor, wanted);

    std::vector<std::string> dry_run{"-n", "-v"};
    for (const auto& [object, inputs] : alike) {
        dry_run.push_back(object);
    }
    const os::ToolResult pending = query(std::move(dry_run));
    if (pending.code != 0 ||
        pending.output.find("--regenerate-during-build") != std::string::npos) {
        return 0;
    }
    const compare::ByObject outdated = compare::compilations(pending.output);
    std::size_t staged = 0;
    for (const auto& [object, inputs] : alike) {
        const auto files =
            outdated.contains(object) ? earlier_inputs(object, inputs, donor) : inputs;
        if (!files.empty() && stage_object(object, inputs, files, donor, wanted, since)) {
            ++staged;
        }
    }
    return staged;
}

}  // namespace squall::harness::compare::work
