#include "history/formats/format.hpp"

#include <algorithm>
#include <filesystem>
#include <istream>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "history/formats/beginning.hpp"
#include "history/formats/gzip.hpp"
#include "history/formats/import.hpp"
#include "history/formats/other_files.hpp"
#include "history/formats/porcupine.hpp"
#include "history/formats/shapes.hpp"
#include "history/input_file.hpp"
#include "history/jsonl_compact.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {

namespace {

/// The first form of EDN, without blanks and comments before it.
std::string_view first_form(std::string_view text) {
    for (;;) {
        text.remove_prefix(std::min(text.find_first_not_of(" ,\t\r\n\f"), text.size()));
        if (!text.starts_with(';')) {
            return text;
        }
        text.remove_prefix(std::min(text.find('\n'), text.size()));
    }
}

/// Maps are about operations, and not about anything that EDN can say.
bool is_operation(std::string_view beginning) {
    constexpr std::size_t looked_at = 4096;
    const std::string_view first = beginning.substr(0, looked_at);
    return first.find(":process") != std::string_view::npos ||
           first.find(":type") != std::string_view::npos ||
           first.find(":f ") != std::string_view::npos;
}

/// An error or a key may be called :txn as well.
bool names_transactions(std::string_view text) {
    constexpr std::string_view function = ":f :txn";
    const std::size_t found = text.find(function);
    if (found == std::string_view::npos) {
        return false;
    }
    text.remove_prefix(found + function.size());
    return text.empty() || text.find_first_of(" ,}\r\n") == 0;
}

/// The fast reader requires invocations, processes and steps without an independent key. The first
/// transaction shows whether the file has them.
bool has_plain_transactions(std::string_view beginning) {
    TextBuffer text(beginning);
    EdnReader reader(text, EdnReader::Outermost::is_entered);
    try {
        while (const std::optional<Edn> form = reader.next()) {
            const Edn& map = form->kind == Edn::Kind::tagged ? form->items.front() : *form;
            const Edn* value = map.find("value");
            if (value == nullptr || (!is_steps(*value) && !is_steps_under_key(*value))) {
                continue;
            }
            const Edn* type = map.find("type");
            const Edn* function = map.find("f");
            return is_steps(*value) && map.find("process") != nullptr && type != nullptr &&
                   type->text == "invoke" && (function == nullptr || function->text == "txn");
        }
    } catch (const NotEdn&) {
        // The beginning usually ends inside a form. The reader reports real errors.
    }
    return names_transactions(beginning);
}

/// Squall's own JSON has a header, and `client` where Jepsen's has `process`.
bool is_json_operation(std::string_view beginning) {
    const auto has = [beginning](std::string_view field) {
        return beginning.find(field) != std::string_view::npos;
    };
    return has("\"type\"") && !has("\"squall_") &&
           (has("\"process\"") || (has("\"value\"") && !has("\"client\"")));
}

bool holds_texts_under_keys(std::string_view map) {
    const std::string_view first = map.substr(0, map.find('}'));
    return !names_transactions(first) && first.find(":key") != std::string_view::npos &&
           (first.find(":get") != std::string_view::npos ||
            first.find(":put") != std::string_view::npos ||
            first.find(":append") != std::string_view::npos);
}

std::string names() {
    std::vector<std::string_view> all;
    for (const Format format : all_formats) {
        all.emplace_back(to_string(format));
    }
    return fmt::format("{}", fmt::join(all, ", "));
}

void read_jsonl(std::istream& in, std::string_view name, Imported& imported) {
    // Later versions of the format may add optional fields, so these never matter.
    LoadedCompact loaded = load_compact(in, name, [&](const std::string& field, std::size_t line) {
        imported.unused.add(UnusedInput::Kind::field, field, line, false);
    });
    imported.history = std::move(loaded.history);
    imported.events = loaded.events;
    imported.error = std::move(loaded.error);
    imported.warnings = std::move(loaded.warnings);
    imported.model = implied_model(imported.history);
    if (imported.model == "cas-register") {
        imported.model = "register";
    } else if (imported.model.empty() && imported.history.functions.find("acquire")) {
        imported.model = "lock";  // Unlike a test of a mutex, this workload ends with reads.
    }
}

void read_as(Format format,
             std::streambuf& source,
             std::string_view beginning,
             std::string_view name,
             const ReadOptions& options,
             Imported& imported) {
    imported.format = format;
    std::istream in(&source);
    switch (format) {
        case Format::jsonl:
            return read_jsonl(in, name, imported);
        case Format::jepsen_edn:
        case Format::knossos_edn:
        case Format::porcupine_kv:
            if (options.transactions && has_plain_transactions(beginning)) {
                return read_edn_transactions(source, imported);
            }
            return read_edn(source, options, imported);
        case Format::jepsen_json:
            return read_edn(source, options, imported);
        case Format::jepsen_log:
        case Format::jepsen_txt:
            return read_jepsen_lines(in, options, imported);
        case Format::hist_v1:
            return read_hist_v1(in, options, imported);
        case Format::porcupine_json:
            return read_timed_operations(source, options, imported);
    }
}

bool is_of_lines(Format format) {
    return format == Format::jsonl || format == Format::jepsen_log ||
           format == Format::jepsen_txt || format == Format::hist_v1;
}

/// Of flags that would change nothing.
void refuse_what_is_ignored(Format format, const ReadOptions& options, Imported& imported) {
    const bool jepsens = is_jepsens(format);
    if (options.keyed && !jepsens) {
        throw BadInput{0,
                       "",
                       fmt::format("--keyed applies only to Jepsen's formats; {} stores keys "
                                   "separately, so leave it out",
                                   to_string(format))};
    }
    if (!(options.mapping.fields.empty() && options.mapping.functions.empty()) &&
        (format != Format::porcupine_json || options.verbatim)) {
        throw BadInput{0,
                       "",
                       "a mapping names fields and operations only for porcupine-json with a "
                       "built-in model; keep only its list `ignore`"};
    }
    if (options.failed_cas && (format == Format::jsonl || format == Format::porcupine_json)) {
        imported.warnings.push_back(
            fmt::format("{}: --failed-cas has no effect, because {} distinguishes a failed cas "
                        "from one that found another value",
                        imported.name,
                        to_string(format)));
    }
}

std::string not_known(std::string_view beginning) {
    if (beginning.find_first_not_of(" \t\r\n") == std::string_view::npos) {
        return "the file is empty";
    }
    return fmt::format(
        "not in a format that squall recognises ({}); docs/reference/formats.md describes the "
        "formats, and --format selects one",
        names());
}

void read_plain(std::streambuf& source,
                std::string_view beginning,
                std::string_view name,
                const ReadOptions& options,
                Imported& imported) {
    if (std::string obstacle = obstacle_in(beginning); !obstacle.empty()) {
        throw BadInput{0, "", std::move(obstacle)};
    }
    std::optional<Format> format = options.format;
    if (!format) {
        // A damaged one of ours is still one of ours.
        format = sniff(beginning);
        const bool foreign = format == Format::jepsen_json || format == Format::porcupine_json;
        format = name.ends_with(".jsonl") && !foreign ? Format::jsonl : format;
    }
    if (!format) {
        throw BadInput{0, "", not_known(beginning)};
    }
    if (is_of_lines(*format) && beginning.find('\r') != std::string_view::npos &&
        beginning.find('\n') == std::string_view::npos) {
        throw BadInput{0,
                       "",
                       "its lines end with carriage returns alone, as on old Macs; turn them into "
                       "newlines: tr '\\r' '\\n' <FILE"};
    }
    refuse_what_is_ignored(*format, options, imported);
    read_as(*format, source, beginning, name, options, imported);
    if (options.transactions && !imported.error && imported.history.functions.find("txn") &&
        imported.model != "bank") {
        take_transactions(imported);
    }
    if (options.split_drains) {
        split_drains(imported);
    }
    if (options.initial) {
        imported.history.initial = options.initial;
    }
    if (is_jepsens(*format) && imported.model == "cas-register" && !imported.error &&
        !options.verbatim) {
        settle_beginning(imported);
    }
}

void read_source(std::streambuf& source,
                 std::string_view name,
                 const ReadOptions& options,
                 Imported& imported) {
    BlockBuffer bytes(source);
    if (!is_gzip(bytes.beginning())) {
        read_plain(bytes, bytes.beginning(), name, options, imported);
        return;
    }
    imported.compressed = true;
    GzipBuffer gzip(bytes);
    BlockBuffer plain(gzip);
    try {
        read_plain(plain, plain.beginning(), name, options, imported);
    } catch (const BadInput&) {
        // What is wrong at the end of damaged data is the damage.
        if (gzip.problem().empty()) {
            throw;
        }
    } catch (const NotEdn&) {
        if (gzip.problem().empty()) {
            throw;
        }
    }
    if (!gzip.problem().empty()) {
        imported.error = ParseError{std::string(name), 0, "", gzip.problem()};
    }
}

Imported begin_import(std::string_view name, const ReadOptions& options) {
    Imported imported;
    imported.name = name;
    imported.unused.ignore(options.mapping.ignored);
    imported.unused.enter(imported.name);
    return imported;
}

void read_stream(std::istream& in, const ReadOptions& options, Imported& imported) {
    const auto fail = [&](std::size_t line, std::string field, std::string problem) {
        imported.error = ParseError{imported.name, line, std::move(field), std::move(problem)};
    };
    try {
        read_source(*in.rdbuf(), imported.name, options, imported);
    } catch (const BadInput& bad) {
        fail(bad.line, bad.field, bad.problem);
    } catch (const NotEdn& bad) {
        fail(bad.line, "", bad.problem);
    } catch (const std::ios_base::failure&) {
        fail(0, "", "an error occurred while reading the file");
    }
}

void read_path(const std::string& file, const ReadOptions& options, Imported& imported) {
    if (!client_files_in(file).empty()) {
        read_etcd_report(file, options, imported);
        add_files_of_etcd_report(file, imported.unused);
        imported.history.initial = options.initial;
        return;
    }
    // Without the writes of the other clients, its reads would look invalid.
    if (const std::filesystem::path given(file);
        given.filename() == "operations.json" &&
        client_files_in(given.parent_path() / "..").size() > 1) {
        imported.error = ParseError{
            imported.name, 0, "", "has the operations of one client; name the report's directory"};
        return;
    }
    InputFile input(file, InputFile::Gzip::is_passed_on);
    if (input.problem().empty()) {
        read_stream(input.stream(), options, imported);
        const std::filesystem::path report = std::filesystem::path(file).parent_path() / "..";
        if (imported.etcd && file.ends_with("operations.json") &&
            !client_files_in(report, "watch.json").empty()) {
            imported.doubts.push_back(
                {.if_invalid = false,
                 .problem = imported.name + ": the watches of this report are not checked",
                 .remedy = "name the report's directory"});
        }
        return;
    }
    std::error_code ignored;
    const bool has_none = std::filesystem::is_directory(file, ignored);
    imported.error = ParseError{
        imported.name,
        0,
        "",
        has_none
            ? "there is no history.jsonl, history.edn, history.txt or jepsen.log in this directory"
            : input.problem()};
}

}  // namespace

bool is_jepsens(Format format) {
    return format == Format::jepsen_edn || format == Format::knossos_edn ||
           format == Format::jepsen_log || format == Format::jepsen_txt ||
           format == Format::jepsen_json;
}

const char* to_string(Format format) {
    switch (format) {
        case Format::jsonl:
            return "jsonl";
        case Format::jepsen_edn:
            return "jepsen-edn";
        case Format::knossos_edn:
            return "knossos-edn";
        case Format::porcupine_kv:
            return "porcupine-kv";
        case Format::jepsen_log:
            return "jepsen-log";
        case Format::jepsen_txt:
            return "jepsen-txt";
        case Format::hist_v1:
            return "hist-v1";
        case Format::jepsen_json:
            return "jepsen-json";
        case Format::porcupine_json:
            return "porcupine-json";
    }
    return "?";
}

std::optional<Format> find_format(std::string_view name) {
    const auto* found = std::find_if(std::begin(all_formats),
                                     std::end(all_formats),
                                     [&](Format format) { return name == to_string(format); });
    return found == std::end(all_formats) ? std::nullopt : std::optional{*found};
}

std::optional<Format> sniff(std::string_view beginning) {
    beginning.remove_prefix(std::min(beginning.find_first_not_of(" \t\r\n"), beginning.size()));
    if (beginning.starts_with("#hist-v1")) {
        return Format::hist_v1;
    }
    if (has_timed_operations(beginning)) {
        return Format::porcupine_json;
    }
    const std::string_view form = first_form(beginning);
    if (form.starts_with('{') && first_form(form.substr(1)).starts_with('"')) {
        return is_json_operation(form) ? Format::jepsen_json : Format::jsonl;
    }
    if (form.starts_with('[') || form.starts_with('(')) {
        const std::string_view first = first_form(form.substr(1));
        if (first.starts_with('#')) {
            return Format::jepsen_edn;
        }
        if (first.starts_with('{') && first_form(first.substr(1)).starts_with('"')) {
            return is_json_operation(first) ? std::optional(Format::jepsen_json) : std::nullopt;
        }
        return first.starts_with('{') && is_operation(first) ? std::optional(Format::knossos_edn)
                                                             : std::nullopt;
    }
    if (form.starts_with('{') && is_operation(form)) {
        return holds_texts_under_keys(form) ? Format::porcupine_kv : Format::jepsen_edn;
    }
    if (form.starts_with("#jepsen.")) {
        return Format::jepsen_edn;
    }
    if (is_printed_operation(beginning.substr(0, beginning.find('\n')))) {
        return Format::jepsen_txt;
    }
    if (beginning.find("jepsen.") != std::string_view::npos) {
        return Format::jepsen_log;
    }
    return std::nullopt;
}

Imported read_history(std::istream& in, std::string_view name, const ReadOptions& options) {
    Imported imported = begin_import(name, options);
    read_stream(in, options, imported);
    imported.unused.report(imported.warnings, imported.doubts);
    return imported;
}

Imported read_history_file(const std::string& path, const ReadOptions& options) {
    const std::string file = history_in(path);
    Imported imported = begin_import(name_of_input(file), options);
    read_path(file, options, imported);
    if (file != path) {
        add_files_beside_history(file, imported.unused);
    }
    imported.unused.report(imported.warnings, imported.doubts);
    return imported;
}

std::string history_in(const std::string& path) {
    namespace fs = std::filesystem;
    std::error_code ignored;
    if (!fs::is_directory(path, ignored)) {
        return path;
    }
    // The last may be the newest test of a store, or of all tests of one name.
    for (const char* name :
         {"history.jsonl", "history.edn", "history.txt", "jepsen.log", "latest"}) {
        const fs::path inside = fs::path(path) / name;
        if (fs::exists(inside, ignored)) {
            return fs::is_directory(inside, ignored) ? history_in(inside.string())
                                                     : inside.string();
        }
    }
    return path;
}

}  // namespace squall::history::formats
