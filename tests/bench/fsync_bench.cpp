// The fsync floor of the disk under TMPDIR: several logs append in parallel, without network or
// consensus, and each fdatasync covers one value of every client. Prints values per second and log.
//
//   fsync_bench [logs=3] [clients=1] [seconds=1] [value bytes=256]
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "raft/storage/posix_disk.hpp"

namespace {

using namespace squall::raft::storage;
using Clock = std::chrono::steady_clock;

constexpr std::uint64_t file_bytes = std::uint64_t{4} << 20U;

/// All blocks are written beforehand, so that no later fdatasync has to change metadata.
[[nodiscard]] std::unique_ptr<File> prepare(Disk& disk, const std::string& name) {
    std::unique_ptr<File> file = disk.open(name, true);
    const std::string page(4096, '\0');
    for (std::uint64_t offset = 0; offset < file_bytes; offset += page.size()) {
        file->write(offset, page);
    }
    file->sync_data();
    return file;
}

/// Returns batches per second.
[[nodiscard]] double append(File& file, const std::string& batch, Clock::duration duration) {
    const auto begin = Clock::now();
    std::uint64_t batches = 0;
    for (; Clock::now() - begin < duration; ++batches) {
        file.write(batches * batch.size() % file_bytes, batch);
        file.sync_data();
    }
    const std::chrono::duration<double> took = Clock::now() - begin;
    return static_cast<double>(batches) / took.count();
}

}  // namespace

int main(int argc, char** argv) {
    const auto argument = [&](int position, std::uint64_t fallback) {
        return argc > position ? std::strtoull(argv[position], nullptr, 10) : fallback;
    };
    const std::uint64_t clients = argument(2, 1);
    const std::chrono::seconds duration(argument(3, 1));
    const std::string batch(clients * argument(4, 256), 'v');
    std::string directory = std::filesystem::temp_directory_path() / "fsync-bench-XXXXXX";
    if (::mkdtemp(directory.data()) == nullptr) {
        std::perror("cannot create a temporary directory");
        return 1;
    }
    PosixDisk disk(directory);
    std::vector<std::unique_ptr<File>> files(argument(1, 3));
    for (std::size_t i = 0; i < files.size(); ++i) {
        files[i] = prepare(disk, std::to_string(i));
    }
    std::vector<std::future<double>> rates;
    rates.reserve(files.size());
    for (const std::unique_ptr<File>& file : files) {
        rates.push_back(std::async(std::launch::async, append, std::ref(*file), batch, duration));
    }
    double mean = 0;
    for (std::future<double>& rate : rates) {
        mean += rate.get() / static_cast<double>(rates.size());
    }
    std::filesystem::remove_all(directory);
    std::printf("%.0f\n", mean * static_cast<double>(clients));
}
