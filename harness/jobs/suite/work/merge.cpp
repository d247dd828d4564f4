#include "harness/jobs/suite/work/merge.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <system_error>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/suite/work/owner.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/verdict/store/sqlite_store.hpp"

namespace squall::harness::suite::work {
namespace {

constexpr std::size_t merged_failures_max = 100'000;
constexpr std::size_t merged_suites_max = 10'000;

/// One part, with everything that the store of its machine knows.
struct Part {
    store::SuiteRow suite;
    std::string directory;  ///< Where it lies here.
    std::vector<store::CellRow> cells;
    std::vector<store::AttemptRow> attempts;
    std::map<store::RowId, std::vector<store::FailureRow>> failures;  ///< By attempt.
    std::map<std::string, store::CellPast> past;
};

/// A copy on a local disk: the part may lie where SQLite cannot work, and nobody wants it changed.
class Copied {
  public:
    explicit Copied(const std::string& path)
        : folder_(std::filesystem::temp_directory_path() /
                  fmt::format("squall-merge-{}", ::getpid())) {
        std::filesystem::create_directories(folder_);
        for (const char* more : {"", "-wal"}) {
            std::error_code ignored;
            std::filesystem::copy_file(path + more,
                                       folder_ / (std::string("part.db") + more),
                                       std::filesystem::copy_options::overwrite_existing,
                                       ignored);
        }
        store_ = store::open_sqlite_store((folder_ / "part.db").string());
    }

    ~Copied() {
        store_.reset();
        std::error_code ignored;
        std::filesystem::remove_all(folder_, ignored);
    }

    Copied(const Copied&) = delete;
    Copied& operator=(const Copied&) = delete;

    [[nodiscard]] store::ResultsStore& store() const { return *store_; }

  private:
    std::filesystem::path folder_;
    std::unique_ptr<store::ResultsStore> store_;
};

std::string store_in(const std::string& folder) {
    std::error_code ignored;
    for (const char* name : {"/suites.db", "/runs/suites.db"}) {
        if (std::filesystem::exists(folder + name, ignored)) {
            return folder + name;
        }
    }
    throw UsageError(folder + ": has no suites.db; name the output directories of the shards");
}

Part read_part(store::ResultsStore& from, const store::SuiteRow& suite, const std::string& folder) {
    Part part{suite, suite.directory, from.cells(suite.id), from.attempts(suite.id), {}, {}};
    std::error_code ignored;
    const std::filesystem::path beside =
        std::filesystem::path(folder) / std::filesystem::path(suite.directory).filename();
    if (std::filesystem::is_directory(beside, ignored)) {
        part.directory = beside.string();  // It was brought here from another machine.
    }
    for (store::FailureRow& row : from.failures(merged_failures_max)) {
        if (row.suite == suite.id) {
            part.failures[row.attempt].push_back(std::move(row));
        }
    }
    part.past = from.past(0);
    return part;
}

/// NAME-2-of-5, as `name_of` makes it.
bool is_part_of(const std::string& suite, std::string_view name) {
    constexpr std::string_view digits = "0123456789";
    if (!name.starts_with(suite + "-")) {
        return false;
    }
    name.remove_prefix(suite.size() + 1);
    const std::size_t number = std::min(name.find_first_not_of(digits), name.size());
    constexpr std::string_view of = "-of-";
    return number > 0 && name.substr(number).starts_with(of) && name.size() > number + of.size() &&
           name.find_first_not_of(digits, number + of.size()) == std::string_view::npos;
}

/// A machine whose part did not run this time may still have the one of an earlier night, which is
/// in the store already.
void leave_out_earlier_nights(store::ResultsStore& store,
                              const std::string& suite,
                              std::map<std::string, Part>& parts) {
    std::set<std::pair<store::UnixMs, std::uint64_t>> merged;
    for (const store::SuiteRow& row : store.suites(suite, merged_suites_max)) {
        for (const store::AttemptRow& attempt : store.attempts(row.id)) {
            merged.emplace(attempt.started, attempt.first_seed);
        }
    }
    const auto is_old = [&merged](const auto& part) {
        return std::ranges::any_of(part.second.attempts, [&merged](const auto& attempt) {
            return attempt.state == store::AttemptState::ended &&
                   merged.contains({attempt.started, attempt.first_seed});
        });
    };
    if (std::ranges::all_of(parts, is_old)) {
        throw Failure(
            "every shard was already merged into this store, and none has run since; check the "
            "jobs of the shards, or name another --store to merge them again");
    }
    std::erase_if(parts, [&](const auto& part) {
        const bool old = is_old(part);
        if (old) {
            remark(
                "squall: {} is from an earlier nightly run that was already merged; it is "
                "skipped\n",
                part.first);
        }
        return old;
    });
}

/// The last one of each part, by its name.
std::map<std::string, Part> read_parts(store::ResultsStore& store, const MergeOrder& order) {
    std::map<std::string, Part> parts;
    for (const std::string& folder : order.folders) {
        const std::string path = store_in(folder);
        const Copied copied(path);
        std::set<std::string> seen;
        for (const store::SuiteRow& row : copied.store().latest_suites(merged_suites_max)) {
            const auto known = parts.find(row.name);
            if (is_part_of(order.suite, row.name) && seen.insert(row.name).second &&
                (known == parts.end() || known->second.suite.started < row.started)) {
                parts.insert_or_assign(
                    row.name,
                    read_part(
                        copied.store(), row, std::filesystem::path(path).parent_path().string()));
            }
        }
    }
    if (parts.empty()) {
        throw UsageError(fmt::format("{}: contains no shard of the suite {}; run them with --shard",
                                     fmt::join(order.folders, ", "),
                                     order.suite));
    }
    // An older night may have had another number of parts.
    const auto newest = std::ranges::max_element(
        parts, {}, [](const auto& part) { return part.second.suite.started; });
    const std::string of = newest->first.substr(newest->first.rfind("-of-"));
    std::erase_if(parts, [&](const auto& part) { return !part.first.ends_with(of); });
    leave_out_earlier_nights(store, order.suite, parts);
    return parts;
}

/// Files, folders and links; nobody can keep a pipe or a socket. Throws Failure, so that nobody
/// deletes what was not copied.
void copy_run(const std::filesystem::path& from, const std::filesystem::path& to) {
    namespace fs = std::filesystem;
    if (!fs::is_directory(from)) {
        return;
    }
    try {
        fs::create_directories(to);
        for (const fs::directory_entry& entry : fs::recursive_directory_iterator(from)) {
            const fs::path target = to / entry.path().lexically_relative(from);
            if (entry.is_symlink()) {
                fs::remove(target);
                fs::copy_symlink(entry.path(), target);
            } else if (entry.is_directory()) {
                fs::create_directories(target);
            } else if (entry.is_regular_file()) {
                fs::copy_file(entry.path(), target, fs::copy_options::overwrite_existing);
            }
        }
    } catch (const fs::filesystem_error& error) {
        throw Failure(fmt::format("the run {} cannot be copied to {}: {}",
                                  from.string(),
                                  to.string(),
                                  error.code().message()));
    }
}

/// The command is for a shell, so the path is a word in it.
void replace_path(std::string& command, const std::string& from, const std::string& to) {
    const std::string old = as_shell_word(from);
    const std::string now = as_shell_word(to);
    for (std::size_t at = command.find(old); at != std::string::npos;
         at = command.find(old, at + now.size())) {
        command.replace(at, old.size(), now);
    }
}

/// Counts that only the part's machine has.
store::Coverage news(const store::Coverage& there, const store::Coverage& here) {
    store::Coverage more;
    for (const auto& [pair, times] : there) {
        const auto known = here.find(pair);
        const std::uint64_t before = known == here.end() ? 0 : known->second;
        if (times > before) {
            more[pair] = times - before;
        }
    }
    return more;
}

class Merge {
  public:
    Merge(store::ResultsStore& store, const MergeOrder& order)
        : store_(store), order_(order), past_(store.past(0)) {}

    void take(const Part& part, const store::CellRow& from, const store::CellRow& to) {
        std::size_t number = 0;
        store::Coverage covered = news(
            part.past.contains(from.name) ? part.past.at(from.name).covered : store::Coverage(),
            past_[from.name].covered);
        store::CellEnd end{from.state, from.verdict, from.reason};
        if (from.state == store::CellState::pending) {
            end = {store::CellState::not_run, "", "its shard was interrupted"};
        }
        for (const store::AttemptRow& attempt : part.attempts) {
            if (attempt.cell != from.id || attempt.state != store::AttemptState::ended) {
                continue;
            }
            take(part, attempt, to, ++number, std::exchange(covered, {}));
            // What was found stays found, whatever became of the rest.
            if (from.state == store::CellState::pending && attempt.verdict == "invalid" &&
                end.state != store::CellState::done) {
                end = {store::CellState::done, attempt.verdict, attempt.reason};
            }
        }
        store_.end_cell(to.id, end);
    }

  private:
    void take(const Part& part,
              const store::AttemptRow& attempt,
              const store::CellRow& to,
              std::size_t number,
              store::Coverage covered) {
        const std::string relative = fmt::format("cells/{:04}/{}", to.ordinal, number);
        const std::string now = order_.directory + "/" + relative;
        const std::string there = part.suite.directory + "/" + attempt.directory;
        if (attempt.bytes > 0) {
            copy_run(part.directory + "/" + attempt.directory, now);
        }
        store::AttemptEnd end{.seeds = attempt.seeds,
                              .ok_operations = attempt.ok_operations,
                              .verdict = attempt.verdict,
                              .reason = attempt.reason,
                              .duration_ms = attempt.duration_ms,
                              .bytes = attempt.bytes,
                              .at = attempt.started + attempt.duration_ms,
                              .covered = std::move(covered),
                              .failures = {},
                              .program = attempt.program,
                              .measured = attempt.measured};
        if (const auto failures = part.failures.find(attempt.id); failures != part.failures.end()) {
            for (const store::FailureRow& row : failures->second) {
                end.failures.push_back(row.failure);
                std::string& command = end.failures.back().command;
                for (const char* plan : {"/run/shrunk/plan.json", "/run/plan.json"}) {
                    replace_path(command, there + plan, now + plan);
                }
                end.at = row.at;
            }
        }
        store_.end_attempt(
            store_.begin_attempt(to.id, attempt.first_seed, relative, attempt.started), end, {});
    }

    store::ResultsStore& store_;
    const MergeOrder& order_;
    std::map<std::string, store::CellPast> past_;
};

}  // namespace

store::RowId merge_shards(store::ResultsStore& store, const MergeOrder& order) {
    const std::map<std::string, Part> parts = read_parts(store, order);
    const store::SuiteRow& first = parts.begin()->second.suite;
    store::NewSuite whole{.name = order.suite,
                          .fingerprint = first.fingerprint,
                          .version = first.version,
                          .directory = order.directory,
                          .seed = first.seed,
                          .started = first.started,
                          .cells = {},
                          .file = order.file};
    std::int64_t elapsed_ms = 0;
    std::map<std::string, std::pair<const Part*, const store::CellRow*>> ran;
    for (const auto& [name, part] : parts) {
        whole.started = std::min(whole.started, part.suite.started);
        elapsed_ms = std::max(elapsed_ms, part.suite.elapsed_ms);
        for (const store::CellRow& cell : part.cells) {
            ran[cell.name] = {&part, &cell};
        }
    }
    for (const suite::Cell& cell : order.cells) {
        whole.cells.push_back(cell.name);
    }
    // A part that ran with other flags or another network has cells that this expansion lacks.
    for (const auto& [name, source] : ran) {
        if (std::ranges::find(whole.cells, name) == whole.cells.end()) {
            whole.cells.push_back(name);
        }
    }
    const store::Owner me = this_process();
    const store::RowId id = store.begin_suite(whole, me);
    Merge merge(store, order);
    for (const store::CellRow& cell : store.cells(id)) {
        if (const auto found = ran.find(cell.name); found != ran.end()) {
            merge.take(*found->second.first, *found->second.second, cell);
        } else {
            store.end_cell(cell.id, {store::CellState::not_run, "", "its shard is missing"});
        }
    }
    static_cast<void>(store.heartbeat(id, me, elapsed_ms, unix_ms()));
    return id;
}

}  // namespace squall::harness::suite::work
