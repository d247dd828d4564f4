#include "harness/run/node_message.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"
#include "history/format_version.hpp"
#include "history/line_buffer.hpp"
#include "history/text_input.hpp"

namespace squall::harness {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t line_bytes_max = 4096;
constexpr std::size_t message_depth_max = 4;
constexpr std::array fates{Fate::arrived, Fate::cut, Fate::dropped, Fate::nobody, Fate::under_way};
constexpr history::NodeId node_max = 1000;
constexpr std::int64_t time_max = 1'000'000'000'000'000'000;
constexpr history::ClientId client_max = std::numeric_limits<history::ClientId>::max();

template <typename Integer>
Integer integer(const Json& json, const char* field) {
    const auto found = json.find(field);
    if (found == json.end()) {
        return 0;
    }
    const bool fits =
        found->is_number_unsigned()
            ? std::in_range<Integer>(found->get<std::uint64_t>())
            : found->is_number_integer() && std::in_range<Integer>(found->get<std::int64_t>());
    if (!fits) {
        throw Failure(fmt::format("{}: not a whole number in range", field));
    }
    return found->get<Integer>();
}

history::Time moment(const Json& json, const char* field) {
    const auto ns = integer<std::int64_t>(json, field);
    if (ns < 0 || ns > time_max) {
        throw Failure(fmt::format("{}: no time of a run", field));
    }
    return history::Time(ns);
}

history::NodeId node(const Json& json, const char* field) {
    const auto id = integer<history::NodeId>(json, field);
    if (id > node_max) {
        throw Failure(fmt::format("{}: there is no node {}", field, id));
    }
    return id;
}

Fate fate_from(const std::string& word) {
    for (const Fate fate : fates) {
        if (word == to_string(fate)) {
            return fate;
        }
    }
    throw Failure("fate: there is no " + history::printable(word));
}

bool needs_no_escape(char c) {
    return c != '"' && c != '\\' && c >= ' ' && c <= '~';
}

void put_quoted(history::LineBuffer& out, const std::string& text) {
    if (std::ranges::all_of(text, needs_no_escape)) {
        history::put_parts(out, "\"", text, "\"");
    } else {
        history::put_part(out, Json(text).dump(-1, ' ', false, Json::error_handler_t::replace));
    }
}

/// Reads the lines that `to_line` writes, which is most of the time that triage takes. Whatever is
/// unusual (blanks, escapes, unknown fields, numbers out of range, anything malformed) it leaves to
/// `message_from`.
class Scan {
  public:
    explicit Scan(std::string_view line) : rest_(line) {}

    std::optional<NodeMessage> run() {
        bool fate = false;
        bool more = take('{');
        while (more) {
            const auto name = text();
            if (!name || !take(':') || !field(*name)) {
                return std::nullopt;
            }
            fate = fate || *name == "fate";
            more = take(',');
        }
        const bool whole = take('}') && rest_.empty() && fate && !message_.name.empty();
        return whole ? std::optional(std::move(message_)) : std::nullopt;
    }

  private:
    bool take(char wanted) {
        const bool there = !rest_.empty() && rest_.front() == wanted;
        rest_.remove_prefix(there ? 1 : 0);
        return there;
    }

    bool take(std::string_view word) {
        const bool there = rest_.starts_with(word);
        rest_.remove_prefix(there ? word.size() : 0);
        return there;
    }

    std::optional<std::string_view> text() {
        if (!take('"')) {
            return std::nullopt;
        }
        const auto* end = std::ranges::find_if_not(rest_, needs_no_escape);
        const std::string_view found(rest_.begin(), end);
        rest_.remove_prefix(found.size());
        return take('"') ? std::optional(found) : std::nullopt;
    }

    template <typename Integer>
    bool number(Integer& value, Integer most) {
        const char* end = rest_.data() + rest_.size();
        const auto [after, error] = std::from_chars(rest_.data(), end, value);
        rest_.remove_prefix(static_cast<std::size_t>(after - rest_.data()));
        return error == std::errc() && std::cmp_greater_equal(value, 0) && value <= most;
    }

    bool time(history::Time& value) {
        std::int64_t ns = 0;
        const bool fits = number(ns, time_max);
        value = history::Time(ns);
        return fits;
    }

    bool flag(bool& value) {
        value = take("true");
        return value || take("false");
    }

    bool word(std::string& value) {
        const auto found = text();
        value = found.value_or("");
        return found.has_value();
    }

    bool field(std::string_view name) {
        constexpr std::uint64_t any = std::numeric_limits<std::uint64_t>::max();
        if (name == "fate") {
            const auto fate = text();
            const auto* known = std::ranges::find_if(
                fates, [&](Fate each) { return fate && *fate == to_string(each); });
            message_.fate = known == fates.end() ? Fate::arrived : *known;
            return known != fates.end();
        }
        return name == "sent"       ? time(message_.sent)
               : name == "received" ? time(message_.received)
               : name == "from"     ? number(message_.from, node_max)
               : name == "to"       ? number(message_.to, node_max)
               : name == "client"   ? number(message_.client, client_max)
               : name == "name"     ? word(message_.name)
               : name == "term"     ? number(message_.term, any)
               : name == "index"    ? number(message_.index, any)
               : name == "entries"  ? number(message_.entries, any)
               : name == "commit"   ? number(message_.commit.emplace(), any)
               : name == "token"    ? number(message_.token.emplace(), any)
               : name == "agreed"   ? flag(message_.agreed)
               : name == "pre_vote" ? flag(message_.pre_vote)
               : name == "copy"     ? flag(message_.copy)
               : name == "word"     ? word(message_.word)
                                    : false;
    }

    std::string_view rest_;
    NodeMessage message_;
};

NodeMessage message_from(std::string_view line) {
    if (auto scanned = Scan(line).run()) {
        return std::move(*scanned);
    }
    if (history::nests_deeper(line, message_depth_max)) {
        throw Failure("nests too deep");
    }
    const Json json = Json::parse(line, nullptr, false);
    if (!json.is_object()) {
        throw Failure("not a JSON object");
    }
    if (const auto version = integer<std::uint64_t>(json, "squall_messages");
        version > messages_version) {
        throw Failure("squall_messages: " + history::unread_version(version, messages_version));
    }
    NodeMessage message;
    message.sent = moment(json, "sent");
    message.received = moment(json, "received");
    message.fate = fate_from(json.at("fate").get<std::string>());
    message.from = node(json, "from");
    message.to = node(json, "to");
    message.client = json.contains("client") ? integer<history::ClientId>(json, "client") : -1;
    message.name = json.at("name").get<std::string>();
    message.term = integer<std::uint64_t>(json, "term");
    message.index = integer<std::uint64_t>(json, "index");
    message.origin = integer<std::int64_t>(json, "origin");
    message.entries = integer<std::uint64_t>(json, "entries");
    if (json.contains("commit")) {
        message.commit = integer<std::uint64_t>(json, "commit");
    }
    if (json.contains("token")) {
        message.token = integer<std::uint64_t>(json, "token");
    }
    if (json.contains("body")) {
        message.text = std::make_shared<const std::string>(json.at("body").get<std::string>());
    }
    message.agreed = json.value("agreed", false);
    message.pre_vote = json.value("pre_vote", false);
    message.copy = json.value("copy", false);
    message.word = json.value("word", "");
    return message;
}

}  // namespace

const char* to_string(Fate fate) {
    switch (fate) {
        case Fate::arrived:
            return "arrived";
        case Fate::cut:
            return "cut";
        case Fate::dropped:
            return "dropped";
        case Fate::nobody:
            return "nobody";
        case Fate::under_way:
            break;
    }
    return "under_way";
}

std::string to_line(const NodeMessage& message, bool first, bool with_text) {
    using history::put_parts;
    history::LineBuffer out;
    put_parts(out, "{");
    if (first) {
        put_parts(out, R"("squall_messages":)", messages_version, ",");
    }
    put_parts(out, R"("sent":)", message.sent.count(), R"(,"received":)", message.received.count());
    put_parts(out, R"(,"fate":")", to_string(message.fate), R"(","from":)", message.from);
    put_parts(out, R"(,"to":)", message.to, R"(,"name":)");
    put_quoted(out, message.name);
    const auto put_if = [&out](bool unusual, const auto&... parts) {
        if (unusual) {
            put_parts(out, parts...);
        }
    };
    put_if(message.client != -1, R"(,"client":)", message.client);
    put_if(message.term != 0, R"(,"term":)", message.term);
    put_if(message.index != 0, R"(,"index":)", message.index);
    put_if(message.origin != 0, R"(,"origin":)", message.origin);
    put_if(message.entries != 0, R"(,"entries":)", message.entries);
    put_if(message.commit.has_value(), R"(,"commit":)", message.commit.value_or(0));
    put_if(message.token.has_value(), R"(,"token":)", message.token.value_or(0));
    put_if(message.agreed, R"(,"agreed":true)");
    put_if(message.pre_vote, R"(,"pre_vote":true)");
    put_if(message.copy, R"(,"copy":true)");
    if (!message.word.empty()) {
        put_parts(out, R"(,"word":)");
        put_quoted(out, message.word);
    }
    if (with_text && message.text) {
        put_parts(out, R"(,"body":)");
        put_quoted(out, *message.text);
    }
    put_parts(out, "}\n");
    return fmt::to_string(out);
}

LoadedMessages load_messages(std::istream& in, const std::string& name) {
    LoadedMessages loaded;
    history::LineReader reader(in, line_bytes_max);
    while (loaded.messages.size() < messages_max) {
        const history::LineReader::Got got = reader.next();
        if (got == history::LineReader::Got::end || got == history::LineReader::Got::unterminated) {
            break;
        }
        try {
            if (got != history::LineReader::Got::line) {
                throw Failure("cannot be read, or is longer than a message");
            }
            loaded.messages.push_back(message_from(reader.line()));
        } catch (const std::exception& error) {
            return {.messages = {},
                    .error = fmt::format("{}:{}: {}", name, reader.number(), error.what())};
        }
    }
    return loaded;
}

}  // namespace squall::harness
