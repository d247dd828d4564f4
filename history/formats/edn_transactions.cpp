// Transactions as Jepsen writes them, at hundreds of megabytes a second:
//
//     {:index 5, :type :ok, :process 3, :f :txn, :value [[:append :x 1] [:r :y [4 5]]]}
//
// Most of such a file are lists that were read, and most of them begin as the last one of their key
// did. So a list is compared with the text of the longest one and only parsed where it goes on.
#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "history/formats/edn.hpp"
#include "history/formats/edn_scanner.hpp"
#include "history/formats/import.hpp"
#include "history/formats/processes.hpp"
#include "history/formats/shapes.hpp"
#include "history/text_input.hpp"
#include "history/transactions_builder.hpp"

namespace squall::history::formats {

namespace {

/// How the longest list of a key was written: "[1 2 3", and where each of its elements ends. Empty
/// where it was written in another way.
struct ListText {
    ListId list = nothing;
    std::string text;
    std::vector<std::uint32_t> ends;
};

/// One map of the file.
struct TransactionEvent {
    std::optional<EventType> type;
    std::string_view process;
    std::optional<ClientId> client;  ///< Nothing for :nemesis and other helpers of a test.
    std::string_view function;
    std::optional<std::int64_t> index;
    std::string_view time;
    bool has_key = false;
    bool has_value = false;
    std::vector<std::string_view> others;  ///< The names of the fields that were skipped.
    std::vector<std::string_view> others_in_position;
    std::optional<LogPosition> position;
    std::optional<EdnScanner::Mark> value;  ///< Where it begins, if it was passed over.
};

/// Of a keyword, or of a string that has no escapes: its name.
std::string_view name_in(std::string_view form) {
    if (form.starts_with(':')) {
        form.remove_prefix(1);
    } else if (form.size() > 1 && form.starts_with('"')) {
        form = form.substr(1, form.size() - 2);
    }
    return form;
}

/// Can only a parser tell what it means?
bool is_unusual(std::string_view form) {
    constexpr std::string_view brackets = "([{#\\";
    return brackets.find(form.front()) != std::string_view::npos ||
           (form.front() == '"' && form.find('\\') != std::string_view::npos);
}

/// Takes a number written as Clojure prints it off the text.
std::optional<std::int64_t> take_plain_number(std::string_view& text) {
    const std::size_t sign = text.starts_with('-') ? 1 : 0;
    constexpr std::size_t digits_max = 18;
    std::size_t end = sign;
    std::int64_t number = 0;
    while (end < text.size() && text[end] >= '0' && text[end] <= '9' && end - sign < digits_max) {
        number = number * 10 + (text[end++] - '0');
    }
    if (end == sign || (text[sign] == '0' && end > 1)) {
        return std::nullopt;
    }
    text.remove_prefix(end);
    return sign == 0 ? number : -number;
}

class EdnTransactions {
  public:
    EdnTransactions(std::streambuf& in, Imported& imported) : text_(in), imported_(imported) {}

    void read() {
        int c = text_.next();
        const int close = c == '[' ? ']' : c == '(' ? ')' : -1;
        if (close != -1) {
            text_.take();
            c = text_.next();
        }
        for (; c != -1 && c != close; c = text_.next()) {
            text_.form([this] { add_form(); });
        }
        if (close != -1) {
            end_of_vector(c, close);
        }
        imported_.transactions = builder_.take();
        processes_.report(imported_);
        caveats_.report(imported_);
        warn_of_other_functions(others_, first_other_, imported_);
    }

  private:
    void end_of_vector(int c, int close) {
        if (c == -1) {
            text_.fail(fmt::format("the file ends before '{}'; is it complete?",
                                   static_cast<char>(close)));
        }
        text_.take();
        if (text_.next() != -1) {
            text_.fail("there is more text after the end of the history");
        }
    }

    [[noreturn]] void fail(const char* field, std::string problem) const {
        throw BadInput{text_.line(), field, std::move(problem)};
    }

    /// Takes nothing in before the whole form was there.
    void add_form() {
        if (text_.first() == '#') {
            (void)text_.token();  // #jepsen.history.Op{...} and other records are maps with a name.
            (void)text_.first();
        }
        line_ = text_.line();
        if (text_.rest().front() != '{') {
            fail("",
                 "not a map; an operation is {:process 0, :type :invoke, :f :txn, :value [[:r :x "
                 "nil]]}");
        }
        text_.take();
        event_ = {};
        steps_.clear();
        while (text_.first() != '}') {
            add_field();
        }
        if (event_.process.empty()) {
            throw BadInput{line_, "process", "missing"};
        }
        if (!event_.client) {
            event_.client = processes_.named(name_in(event_.process), event_.type, event_.function);
        }
        if (event_.client && !is_transaction()) {
            skip_other_function();
        } else if (event_.client) {
            if (event_.value) {
                const EdnScanner::Mark end = text_.mark();
                text_.return_to(*event_.value);
                read_steps();
                text_.return_to(end);
            }
            add_event();
        }
        text_.take();
    }

    /// Steps make a transaction, whatever the function is called and even if it is missing.
    bool is_transaction() {
        const std::string_view function = event_.function;
        if (function == "txn" || function.empty() || step_functions_.contains(function)) {
            return true;
        }
        if (!event_.value) {
            return false;
        }
        const EdnScanner::Mark end = text_.mark();
        text_.return_to(*event_.value);
        const std::optional<Edn> value = tree_of(text_.skip());
        text_.return_to(end);
        return value && is_steps(*value) && step_functions_.emplace(function).second;
    }

    void skip_other_function() {
        if (const std::optional<std::string> problem = obstacle_to_skipping(event_.function)) {
            throw BadInput{line_, "f", *problem};
        }
        if (event_.type == EventType::invoke && others_++ == 0) {
            first_other_ = event_.function;
        }
    }

    void add_field() {
        const std::string_view name = text_.skip();
        (void)text_.first();
        if (name == ":type") {
            event_.type = operation_type(name_in(text_.skip()));
        } else if (name == ":process") {
            event_.process = text_.skip();
            event_.client = integer_of(event_.process);
        } else if (name == ":f") {
            event_.function = name_in(text_.skip());
        } else if (name == ":index") {
            event_.index = integer_of(text_.skip());
        } else if (name == ":time") {
            event_.time = text_.skip();
        } else if (name == ":position") {
            read_position();
        } else if (name == ":value") {
            event_.has_value = true;
            if (event_.type && event_.function == "txn") {
                read_steps();
            } else {
                event_.value = text_.mark();
                (void)text_.skip();
            }
        } else {
            event_.has_key |= name == ":key";
            event_.others.push_back(name_in(name));
            (void)text_.skip();
        }
    }

    /// 7, or {:term 2, :index 7}.
    void read_position() {
        LogPosition position;
        const auto number = [&] {
            const std::optional<std::int64_t> read = integer_of(text_.skip());
            if (!read || *read < 0) {
                fail("position", "neither a number nor {:term 2, :index 7}");
            }
            return static_cast<std::uint64_t>(*read);
        };
        if (text_.first() != '{') {
            if (text_.rest().starts_with("nil")) {
                (void)text_.token();
                return;
            }
            position.index = number();
        } else {
            bool has_index = false;
            text_.take();
            while (text_.first() != '}') {
                const std::string_view name = name_in(text_.skip());
                if (name == "term" || name == "index") {
                    has_index |= name == "index";
                    (name == "term" ? position.term : position.index) = number();
                } else {
                    event_.others_in_position.push_back(name);
                    (void)text_.skip();
                }
            }
            if (!has_index) {
                fail("position", "neither a number nor {:term 2, :index 7}");
            }
            text_.take();
        }
        event_.position = position;
    }

    // ---- steps

    /// The value of the event.
    void read_steps() {
        const bool matters = event_.type == EventType::invoke || event_.type == EventType::ok;
        const char c = text_.first();
        if (!matters) {
            (void)text_.skip();
            return;
        }
        if (c != '[' && c != '(') {
            // A transaction without any step.
            if (text_.skip() != "nil") {
                fail("value", "not a list of steps such as [[:append :x 1] [:r :y nil]]");
            }
            return;
        }
        text_.take();
        for (char next = text_.first(); next != ']' && next != ')'; next = text_.first()) {
            if (next != '[' && next != '(') {
                fail("value", "a step that is not a vector such as [:append :x 1] or [:r :x nil]");
            }
            text_.take();
            (void)text_.first();
            read_step(name_in(text_.skip()));
            const char end = text_.first();
            if (end != ']' && end != ')') {
                fail("value", "a step with more than three parts; one is [:append :x 1]");
            }
            text_.take();
        }
        text_.take();
    }

    void read_step(std::string_view what) {
        const bool reads = what == "r" || what == "read";
        const bool appends = what == "append";
        if (!reads && !appends && what != "w" && what != "write") {
            fail("value",
                 fmt::format("a step {}; steps are [:append KEY VALUE] and [:r KEY LIST], or [:w "
                             "KEY VALUE] and [:r KEY VALUE]",
                             printable(what)));
        }
        (void)text_.first();
        const KeyId key = read_key();
        const char c = text_.first();
        if (c == ']' || c == ')') {
            if (!reads || event_.type == EventType::ok) {
                fail("value", "a step without its value; only an invocation may have [:r KEY]");
            }
            steps_.push_back(TransactionsBuilder::read(key));
            return;
        }
        if (reads) {
            steps_.push_back(event_.type == EventType::ok ? read_result(key, c) : unread(key));
            return;
        }
        is_of(appends ? TransactionKind::list_append : TransactionKind::rw_register);
        const std::optional<ElementId> written = read_element(key);
        if (!written) {
            fail("value", "nil is written; write integers, as keys begin with nil");
        }
        steps_.push_back(TransactionsBuilder::write(key, *written));
    }

    TransactionStep unread(KeyId key) {
        (void)text_.skip();
        return TransactionsBuilder::read(key);
    }

    KeyId read_key() {
        const std::string_view form = text_.skip();
        const std::optional<std::int64_t> number = integer_of(form);
        return number             ? builder_.key(*number)
               : is_unusual(form) ? builder_.key(parsed(form))
                                  : builder_.key(name_in(form));
    }

    [[nodiscard]] std::optional<Edn> tree_of(std::string_view form) const {
        TextBuffer text(form);
        return EdnReader(text, EdnReader::Outermost::is_a_form, text_.line()).next();
    }

    [[nodiscard]] std::string parsed(std::string_view form) const {
        const std::optional<Edn> edn = tree_of(form);
        return edn ? key_of(value_of(*edn, "value")) : "";
    }

    /// Nothing for nil.
    std::optional<ElementId> read_element(KeyId key) {
        const std::string_view form = text_.skip();
        if (form == "nil") {
            return std::nullopt;
        }
        const std::optional<std::int64_t> number = integer_of(form);
        return number             ? builder_.element(key, *number)
               : is_unusual(form) ? builder_.element(key, parsed(form))
                                  : builder_.element(key, name_in(form));
    }

    void is_of(TransactionKind kind) {
        if (std::optional<std::string> problem = builder_.is_of(kind)) {
            fail("value", std::move(*problem));
        }
    }

    TransactionStep read_result(KeyId key, char c) {
        if (c == '[' || c == '(') {
            is_of(TransactionKind::list_append);
            return c == '[' ? read_list(key) : parsed_list(key, known_text(key), {});
        }
        const std::optional<ElementId> element = read_element(key);
        if (!element) {
            return TransactionsBuilder::read(key);
        }
        is_of(TransactionKind::rw_register);
        return TransactionsBuilder::read(key, *element);
    }

    // ---- lists

    ListText& known_text(KeyId key) {
        if (key >= texts_.size()) {
            texts_.resize(key + 1);
        }
        return texts_[key];
    }

    TransactionStep read_list(KeyId key) {
        const std::string_view rest = text_.rest();
        const std::size_t close = rest.find(']');
        if (close == std::string_view::npos) {
            EdnScanner::need_more();
        }
        const std::string_view text = rest.substr(0, close);
        ListText& known = known_text(key);
        if (known.list != nothing) {
            TransactionStep step{.key = key, .what = known.list};
            if (text.size() <= known.text.size()) {
                const auto end = std::ranges::lower_bound(known.ends, text.size());
                if (end != known.ends.end() && *end == text.size() &&
                    known.text.starts_with(text)) {
                    step.length = static_cast<std::uint32_t>(end - known.ends.begin() + 1);
                }
            } else if (text.starts_with(known.text) && grow(known, key, text)) {
                step.length = static_cast<std::uint32_t>(known.ends.size());
            }
            if (step.length != 0) {
                text_.advance(close + 1);
                return step;
            }
        }
        return parsed_list(key, known, text);
    }

    /// Adds what the text has in addition. False, and then nothing has changed, when that is not
    /// written plainly.
    bool grow(ListText& known, KeyId key, std::string_view text) {
        if (known.ends.size() != builder_.length(known.list)) {
            return false;
        }
        elements_.clear();
        ends_.clear();
        std::string_view added = text.substr(known.text.size());
        while (added.starts_with(' ')) {
            added.remove_prefix(1);
            const std::optional<std::int64_t> number = take_plain_number(added);
            if (!number) {
                return false;
            }
            elements_.push_back(builder_.element(key, *number));
            ends_.push_back(static_cast<std::uint32_t>(text.size() - added.size()));
        }
        if (!added.empty()) {
            return false;
        }
        known.text.append(text.substr(known.text.size()));
        known.ends.insert(known.ends.end(), ends_.begin(), ends_.end());
        builder_.extend(known.list, elements_);
        return true;
    }

    TransactionStep parsed_list(KeyId key, ListText& known, std::string_view text) {
        text_.take();
        elements_.clear();
        for (char next = text_.first(); next != ']' && next != ')'; next = text_.first()) {
            const std::optional<ElementId> element = read_element(key);
            if (!element) {
                fail("value", "a list that was read contains nil");
            }
            elements_.push_back(*element);
        }
        text_.take();
        const TransactionStep step = builder_.read_list(key, elements_);
        if (step.length > known.ends.size()) {
            remember(known, step, text);
        }
        return step;
    }

    void remember(ListText& known, const TransactionStep& step, std::string_view text) const {
        known = {};
        if (text.empty() || step.length != builder_.length(step.what)) {
            return;
        }
        std::string_view rest = text.substr(1);
        while (take_plain_number(rest)) {
            known.ends.push_back(static_cast<std::uint32_t>(text.size() - rest.size()));
            if (!rest.starts_with(' ')) {
                break;
            }
            rest.remove_prefix(1);
        }
        if (rest.empty() && known.ends.size() == step.length) {
            known.text = text;
            known.list = step.what;
        } else {
            known.ends.clear();
        }
    }

    // ---- events

    void add_event() {
        const EventType type = event_.type.value_or(EventType::note);
        const ClientId client = event_.client.value_or(-1);
        if (type == EventType::note) {
            throw BadInput{line_, "type", "none of :invoke, :ok, :fail, :info"};
        }
        const EventIndex index = index_of_event();
        const std::optional<std::string> problem =
            type == EventType::invoke
                ? builder_.invoke(index, client, steps_)
                : builder_.complete(index, client, outcome_of(type), steps_, event_.position);
        if (problem) {
            throw BadInput{line_, "process", *problem};
        }
        if (!event_.time.empty()) {
            // A timestamp is a string, which may follow the tag #inst.
            const std::size_t quote = event_.time.ends_with('"') ? event_.time.find('"') : 0;
            caveats_.add_time(type, name_in(event_.time.substr(quote)), line_);
        }
        if (event_.has_key) {
            caveats_.add(Caveat::transaction_key, line_);
        }
        const bool has_steps = type == EventType::invoke || type == EventType::ok;
        for (const std::string_view name : event_.others) {
            imported_.unused.add_jepsen_field(name, line_, has_steps && !event_.has_value);
        }
        for (const std::string_view name : event_.others_in_position) {
            imported_.unused.add_jepsen_field("position." + std::string(name), line_, false);
        }
        ++imported_.events;
    }

    /// Its own, so that messages name what the file does.
    EventIndex index_of_event() {
        const std::int64_t index = event_.index.value_or(index_ + 1);
        if (index <= index_) {
            throw BadInput{
                line_,
                "index",
                fmt::format("{} comes after {}; sort the file by :index", index, index_)};
        }
        if (index >= std::int64_t{never_completed}) {
            throw BadInput{line_, "index", "more than 2^32 events"};
        }
        index_ = index;
        return static_cast<EventIndex>(index);
    }

    EdnScanner text_;
    Imported& imported_;
    TransactionsBuilder builder_;
    std::vector<ListText> texts_;  ///< By key.
    std::int64_t index_ = -1;
    Processes processes_;
    Caveats caveats_;
    std::set<std::string, std::less<>> step_functions_;  ///< Other names of transactions.
    std::uint64_t others_ = 0;  ///< Operations that were skipped, as they are no transactions.
    std::string first_other_;
    // Of the form that is being read.
    std::size_t line_ = 0;
    TransactionEvent event_;
    std::vector<TransactionStep> steps_;
    std::vector<ElementId> elements_;
    std::vector<std::uint32_t> ends_;
};

}  // namespace

void read_edn_transactions(std::streambuf& in, Imported& imported) {
    EdnTransactions(in, imported).read();
}

}  // namespace squall::history::formats
