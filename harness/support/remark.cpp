#include "harness/support/remark.hpp"

#include <cstdio>

namespace squall::harness {
namespace {

void write(std::FILE* stream, std::string_view text) {
    static_cast<void>(!std::fwrite(text.data(), 1, text.size(), stream));
}

}  // namespace

std::string harmless(std::string_view text) {
    std::string shown = history::visible(text);
    // GitHub, Azure and TeamCity accept these anywhere in a line.
    for (std::size_t at = shown.find("##"); at != std::string::npos;
         at = shown.find("##", at + 1)) {
        const std::string_view rest = std::string_view(shown).substr(at + 2);
        if (rest.starts_with('[') || rest.starts_with("vso[") || rest.starts_with("teamcity[")) {
            shown.replace(at + 1, 1, "\\x23");
        }
    }
    // GitHub ignores the spaces before ::command::.
    for (std::size_t at = shown.find("::"); at != std::string::npos;
         at = shown.find("::", at + 2)) {
        const std::size_t before =
            at == 0 ? std::string::npos : shown.find_last_not_of(" \t", at - 1);
        if ((before == std::string::npos || shown[before] == '\n') &&
            shown.find("::", at + 2) < shown.find('\n', at)) {
            shown.replace(at, 1, "\\x3a");
        }
    }
    return shown;
}

void write_remark(std::string_view text) noexcept {
    write(stderr, text);
    std::fflush(stderr);
}

void write_out(std::string_view text) noexcept {
    write(stdout, text);
}

}  // namespace squall::harness
