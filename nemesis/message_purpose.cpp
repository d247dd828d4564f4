#include "nemesis/message_purpose.hpp"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <string>

#include "nemesis/armed_triggers.hpp"

namespace squall::nemesis {

namespace {

bool mentions(std::string_view text, std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(
        words, [text](std::string_view word) { return text.find(word) != std::string_view::npos; });
}

}  // namespace

std::string_view purpose_of(std::string_view kind) {
    std::string plain;
    for (const char letter : kind) {
        if (letter != '_' && letter != '-') {
            plain += static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
        }
    }
    const std::string_view type = type_of_kind(plain);
    const bool negative =
        mentions(plain, {"reject=true"}) ||
        (mentions(plain, {"=false"}) && !mentions(plain, {"=true", "reject=false"}));
    const bool response =
        mentions(type, {"res", "reply", "ok", "ack"}) || mentions(plain, {"grant", "succe"});
    if (mentions(type, {"prevote"}) || mentions(plain, {"prevote=true"})) {
        return {};
    }
    if (mentions(type, {"vote"})) {
        return !response ? "@candidacy" : negative ? "" : "@vote";
    }
    if (mentions(type, {"snap"})) {
        return response ? "" : "@snapshot";
    }
    if (mentions(type, {"app", "log", "replic", "entries"})) {
        return !response ? "@append" : negative ? "@rejection" : "@acceptance";
    }
    return mentions(type, {"timeoutnow"}) ? "@transfer" : "";
}

}  // namespace squall::nemesis
