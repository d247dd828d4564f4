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
    std::uint64_t revision = 0;  ///< 0: none was reported.
};

/// Returns the member of a JSON object, ignoring case and underscores in its name. Returns null if
/// it is absent or null, or if `object` is null. `name` is in lower case.
[[nodiscard]] const Edn* json_member(const Edn* object, std::string_view name);

/// Like `json_member`, but throws BadInput unless the member is of this kind: a boolean, an integer
/// or a string. Any other would read as the zero value, which can change the verdict.
[[nodiscard]] const Edn* json_scalar(const Edn* object, const char* name, Edn::Kind kind);

[[nodiscard]] bool has_timed_operations(std::string_view beginning);

/// Returns the files `client-*/operations.json` of a report of etcd's robustness tests.
[[nodiscard]] std::vector<std::string> client_files_in(const std::string& directory);

/// Throws BadInput and NotEdn.
void read_timed_operations(std::streambuf& in, Imported& imported);

/// Reads the files of all clients as one history. Sets `imported.error` on failure.
void read_etcd_report(const std::vector<std::string>& files, Imported& imported);

}  // namespace squall::history::formats
