#include "harness/jobs/compare/work/host_coverage.hpp"

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/compare/changes.hpp"
#include "harness/jobs/compare/go_counters.hpp"
#include "harness/jobs/compare/line_sites.hpp"
#include "harness/jobs/experiment/host_process.hpp"
#include "harness/support/failure.hpp"
#include "history/random.hpp"
#include "history/text_input.hpp"

namespace squall::harness::compare::work {
namespace {

std::string profile_bytes(const std::filesystem::path& path) {
    constexpr std::size_t bytes_max = std::size_t{64} << 20U;
    std::error_code ignored;
    std::string bytes =
        std::filesystem::is_regular_file(path, ignored) ? os::part_of(path, 0, bytes_max + 1) : "";
    if (bytes.size() > bytes_max) {
        throw Failure("it is larger than 64 MiB; cover only the tested library");
    }
    return bytes;
}

/// Other files, such as the raw data of a tool, are ignored.
void add_profile_file(const std::filesystem::path& path, LineProfile& profile) {
    constexpr std::string_view counters = "covcounters.";
    const std::string name = path.filename();
    if (name.starts_with(counters)) {
        const std::string hash =
            name.substr(0, name.find('.', counters.size())).substr(counters.size());
        add_go_counters(
            profile_bytes(path.parent_path() / ("covmeta." + hash)), profile_bytes(path), profile);
    } else if (!name.starts_with("covmeta.")) {
        add_text_profile(profile_bytes(path), profile);
    }
}

HostCoverage relate_to_patch(const LineProfile& profile,
                             UserCheckout& checkout,
                             const std::string& base) {
    auto names = profile_names(profile, checkout.tree(), checkout.files());
    // Some tools resolve symbolic links.
    names.merge(profile_names(profile, std::filesystem::canonical(checkout.tree()), {}));
    if (names.empty()) {
        throw Failure(fmt::format(
            R"(the host counts no file of the built revision, only others such as "{}")",
            history::printable(profile.begin()->first)));
    }
    LineProfile by_path;
    for (const auto& [path, name] : names) {
        by_path[path] = profile.at(name);
    }
    std::vector<PatchedFile> files;
    std::size_t bytes = 0;
    for (const std::string& path : checkout.changed_since(base)) {
        if (names.contains(path) || !is_test_or_document(path)) {
            const std::string diff = checkout.whole_diff(base, path);
            bytes += diff.size();
            if (bytes > diff_bytes_max) {
                throw Failure(
                    fmt::format("the changed files are larger than {} MiB", diff_bytes_max >> 20U));
            }
            files.push_back(read_patched_file(path, diff));
        }
    }
    return {std::make_shared<const ProbeMap>(line_probes(std::move(files), by_path)),
            std::move(names)};
}

std::vector<std::uint64_t> blocks_in(const LineProfile& profile) {
    std::vector<std::uint64_t> found;
    for (const auto& [name, blocks] : profile) {
        const history::Stream marks(0, name);
        for (const auto& [begin, block] : blocks) {
            if (block.count > 0) {
                // Once, a few times, or often: larger counts only follow the length of the run.
                const std::uint64_t magnitude = block.count == 1 ? 0 : block.count < 8 ? 1 : 2;
                found.push_back(
                    marks.bits(begin.line, std::uint64_t{begin.column} << 2U | magnitude));
            }
        }
    }
    return found;
}

}  // namespace

std::map<std::string, std::string> ProfileDirectory::environment() const {
    return {{"GOCOVERDIR", directory_.path()}, {"SQUALL_COVERAGE_DIR", directory_.path()}};
}

LineProfile ProfileDirectory::read() const {
    LineProfile profile;
    std::string name;
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(directory_.path(), ignored)) {
        name = history::printable(entry.path().filename().string());
        try {
            add_profile_file(entry.path(), profile);
        } catch (const Failure& failure) {
            throw Failure(fmt::format("{}: {}", name, failure.what()));
        }
    }
    if (profile.empty() && !name.empty()) {
        throw Failure(fmt::format(
            "{} has no counts; at the end of its input, the host must write LCOV in UTF-8 or Go's "
            "coverage data, and exit",
            name));
    }
    return profile;
}

std::vector<std::uint64_t> ProfileDirectory::blocks() const {
    try {
        return blocks_in(read());
    } catch (const Failure&) {
        return {};
    }
}

bool writes_coverage(const Plan& plan) {
    // Most hosts write none, and need not exit at the end of their input.
    constexpr auto patience = std::chrono::seconds(2);
    const ProfileDirectory directory;
    for (const auto& [variable, value] : directory.environment()) {
        if (std::getenv(variable.c_str()) != nullptr) {
            return false;  // The user collects the counts.
        }
    }
    experiment::HostProcess(plan.program, plan.start_bound, directory.environment())
        .finish(patience);
    return !std::filesystem::is_empty(directory.path());
}

RunCoverage HostCoverage::of_run(const ProfileDirectory& directory) const {
    LineProfile profile;
    try {
        profile = directory.read();
    } catch (const Failure&) {
        return map->of_run({});
    }
    std::vector<std::uint64_t> counts;
    counts.reserve(map->probes.size());
    for (const Probe& probe : map->probes) {
        counts.push_back(profile[names.at(map->patch.files[probe.file].path)][probe.at].count);
    }
    RunCoverage coverage = map->of_run(std::move(counts));
    coverage.blocks = blocks_in(profile);
    return coverage;
}

std::shared_ptr<const HostCoverage> find_host_coverage(const Plan& plan,
                                                       UserCheckout& checkout,
                                                       const std::string& base) {
    const ProfileDirectory directory;
    experiment::HostProcess(plan.program, plan.start_bound, directory.environment())
        .finish(plan.start_bound);
    try {
        const LineProfile profile = directory.read();
        return profile.empty()
                   ? nullptr
                   : std::make_shared<const HostCoverage>(relate_to_patch(profile, checkout, base));
    } catch (const Failure& failure) {
        return std::make_shared<const HostCoverage>(HostCoverage{
            std::make_shared<const ProbeMap>(PatchSites(), std::vector<Probe>(), failure.what())});
    }
}

}  // namespace squall::harness::compare::work
