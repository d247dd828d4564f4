#include "history/formats/import.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "history/number_text.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {

namespace {

Value list_of(const Edn& edn, const char* field) {
    Value::List list;
    list.reserve(edn.items.size());
    for (const Edn& item : edn.items) {
        list.push_back(value_of(item, field));
    }
    if (edn.kind == Edn::Kind::set) {
        std::sort(list.begin(), list.end());
    }
    return list;
}

/// A map as a list of pairs, in the order of their keys.
Value pairs_of(const Edn& edn, const char* field) {
    Value::List pairs;
    for (std::size_t i = 0; i + 1 < edn.items.size(); i += 2) {
        pairs.emplace_back(
            Value::List{value_of(edn.items[i], field), value_of(edn.items[i + 1], field)});
    }
    std::sort(pairs.begin(), pairs.end());
    return pairs;
}

}  // namespace

void Importer::add(const ImportedEvent& event) {
    const bool transaction = std::string_view(event.function) == "txn";
    if (transaction && event.type == EventType::invoke && !completions_.empty()) {
        const ImportedEvent& first = completions_.front();
        throw BadInput{first.line, "process", OpenOperations::not_begun(first.client)};
    }
    has_invoked_transaction_ |= transaction && event.type == EventType::invoke;
    if (transaction && !has_invoked_transaction_) {
        completions_.push_back(event);
    } else {
        append(event);
    }
}

void Importer::finish(Imported& imported) {
    if (!completions_.empty()) {
        append_completions();
        imported.warnings.push_back(
            imported.name +
            ": the file has no invocations, so each transaction is taken to begin when the "
            "previous one of its process completed");
    }
    imported.events = events_;
    imported.history = builder_.take();
    if (!verbatim_) {
        observe_empty_queues(imported);
    }
    doubt_changed_writes(imported);
    caveats_.report(imported);
    if (imported.model.empty()) {
        imported.model = implied_model(imported.history);
    }
}

/// Every invocation is placed as early as its process allows, so that no real-time order is
/// invented.
void Importer::append_completions() {
    const auto invoke = [this](ImportedEvent event) {
        event.type = EventType::invoke;
        append(event);
    };
    std::vector<const ImportedEvent*> successors(completions_.size());
    std::map<ClientId, std::size_t> latest;
    for (std::size_t i = 0; i < completions_.size(); ++i) {
        const auto [previous, is_first] = latest.try_emplace(completions_[i].client, i);
        if (is_first) {
            invoke(completions_[i]);
        } else {
            successors[std::exchange(previous->second, i)] = &completions_[i];
        }
    }
    for (std::size_t i = 0; i < completions_.size(); ++i) {
        append(completions_[i]);
        if (successors[i] != nullptr) {
            invoke(*successors[i]);
        }
    }
}

/// Jepsen's clients fail a dequeue that finds nothing, also while an element is only out of reach.
/// Such a failure counts as a result only if nothing came out of the queue after it.
void Importer::observe_empty_queues(Imported& imported) const {
    CompactHistory& history = imported.history;
    std::vector<EventIndex> last_taken(found_empty_.empty() ? 0 : history.keys.size());
    std::vector<bool> observed(last_taken.size());
    std::size_t ignored = 0;
    // Later invocations come first, so `last_taken` covers all that follow the failure.
    for (std::size_t id = last_taken.empty() ? 0 : history.operations.size(); id-- > 0;) {
        CompactOperation& operation = history.operations[id];
        EventIndex& taken = last_taken[operation.key];
        if (operation.outcome == Outcome::ok && is_read(history.functions.at(operation.function))) {
            taken = std::max(taken, operation.invoked);
        } else if (std::ranges::binary_search(found_empty_, operation.completed)) {
            if (taken > operation.completed) {
                ++ignored;
            } else if (!observed[operation.key]) {
                operation.outcome = Outcome::ok;
                observed[operation.key] = true;
            }
        }
    }
    if (ignored > 0) {
        imported.warnings.push_back(
            fmt::format("{}: ignored {} that reported an empty queue before a successful one; to "
                        "check such a result, record it as :ok with nil",
                        imported.name,
                        counted(ignored, "failed dequeue")));
    }
}

/// A completion may omit the argument. In hist-v1, it holds only the first argument of a cas.
bool Importer::changes_argument(const ImportedEvent& completion) const {
    const Value& value = completion.value;
    if (value.is_null() || value == Value(std::string()) ||
        !(is_cas(completion.function) || returns_nothing(completion.function))) {
        return false;
    }
    const CompactOperation* open = builder_.open(completion.client);
    if (open == nullptr) {
        return false;
    }
    const ValueTable& values = builder_.history().values;
    const Value::List* pair = value.as_list();
    if (open->pair && pair != nullptr && pair->size() == 2 &&
        pair->front() == values.value(open->argument)) {
        return pair->back() != values.value(open->second);
    }
    return value != values.value(open->argument);
}

/// Whether the completion repeats [nil x] as [version x].
bool Importer::adds_version(const ImportedEvent& completion) const {
    const Value::List* pair = completion.value.as_list();
    const CompactOperation* open = builder_.open(completion.client);
    if (pair == nullptr || pair->size() != 2 || pair->front().as_int() == nullptr ||
        open == nullptr) {
        return false;
    }
    const ValueTable& values = builder_.history().values;
    return open->pair ? open->argument == null_value && values.value(open->second) == pair->back()
                      : values.value(open->argument) == Value(Value::List{Value(), pair->back()});
}

/// If a read returned a value that only a completion has, the completion told what was written.
void Importer::doubt_changed_writes(Imported& imported) const {
    if (changed_.empty()) {
        return;
    }
    std::map<ValueId, std::size_t> unwritten = changed_;
    for (const CompactOperation& operation : imported.history.operations) {
        unwritten.erase(operation.pair ? operation.second : operation.argument);
    }
    for (const CompactOperation& operation : imported.history.operations) {
        if (const auto found = unwritten.find(operation.result); found != unwritten.end()) {
            imported.doubts.push_back(
                {.if_valid = false,
                 .problem = fmt::format("{}:{}: a read returns the value of this completion, which "
                                        "differs from that of its invocation",
                                        imported.name,
                                        found->second),
                 .remedy = "record the written value in the invocation, or use --model-program"});
            return;
        }
    }
}

void Importer::append(const ImportedEvent& event) {
    if (events_ >= never_completed) {
        throw BadInput{event.line, "", "more than 2^32 events"};
    }
    const auto index = static_cast<EventIndex>(events_);
    if (event.type != EventType::invoke) {
        complete(event, index);
        ++events_;
        return;
    }
    const bool dropped = is_read(event.function) && !verbatim_ && !lacks_version(event.value);
    const Value argument = dropped ? Value{} : event.value;
    if (const auto problem =
            builder_.invoke(index,
                            {.client = event.client,
                             .function = event.function,
                             .key = event.key,
                             .argument = builder_.argument(event.function, argument)})) {
        throw BadInput{event.line, "process", *problem};
    }
    ++events_;
}

void Importer::complete(const ImportedEvent& event, EventIndex index) {
    CompactCompletion completion{.client = event.client,
                                 .function = event.function,
                                 .key = event.key,
                                 .outcome = outcome_of(event.type),
                                 .position = event.position};
    if (event.type == EventType::fail && event.found_empty && event.function == "dequeue") {
        found_empty_.push_back(index);
    }
    const bool keeps_value = event.type == EventType::ok && (verbatim_ || adds_version(event));
    if (event.any_result && is_read(event.function)) {
        caveats_.add(Caveat::missing_result, event.line);
    } else if (event.type == EventType::ok && !keeps_value && changes_argument(event)) {
        caveats_.add(Caveat::changed_argument, event.line);
        if (event.function == "write" || event.function == "put") {
            changed_.try_emplace(builder_.values().intern(event.value), event.line);
        }
    }
    const bool cas = is_cas(event.function);
    if (event.type == EventType::fail && cas && !event.explained &&
        failed_cas_ == FailedCas::strict) {
        // It did happen, and found another value than it expected.
        completion.outcome = Outcome::ok;
        completion.applied = Applied::no;
        completion.any_result = true;
    } else if (event.type == EventType::ok && cas) {
        completion.applied = Applied::yes;
    }
    if (keeps_value || (event.type == EventType::ok && !cas && !returns_nothing(event.function))) {
        completion.any_result = event.any_result;
        completion.result = event.any_result ? null_value : builder_.values().intern(event.value);
    }
    if (const auto problem = builder_.complete(index, completion)) {
        throw BadInput{event.line, "process", *problem};
    }
}

void read_lines(std::istream& in,
                Imported& imported,
                const AddLine& add,
                const std::function<void()>& settle) {
    LineReader lines(in, max_line_bytes);
    for (;;) {
        const LineReader::Got got = lines.next();
        switch (got) {
            case LineReader::Got::line:
                (void)add(lines.line(), lines.number());
                break;
            case LineReader::Got::unterminated:
                try {
                    const bool event = add(lines.line(), lines.number());
                    settle();
                    imported.open_line = event ? lines.number() : 0;
                } catch (const BadInput& bad) {
                    if (bad.line != lines.number()) {
                        throw;
                    }
                    imported.warnings.push_back(fmt::format(
                        "{}:{}: unterminated last line dropped", imported.name, lines.number()));
                }
                return;
            case LineReader::Got::too_long:
                throw BadInput{
                    lines.number(), "", fmt::format("line longer than {} bytes", max_line_bytes)};
            case LineReader::Got::unreadable:
                throw BadInput{lines.number(), "", "an error occurred while reading the file"};
            case LineReader::Got::end:
                settle();
                return;
        }
    }
}

std::optional<EventType> operation_type(std::string_view name) {
    return name == "invoke" ? std::optional{EventType::invoke}
           : name == "ok"   ? std::optional{EventType::ok}
           : name == "fail" ? std::optional{EventType::fail}
           : name == "info" ? std::optional{EventType::info}
                            : std::nullopt;
}

bool is_read(std::string_view function) {
    return function == "read" || function == "get" || function == "dequeue" ||
           function == "drain" || function == "generate";
}

bool returns_nothing(std::string_view function) {
    constexpr std::array<std::string_view, 8> known{
        "write", "put", "append", "delete", "add", "enqueue", "acquire", "release"};
    return std::find(known.begin(), known.end(), function) != known.end();
}

bool lacks_version(const Value& value) {
    const Value::List* pair = value.as_list();
    return pair != nullptr && pair->size() == 2 && pair->front().is_null();
}

Value value_of(const Edn& edn, const char* field) {
    switch (edn.kind) {
        case Edn::Kind::nil:
            return {};
        case Edn::Kind::boolean:
            return std::string(edn.boolean ? "true" : "false");
        case Edn::Kind::integer:
            return edn.integer;
        case Edn::Kind::string:
        case Edn::Kind::keyword:
        case Edn::Kind::symbol:
        case Edn::Kind::character:
            return edn.text;
        case Edn::Kind::list:
        case Edn::Kind::vector:
        case Edn::Kind::set:
            return list_of(edn, field);
        case Edn::Kind::other_number:
            throw BadInput{edn.line,
                           field,
                           fmt::format("{} is not a 64-bit integer; write such values as strings",
                                       printable(edn.text))};
        case Edn::Kind::map:
            return pairs_of(edn, field);
        case Edn::Kind::tagged:
            if (edn.text == "uuid") {
                return value_of(edn.items.front(), field);
            }
            break;
    }
    throw BadInput{edn.line,
                   field,
                   "a tagged form; values are nil, integers, strings, keywords, and vectors and "
                   "maps of those"};
}

std::string key_of(const Value& value) {
    if (const auto* text = value.as_string()) {
        return *text;
    }
    return to_text(value);
}

}  // namespace squall::history::formats
