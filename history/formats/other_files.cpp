#include "history/formats/other_files.hpp"

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <set>
#include <system_error>

namespace squall::history::formats {
namespace {

std::set<std::filesystem::path> entries_in(const std::filesystem::path& directory) {
    std::set<std::filesystem::path> entries;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        entries.insert(entry->path());
    }
    return entries;
}

bool is_named(const std::filesystem::path& part, std::initializer_list<std::string_view> names) {
    return std::ranges::find(names, part.native()) != names.end();
}

void add_files_of_client(const std::filesystem::path& client, UnusedInput& unused) {
    for (const std::filesystem::path& file : entries_in(client)) {
        if (!is_named(file.filename(), {"operations.json", "watch.json"})) {
            unused.add(UnusedInput::Kind::file, client.filename() / file.filename(), 0, true);
        }
    }
}

}  // namespace

void add_files_beside_history(const std::string& history, UnusedInput& unused) {
    const std::filesystem::path directory = std::filesystem::path(history).parent_path();
    unused.enter(directory);
    for (const std::filesystem::path& entry : entries_in(directory)) {
        std::error_code ignored;
        // Subdirectories hold the logs of nodes and the output of checkers.
        const bool known =
            std::filesystem::is_directory(entry, ignored) ||
            is_named(entry.extension(), {".html", ".png", ".svg", ".md", ".log", ".toml"}) ||
            is_named(entry.stem(), {"history", "audit", "messages", "results", "junit", "test"}) ||
            is_named(entry.stem(), {"plan", "realised", "shrink", "bundle.tar", "replay"}) ||
            is_named(entry.filename(), {"contents.txt"});
        if (!known) {
            unused.add(UnusedInput::Kind::file, entry.filename(), 0, false);
        }
    }
}

void add_files_of_etcd_report(const std::string& directory, UnusedInput& unused) {
    unused.enter(directory);
    for (const std::filesystem::path& entry : entries_in(directory)) {
        const std::string name = entry.filename();
        if (std::error_code ignored;
            name.starts_with("client-") && std::filesystem::is_directory(entry, ignored)) {
            add_files_of_client(entry, unused);
            continue;
        }
        // A server's data only narrows down which failed requests took effect. traffic.json says
        // whether a revision may have several events, which the requests show as well.
        if (!name.starts_with("server-") && !is_named(name, {"history.html", "traffic.json"})) {
            unused.add(UnusedInput::Kind::file, name, 0, entry.extension() == ".json");
        }
    }
}

}  // namespace squall::history::formats
