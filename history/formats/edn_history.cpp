// Operations written as EDN maps or JSON objects: Jepsen's, Knossos's and porcupine's.
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "history/formats/import.hpp"
#include "history/formats/keys.hpp"
#include "history/formats/processes.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {

namespace {

const Edn& require(const Edn& map, const char* field) {
    if (const Edn* found = map.find(field)) {
        return *found;
    }
    throw BadInput{map.line, field, "missing"};
}

std::string keyword(const Edn& map, const char* field) {
    const Edn& found = require(map, field);
    if (found.kind != Edn::Kind::keyword && found.kind != Edn::Kind::string) {
        throw BadInput{found.line,
                       field,
                       fmt::format("not a keyword such as :{}",
                                   std::string_view(field) == "f" ? "read" : "invoke")};
    }
    return found.text;
}

/// 7, or {:term 2, :index 7}.
LogPosition position_of(const Edn& edn, UnusedInput& unused) {
    const auto number = [&](const Edn* part) {
        if (part == nullptr || part->kind != Edn::Kind::integer || part->integer < 0) {
            throw BadInput{edn.line, "position", "neither a number nor {:term 2, :index 7}"};
        }
        return static_cast<std::uint64_t>(part->integer);
    };
    if (edn.kind != Edn::Kind::map) {
        return {0, number(&edn)};
    }
    accept_whole(edn.find("term"));
    accept_whole(edn.find("index"));
    unused.add_members(edn, "position", false);
    return {edn.find("term") == nullptr ? 0 : number(edn.find("term")), number(edn.find("index"))};
}

class EdnHistory {
  public:
    EdnHistory(Format format, const ReadOptions& options, UnusedInput& unused)
        : unused_(unused),
          importer_(options.failed_cas.value_or(FailedCas::drop), options.verbatim),
          events_(importer_,
                  format == Format::porcupine_kv ? std::optional(false) : options.keyed,
                  options.single_operations) {}

    void add(Edn form) {
        // #jepsen.history.Op{...} and other records are maps with a name.
        if (form.kind == Edn::Kind::tagged) {
            Edn inner = std::move(form.items.front());
            form = std::move(inner);
        }
        if (form.kind != Edn::Kind::map) {
            throw BadInput{form.line,
                           "",
                           "not a map; an operation is {:process 0, :type :invoke, :f :read, "
                           ":value nil}"};
        }
        if (std::optional<WrittenEvent> written = operation_of(form)) {
            events_.add(std::move(*written));
        }
    }

    void finish(Imported& imported) {
        events_.finish();
        importer_.finish(imported);
        processes_.report(imported);
    }

  private:
    std::optional<WrittenEvent> operation_of(const Edn& map) {
        const Edn* process = map.find("process");
        const bool has_process = process != nullptr && process->kind != Edn::Kind::nil;
        const std::optional<ClientId> client = has_process ? client_of(*process, map) : 0;
        if (!client) {
            return std::nullopt;
        }
        check_index(map);
        WrittenEvent written;
        ImportedEvent& event = written.event;
        event.line = map.line;
        const std::string type = keyword(map, "type");
        const std::optional<EventType> known = operation_type(type);
        if (!known) {
            throw BadInput{
                require(map, "type").line,
                "type",
                fmt::format("{} is not one of :invoke, :ok, :fail, :info", printable(type))};
        }
        event.type = *known;
        event.function = map.find("f") == nullptr ? "" : keyword(map, "f");
        const Edn* error = map.find("error");
        event.explained = error != nullptr && error->kind != Edn::Kind::nil;
        event.found_empty = error != nullptr && says_empty(*error);
        if (const Edn* position = map.find("position");
            position != nullptr && position->kind != Edn::Kind::nil) {
            if (event.function == "txn" || event.function.empty()) {
                event.position = position_of(*position, unused_);
            } else {
                importer_.caveats().add(Caveat::position, map.line);
            }
        }
        if (const Edn* key = map.find("key")) {
            event.key = key_of(value_of(*key, "key"));
        }
        if (const Edn* value = map.find("value")) {
            written.value = *value;
            written.has_value = true;
        }
        const std::optional<ClientId> owner =
            has_process ? client : processes_.unnamed(event, map.find("value"));
        if (!owner) {
            return std::nullopt;
        }
        event.client = *owner;
        if (const Edn* time = map.find("time")) {
            check_time(event, *time);
        }
        const bool needs_value =
            event.function != "acquire" && event.function != "release" &&
            event.type == (is_read(event.function) ? EventType::ok : EventType::invoke);
        for (std::size_t i = 0; i < map.items.size(); i += 2) {
            unused_.add_jepsen_field(
                map.items[i].text, map.line, needs_value && !written.has_value);
        }
        return written;
    }

    std::optional<ClientId> client_of(const Edn& process, const Edn& map) {
        if (process.kind == Edn::Kind::integer) {
            return process.integer;
        }
        const auto text = [&map](const char* field) {
            const Edn* found = map.find(field);
            return found == nullptr ? std::string_view() : found->text;
        };
        return processes_.named(
            key_of(value_of(process, "process")), operation_type(text("type")), text("f"));
    }

    void check_time(const ImportedEvent& event, const Edn& time) {
        Caveats& caveats = importer_.caveats();
        if (time.kind == Edn::Kind::integer) {
            caveats.add_time(event.type, static_cast<long double>(time.integer), event.line);
        } else {
            const Edn& text = time.kind == Edn::Kind::tagged ? time.items.front() : time;
            caveats.add_time(event.type, text.text, event.line);
        }
    }

    void check_index(const Edn& map) {
        const Edn* index = map.find("index");
        if (index == nullptr || index->kind != Edn::Kind::integer) {
            return;
        }
        if (index->integer <= index_) {
            throw BadInput{
                index->line,
                "index",
                fmt::format("{} comes after {}; sort the file by :index", index->integer, index_)};
        }
        index_ = index->integer;
    }

    UnusedInput& unused_;
    Importer importer_;
    KeyedEvents events_;
    Processes processes_;
    std::int64_t index_ = std::numeric_limits<std::int64_t>::min();
};

}  // namespace

void read_edn(std::streambuf& in, const ReadOptions& options, Imported& imported) {
    const bool json = imported.format == Format::jepsen_json;
    EdnReader reader(in,
                     EdnReader::Outermost::is_entered,
                     1,
                     json ? EdnReader::Notation::json : EdnReader::Notation::edn);
    EdnHistory history(imported.format, options, imported.unused);
    while (std::optional<Edn> form = reader.next()) {
        history.add(std::move(*form));
    }
    history.finish(imported);
    if (imported.format == Format::porcupine_kv && !options.verbatim) {
        imported.history.initial = Value(std::string());
    }
}

}  // namespace squall::history::formats
