#include "harness/verdict/store/sqlite.hpp"

#include <chrono>
#include <thread>

#include <fmt/format.h>
#include <sqlite3.h>

#include "harness/support/failure.hpp"

namespace squall::harness::store {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds patience(30'000);
constexpr milliseconds between_tries(10);

}  // namespace

void Database::Closer::operator()(sqlite3* handle) const {
    sqlite3_close_v2(handle);
}

Database::Database(const std::string& path)
    : Database(path, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE) {
    log_ahead();
    // FULL: a cell that is done stays done when the power fails.
    run("PRAGMA synchronous=FULL; PRAGMA foreign_keys=ON;");
}

void Database::log_ahead() {
    // SQLite's own patience does not cover this change: it fails at once when another process is
    // about to make it, too.
    const auto until = steady_clock::now() + patience;
    int result = SQLITE_BUSY;
    while (result == SQLITE_BUSY) {
        result = sqlite3_exec(handle_.get(), "PRAGMA journal_mode=WAL", nullptr, nullptr, nullptr);
        if (result == SQLITE_BUSY && steady_clock::now() < until) {
            std::this_thread::sleep_for(between_tries);
        } else if (result != SQLITE_OK) {
            fail("cannot be used");
        }
    }
}

Database Database::to_look_at(const std::string& path) {
    // Also to read a write-ahead log that was left behind one may have to write.
    return {path, SQLITE_OPEN_READWRITE};
}

Database::Database(const std::string& path, int flags) : path_(path) {
    sqlite3* handle = nullptr;
    const int result = sqlite3_open_v2(path.c_str(), &handle, flags, nullptr);
    handle_.reset(handle);
    if (result != SQLITE_OK) {
        fail("cannot be opened");
    }
    sqlite3_busy_timeout(handle, static_cast<int>(patience.count()));
}

void Database::fail(const std::string& what) const {
    throw Failure(fmt::format(
        "{}: {}: {}", path_, what, handle_ ? sqlite3_errmsg(handle_.get()) : "out of memory"));
}

void Database::run(std::string_view sql) {
    if (sqlite3_exec(handle_.get(), std::string(sql).c_str(), nullptr, nullptr, nullptr) !=
        SQLITE_OK) {
        fail("cannot be used");
    }
}

void Database::checkpoint() {
    // What it could not bring over stays in the log, safe.
    sqlite3_wal_checkpoint_v2(handle_.get(), nullptr, SQLITE_CHECKPOINT_PASSIVE, nullptr, nullptr);
}

std::int64_t Database::last_row() const {
    return sqlite3_last_insert_rowid(handle_.get());
}

std::int64_t Database::changed() const {
    return sqlite3_changes(handle_.get());
}

void Statement::Closer::operator()(sqlite3_stmt* handle) const {
    sqlite3_finalize(handle);
}

Statement::Statement(Database& database, std::string_view sql) : database_(database) {
    sqlite3_stmt* handle = nullptr;
    const int result = sqlite3_prepare_v2(
        database.handle(), sql.data(), static_cast<int>(sql.size()), &handle, nullptr);
    handle_.reset(handle);
    if (result != SQLITE_OK) {
        database.fail("is not a results store of Squall, or has another version");
    }
}

Statement& Statement::bind(std::int64_t value) {
    sqlite3_bind_int64(handle_.get(), ++parameter_, value);
    return *this;
}

Statement& Statement::bind(std::string_view value) {
    sqlite3_bind_text(handle_.get(),
                      ++parameter_,
                      value.data(),
                      static_cast<int>(value.size()),
                      SQLITE_TRANSIENT);  // NOLINT: SQLite's own macro.
    return *this;
}

Statement& Statement::bind(double value) {
    sqlite3_bind_double(handle_.get(), ++parameter_, value);
    return *this;
}

bool Statement::next() {
    column_ = 0;
    const int result = sqlite3_step(handle_.get());
    if (result != SQLITE_ROW && result != SQLITE_DONE) {
        database_.fail("cannot be read or written");
    }
    return result == SQLITE_ROW;
}

void Statement::reset() {
    sqlite3_reset(handle_.get());
    parameter_ = 0;
}

std::int64_t Statement::integer() {
    return sqlite3_column_int64(handle_.get(), column_++);
}

std::string Statement::text() {
    const int column = column_++;
    const auto* bytes = sqlite3_column_text(handle_.get(), column);
    const auto size = static_cast<std::size_t>(sqlite3_column_bytes(handle_.get(), column));
    return bytes == nullptr ? std::string()
                            : std::string(reinterpret_cast<const char*>(bytes), size);
}

double Statement::number() {
    return sqlite3_column_double(handle_.get(), column_++);
}

Transaction::Transaction(Database& database) : database_(database) {
    database.run("BEGIN IMMEDIATE");
}

Transaction::~Transaction() {
    if (open_) {
        // A connection whose rollback fails has rolled back by itself.
        sqlite3_exec(database_.handle(), "ROLLBACK", nullptr, nullptr, nullptr);
    }
}

void Transaction::commit() {
    database_.run("COMMIT");
    open_ = false;
}

}  // namespace squall::harness::store
