// Words of a command that is printed to be copied, or written into a script.
#pragma once

#include <string>
#include <vector>

namespace squall::harness {

/// In quotes where a shell needs them.
[[nodiscard]] std::string as_shell_word(const std::string& word);

/// Each after a space.
[[nodiscard]] std::string as_shell_words(const std::vector<std::string>& words);

/// A command line as a shell splits it: words, quotes, backslashes; nothing else means anything.
/// Throws UsageError naming the flag when a quote is open or there is no word.
[[nodiscard]] std::vector<std::string> split_command(const std::string& flag,
                                                     const std::string& text);

}  // namespace squall::harness
