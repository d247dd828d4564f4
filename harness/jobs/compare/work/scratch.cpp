#include "harness/jobs/compare/work/scratch.hpp"

#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <system_error>

#include <fmt/format.h>

#include "harness/support/failure.hpp"

namespace squall::harness::compare::work {
namespace {

namespace fs = std::filesystem;

/// A lock that ends with whoever holds it. -1: somebody else holds it, or it cannot be made.
os::Descriptor try_lock(const fs::path& directory) {
    os::Descriptor file(::open((directory / "lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    if (file.number() >= 0 && ::flock(file.number(), LOCK_EX | LOCK_NB) != 0) {
        return os::Descriptor();
    }
    return file;
}

void remove_abandoned(const fs::path& work) {
    std::error_code ignored;
    for (const auto& entry : fs::directory_iterator(work, ignored)) {
        if (const os::Descriptor lock = try_lock(entry.path()); lock.number() >= 0) {
            fs::remove_all(entry.path(), ignored);
        }
    }
}

}  // namespace

std::string compare_cache_directory() {
    // Read before any thread exists.
    if (const char* given = std::getenv("SQUALL_COMPARE_CACHE"); given != nullptr) {
        return fs::absolute(given).string();
    }
    const char* cache = std::getenv("XDG_CACHE_HOME");
    const char* home = std::getenv("HOME");
    const fs::path parent = cache != nullptr  ? fs::path(cache)
                            : home != nullptr ? fs::path(home) / ".cache"
                                              : fs::temp_directory_path();
    return (parent / "squall" / "compare").string();
}

DirectoryLock::DirectoryLock(const std::string& directory) {
    std::error_code error;
    fs::create_directories(directory, error);
    if (error) {
        throw Failure(fmt::format("cannot create {}: {}", directory, error.message()));
    }
    file_ = try_lock(directory);
}

CompareScratch::CompareScratch(const std::string& cache) {
    const fs::path work = fs::path(cache) / "work";
    std::error_code error;
    fs::create_directories(work, error);
    if (error) {
        throw Failure(
            fmt::format("cannot create {}: {}; name another place with SQUALL_COMPARE_CACHE",
                        work.string(),
                        error.message()));
    }
    std::string pattern = (work / "XXXXXX").string();
    remove_abandoned(work);
    if (::mkdtemp(pattern.data()) == nullptr) {
        throw Failure(fmt::format("cannot create a directory in {}: {}",
                                  work.string(),
                                  std::generic_category().message(errno)));
    }
    path_ = pattern;
    lock_ = try_lock(path_);
}

CompareScratch::~CompareScratch() {
    std::error_code ignored;
    fs::remove_all(path_, ignored);
}

}  // namespace squall::harness::compare::work
