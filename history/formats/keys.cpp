#include "history/formats/keys.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "history/formats/shapes.hpp"

namespace squall::history::formats {

namespace {

/// So many events wait at most for one that tells whether values are [key value].
constexpr std::size_t undecided_max = 10'000;

bool is_tuple(const Edn& edn) {
    return edn.kind == Edn::Kind::tagged && edn.items.front().is_sequence() &&
           edn.items.front().items.size() == 2 &&
           (edn.text == "jepsen.independent/tuple" || edn.text == "jepsen.independent.Tuple");
}

bool is_pair(const Edn& edn) {
    return edn.is_sequence() && edn.items.size() == 2;
}

/// They are given nothing but a key.
bool has_no_argument(std::string_view function) {
    return is_read(function) || function == "acquire" || function == "release";
}

/// [key [expected new]], or a plain cas to a pair.
bool is_cas_on_key(const WrittenEvent& written) {
    return is_cas(written.event.function) && is_pair(written.value) &&
           is_pair(written.value.items[1]);
}

/// What the event says of all; nothing when it could be either.
std::optional<bool> tells(const WrittenEvent& written) {
    if (is_tuple(written.value) || is_steps_under_key(written.value)) {
        return true;
    }
    if (is_steps(written.value)) {
        return false;
    }
    if (written.event.type != EventType::invoke) {
        return std::nullopt;
    }
    if (has_no_argument(written.event.function)) {
        // The read of a versioned register has the value [nil nil].
        const auto is_blank = [](const Edn& edn) {
            return is_pair(edn) && edn.items[0].kind == Edn::Kind::nil &&
                   edn.items[1].kind == Edn::Kind::nil;
        };
        return is_pair(written.value) && !is_blank(written.value) &&
               (written.value.items[1].kind == Edn::Kind::nil || is_blank(written.value.items[1]));
    }
    return is_cas(written.event.function) && !is_cas_on_key(written) ? std::optional(false)
                                                                     : std::nullopt;
}

/// Where no event tells alone, all of them do.
bool look_keyed(const std::deque<WrittenEvent>& events) {
    return std::ranges::any_of(events, is_cas_on_key) &&
           std::ranges::all_of(events, [](const WrittenEvent& written) {
               return written.event.type != EventType::invoke || is_pair(written.value);
           });
}

}  // namespace

bool says_empty(const Edn& reason) {
    const std::string_view text = reason.text;
    return text == "empty" || text == "exhausted";
}

void KeyedEvents::add(WrittenEvent&& written) {
    if (keyed_ == false && tells(written) == true && !is_tuple(written.value)) {
        if (guessed_) {
            throw BadInput{written.event.line,
                           "value",
                           "this is [key value], but the beginning of the file did not show that; "
                           "add --keyed yes"};
        }
        importer_.caveats().add(Caveat::late_key, written.event.line);
    }
    if (keyed_) {
        import(written);
        return;
    }
    const std::optional<bool> known = tells(written);
    undecided_.push_back(std::move(written));
    if (known || undecided_.size() >= undecided_max) {
        guessed_ = !known;
        keyed_ = known.value_or(look_keyed(undecided_));
        import_undecided();
    }
}

void KeyedEvents::finish() {
    if (!keyed_) {
        keyed_ = look_keyed(undecided_);
    }
    import_undecided();
}

void KeyedEvents::import(WrittenEvent& written) {
    ImportedEvent& event = written.event;
    const bool tuple = is_tuple(written.value);
    // What comes with a failure or a doubt is no result, and may be anything.
    const bool matters = event.type == EventType::invoke || event.type == EventType::ok;
    if (tuple || (*keyed_ && is_pair(written.value))) {
        std::vector<Edn>& two = tuple ? written.value.items.front().items : written.value.items;
        event.key = key_of(value_of(two[0], "value"));
        Edn rest = std::move(two[1]);
        written.value = std::move(rest);
    } else if (*keyed_ && event.type == EventType::invoke &&
               (step_functions_.empty() || step_functions_.contains(event.function))) {
        // A completion may omit the key of its invocation.
        throw BadInput{event.line, "value", "not [key value], as the others are"};
    }
    name_transaction(written);
    event.found_empty |= says_empty(written.value);
    if (matters || is_steps(written.value)) {
        event.value = value_of(written.value, "value");
    }
    event.any_result = event.type == EventType::ok && !written.has_value;
    importer_.add(event);
}

/// Steps make a transaction, whatever the function is called and even if it is missing.
void KeyedEvents::name_transaction(WrittenEvent& written) {
    std::string& function = written.event.function;
    if (is_steps(written.value) && (!single_operations_ || function.empty())) {
        step_functions_.insert(function);
    }
    if (step_functions_.contains(function)) {
        function = "txn";
    } else if (function.empty()) {
        throw BadInput{written.event.line, "f", "missing; only transactions may omit it"};
    }
}

void KeyedEvents::import_undecided() {
    for (; !undecided_.empty(); undecided_.pop_front()) {
        import(undecided_.front());
    }
}

}  // namespace squall::history::formats
