// hist-v1: a header, then tab-separated lines "type process function key a b". Types are I(nvoke),
// O(k), F(ail) and X (unknown); the arguments of a cas are a and b, what a read returned is a.
#include <algorithm>
#include <array>
#include <istream>
#include <utility>

#include <fmt/format.h>

#include "history/formats/import.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {

namespace {

constexpr std::size_t columns = 6;

class HistReader {
  public:
    HistReader(const ReadOptions& options, Imported& imported)
        : importer_(options.failed_cas.value_or(FailedCas::strict), options.verbatim),
          imported_(imported) {}

    /// False: it was no event.
    bool add(std::string_view line, std::size_t number) {
        event_.line = number;
        if (is_blank_line(line)) {
            return false;
        }
        if (line.ends_with('\r')) {
            line.remove_suffix(1);
        }
        if (std::exchange(has_header_, true)) {
            event(line);
            return true;
        }
        header(line);
        return false;
    }

    void finish() {
        importer_.finish(imported_);
        imported_.history.initial = initial_;
    }

  private:
    [[noreturn]] void fail(const char* field, std::string problem) const {
        throw BadInput{event_.line, field, std::move(problem)};
    }

    /// Blanks at the end of a line mean nothing, unless they may be the end of a text.
    static std::string_view trimmed(std::string_view line) {
        return line.substr(0, line.find_last_not_of(' ') + 1);
    }

    void header(std::string_view line) {
        constexpr std::string_view begin = "#hist-v1 model=";
        constexpr std::string_view before_initial = " init=";
        const std::size_t at = line.find(before_initial);
        if (!line.starts_with(begin) || at == std::string_view::npos) {
            fail("", "the first line is \"#hist-v1 model=M init=V\"");
        }
        std::string_view model = line.substr(begin.size(), at - begin.size());
        model = before_fields(model, model.find_first_of(" \t"));
        texts_ = model == "kv";
        imported_.model = model == "reg"   ? "register"
                          : model == "cas" ? "cas-register"
                                           : std::string(model);
        const std::string_view rest = trimmed(line.substr(at + before_initial.size()));
        // The value may have blanks, so it ends only before a word of the form name=value.
        const bool enclosed = !texts_ && (rest.starts_with('"') || rest.starts_with('['));
        const std::size_t end = enclosed ? rest.find_last_of("\"]") : 0;
        const std::size_t equals = rest.find('=', rest.find_first_of(" \t", end));
        if (texts_ && equals != rest.npos) {
            imported_.warnings.push_back(
                fmt::format("{}:{}: all of \"{}\" is read as the initial text; --init overrides it",
                            imported_.name,
                            event_.line,
                            printable(rest)));
        }
        const bool whole = texts_ || equals == rest.npos;
        initial_ =
            value(whole ? rest : before_fields(rest, rest.find_last_of(" \t", equals)), "init");
    }

    /// Reports the words from `first` on as fields of the header, and returns the text before them.
    std::string_view before_fields(std::string_view text, std::size_t first) {
        for (std::size_t at = text.find_first_not_of(" \t", first); at != text.npos;
             at = text.find_first_not_of(" \t", text.find_first_of(" \t", at))) {
            const std::string name(text.substr(at, text.find_first_of("= \t", at) - at));
            imported_.unused.add(UnusedInput::Kind::field, name, event_.line, true);
        }
        return trimmed(text.substr(0, first));
    }

    void event(std::string_view line) {
        constexpr std::ptrdiff_t tabs_before_a = 4;
        if (!texts_ || std::ranges::count(line, '\t') < tabs_before_a) {
            line = trimmed(line);
        }
        std::array<std::string_view, columns> column{};
        std::size_t count = 0;
        for (;;) {
            const std::size_t tab = line.find('\t');
            if (count == columns) {
                fail("", fmt::format("more than {} columns", columns));
            }
            column[count++] = line.substr(0, tab);
            if (tab == std::string_view::npos) {
                break;
            }
            line.remove_prefix(tab + 1);
        }
        if (count < 3) {
            fail("", "a line is \"type process function key a b\" with tabs between");
        }
        event_.type = type(column[0]);
        event_.client = parse_number<ClientId>(column[1]).value_or(-1);
        if (event_.client < 0) {
            fail("process", "not a whole number from 0");
        }
        event_.function = column[2];
        if (event_.function.empty()) {
            fail("function", "must not be empty");
        }
        event_.key = column[3];
        if (event_.type == EventType::invoke && is_cas(event_.function)) {
            event_.value = Value::List{value(column[4], "a"), value(column[5], "b")};
        } else {
            event_.value = value(column[4], "a");
        }
        if (!column[5].empty() && !is_cas(event_.function)) {
            const bool counts = event_.type == EventType::invoke || event_.type == EventType::ok;
            imported_.unused.add(UnusedInput::Kind::field, "column b", event_.line, counts);
        }
        importer_.add(event_);
    }

    [[nodiscard]] EventType type(std::string_view letter) const {
        constexpr std::array<std::pair<std::string_view, EventType>, 4> types{
            {{"I", EventType::invoke},
             {"O", EventType::ok},
             {"F", EventType::fail},
             {"X", EventType::info}}};
        for (const auto& [name, meant] : types) {
            if (letter == name) {
                return meant;
            }
        }
        fail("type", fmt::format("\"{}\" is not one of I, O, F, X", printable(letter)));
    }

    /// In a kv all values are texts; elsewhere nothing is null, and what is no integer, list or
    /// quoted string is a word.
    [[nodiscard]] Value value(std::string_view text, const char* field) const {
        if (texts_) {
            return std::string(text);
        }
        if (text.empty() || text == "nil") {
            return {};
        }
        if (const auto number = parse_number<std::int64_t>(text)) {
            return *number;
        }
        if (text.front() != '[' && text.front() != '"') {
            return std::string(text);
        }
        TextBuffer buffer(text);
        EdnReader reader(buffer, EdnReader::Outermost::is_a_form, event_.line);
        try {
            if (const auto form = reader.next(); form && !reader.next()) {
                return value_of(*form, field);
            }
        } catch (const NotEdn& error) {
            fail(field, error.problem);
        }
        fail(field, "more than one value");
    }

    Importer importer_;
    Imported& imported_;
    ImportedEvent event_;
    std::optional<Value> initial_;
    bool texts_ = false;
    bool has_header_ = false;
};

}  // namespace

void read_hist_v1(std::istream& in, const ReadOptions& options, Imported& imported) {
    HistReader reader(options, imported);
    read_lines(
        in,
        imported,
        [&](std::string_view line, std::size_t number) { return reader.add(line, number); },
        [] {});
    reader.finish();
}

}  // namespace squall::history::formats
