#include "harness/jobs/experiment/output_file.hpp"

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <unistd.h>

#include <fmt/format.h>

#include "harness/support/failure.hpp"

namespace squall::harness::experiment {

namespace fs = std::filesystem;

OutputFile::OutputFile(const std::string& path) : path_(path) {
    std::error_code error;
    const fs::file_status before = fs::status(path, error);
    if (fs::is_directory(before)) {
        throw UsageError(path + ": is a directory; name a file");
    }
    if (fs::exists(before) && !fs::is_regular_file(before)) {
        file_.open(path, std::ios::binary);
    } else {
        if (fs::is_symlink(fs::symlink_status(path, error))) {
            const fs::path target = fs::weakly_canonical(path, error);
            path_ = error ? path : target.string();
        }
        if (fs::exists(before) && ::access(path_.c_str(), W_OK) != 0) {
            throw UsageError(fmt::format(
                "{}: cannot be written: {}", path, std::generic_category().message(errno)));
        }
        beside_ = fmt::format("{}.new-{}", path_, ::getpid());
        unnamed_ = os::Descriptor(::open(
            fs::absolute(beside_).parent_path().c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0666));
        if (::access(temporary().c_str(), W_OK) != 0) {
            unnamed_ = os::Descriptor();  // /proc may be missing.
        }
        file_.open(temporary(), std::ios::binary | std::ios::trunc);
        if (!file_ && fs::exists(before)) {
            // The folder takes no other file, but this one may be written.
            beside_ =
                fmt::format("{}/squall-{}.new", fs::temp_directory_path().string(), ::getpid());
            file_.clear();
            file_.open(beside_, std::ios::binary | std::ios::trunc);
        }
    }
    if (!file_) {
        const int why = errno;
        beside_.clear();
        throw UsageError(
            fmt::format("{}: cannot be written: {}", path, std::generic_category().message(why)));
    }
    if (!beside_.empty() && fs::exists(before)) {
        fs::permissions(temporary(), before.permissions(), error);
    }
}

OutputFile::~OutputFile() {
    if (!beside_.empty()) {
        std::error_code ignored;
        fs::remove(beside_, ignored);
    }
}

std::string OutputFile::temporary() const {
    return unnamed_.number() < 0 ? beside_ : fmt::format("/proc/self/fd/{}", unnamed_.number());
}

void OutputFile::commit() {
    file_.close();
    if (!file_) {
        throw Failure(fmt::format("cannot write {}: {}",
                                  path_,
                                  errno == 0 ? std::string("is the disk full?")
                                             : std::generic_category().message(errno)));
    }
    if (beside_.empty()) {
        return;
    }
    std::error_code error;
    if (unnamed_.number() >= 0) {
        // A link cannot replace a file, so the output needs a name first.
        fs::remove(beside_, error);
        if (::linkat(AT_FDCWD, temporary().c_str(), AT_FDCWD, beside_.c_str(), AT_SYMLINK_FOLLOW) !=
            0) {
            throw Failure(
                fmt::format("cannot write {}: {}", path_, std::generic_category().message(errno)));
        }
    }
    fs::rename(beside_, path_, error);
    if (!error) {
        beside_.clear();
        return;
    }
    // Into another file system, or onto what is mounted there.
    fs::copy_file(beside_, path_, fs::copy_options::overwrite_existing, error);
    if (error) {
        throw Failure(fmt::format("cannot write {}: {}", path_, error.message()));
    }
}

void refuse_to_replace(const std::string& input, const char* flag, const std::string& output) {
    std::error_code error;
    if (!output.empty() && fs::equivalent(input, output, error) && !error) {
        throw UsageError(fmt::format("{}: {} is the input file; name another one", flag, output));
    }
}

}  // namespace squall::harness::experiment
