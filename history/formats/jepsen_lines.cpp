// The lines in which Jepsen prints operations: process, type, function, value and, if there is one,
// the error, with tabs between. history.txt has nothing else; in jepsen.log they stand behind the
// name of a logger (jepsen.util, since 0.3.12 jepsen.print), between lines about anything.
#include <algorithm>
#include <charconv>
#include <istream>
#include <utility>

#include "history/formats/import.hpp"
#include "history/formats/keys.hpp"
#include "history/formats/processes.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {

namespace {

/// Takes the leading bytes that are among `Bytes`, or those that are not. It replaces
/// `find_first_of`, which calls memchr for each byte.
template <bool Among, char... Bytes>
std::string_view take_leading(std::string_view& rest) {
    std::size_t end = 0;
    while (end < rest.size() && ((rest[end] == Bytes) || ...) == Among) {
        ++end;
    }
    const std::string_view taken(rest.data(), end);
    rest.remove_prefix(end);
    return taken;
}

std::string_view word(std::string_view& rest) {
    take_leading<true, ' ', '\t', '\r'>(rest);
    return take_leading<false, ' ', '\t', '\r'>(rest);
}

/// Reads a value without the EDN reader if all of `text` is nil, an integer or a pair of these.
bool read_simple_value(std::string_view text, std::size_t line, Edn& value) {
    const auto atom = [line](std::string_view token, Edn& made) {
        const std::optional<std::int64_t> number = parse_number<std::int64_t>(token);
        made.line = line;
        made.kind = number ? Edn::Kind::integer : Edn::Kind::nil;
        made.integer = number.value_or(0);
        return number || token == "nil";
    };
    const std::string_view first = word(text);
    const std::string_view second = word(text);
    if (second.empty()) {
        return atom(first, value);
    }
    value.line = line;
    value.kind = Edn::Kind::vector;
    value.items.resize(2);
    return text.empty() && first.starts_with('[') && second.ends_with(']') &&
           atom(first.substr(1), value.items[0]) &&
           atom(second.substr(0, second.size() - 1), value.items[1]);
}

/// Takes a process's number and the blank behind it off the line; nothing when another word is
/// there, such as :nemesis.
std::optional<ClientId> process_of(std::string_view& line) {
    ClientId client = 0;
    const char* end = line.data() + line.size();
    const auto parsed = std::from_chars(line.data(), end, client);
    if (parsed.ec != std::errc{} || client < 0 || parsed.ptr == end ||
        (*parsed.ptr != '\t' && *parsed.ptr != ' ')) {
        return std::nullopt;
    }
    line.remove_prefix(static_cast<std::size_t>(parsed.ptr - line.data()));
    return client;
}

/// What was printed, without what the log has before it: empty when no logger of Jepsen's is named.
std::string_view behind_logger(std::string_view line) {
    constexpr std::string_view logger = "jepsen.";
    const std::size_t at = line.find(logger);
    if (at == std::string_view::npos) {
        return {};
    }
    line.remove_prefix(at + logger.size());
    take_leading<false, ' ', ':', '\t'>(line);
    take_leading<true, ' ', ':', '-', '\t'>(line);
    return line;
}

/// Whether a line that gave no event may have been one. `Processes` counts the events of named
/// processes, and a log also has lines about other things.
bool may_be_operation(std::string_view line, bool log) {
    std::string_view printed = log ? behind_logger(line) : line;
    if (is_blank_line(line) || (printed.starts_with(':') && is_printed_operation(printed))) {
        return false;
    }
    if (!log || (process_of(printed) && word(printed).starts_with(':'))) {
        return true;
    }
    for (std::string_view previous; !line.empty();) {
        const std::string_view type = word(line);
        std::string_view rest = line;
        // Logs also print maps with ":type :ok" in the results of checkers.
        if (!previous.starts_with(':') && !previous.starts_with('{') && type.starts_with(':') &&
            operation_type(type.substr(1)) && word(rest).starts_with(':')) {
            return true;
        }
        previous = type;
    }
    return false;
}

/// `rest` follows the value. Only an operation that did not succeed has a reason there.
void add_further_columns(std::string_view rest, const ImportedEvent& event, UnusedInput& unused) {
    const bool has_reason = event.type == EventType::fail || event.type == EventType::info;
    if (has_reason) {
        rest.remove_prefix(std::min(rest.find('\t', rest.find_first_not_of(" \t")), rest.size()));
    }
    if (!is_blank_line(rest)) {
        unused.add(
            UnusedInput::Kind::field, has_reason ? "column 6" : "column 5", event.line, false);
    }
}

std::optional<WrittenEvent> event_of(std::string_view line,
                                     std::size_t number,
                                     Processes& processes,
                                     UnusedInput& unused) {
    std::optional<ClientId> client = process_of(line);
    if (!client && line.starts_with(':') && is_printed_operation(line)) {
        const std::string_view name = word(line).substr(1);
        std::string_view rest = line;
        const std::optional<EventType> named_type = operation_type(word(rest).substr(1));
        client = processes.named(name, named_type, word(rest).substr(1));
    }
    const std::string_view type = client ? word(line) : std::string_view{};
    const auto known =
        type.starts_with(':') ? operation_type(type.substr(1)) : std::optional<EventType>{};
    if (!known) {
        return std::nullopt;
    }
    WrittenEvent written;
    ImportedEvent& event = written.event;
    event.line = number;
    event.client = *client;
    event.type = *known;
    const std::string_view function = word(line);
    if (function.size() < 2 || !function.starts_with(':')) {
        throw BadInput{number, "f", "not a keyword such as :read"};
    }
    event.function = function.substr(1);
    written.has_value = true;
    if (read_simple_value(line, number, written.value)) {
        return written;
    }
    TextBuffer text(line);
    EdnReader reader(text, EdnReader::Outermost::is_a_form, number);
    try {
        std::optional<Edn> value = reader.next();
        if (!value) {
            throw BadInput{number, "value", "missing; nil is written as nil"};
        }
        const std::string_view rest =
            line.substr(line.size() - static_cast<std::size_t>(text.in_avail()));
        // A keyword in place of a value, or anything behind it, says why there is none.
        if (value->kind == Edn::Kind::keyword || !rest.empty()) {
            const std::optional<Edn> error =
                value->kind == Edn::Kind::keyword ? value : reader.next();
            event.explained = error.has_value();
            event.found_empty = error && says_empty(*error);
            add_further_columns(rest, event, unused);
        }
        written.value = std::move(*value);
    } catch (const NotEdn& error) {
        throw BadInput{number, "value", error.problem};
    }
    return written;
}

}  // namespace

bool is_printed_operation(std::string_view line) {
    const std::string_view process = word(line);
    const std::string_view type = word(line);
    const bool named = process.starts_with(':') ||
                       (!process.empty() &&
                        std::ranges::all_of(process, [](char c) { return c >= '0' && c <= '9'; }));
    return named && type.starts_with(':') && operation_type(type.substr(1)) &&
           word(line).starts_with(':');
}

void read_jepsen_lines(std::istream& in, const ReadOptions& options, Imported& imported) {
    const bool log = imported.format == Format::jepsen_log;
    Importer importer(options.failed_cas.value_or(log ? FailedCas::strict : FailedCas::drop),
                      options.verbatim);
    KeyedEvents events(importer, options.keyed, options.single_operations);
    Processes processes;
    read_lines(
        in,
        imported,
        [&](std::string_view line, std::size_t number) {
            auto event =
                event_of(log ? behind_logger(line) : line, number, processes, imported.unused);
            if (event && log && line.front() <= '9') {
                // A line that begins with a letter has no time. Threads log slightly out of order,
                // so only whole seconds are compared.
                constexpr std::size_t up_to_seconds = 19;
                importer.caveats().add_time(
                    event->event.type, line.substr(0, up_to_seconds), number);
            }
            if (event) {
                events.add(std::move(*event));
            } else if (may_be_operation(line, log)) {
                importer.caveats().add(Caveat::unreadable_line, number);
            }
            return event.has_value();
        },
        [&] { events.finish(); });
    importer.finish(imported);
    processes.report(imported);
    if (imported.events == 0) {
        throw BadInput{1,
                       "",
                       log ? "no line is an operation such as \"INFO  jepsen.util - 0<tab>:invoke"
                             "<tab>:read<tab>nil\""
                           : "no line is an operation such as \"0<tab>:invoke<tab>:read<tab>nil\""};
    }
}

}  // namespace squall::history::formats
