// What the tests of real processes and sockets share: bounded waits on conditions and scratch
// directories. Nothing sleeps; a wait ends when its condition holds or fails the test at the bound.
#pragma once

#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <sstream>
#include <stdexcept>
#include <string>

#include <boost/asio/io_context.hpp>
#include <stdlib.h>

namespace squall::harness::process::test {

inline constexpr auto wait_bound = std::chrono::seconds(60);

/// Runs handlers until the condition holds. False when it does not within the bound.
inline bool run_until(boost::asio::io_context& io, const std::function<bool()>& condition) {
    const auto deadline = std::chrono::steady_clock::now() + wait_bound;
    while (!condition()) {
        if (io.stopped()) {
            io.restart();
        }
        if (std::chrono::steady_clock::now() > deadline) {
            return false;
        }
        io.run_one_for(std::chrono::milliseconds(5));
    }
    return true;
}

class TemporaryDirectory {
  public:
    TemporaryDirectory() {
        std::string pattern = (std::filesystem::temp_directory_path() / "squall-XXXXXX").string();
        if (::mkdtemp(pattern.data()) == nullptr) {
            throw std::runtime_error("mkdtemp");
        }
        path_ = pattern;
    }

    ~TemporaryDirectory() {
        std::error_code ignored;
        std::filesystem::remove_all(path_, ignored);
    }

    TemporaryDirectory(const TemporaryDirectory&) = delete;
    TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;

    [[nodiscard]] std::string operator/(const std::string& name) const {
        return path_ + "/" + name;
    }

    [[nodiscard]] const std::string& path() const { return path_; }

  private:
    std::string path_;
};

inline std::string read_file(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    // An iterator would throw on a file in /proc whose process has just ended.
    std::ostringstream text;
    text << file.rdbuf();
    return text.str();
}

}  // namespace squall::harness::process::test
