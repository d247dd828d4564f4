#include <filesystem>
#include <fstream>
#include <iterator>
#include <sys/stat.h>

#include <gtest/gtest.h>

#include "harness/drivers/process/volume/file_io.hpp"
#include "support.hpp"

namespace squall::harness::process::test {
namespace {

std::string read(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
}

std::uint64_t bytes_on_disk(const std::string& path) {
    struct stat status {};

    EXPECT_EQ(::stat(path.c_str(), &status), 0);
    return static_cast<std::uint64_t>(status.st_blocks) * 512;
}

TEST(SparseFiles, WhatWasReservedAndNeverWrittenIsGivenBack) {
    const TemporaryDirectory directory;
    std::filesystem::create_directories(directory.path() + "/n1/data");
    const std::string path = directory.path() + "/n1/data/wal-1";
    const std::string content = std::string(5000, 'x') + std::string(4 << 20, '\0');
    std::ofstream(path, std::ios::binary) << content;

    const std::uint64_t freed = volume::free_trailing_zeros(directory.path());

    EXPECT_EQ(read(path), content);
    // Not every file system has holes.
    if (freed > 0) {
        EXPECT_EQ(freed, content.size() - 8192);
        EXPECT_LE(bytes_on_disk(path), 16384U);
    }
}

TEST(SparseFiles, HolesAreNotRead) {
    const TemporaryDirectory directory;
    std::ofstream(directory / "map") << "header";
    std::filesystem::resize_file(directory / "map", std::uint64_t{1} << 30U);
    const auto bytes_read = [] {
        return std::stoull(read("/proc/self/io").substr(sizeof("rchar:")));
    };
    if (!std::filesystem::exists("/proc/self/io")) {
        GTEST_SKIP() << "this kernel has no I/O accounting";
    }
    const auto before = bytes_read();

    volume::free_trailing_zeros(directory.path());

    EXPECT_LT(bytes_read() - before, 8U << 20U);
}

TEST(SparseFiles, FilesWithoutZerosAtTheirEndStay) {
    const TemporaryDirectory directory;
    for (const std::size_t size : {0UL, 1UL, 4096UL, 300'000UL}) {
        const std::string path = directory.path() + "/" + std::to_string(size);
        const std::string content = std::string(size, '\0') + "end";
        std::ofstream(path, std::ios::binary) << content;

        EXPECT_EQ(volume::free_trailing_zeros(directory.path()), 0U);
        EXPECT_EQ(read(path), content);
    }
    EXPECT_EQ(volume::free_trailing_zeros(directory.path() + "/missing"), 0U);
}

}  // namespace
}  // namespace squall::harness::process::test
