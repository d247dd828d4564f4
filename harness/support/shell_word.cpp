#include "harness/support/shell_word.hpp"

#include <string_view>
#include <utility>

#include "harness/support/failure.hpp"

namespace squall::harness {

std::string as_shell_word(const std::string& word) {
    constexpr std::string_view plain =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_=+.,:/@%";
    if (!word.empty() && word.find_first_not_of(plain) == std::string::npos) {
        return word;
    }
    std::string out("'");
    for (const char letter : word) {
        out += letter == '\'' ? std::string("'\\''") : std::string(1, letter);
    }
    return out + "'";
}

std::string as_shell_words(const std::vector<std::string>& words) {
    std::string text;
    for (const std::string& word : words) {
        text += " " + as_shell_word(word);
    }
    return text;
}

std::vector<std::string> split_command(const std::string& flag, const std::string& text) {
    std::vector<std::string> words;
    std::string word;
    bool within = false;  // A word, maybe an empty one in quotes.
    char quote = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char c = text[i];
        if (quote != 0) {
            if (c == quote) {
                quote = 0;
            } else {
                word += c;
            }
        } else if (c == '\'' || c == '"') {
            quote = c;
            within = true;
        } else if (c == '\\' && i + 1 < text.size()) {
            word += text[++i];
            within = true;
        } else if (c == ' ' || c == '\t' || c == '\n') {
            if (within) {
                words.push_back(std::exchange(word, {}));
            }
            within = false;
        } else {
            word += c;
            within = true;
        }
    }
    if (quote != 0) {
        throw UsageError(flag + ": a quote is not closed");
    }
    if (within) {
        words.push_back(word);
    }
    if (words.empty()) {
        throw UsageError(flag + ": names no program");
    }
    return words;
}

}  // namespace squall::harness
