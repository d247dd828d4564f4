#include "harness/jobs/compare/work/instrument.hpp"

#include <fstream>

#include "harness/support/failure.hpp"

namespace squall::harness::compare::work {

std::string obstacle_to_counters(const std::string& compiler_version, bool can_graft) {
#ifdef __x86_64__
    constexpr bool supported = true;
#else
    constexpr bool supported = false;
#endif
    if (!supported) {
        return "it needs g++ on x86-64, and this machine has another processor; compare on x86-64";
    }
    if (compiler_version.find("clang") != std::string::npos) {
        return "it needs g++ on x86-64, and the compiler is clang; build and compare with CXX=g++";
    }
    return can_graft ? ""
                     : "the path of SQUALL_COMPARE_CACHE contains blanks or special characters";
}

void write_counted_sources(const compare::PatchSites& patch,
                           const std::filesystem::path& source,
                           const std::filesystem::path& build) {
    for (std::size_t i = 0; i < patch.files.size(); ++i) {
        const std::filesystem::path file = source / patch.files[i].path;
        if (!compare::watched_lines(patch, i).empty() && !std::filesystem::is_symlink(file)) {
            std::ofstream(file, std::ios::binary) << compare::unoptimised_source(patch, i);
        }
    }
    std::ofstream(build / compare::counters_source_name) << compare::counters_source();
}

std::vector<compare::Probe> insert_counters(const compare::PatchSites& patch,
                                            const compare::Graft& graft,
                                            const std::filesystem::path& build) {
    compare::Instrumenter instrumenter(patch);
    for (const std::string& name : graft.assembly) {
        if (std::ifstream in(build / name); in) {
            std::ofstream out(build / (name + compare::probed_suffix));
            instrumenter.rewrite(in, out);
            if (!out.flush()) {
                throw Failure("cannot write in " + build.string());
            }
        }
    }
    return instrumenter.probes();
}

}  // namespace squall::harness::compare::work
