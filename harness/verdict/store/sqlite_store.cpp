#include "harness/verdict/store/sqlite_store.hpp"

#include <filesystem>
#include <system_error>

#include "harness/verdict/store/file_system.hpp"
#include "harness/verdict/store/schema.hpp"

namespace squall::harness::store {

namespace {

/// Before anything is written to it.
const std::string& own(const std::string& path) {
    require_local(path);
    require_store(path);
    return path;
}

}  // namespace

SqliteStore::SqliteStore(const std::string& path) : database_(own(path)) {
    migrate(database_);
}

void copy_store(const std::string& from, const std::string& to) {
    std::error_code ignored;
    if (!std::filesystem::exists(from, ignored)) {
        return;
    }
    require_store(from);
    Database database = Database::to_look_at(from);
    Statement(database, "VACUUM INTO ?").run(to);
}

std::unique_ptr<ResultsStore> open_sqlite_store(const std::string& path) {
    std::error_code error;
    const std::filesystem::path parent = std::filesystem::path(path).parent_path();
    if (!parent.empty()) {
        std::filesystem::create_directories(parent, error);
    }
    return std::make_unique<SqliteStore>(path);
}

}  // namespace squall::harness::store
