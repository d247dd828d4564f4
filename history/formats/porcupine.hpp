// Operations with call and return times, as JSON of Porcupine's `Operation`. The meaning of `Input`
// and `Output` is either a plain key-value request, or that of etcd's robustness tests.
#pragma once

#include <cstdint>
#include <optional>
#include <streambuf>
#include <string>
#include <string_view>
#include <vector>

#include "history/formats/edn.hpp"
#include "history/formats/format.hpp"

namespace squall::history::formats {

struct TimedOperation {
    std::size_t line = 0;
    ClientId client = 0;
    std::int64_t call = 0;
    std::int64_t returned = 0;  ///< Unused if the outcome is unknown.
    Outcome outcome = Outcome::ok;
    std::string function{};
    std::string key{};
    Value argument{};
    Value result{};
    std::optional<bool> applied{};
    std::uint64_t revision = 0;              ///< 0: none was reported.
    std::optional<std::size_t> etcd_call{};  ///< Its origin in an etcd report.
};

[[nodiscard]] bool has_timed_operations(std::string_view beginning);

/// Returns the files `client-*/NAME` of a report of etcd's robustness tests.
[[nodiscard]] std::vector<std::string> client_files_in(const std::string& directory,
                                                       const char* name = "operations.json");

/// Throws BadInput and NotEdn.
void read_timed_operations(std::streambuf& in, const ReadOptions& options, Imported& imported);

/// Reads the operations and watches of all clients. Sets `imported.error` on failure.
void read_etcd_report(const std::string& directory, const ReadOptions& options, Imported& imported);

}  // namespace squall::history::formats
