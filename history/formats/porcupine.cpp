#include "history/formats/porcupine.hpp"

#include <algorithm>
#include <filesystem>
#include <limits>
#include <map>
#include <system_error>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "history/formats/etcd_operations.hpp"
#include "history/formats/etcd_reader.hpp"
#include "history/formats/go_structs.hpp"
#include "history/formats/import.hpp"
#include "history/input_file.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {

namespace {

/// Returns the form as compact JSON.
std::string json_text(const Edn& form) {
    const bool object = form.kind == Edn::Kind::map;
    if (object || form.is_sequence()) {
        std::string text;
        for (std::size_t i = 0; i < form.items.size(); ++i) {
            text += i == 0 ? "" : object && i % 2 == 1 ? ":" : ",";
            text += json_text(form.items[i]);
        }
        return object ? "{" + text + "}" : "[" + text + "]";
    }
    if (form.kind == Edn::Kind::nil || form.kind == Edn::Kind::boolean) {
        return form.kind == Edn::Kind::nil ? "null" : form.boolean ? "true" : "false";
    }
    if (form.kind == Edn::Kind::integer || form.kind == Edn::Kind::other_number) {
        return form.kind == Edn::Kind::integer ? std::to_string(form.integer) : form.text;
    }
    return nlohmann::json(form.text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

void read_verbatim(const Edn& form, TimedOperation& timed) {
    const Edn* input = json_member(&form, "input");
    const Edn* output = json_member(&form, "output");
    timed.function = "call";
    timed.argument = json_text(*input);
    timed.result = output == nullptr ? "null" : json_text(*output);
    accept_whole(input);
    accept_whole(output);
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
    TimedHistory(const ReadOptions& options, Imported& imported)
        : verbatim_(options.verbatim), imported_(imported), structs_(options.mapping) {}

    void read(std::streambuf& in, const std::string& file) {
        imported_.unused.enter(file);
        EdnReader reader(in, EdnReader::Outermost::is_entered, 1, EdnReader::Notation::json);
        while (const std::optional<Edn> form = reader.next()) {
            const Edn* input = json_member(&*form, "input");
            if (input == nullptr) {
                throw BadInput{form->line, "Input", "missing; an operation has Input and Call"};
            }
            TimedOperation timed = read_times(*form);
            if (verbatim_) {
                read_verbatim(*form, timed);
                operations_.push_back(std::move(timed));
            } else if (!is_etcd_request(*input)) {
                structs_.read(*form, timed);
                operations_.push_back(std::move(timed));
            } else if (read_etcd_call(file, timed, *form, etcd_)) {
                etcd_times_.push_back(std::move(timed));
            }
            if (!etcd_times_.empty() && !operations_.empty()) {
                throw BadInput{form->line, "Input", "etcd's requests are mixed with other ones"};
            }
            accept_whole(json_member(&*form, "metadata"));  // Porcupine only displays it.
            imported_.unused.add_members(*form);
        }
    }

    void read_watches(std::streambuf& in, const std::string& file) {
        // One form holds all events of a watch.
        constexpr std::size_t watch_bytes_max = std::size_t{64} << 20U;
        imported_.unused.enter(file);
        EdnReader reader(in, EdnReader::Outermost::is_entered, 1, EdnReader::Notation::json);
        reader.allow_forms_of(watch_bytes_max);
        while (const std::optional<Edn> form = reader.next()) {
            read_etcd_watch(file, *form, etcd_);
            imported_.unused.add_members(*form);
        }
    }

    void finish() {
        structs_.finish(imported_);
        const bool of_etcd = !etcd_.calls.empty() || !etcd_.watches.empty();
        if (of_etcd && !operations_.empty()) {
            throw BadInput{0, "", "has watches, which only the built-in model of etcd checks"};
        }
        if (of_etcd) {
            operations_ = translate_etcd_calls(etcd_, etcd_times_);
        }
        build_history();
        imported_.format = Format::porcupine_json;
        imported_.model = of_etcd                ? "key-value"
                          : structs_.versioned() ? "versioned-register"
                                                 : implied_model(imported_.history);
        if (of_etcd) {
            imported_.interpretation = fmt::format("etcd's model, with {} and {} watch{}",
                                                   counted(etcd_.calls.size(), "request"),
                                                   etcd_.watches.size(),
                                                   etcd_.watches.size() == 1 ? "" : "es");
            imported_.interpretation += etcd_.has_creations ? "" : ", which predate IsCreate";
            imported_.etcd = std::make_shared<etcd::Report>(std::move(etcd_));
        }
    }

  private:
    static constexpr ClientId clients_max = ClientId{1} << 40U;

    void build_history() {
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
            const auto event = static_cast<EventIndex>(imported_.events++);
            if (const auto problem =
                    returns ? complete(event, operation) : invoke(event, operation, appends)) {
                throw BadInput{operation.line, "ClientId", *problem};
            }
        }
        imported_.history = builder_.take();
    }

    std::optional<std::string> invoke(EventIndex event, TimedOperation& operation, bool appends) {
        // Porcupine lets the operations of one client overlap, and a history does not.
        ClientId& client =
            clients_.try_emplace(operation.client, std::min(operation.client, clients_max))
                .first->second;
        if (builder_.open(client) != nullptr) {
            client = next_client_++;
            imported_.renumbered_clients[client] = operation.client;
        }
        operation.client = client;
        if (operation.etcd_call) {
            etcd_.calls[*operation.etcd_call].event = event;
        }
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

    const bool verbatim_;
    Imported& imported_;
    GoStructs structs_;
    std::vector<TimedOperation> operations_;
    etcd::Report etcd_;
    std::vector<TimedOperation> etcd_times_;  ///< One for each call.
    CompactBuilder builder_;
    std::map<ClientId, ClientId> clients_;  ///< The current number of each client of the file.
    ClientId next_client_ = 1'000'000;
};

}  // namespace

bool has_timed_operations(std::string_view beginning) {
    if (beginning.find('"') == std::string_view::npos) {
        return false;  // This spares most other formats the cost of an exception.
    }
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

std::vector<std::string> client_files_in(const std::string& directory, const char* name) {
    namespace fs = std::filesystem;
    std::vector<std::string> files;
    std::error_code error;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        const fs::path file = entry->path() / name;
        if (std::error_code ignored;
            entry->path().filename().string().starts_with("client-") && fs::exists(file, ignored)) {
            files.push_back(file);
        }
    }
    std::ranges::sort(files);
    return files;
}

void read_timed_operations(std::streambuf& in, const ReadOptions& options, Imported& imported) {
    TimedHistory history(options, imported);
    history.read(in, imported.name);
    history.finish();
}

void read_etcd_report(const std::string& directory,
                      const ReadOptions& options,
                      Imported& imported) {
    TimedHistory history(options, imported);
    std::string name;
    const auto read_files = [&](const char* kind, auto reader) {
        for (const std::string& file : client_files_in(directory, kind)) {
            name = file;
            InputFile input(file);
            if (!input.problem().empty()) {
                throw BadInput{0, "", input.problem()};
            }
            // etcd writes no empty files. The lost requests may explain or contradict the others.
            if (input.stream().peek() == std::istream::traits_type::eof()) {
                imported.doubts.push_back(
                    {.problem = file + ": the file is empty, so the report may be incomplete",
                     .remedy = "restore the file, or remove it if the client did nothing"});
            }
            (history.*reader)(*input.stream().rdbuf(), file);
        }
    };
    try {
        read_files("operations.json", &TimedHistory::read);
        read_files("watch.json", &TimedHistory::read_watches);
        name = imported.name;
        history.finish();
    } catch (const BadInput& bad) {
        imported.error = ParseError{name, bad.line, bad.field, bad.problem};
    } catch (const NotEdn& bad) {
        imported.error = ParseError{name, bad.line, "", bad.problem};
    } catch (const std::ios_base::failure&) {
        imported.error = ParseError{name, 0, "", "an error occurred while reading the file"};
    }
}

}  // namespace squall::history::formats
