// The requests, responses and watches of a report of etcd's robustness tests. Unlike the operations
// of the workload `key-value`, they keep revisions, versions, comparisons and leases.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "history/value.hpp"

namespace squall::history::etcd {

struct Entry {
    Value value;                ///< A string, or the hash of a long one.
    std::int64_t modified = 0;  ///< The revision of the last put.
    std::int64_t version = 0;   ///< The number of puts since the key was created.

    friend bool operator==(const Entry&, const Entry&) = default;
};

struct Step {
    enum class Kind : std::uint8_t { range, put, remove };

    Kind kind = Kind::range;
    std::string key{};
    std::string end{};  ///< Empty selects one key, and a zero byte selects all further keys.
    std::int64_t limit = 0;
    bool keys_only = false;
    Value value{};
    std::int64_t lease = 0;
};

struct Result {
    std::vector<std::pair<std::string, Entry>> entries{};
    std::optional<std::int64_t> count{};  ///< Of the keys in the range, regardless of the limit.
    std::int64_t deleted = 0;
};

/// Compares the version if that is positive, and otherwise the modification revision.
struct Comparison {
    std::string key;
    std::int64_t modified = 0;
    std::int64_t version = 0;
};

struct Request {
    enum class Kind : std::uint8_t { range, transaction, grant, revoke, compact };

    Kind kind = Kind::transaction;
    std::int64_t lease = 0;     ///< Of a grant or revocation.
    std::int64_t revision = 0;  ///< To compact or read. A range reads the current one with 0.
    std::vector<Comparison> comparisons{};
    std::vector<Step> on_success{};  ///< A range has its one step here.
    std::vector<Step> on_failure{};
};

struct Response {
    enum class Kind : std::uint8_t {
        complete,
        unknown,    ///< The request may take effect at any later time, or never.
        persisted,  ///< It took effect, but at most its revision is known.
        compacted,
        future_revision
    };

    Kind kind = Kind::complete;
    std::optional<std::int64_t> revision{};
    bool failed = false;  ///< A comparison did not hold.
    std::vector<Result> results{};
};

struct Call {
    std::string place;  ///< File and line.
    std::int64_t called = 0;
    std::int64_t returned = 0;
    Request request;
    Response response;
    std::optional<std::uint64_t> event{};  ///< Its invocation in the translated history, if any.
};

struct WatchEvent {
    std::int64_t revision = 0;
    std::string key;
    std::optional<Value> value{};  ///< Nothing for a deletion.
    bool created = false;
    std::optional<Entry> previous{};
};

struct WatchResponse {
    std::size_t line = 0;
    std::vector<WatchEvent> events{};
    std::optional<std::int64_t> progress{};  ///< All events up to this revision were delivered.
};

struct Watch {
    std::string file;
    std::string key;
    bool prefix = false;
    bool with_previous = false;
    std::int64_t start = 0;  ///< 0: whichever revision was next.
    std::vector<WatchResponse> responses{};
};

struct Report {
    std::vector<Call> calls;
    std::vector<Watch> watches;
    bool has_versions = false;  ///< Older reports do not record them.
    bool has_creations = true;  ///< False if the report is older than `WatchEvent::created`.
};

}  // namespace squall::history::etcd
