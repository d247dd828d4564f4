// The frame of every HTML page: the head, the security policy, the palette and the base style.
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace squall::harness::report {

/// Returns the page up to and including <body>. `title` is plain text, and `style` follows the base
/// style. The page can load nothing from the network. It may embed other pages only with `frames`.
[[nodiscard]] std::string page_begin(std::string_view title,
                                     std::string_view style,
                                     bool frames = false);

inline constexpr std::string_view page_end = "</body>\n</html>\n";

}  // namespace squall::harness::report
