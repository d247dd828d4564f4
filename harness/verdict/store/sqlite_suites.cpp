#include <utility>

#include <fmt/format.h>

#include "harness/support/failure.hpp"
#include "harness/verdict/store/sqlite_store.hpp"
#include "harness/verdict/store/sqlite_values.hpp"

namespace squall::harness::store {

RowId SqliteStore::begin_suite(const NewSuite& suite, const Owner& owner) {
    Transaction transaction(database_);
    Statement(database_,
              "INSERT INTO suites (name, fingerprint, version, directory, seed, started, "
              "heartbeat, host, boot_id, pid, start_ticks, file) VALUES (?,?,?,?,?,?,?,?,?,?,?,?)")
        .run(suite.name,
             suite.fingerprint,
             suite.version,
             suite.directory,
             unsigned_text(suite.seed),
             suite.started,
             suite.started,
             owner.host,
             owner.boot_id,
             owner.pid,
             owner.start_ticks,
             suite.file);
    const RowId id = database_.last_row();
    Statement cell(database_, "INSERT INTO cells (suite, ordinal, name) VALUES (?,?,?)");
    for (std::size_t i = 0; i < suite.cells.size(); ++i) {
        cell.run(id, signed_of(i), suite.cells[i]);
        cell.reset();
    }
    transaction.commit();
    return id;
}

std::optional<SuiteRow> SqliteStore::unfinished(const std::string& name) {
    const std::vector<SuiteRow> last = suites(name, 1);
    const bool running = !last.empty() && last.front().state == SuiteState::running;
    return running ? std::optional(last.front()) : std::nullopt;
}

bool SqliteStore::take_over(RowId suite, const Owner& last, const Owner& next) {
    Transaction transaction(database_);
    Statement(database_,
              "UPDATE suites SET host = ?, boot_id = ?, pid = ?, start_ticks = ? WHERE id = ? "
              "AND state = 'running' AND host = ? AND boot_id = ? AND pid = ? AND start_ticks "
              "= ?")
        .run(next.host,
             next.boot_id,
             next.pid,
             next.start_ticks,
             suite,
             last.host,
             last.boot_id,
             last.pid,
             last.start_ticks);
    if (database_.changed() != 1) {
        return false;
    }
    Statement(database_,
              "UPDATE attempts SET state = 'lost' WHERE state = 'open' AND cell IN "
              "(SELECT id FROM cells WHERE suite = ?)")
        .run(suite);
    transaction.commit();
    return true;
}

bool SqliteStore::heartbeat(RowId suite, const Owner& owner, std::int64_t elapsed_ms, UnixMs now) {
    Statement(database_,
              "UPDATE suites SET heartbeat = ?, elapsed_ms = ? WHERE id = ? AND host = ? AND "
              "boot_id = ? AND pid = ? AND start_ticks = ?")
        .run(now, elapsed_ms, suite, owner.host, owner.boot_id, owner.pid, owner.start_ticks);
    return database_.changed() == 1;
}

void SqliteStore::end_suite(RowId suite,
                            SuiteState state,
                            const std::string& verdict,
                            std::int64_t elapsed_ms,
                            UnixMs now) {
    Statement(database_,
              "UPDATE suites SET state = ?, verdict = ?, elapsed_ms = ?, heartbeat = ?, "
              "ended = ? WHERE id = ?")
        .run(to_string(state), verdict, elapsed_ms, now, now, suite);
    database_.checkpoint();
}

SuiteRow SqliteStore::suite(RowId suite) {
    Statement asked(database_, suite_columns() + "WHERE id = ?");
    asked.bind(suite);
    const std::vector<SuiteRow> rows = read_suites(asked);
    if (rows.empty()) {
        throw Failure(fmt::format("the results store has no suite {}", suite));
    }
    return rows.front();
}

std::vector<SuiteRow> SqliteStore::suites(const std::string& name, std::size_t most) {
    Statement asked(database_, suite_columns() + "WHERE name = ? ORDER BY id DESC LIMIT ?");
    asked.bind(name).bind(signed_of(most));
    return read_suites(asked);
}

std::vector<SuiteRow> SqliteStore::latest_suites(std::size_t most) {
    Statement asked(database_, suite_columns() + "ORDER BY id DESC LIMIT ?");
    asked.bind(signed_of(most));
    return read_suites(asked);
}

std::vector<CellRow> SqliteStore::cells(RowId suite) {
    Statement asked(database_,
                    "SELECT id, ordinal, name, state, verdict, reason FROM cells WHERE suite = "
                    "? ORDER BY ordinal");
    asked.bind(suite);
    std::vector<CellRow> rows;
    while (asked.next()) {
        CellRow& row = rows.emplace_back();
        row.id = asked.integer();
        row.ordinal = static_cast<std::uint32_t>(asked.integer());
        row.name = asked.text();
        row.state =
            read_enum(asked.text(), {CellState::pending, CellState::done, CellState::not_run});
        row.verdict = asked.text();
        row.reason = asked.text();
    }
    return rows;
}

std::string SqliteStore::suite_columns() {
    return "SELECT id, name, fingerprint, version, directory, seed, started, heartbeat, ended, "
           "elapsed_ms, state, verdict, host, boot_id, pid, start_ticks, file FROM suites ";
}

std::vector<SuiteRow> SqliteStore::read_suites(Statement& row) {
    std::vector<SuiteRow> rows;
    while (row.next()) {
        SuiteRow& suite = rows.emplace_back();
        suite.id = row.integer();
        suite.name = row.text();
        suite.fingerprint = row.text();
        suite.version = row.text();
        suite.directory = row.text();
        suite.seed = unsigned_of(row.text());
        suite.started = row.integer();
        suite.heartbeat = row.integer();
        suite.ended = row.integer();
        suite.elapsed_ms = row.integer();
        suite.state = read_enum(row.text(),
                                {SuiteState::running, SuiteState::finished, SuiteState::abandoned});
        suite.verdict = row.text();
        suite.owner.host = row.text();
        suite.owner.boot_id = row.text();
        suite.owner.pid = row.integer();
        suite.owner.start_ticks = row.integer();
        suite.file = row.text();
    }
    return rows;
}

}  // namespace squall::harness::store
