#include "harness/verdict/store/schema.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>

#include "harness/support/failure.hpp"
#include "harness/verdict/store/sqlite.hpp"

namespace squall::harness::store {
namespace {

constexpr std::array<std::string_view, 4> all = {
    R"(
CREATE TABLE suites (
    id INTEGER PRIMARY KEY,
    name TEXT NOT NULL,
    fingerprint TEXT NOT NULL,
    version TEXT NOT NULL,
    directory TEXT NOT NULL,
    seed TEXT NOT NULL,               -- unsigned, 64 bits
    started INTEGER NOT NULL,         -- times are Unix milliseconds
    heartbeat INTEGER NOT NULL,
    ended INTEGER NOT NULL DEFAULT 0,
    elapsed_ms INTEGER NOT NULL DEFAULT 0,
    state TEXT NOT NULL DEFAULT 'running',
    verdict TEXT NOT NULL DEFAULT '',
    host TEXT NOT NULL,
    boot_id TEXT NOT NULL,
    pid INTEGER NOT NULL,
    start_ticks INTEGER NOT NULL
);
CREATE INDEX suites_by_name ON suites (name, id);
CREATE TABLE cells (
    id INTEGER PRIMARY KEY,
    suite INTEGER NOT NULL REFERENCES suites,
    ordinal INTEGER NOT NULL,
    name TEXT NOT NULL,
    state TEXT NOT NULL DEFAULT 'pending',
    verdict TEXT NOT NULL DEFAULT '',
    reason TEXT NOT NULL DEFAULT '',
    UNIQUE (suite, ordinal),
    UNIQUE (suite, name)
);
CREATE TABLE attempts (
    id INTEGER PRIMARY KEY,
    cell INTEGER NOT NULL REFERENCES cells,
    number INTEGER NOT NULL,
    state TEXT NOT NULL DEFAULT 'open',
    first_seed TEXT NOT NULL,
    seeds INTEGER NOT NULL DEFAULT 0,
    ok_operations INTEGER NOT NULL DEFAULT 0,
    verdict TEXT NOT NULL DEFAULT '',
    reason TEXT NOT NULL DEFAULT '',
    directory TEXT NOT NULL,
    started INTEGER NOT NULL,
    duration_ms INTEGER NOT NULL DEFAULT 0,
    bytes INTEGER NOT NULL DEFAULT 0,
    UNIQUE (cell, number)
);
CREATE TABLE failures (
    id INTEGER PRIMARY KEY,
    attempt INTEGER NOT NULL REFERENCES attempts,
    at INTEGER NOT NULL,
    signature TEXT NOT NULL,
    violated TEXT NOT NULL,
    reason TEXT NOT NULL,
    evidence TEXT NOT NULL,
    faults TEXT NOT NULL,
    command TEXT NOT NULL,
    cost_s REAL NOT NULL,
    seed TEXT NOT NULL
);
CREATE INDEX failures_by_signature ON failures (signature, id);
)",
    R"(
CREATE TABLE coverage (
    cell TEXT NOT NULL,               -- a name: it outlives the suites
    fault TEXT NOT NULL,
    state TEXT NOT NULL,
    times INTEGER NOT NULL,
    PRIMARY KEY (cell, fault, state)
) WITHOUT ROWID;
CREATE INDEX cells_by_name ON cells (name, id);
)",
    R"(
ALTER TABLE suites ADD COLUMN file TEXT NOT NULL DEFAULT '';
ALTER TABLE attempts ADD COLUMN program TEXT NOT NULL DEFAULT '';    -- version of what was tested
ALTER TABLE attempts ADD COLUMN identity TEXT NOT NULL DEFAULT '';   -- hash of what was tested
ALTER TABLE attempts ADD COLUMN undecided INTEGER NOT NULL DEFAULT 0;
ALTER TABLE attempts ADD COLUMN hollow INTEGER NOT NULL DEFAULT 0;
ALTER TABLE attempts ADD COLUMN effective TEXT NOT NULL DEFAULT '';
ALTER TABLE attempts ADD COLUMN ops_per_s REAL NOT NULL DEFAULT 0;
ALTER TABLE attempts ADD COLUMN recovery_ms INTEGER NOT NULL DEFAULT -1;
ALTER TABLE failures ADD COLUMN whole_signature TEXT NOT NULL DEFAULT '';
ALTER TABLE failures ADD COLUMN shrunk INTEGER NOT NULL DEFAULT 0;
UPDATE failures SET shrunk = 1 WHERE command LIKE '%/run/shrunk/plan.json%';
)",
    R"(
ALTER TABLE attempts ADD COLUMN untried TEXT NOT NULL DEFAULT '';
)"};

std::int64_t number_of(Database& database, std::string_view question) {
    Statement asked(database, question);
    static_cast<void>(asked.next());
    return asked.integer();
}

std::size_t version_of(Database& database) {
    return static_cast<std::size_t>(number_of(database, "PRAGMA user_version"));
}

}  // namespace

std::span<const std::string_view> migrations() {
    return all;
}

void require_store(const std::string& path) {
    std::error_code ignored;
    if (!std::filesystem::exists(path, ignored)) {
        return;
    }
    Database database = Database::to_look_at(path);
    const std::int64_t id = number_of(database, "PRAGMA application_id");
    // Without an id it is ours when it is new, or has the tables that every version had.
    const bool ours =
        id == application_id ||
        (id == 0 && (number_of(database, "SELECT count(*) FROM sqlite_master") == 0 ||
                     number_of(database,
                               "SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name "
                               "IN ('suites', 'cells', 'attempts', 'failures')") == 4));
    if (!ours) {
        throw Failure(fmt::format(
            "{}: is the database of another program; name another file with --store", path));
    }
}

void migrate(Database& database, std::size_t version) {
    const bool named = number_of(database, "PRAGMA application_id") == application_id;
    if (named && version_of(database) == version) {
        return;  // Without the writer's lock.
    }
    Transaction transaction(database);
    const std::size_t found = version_of(database);
    if (found > all.size()) {
        throw Failure(
            fmt::format("{}: the results store has version {}, but this squall supports only up to "
                        "{}; use a newer squall, or name another file with --store",
                        database.path(),
                        found,
                        all.size()));
    }
    for (std::size_t i = found; i < std::min(version, all.size()); ++i) {
        database.run(all[i]);
        database.run(fmt::format("PRAGMA user_version = {}", i + 1));
    }
    database.run(fmt::format("PRAGMA application_id = {}", application_id));
    transaction.commit();
}

}  // namespace squall::harness::store
