#include "harness/verdict/report/escape.hpp"

#include "history/utf8.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::report {

std::string escape_markup(std::string_view text) {
    std::string escaped;
    for (const char c : history::visible(text)) {
        switch (c) {
            case '&':
                escaped += "&amp;";
                break;
            case '<':
                escaped += "&lt;";
                break;
            case '>':
                escaped += "&gt;";
                break;
            case '"':
                escaped += "&quot;";
                break;
            case '\'':
                escaped += "&#39;";
                break;
            default:
                escaped += c;
        }
    }
    return escaped;
}

std::string escape_script_json(std::string_view json) {
    std::string escaped;
    escaped.reserve(json.size());
    for (std::size_t at = json.find('<'); at != json.npos; at = json.find('<')) {
        escaped += json.substr(0, at);
        escaped += "\\u003c";
        json.remove_prefix(at + 1);
    }
    escaped += json;
    return escaped;
}

std::string shortened(std::string_view text, std::size_t bytes) {
    return history::utf8::shortened(text, bytes, "\xe2\x80\xa6");
}

}  // namespace squall::harness::report
