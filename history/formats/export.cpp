#include "history/formats/export.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <iterator>
#include <ostream>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "history/input_file.hpp"
#include "history/jsonl_lines.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {

namespace {

using Buffer = fmt::memory_buffer;

void put_text(Buffer& out, std::string_view text) {
    out.push_back('"');
    for (const char c : text) {
        if (c == '"' || c == '\\') {
            out.push_back('\\');
            out.push_back(c);
        } else if (c == '\n') {
            out.append(std::string_view("\\n"));
        } else if (static_cast<unsigned char>(c) < 0x20U) {
            fmt::format_to(std::back_inserter(out), "\\u{:04x}", static_cast<unsigned char>(c));
        } else {
            out.push_back(c);
        }
    }
    out.push_back('"');
}

void put_value(Buffer& out, const Value& value) {
    if (const auto* number = value.as_int()) {
        fmt::format_to(std::back_inserter(out), "{}", *number);
    } else if (const auto* text = value.as_string()) {
        put_text(out, *text);
    } else if (const auto* list = value.as_list()) {
        out.push_back('[');
        for (std::size_t i = 0; i < list->size(); ++i) {
            if (i > 0) {
                out.push_back(' ');
            }
            put_value(out, (*list)[i]);
        }
        out.push_back(']');
    } else {
        out.append(std::string_view("nil"));
    }
}

/// Names of functions and faults are Clojure keywords where they can be.
void put_keyword(Buffer& out, std::string_view name) {
    out.push_back(':');
    for (const char c : name) {
        const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                           (c >= '0' && c <= '9') || c == '-' || c == '_';
        out.push_back(plain ? c : '-');
    }
}

void put_position(Buffer& out, const LogPosition& position) {
    if (position.term == 0) {
        fmt::format_to(std::back_inserter(out), ", :position {}", position.index);
    } else {
        fmt::format_to(std::back_inserter(out),
                       ", :position {{:term {}, :index {}}}",
                       position.term,
                       position.index);
    }
}

void begin_map(Buffer& out, std::uint64_t index, const Event& event) {
    fmt::format_to(std::back_inserter(out), "{{:index {}, :time {}, ", index, event.time.count());
}

std::string fault_line(std::uint64_t index, const Event& event) {
    Buffer out;
    begin_map(out, index, event);
    out.append(std::string_view(":type :info, :process :nemesis, :f "));
    put_keyword(out, event.fault->name);
    out.append(std::string_view(", :value "));
    put_text(out, fmt::format("{} {}", to_string(event.fault->phase), event.fault->detail));
    out.push_back('}');
    return fmt::to_string(out);
}

bool has_keys(const CompactHistory& history) {
    return history.keys.size() > 1 || (history.keys.size() == 1 && !history.keys.at(0).empty());
}

/// Of one whose outcome is known.
Event completion_of(const Operation& operation, std::size_t& unsaid) {
    Event event;
    event.type = type_of(operation.outcome);
    event.client = operation.client;
    event.value = operation.result;
    event.applied = operation.applied;
    event.position = operation.position;
    if (operation.any_result) {
        // That anything was returned says as much as a failure, unless it is that a cas failed.
        event.type = EventType::fail;
        event.applied.reset();
        event.error = "result-unknown";
        if (operation.applied) {
            ++unsaid;
        }
    }
    return event;
}

using EventSink = std::function<void(Event)>;

void each_event(const CompactHistory& history,
                std::vector<std::string>& warnings,
                const EventSink& sink) {
    std::vector<std::pair<EventIndex, OperationId>> completions;
    std::vector<OperationId> open;
    for (OperationId id = 0; id < history.operations.size(); ++id) {
        const CompactOperation& operation = history.operations[id];
        if (operation.outcome == Outcome::info) {
            open.push_back(id);
        } else {
            completions.emplace_back(operation.completed, id);
        }
    }
    std::ranges::sort(completions);
    std::size_t unsaid = 0;
    std::uint64_t index = 0;
    const auto hand_on = [&](Event event) {
        event.index = index;
        event.time = Time{static_cast<std::int64_t>(index++)};
        sink(std::move(event));
    };
    auto completion = completions.begin();
    const auto complete_until = [&](EventIndex end) {
        for (; completion != completions.end() && completion->first < end; ++completion) {
            hand_on(completion_of(history.expand(completion->second), unsaid));
        }
    };
    for (OperationId id = 0; id < history.operations.size(); ++id) {
        complete_until(history.operations[id].invoked);
        hand_on(invocation_of(history.expand(id)));
    }
    complete_until(never_completed);
    for (const OperationId id : open) {
        Event unknown;
        unknown.type = EventType::info;
        unknown.client = history.clients[id];
        unknown.error = "unknown";
        hand_on(std::move(unknown));
    }
    if (unsaid > 0) {
        warnings.push_back(
            fmt::format("{} failed cas operations became plain failures, because this format "
                        "cannot say that the value was different",
                        unsaid));
    }
    if (history.initial && !history.initial->is_null()) {
        warnings.push_back(
            fmt::format("the output does not contain the initial value; check it with --init '{}'",
                        printable(to_text(*history.initial))));
    }
}

/// Of the native format, with all that it says.
std::optional<ParseError> each_event_of_file(const std::string& path, const EventSink& sink) {
    InputFile file(path);
    if (!file.problem().empty()) {
        return ParseError{path, 0, "", file.problem()};
    }
    std::vector<std::string> said_before;
    Time before{};
    return read_event_lines(
        file.stream(), path, said_before, [&](std::string_view line, std::uint64_t index) {
            Event event = event_of_line(line, index, before);
            before = event.time;
            sink(std::move(event));
        });
}

}  // namespace

EventType type_of(Outcome outcome) {
    return outcome == Outcome::ok     ? EventType::ok
           : outcome == Outcome::fail ? EventType::fail
                                      : EventType::info;
}

Event invocation_of(const Operation& operation) {
    Event event;
    event.type = EventType::invoke;
    event.client = operation.client;
    event.node = operation.node;
    event.function = operation.function;
    event.key = operation.key;
    event.value = operation.argument;
    event.final_read = operation.final_read;
    return event;
}

void write_compact(const CompactHistory& history,
                   const ExportOptions& options,
                   std::vector<std::string>& warnings,
                   std::ostream& out) {
    EventWriter writer(options, has_keys(history), out);
    each_event(history, warnings, [&](Event event) { writer.add(std::move(event)); });
    writer.report(warnings);
}

EventWriter::EventWriter(const ExportOptions& options, bool keyed, std::ostream& out)
    : to_(options.to), key_(options.key), keyed_(keyed && !options.key), out_(out) {
    if (to_ == ExportTo::jsonl) {
        out_ << header_line() << '\n';
    }
}

void EventWriter::add(Event event) {
    if (is_left_out(event)) {
        return;
    }
    if (to_ == ExportTo::jsonl) {
        event.index = index_++;
        if (key_) {
            event.key.clear();
        }
        out_ << to_line(event) << '\n';
    } else if (const auto line = edn_line(event)) {
        ++index_;
        out_ << *line << '\n';
    }
}

void EventWriter::report(std::vector<std::string>& warnings) const {
    if (lost_results_ > 0) {
        warnings.push_back(
            fmt::format("the output omits {}, such as the value that a failed cas found; check the "
                        "original file",
                        counted(lost_results_, "result")));
    }
    if (lost_positions_ > 0) {
        warnings.push_back(fmt::format("the output omits {}; check the original file",
                                       counted(lost_positions_, "log position")));
    }
}

/// Operations on other keys; those on the one that is wanted lose it.
bool EventWriter::is_left_out(const Event& event) {
    if (!key_ || event.type == EventType::fault || event.type == EventType::note) {
        return false;
    }
    if (event.type == EventType::invoke) {
        on_key_[event.client] = event.key == *key_;
    }
    return !on_key_[event.client];
}

/// What Jepsen's tools expect in an operation: completions repeat what was asked for, and
/// transactions have what they read in the same places.
std::optional<std::string> EventWriter::edn_line(const Event& event) {
    if (event.type == EventType::note) {
        return std::nullopt;
    }
    if (event.type == EventType::fault) {
        return fault_line(index_, event);
    }
    if (event.type == EventType::invoke) {
        open_[event.client] = event;
    }
    const auto found = open_.find(event.client);
    if (found == open_.end()) {
        return std::nullopt;
    }
    const Event& invocation = found->second;
    const bool refused = event.type == EventType::ok && event.applied == false;
    const bool answered = event.type == EventType::ok &&
                          (invocation.value.is_null() || invocation.function == "txn" ||
                           invocation.function == "watch" || invocation.function == "range" ||
                           invocation.function == "batch");
    const Value& value = answered ? event.value : invocation.value;
    const bool loses_value =
        event.type == EventType::ok && !event.value.is_null() && event.value != value;
    if (refused || loses_value || (event.applied && invocation.function == "delete")) {
        ++lost_results_;
    }
    Buffer out;
    begin_map(out, index_, event);
    fmt::format_to(std::back_inserter(out),
                   ":type :{}, :process {}, :f ",
                   refused ? "fail" : to_string(event.type),
                   event.client);
    put_keyword(out, invocation.function);
    out.append(std::string_view(", :value "));
    if (keyed_) {
        out.push_back('[');
        put_text(out, invocation.key);
        out.push_back(' ');
        put_value(out, value);
        out.push_back(']');
    } else {
        put_value(out, value);
    }
    if (event.position && invocation.function == "txn") {
        put_position(out, *event.position);
    } else if (event.position) {
        ++lost_positions_;
    }
    if (!event.error.empty()) {
        out.append(std::string_view(", :error "));
        put_text(out, event.error);
    }
    out.push_back('}');
    if (event.type != EventType::invoke) {
        open_.erase(found);
    }
    return fmt::to_string(out);
}

Exported convert_file(const std::string& path, const ExportOptions& options, std::ostream& out) {
    Exported exported;
    const std::string file = history_in(path);
    ReadOptions read = options.read;
    read.split_drains = false;  // The dequeues of one drain overlap, which no format allows.
    const Imported imported = read_history_file(path, read);
    exported.warnings = imported.warnings;
    exported.error = imported.error;
    if (exported.error) {
        return exported;
    }
    if (options.key && !imported.history.keys.find(*options.key)) {
        exported.warnings.push_back(
            fmt::format("{}: no operation has the key {}", imported.name, printable(*options.key)));
    }
    for (const Doubt& doubt : imported.doubts) {
        exported.warnings.push_back(doubt.problem + "; " + doubt.remedy);
    }
    if (imported.etcd) {
        exported.warnings.emplace_back(
            "the output omits etcd's watches, leases, versions and failed comparisons; check the "
            "original report");
    }
    if (imported.nemesis_events > 0) {
        exported.warnings.push_back("the output omits " +
                                    counted(imported.nemesis_events, "nemesis event"));
    }
    if (imported.format == Format::jsonl && imported.compressed) {
        exported.warnings.push_back(
            imported.name +
            ": times, errors and faults are left out; decompress the file to keep them");
    }
    std::error_code ignored;
    if (imported.format != Format::jsonl || imported.compressed) {
        write_compact(imported.history, options, exported.warnings, out);
    } else if (!std::filesystem::is_regular_file(file, ignored)) {
        exported.warnings.push_back(
            fmt::format("{}: can be read only once, so times, errors and faults are left out; name "
                        "a file to keep them",
                        imported.name));
        write_compact(imported.history, options, exported.warnings, out);
    } else {
        EventWriter writer(options, has_keys(imported.history), out);
        exported.error =
            each_event_of_file(file, [&](Event event) { writer.add(std::move(event)); });
        writer.report(exported.warnings);
    }
    return exported;
}

}  // namespace squall::history::formats
