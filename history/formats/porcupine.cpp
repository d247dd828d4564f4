#include "history/formats/porcupine.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <initializer_list>
#include <limits>
#include <map>
#include <system_error>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "history/assert.hpp"
#include "history/formats/etcd_operations.hpp"
#include "history/formats/import.hpp"
#include "history/input_file.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {

namespace {

char lower_letter(char letter) {
    return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
}

std::string lower_text(std::string text) {
    std::ranges::transform(text, text.begin(), lower_letter);
    return text;
}

bool spells(std::string_view written, std::string_view name) {
    for (const char letter : written) {
        if (letter == '_') {
            continue;
        }
        if (name.empty() || name.front() != lower_letter(letter)) {
            return false;
        }
        name.remove_prefix(1);
    }
    return name.empty();
}

const Edn* first_member(const Edn* object, std::initializer_list<std::string_view> names) {
    for (const std::string_view name : names) {
        if (const Edn* found = json_member(object, name)) {
            return found;
        }
    }
    return nullptr;
}

/// Go has no null string, so a missing key reads as the empty one.
Value plain_value(const Edn* value, const char* field) {
    return value == nullptr || (value->kind == Edn::Kind::string && value->text.empty())
               ? Value()
               : value_of(*value, field);
}

std::string plain_function(const Edn& input) {
    // These are the numbers of Porcupine's own example, and of MIT's labs.
    constexpr std::array<std::string_view, 3> numbered{"get", "put", "append"};
    const Edn* op = first_member(&input, {"op", "f", "function", "type"});
    std::string name = op == nullptr ? "" : lower_text(op->text);
    if (op != nullptr && op->kind == Edn::Kind::integer && op->integer >= 0 && op->integer < 3) {
        name = numbered.at(static_cast<std::size_t>(op->integer));
    }
    if (name == "get" || name == "read") {
        return "read";
    }
    if (name == "put" || name == "write" || name == "set") {
        return "write";
    }
    if (name != "append" && name != "cas" && name != "delete" && name != "range") {
        throw BadInput{input.line,
                       "Input",
                       "needs an Op of get, put, append, cas, delete or range, or 0 to 2 for the "
                       "first three; Go encodes only exported fields"};
    }
    return name;
}

/// Unlike `json_member`, this also finds members that are null.
bool has_member(const Edn* object, std::initializer_list<std::string_view> names) {
    for (std::size_t i = 0; object != nullptr && i + 1 < object->items.size(); i += 2) {
        const std::string& written = object->items[i].text;
        if (std::ranges::any_of(names, [&](auto name) { return spells(written, name); })) {
            return true;
        }
    }
    return false;
}

/// A result under another name would be taken for an absent key, so it is refused.
Value plain_result(const Edn* output) {
    if (output == nullptr || output->kind != Edn::Kind::map) {
        return plain_value(output, "Output");
    }
    constexpr std::array<std::string_view, 7> known{
        "err", "error", "ok", "unknown", "revision", "exists", "found"};
    for (std::size_t i = 0; !has_member(output, {"value"}) && i < output->items.size(); i += 2) {
        const std::string& written = output->items[i].text;
        if (std::ranges::none_of(known, [&](auto name) { return spells(written, name); })) {
            throw BadInput{output->line,
                           "Output",
                           fmt::format("has \"{}\" but no Value; rename the field of the result",
                                       printable(written))};
        }
    }
    for (const char* name : {"exists", "found"}) {
        const Edn* exists = json_scalar(output, name, Edn::Kind::boolean);
        if (exists != nullptr && !exists->boolean) {
            return {};
        }
    }
    return plain_value(json_member(output, "value"), "Output");
}

/// Writing the empty string counts as a delete, so such entries count as absent.
Value without_empty_entries(const Value& result) {
    if (result.as_list() == nullptr) {
        return result;
    }
    Value::List entries = *result.as_list();
    std::erase_if(entries, [](const Value& entry) {
        const Value::List* pair = entry.as_list();
        return pair != nullptr && pair->size() == 2 && pair->back() == Value(std::string());
    });
    return entries;
}

/// Zero values mean success. Go encodes most values of type `error` as an empty object.
bool reports_error(const Edn& error) {
    if (error.kind == Edn::Kind::string) {
        return !error.text.empty() && lower_text(error.text) != "ok";
    }
    return error.kind == Edn::Kind::map || error.kind == Edn::Kind::other_number || error.boolean ||
           error.integer != 0 || !error.items.empty();
}

/// Any error that does not describe the key leaves the outcome unknown.
void read_plain_output(const Edn* output, TimedOperation& timed) {
    const bool object = output != nullptr && output->kind == Edn::Kind::map;
    const Edn* error = first_member(output, {"err", "error"});
    const std::string said = error == nullptr ? "" : lower_text(error->text);
    const Edn* unknown = json_scalar(output, "unknown", Edn::Kind::boolean);
    const bool absent = said == "errnokey" && timed.function == "read";
    // Beside Unknown, Ok belongs to a cas, and is merely unset for other operations.
    const Edn* ok = object ? json_scalar(output, "ok", Edn::Kind::boolean) : output;
    const bool refused = ok != nullptr && ok->kind == Edn::Kind::boolean && !ok->boolean &&
                         unknown == nullptr && timed.function != "read" &&
                         timed.function != "range" && timed.function != "cas";
    if (refused || (unknown != nullptr && unknown->boolean) ||
        (error != nullptr && reports_error(*error) && !absent)) {
        timed.outcome = Outcome::info;
    } else if (timed.function == "read") {
        timed.result = plain_result(output);
    } else if (timed.function == "range") {
        timed.result = without_empty_entries(plain_result(output));
    } else if (timed.function == "cas") {
        if (timed.outcome == Outcome::ok && (ok == nullptr || ok->kind != Edn::Kind::boolean)) {
            throw BadInput{timed.line, "Output", "must say by Ok whether the cas applied"};
        }
        timed.applied = ok != nullptr && ok->boolean;
    }
    if (const Edn* revision = json_scalar(output, "revision", Edn::Kind::integer)) {
        timed.revision = static_cast<std::uint64_t>(std::max<std::int64_t>(0, revision->integer));
    }
}

void read_plain_operation(const Edn& input, const Edn* output, TimedOperation& timed) {
    timed.function = plain_function(input);
    if (const Edn* key = json_member(&input, "key")) {
        timed.key = key_of(value_of(*key, "Key"));
    }
    const bool writes =
        timed.function == "write" || timed.function == "append" || timed.function == "cas";
    if (writes && !has_member(&input, {"to", "new", "value"})) {
        throw BadInput{input.line, "Input", "needs a Value, or for a cas From and To"};
    }
    const Value value = plain_value(first_member(&input, {"to", "new", "value"}), "Input");
    if (timed.function == "cas") {
        timed.argument =
            Value::List{plain_value(first_member(&input, {"from", "old"}), "Input"), value};
    } else if (timed.function == "range") {
        timed.argument = plain_value(json_member(&input, "end"), "End");
    } else if (timed.function == "write" && value.is_null()) {
        timed.function = "delete";
    } else if (timed.function == "write" || timed.function == "append") {
        timed.argument = value.is_null() ? Value(std::string()) : value;
    }
    read_plain_output(output, timed);
}

TimedOperation read_times(const Edn& form) {
    const Edn* call = json_member(&form, "call");
    const Edn* returned = json_member(&form, "return");
    for (const auto& [name, time] : {std::pair{"Call", call}, std::pair{"Return", returned}}) {
        if (time == nullptr ? time == call : time->kind != Edn::Kind::integer) {
            throw BadInput{form.line, name, "must be a time as a 64-bit integer"};
        }
    }
    const Edn* client = json_member(&form, "clientid");
    TimedOperation timed{.line = form.line,
                         .client = client == nullptr ? 0 : std::max<ClientId>(client->integer, 0),
                         .call = call->integer,
                         .returned = returned == nullptr ? -1 : returned->integer};
    if (timed.returned < 0 || timed.returned == std::numeric_limits<std::int64_t>::max()) {
        timed.outcome = Outcome::info;
    } else if (timed.returned < timed.call) {
        throw BadInput{form.line, "Return", "is before Call; use -1 for an unknown outcome"};
    }
    return timed;
}

class TimedHistory {
  public:
    void read(std::streambuf& in) {
        EdnReader reader(in, EdnReader::Outermost::is_entered, 1, EdnReader::Notation::json);
        while (const std::optional<Edn> form = reader.next()) {
            const Edn* input = json_member(&*form, "input");
            if (input == nullptr) {
                throw BadInput{form->line, "Input", "missing; an operation has Input and Call"};
            }
            TimedOperation timed = read_times(*form);
            const Edn* output = json_member(&*form, "output");
            if (EtcdOperations::is_request(*input)) {
                of_etcd_ = true;
                etcd_.add(std::move(timed), *input, output);
            } else {
                read_plain_operation(*input, output, timed);
                operations_.push_back(std::move(timed));
            }
        }
    }

    void finish(Imported& imported) {
        etcd_.finish(operations_, imported);
        // Intervals are closed, as in Porcupine: at equal times, calls come before returns.
        std::vector<std::tuple<std::int64_t, bool, std::size_t>> events;
        bool appends = false;
        for (std::size_t i = 0; i < operations_.size(); ++i) {
            events.emplace_back(operations_[i].call, false, i);
            if (operations_[i].outcome == Outcome::ok) {
                events.emplace_back(operations_[i].returned, true, i);
            }
            appends = appends || operations_[i].function == "append";
            next_client_ = std::max(next_client_, std::min(operations_[i].client, clients_max) + 1);
        }
        if (events.size() >= never_completed) {
            throw BadInput{0, "", "more than 2^32 events"};
        }
        std::ranges::sort(events);
        for (const auto& [time, returns, index] : events) {
            TimedOperation& operation = operations_[index];
            const auto event = static_cast<EventIndex>(imported.events++);
            if (const auto problem =
                    returns ? complete(event, operation) : invoke(event, operation, appends)) {
                throw BadInput{operation.line, "ClientId", *problem};
            }
        }
        imported.history = builder_.take();
        imported.format = Format::porcupine_json;
        imported.model = of_etcd_ ? "key-value" : implied_model(imported.history);
    }

  private:
    static constexpr ClientId clients_max = ClientId{1} << 40U;

    std::optional<std::string> invoke(EventIndex event, TimedOperation& operation, bool appends) {
        // Porcupine lets the operations of one client overlap, and a history does not.
        ClientId& client =
            clients_.try_emplace(operation.client, std::min(operation.client, clients_max))
                .first->second;
        if (builder_.open(client) != nullptr) {
            client = next_client_++;
        }
        operation.client = client;
        // Only the model kv has appends.
        if (appends && (operation.function == "read" || operation.function == "write")) {
            operation.function = operation.function == "read" ? "get" : "put";
        }
        return builder_.invoke(
            event,
            {.client = client,
             .function = operation.function,
             .key = operation.key,
             .argument = builder_.argument(operation.function, operation.argument)});
    }

    std::optional<std::string> complete(EventIndex event, const TimedOperation& operation) {
        CompactCompletion completion{
            .client = operation.client,
            .outcome = Outcome::ok,
            .result = builder_.values().intern(operation.result),
            .any_result = operation.function == "cas" && operation.applied == false};
        if (operation.applied) {
            completion.applied = *operation.applied ? Applied::yes : Applied::no;
        }
        if (operation.revision > 0) {
            completion.position = LogPosition{0, operation.revision};
        }
        return builder_.complete(event, completion);
    }

    std::vector<TimedOperation> operations_;
    EtcdOperations etcd_;
    bool of_etcd_ = false;
    CompactBuilder builder_;
    std::map<ClientId, ClientId> clients_;  ///< The current number of each client of the file.
    ClientId next_client_ = 1'000'000;
};

}  // namespace

const Edn* json_member(const Edn* object, std::string_view name) {
    if (object == nullptr || object->kind != Edn::Kind::map) {
        return nullptr;
    }
    for (std::size_t i = 0; i + 1 < object->items.size(); i += 2) {
        if (spells(object->items[i].text, name)) {
            return object->items[i + 1].kind == Edn::Kind::nil ? nullptr : &object->items[i + 1];
        }
    }
    return nullptr;
}

const Edn* json_scalar(const Edn* object, const char* name, Edn::Kind kind) {
    SQUALL_ASSERT(kind == Edn::Kind::boolean || kind == Edn::Kind::integer ||
                  kind == Edn::Kind::string);
    const Edn* found = json_member(object, name);
    if (found != nullptr && found->kind != kind) {
        throw BadInput{found->line,
                       name,
                       kind == Edn::Kind::boolean   ? "must be true or false"
                       : kind == Edn::Kind::integer ? "must be a 64-bit integer without quotes"
                                                    : "must be a string"};
    }
    return found;
}

bool has_timed_operations(std::string_view beginning) {
    TextBuffer text(beginning);
    EdnReader reader(text, EdnReader::Outermost::is_entered, 1, EdnReader::Notation::json);
    try {
        const std::optional<Edn> first = reader.next();
        return first && json_member(&*first, "input") != nullptr &&
               json_member(&*first, "call") != nullptr;
    } catch (const NotEdn&) {
        // The first operation may be longer than the beginning, or damaged.
        const std::string_view start = beginning.substr(0, 100);
        return start.find("\"ClientId\"") != std::string_view::npos &&
               start.find("\"Input\"") != std::string_view::npos;
    }
}

std::vector<std::string> client_files_in(const std::string& directory) {
    namespace fs = std::filesystem;
    std::vector<std::string> files;
    std::error_code error;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        const fs::path file = entry->path() / "operations.json";
        if (std::error_code ignored;
            entry->path().filename().string().starts_with("client-") && fs::exists(file, ignored)) {
            files.push_back(file);
        }
    }
    std::ranges::sort(files);
    return files;
}

void read_timed_operations(std::streambuf& in, Imported& imported) {
    TimedHistory history;
    history.read(in);
    history.finish(imported);
}

void read_etcd_report(const std::vector<std::string>& files, Imported& imported) {
    TimedHistory history;
    std::string name;
    try {
        for (const std::string& file : files) {
            name = file;
            InputFile input(file);
            if (!input.problem().empty()) {
                throw BadInput{0, "", input.problem()};
            }
            history.read(*input.stream().rdbuf());
        }
        name = imported.name;
        history.finish(imported);
    } catch (const BadInput& bad) {
        imported.error = ParseError{name, bad.line, bad.field, bad.problem};
    } catch (const NotEdn& bad) {
        imported.error = ParseError{name, bad.line, "", bad.problem};
    } catch (const std::ios_base::failure&) {
        imported.error = ParseError{name, 0, "", "an error occurred while reading the file"};
    }
}

}  // namespace squall::history::formats
