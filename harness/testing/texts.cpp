#include "harness/testing/texts.hpp"

#include <exception>

#include <fmt/format.h>

#include "history/random.hpp"

namespace squall::testing {

std::string text_of(std::string_view bytes) {
    constexpr std::size_t shown_max = 100;
    std::string text;
    for (const char byte : bytes.substr(0, shown_max)) {
        // A parenthesis at the start is reserved for texts such as `rejected_text`.
        if (byte == '\\' || byte == '"' || (byte == '(' && text.empty())) {
            text += {'\\', byte};
        } else if (byte >= ' ' && byte <= '~') {
            text += byte;
        } else {
            text += fmt::format("\\x{:02x}", static_cast<unsigned char>(byte));
        }
    }
    if (bytes.size() > shown_max) {
        text += fmt::format("... ({} bytes, hash {:x})", bytes.size(), history::stream_hash(bytes));
    }
    return text;
}

std::string outcome_text(const std::optional<raft::replica::Outcome>& outcome) {
    if (!outcome) {
        return std::string(rejected_text);
    }
    return (outcome->applied ? "" : "(not applied) ") + answer_text(outcome->value);
}

std::string answer_text(const std::optional<std::string>& answer) {
    return answer ? text_of(*answer) : std::string(no_value_text);
}

std::string exception_text() {
    try {
        throw;
    } catch (const std::exception& error) {
        return text_of(error.what());
    } catch (...) {
        return "an exception that is not a std::exception";
    }
}

}  // namespace squall::testing
