#include "harness/suite/suite_file.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <set>

#include <fmt/format.h>

#include "harness/duration_text.hpp"
#include "harness/failure.hpp"
#include "harness/suite/matrix_reader.hpp"
#include "harness/tier.hpp"
#include "harness/toml/fields.hpp"
#include "history/text_input.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::suite {
namespace {

using history::printable;

/// Nothing when the text is neither.
std::optional<Budget> parse_budget(const std::string& text) {
    constexpr std::string_view until = "until ";
    if (!text.starts_with(until)) {
        constexpr double least = 5;
        const std::optional<double> seconds = seconds_of(text);
        return seconds && *seconds >= least && *seconds <= limits::budget_max_s
                   ? std::optional(Budget{.seconds = *seconds})
                   : std::nullopt;
    }
    unsigned hour = 99;
    unsigned minute = 99;
    const char* end = text.data() + text.size();
    const auto hours = std::from_chars(text.data() + until.size(), end, hour);
    if (hours.ptr == end || *hours.ptr != ':') {
        return std::nullopt;
    }
    const auto minutes = std::from_chars(hours.ptr + 1, end, minute);
    if (minutes.ptr != end || minutes.ptr - hours.ptr != 3 || hour > 23 || minute > 59) {
        return std::nullopt;
    }
    return Budget{.seconds = 0, .until_minute = static_cast<int>(hour * 60 + minute)};
}

constexpr const char* budget_remedy =
    "is not a budget from 5 s to 7 days; write for example \"5m\", \"8h\" or \"until 02:00\"";

Budget read_budget(TomlFields& fields) {
    std::string text = "1h";
    const TomlNode* node = fields.find("budget");
    if (node != nullptr && node->kind == TomlNode::Kind::integer) {
        text = std::to_string(node->integer);
    } else {
        fields.read("budget", text);
    }
    const std::optional<Budget> budget = parse_budget(text);
    if (!budget) {
        fields.fail("budget", fmt::format("\"{}\" {}", printable(text), budget_remedy));
    }
    return *budget;
}

constexpr const char* size_remedy = "is not a size from 1MB to 1000TB; write for example \"20GB\"";

std::optional<std::uint64_t> parse_size(const std::string& text) {
    double amount = 0;
    const char* end = text.data() + text.size();
    const auto [stopped, error] = std::from_chars(text.data(), end, amount);
    const std::map<std::string, double> units = {{"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12}};
    const auto unit = units.find(std::string(stopped, end));
    constexpr double least = 1e6;
    constexpr double most = 1e15;
    if (error != std::errc{} || unit == units.end() || !(amount * unit->second >= least) ||
        !(amount * unit->second <= most)) {
        return std::nullopt;
    }
    return static_cast<std::uint64_t>(amount * unit->second);
}

std::uint64_t read_bytes(TomlFields& fields, const std::string& field, std::uint64_t otherwise) {
    std::string text;
    fields.read(field, text);
    if (text.empty()) {
        return otherwise;
    }
    const std::optional<std::uint64_t> size = parse_size(text);
    if (!size) {
        fields.fail(field, fmt::format("\"{}\" {}", printable(text), size_remedy));
    }
    return *size;
}

bool plain_name(const std::string& name) {
    constexpr std::size_t name_max = 40;
    return !name.empty() && name.size() <= name_max && std::ranges::all_of(name, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
    });
}

void require_plain_name(TomlFields& fields, const std::string& field, const std::string& name) {
    if (!plain_name(name)) {
        fields.fail(
            field,
            fmt::format("\"{}\" is not a valid name; use up to 40 characters of a-z, 0-9, - and _",
                        printable(name)));
    }
}

std::vector<std::string> read_patterns(TomlFields& fields, const std::string& field) {
    std::vector<Placed> placed;
    fields.read_texts(field, placed, limits::list_max);
    std::vector<std::string> patterns;
    for (const Placed& pattern : placed) {
        patterns.push_back(pattern.text);
    }
    return patterns;
}

void read_head(TomlFields& root, SuiteFile& file) {
    if (!root.has("suite")) {
        root.fail("suite", "is missing; start with [suite], a name and a budget");
    }
    TomlFields fields = root.table("suite");
    fields.read("name", file.name);
    if (file.name.empty()) {
        fields.fail("name",
                    "is missing; the results of every run of the suite are stored under this name");
    }
    require_plain_name(fields, "name", file.name);
    file.budget = read_budget(fields);
    if (fields.has("seed")) {
        std::uint64_t seed = 0;
        constexpr std::uint64_t seed_max = 0xFFFF'FFFFU;
        fields.read_whole("seed", seed, std::uint64_t{0}, seed_max);
        file.seed = seed;
    }
    fields.read_time("cell_timeout", file.cell_timeout_s, 1, limits::budget_max_s);
    fields.read_whole("void_retries", file.void_retries, 0, 10);
    fields.read_whole("failures_per_cell", file.failures_per_cell, 1, 1000);
    fields.read_time("shrink", file.shrink_s, 0, 3600);
    fields.read_time("process_shrink", file.process_shrink_s, 0, 3600);
    file.disk_bytes = read_bytes(fields, "disk_budget", file.disk_bytes);
    fields.read_whole("jobs", file.jobs, 1, limits::jobs_max);
    fields.read_whole("process_jobs", file.process_jobs, 1, limits::jobs_max);
    fields.read("on_end", file.on_end);
    fields.read_time("on_end_timeout", file.on_end_limit_s, 1, 3600);
    file.include = read_patterns(fields, "include");
    file.exclude = read_patterns(fields, "exclude");
    fields.finish();
}

void read_settings(TomlFields& fields, Program& program) {
    std::vector<Placed> settings;
    fields.read_list("set", settings, limits::list_max);
    for (const Placed& setting : settings) {
        program.settings.push_back(setting.text);
    }
}

/// Says everything about its nodes but their version.
void read_service(TomlFields& fields, const Vocabulary& vocabulary, Program& program) {
    fields.read("system", program.system);
    for (const char* other : {"bin", "arguments", "leader_pattern", "election_timeout_s"}) {
        if (fields.has(other)) {
            fields.fail(other, "is already set by the service definition that system names");
        }
    }
    read_settings(fields, program);
    bool optional = false;
    fields.read("optional", optional);
    program.missing = optional ? vocabulary.missing_host(program.system) : "";
    if (program.missing.empty()) {
        program.plan = vocabulary.describe(program);
    }
    program.command = program.plan.program;
    fields.read("version_command", program.version_command);
    fields.finish();
}

void read_upgrade(TomlFields& fields, Program& program) {
    std::vector<Placed> words;
    fields.read_list("upgrade_from", words, limits::list_max);
    for (const Placed& word : words) {
        program.upgrade_from.push_back(word.text);
    }
    fields.read("rollback", program.rollback);
    if (fields.has("rollback") && !nemesis::find_rollback(program.rollback)) {
        fields.fail("rollback", R"(must be "none", "full" or "partial")");
    }
}

void read_programs(TomlFields& root, SuiteFile& file, const Vocabulary& vocabulary) {
    for (auto& [name, fields] : root.named_tables("program", limits::tables_max)) {
        Program program{.name = name, .command = {}, .leader_pattern = {}, .version_command = {}};
        require_plain_name(fields, "", name);
        if (vocabulary.find(name) != nullptr) {
            fields.fail("", "is the name of a built-in system; choose another");
        }
        read_upgrade(fields, program);
        if (fields.has("system")) {
            read_service(fields, vocabulary, program);
            file.programs.push_back(std::move(program));
            continue;
        }
        std::string bin;
        fields.read("bin", bin);
        if (bin.empty()) {
            fields.fail(
                "bin",
                "is missing; name the program of a node, or set system to a service definition");
        }
        bool optional = false;
        fields.read("optional", optional);
        if (vocabulary.find_program) {
            const std::string found = vocabulary.find_program(bin);
            if (found.empty() && optional) {
                program.missing = fmt::format("there is no program {}", printable(bin));
            } else if (found.empty()) {
                fields.fail("bin",
                            fmt::format("there is no executable program \"{}\"; paths are relative "
                                        "to the directory of the suite file",
                                        printable(bin)));
            }
            bin = found;
        }
        program.command.push_back(bin);
        std::vector<Placed> arguments;
        fields.read_list("arguments", arguments, limits::list_max);
        for (const Placed& argument : arguments) {
            program.command.push_back(argument.text);
        }
        fields.read("host", program.host);
        if (program.host) {
            read_settings(fields, program);
            program.election_timeout_s = 0;  // The host declares it.
        }
        fields.read("members", program.members);
        fields.read("leader_pattern", program.leader_pattern);
        fields.read("version_command", program.version_command);
        fields.read_number("latency_ms", program.latency_ms, 0, 10'000);
        fields.read_number("election_timeout_s", program.election_timeout_s, 0.05, 60);
        fields.finish();
        if (program.missing.empty()) {
            program.plan = vocabulary.describe(program);
        }
        file.programs.push_back(std::move(program));
    }
}

void read_weightings(TomlFields& root, SuiteFile& file) {
    for (TomlFields& fields : root.tables("weight", limits::tables_max)) {
        Weighting weighting;
        fields.read("cell", weighting.cell);
        if (weighting.cell.empty()) {
            fields.fail("cell", "is missing; name a pattern of cells, such as \"sim/*\"");
        }
        fields.read_number("factor", weighting.factor, 0.001, 1000);
        fields.finish();
        file.weightings.push_back(std::move(weighting));
    }
}

void read_quarantine(TomlFields& root, SuiteFile& file) {
    for (TomlFields& fields : root.tables("quarantine", limits::tables_max)) {
        Quarantine entry;
        fields.read("cell", entry.cell);
        fields.read("check", entry.check);
        fields.read("signature", entry.signature);
        if (entry.cell == "*" && entry.check == "*" && entry.signature == "*") {
            fields.fail("cell",
                        "this would quarantine every failure; name a cell, check or signature");
        }
        fields.read("reason", entry.reason);
        if (entry.reason.empty()) {
            fields.fail(
                "reason",
                "is missing; write why this is quarantined, and where it is being worked on");
        }
        if (const TomlNode* until = fields.find("until")) {
            if (until->kind != TomlNode::Kind::date || until->text.empty()) {
                fields.fail("until", "must be a day, such as 2026-12-31, without quotes");
            }
            entry.until = until->text;
        }
        fields.finish();
        file.quarantine.push_back(std::move(entry));
    }
}

}  // namespace

const Vocabulary::System* Vocabulary::find(const std::string& name) const {
    const auto found = std::ranges::find(systems, name, &System::name);
    return found == systems.end() ? nullptr : &*found;
}

Budget budget_of(const std::string& what, const std::string& text) {
    const std::optional<Budget> budget = parse_budget(text);
    if (!budget) {
        throw UsageError(fmt::format("{}: \"{}\" {}", what, printable(text), budget_remedy));
    }
    return *budget;
}

std::uint64_t size_of(const std::string& what, const std::string& text) {
    const std::optional<std::uint64_t> size = parse_size(text);
    if (!size) {
        throw UsageError(fmt::format("{}: \"{}\" {}", what, printable(text), size_remedy));
    }
    return *size;
}

SuiteFile read_suite(const std::string& text,
                     const std::string& name,
                     const Vocabulary& vocabulary) {
    if (text.size() > limits::file_bytes_max) {
        throw UsageError(
            fmt::format("{}: is larger than a megabyte, so it cannot be a suite file", name));
    }
    const TomlNode tree = parse_toml(text, name);
    TomlFields root(tree, name, "");
    SuiteFile file;
    read_format_version(root, "squall_suite", 1);
    read_head(root, file);
    read_programs(root, file, vocabulary);
    MatrixReader reader(root, file.programs, vocabulary);
    file.matrices = reader.read();
    read_weightings(root, file);
    read_quarantine(root, file);
    root.finish();
    return file;
}

}  // namespace squall::harness::suite
