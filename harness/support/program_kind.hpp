// Decides from its file whether a program can run under the emulator. Squall asks before it starts
// one, and the emulator before an exec, because a program that ignores the preloaded library would
// run for real.
#pragma once

#include <cstddef>
#include <cstring>
#include <functional>
#include <string>
#include <string_view>

#include <elf.h>

namespace squall::harness {

/// Returns up to `size` bytes of a file, and nothing if it cannot be read.
using ReadFile =
    std::function<std::string(const std::string& path, std::size_t offset, std::size_t size)>;

/// Returns a phrase such as "a Go program", or nothing if there is no obstacle.
[[nodiscard]] inline std::string_view obstacle_in(std::string path, const ReadFile& read) {
    constexpr std::size_t head_bytes = 4096;
    constexpr int interpreters_max = 4;
    std::string head = read(path, 0, head_bytes);
    for (int depth = 0; depth < interpreters_max && head.starts_with("#!"); ++depth) {
        const std::size_t begin = std::min(head.find_first_not_of(" \t", 2), head.size());
        path = head.substr(begin, head.find_first_of(" \t\n", begin) - begin);
        head = read(path, 0, head_bytes);
    }
    Elf64_Ehdr header{};
    if (!head.starts_with(ELFMAG) || head.size() < sizeof(header)) {
        return {};  // It cannot be executed at all.
    }
    std::memcpy(&header, head.data(), sizeof(header));
    if (header.e_machine != EM_X86_64 || header.e_ident[EI_CLASS] != ELFCLASS64) {
        return "not a program for x86-64";
    }
    if (path.ends_with("/java")) {
        return "Java";
    }
    Elf64_Shdr names{};
    read(path, header.e_shoff + header.e_shstrndx * sizeof(names), sizeof(names))
        .copy(reinterpret_cast<char*>(&names), sizeof(names));
    if (read(path, names.sh_offset, head_bytes).find(".go.buildinfo") != std::string::npos) {
        return "a Go program";
    }
    for (std::size_t i = 0; i < header.e_phnum; ++i) {
        Elf64_Phdr segment{};
        read(path, header.e_phoff + i * sizeof(segment), sizeof(segment))
            .copy(reinterpret_cast<char*>(&segment), sizeof(segment));
        if (segment.p_type == PT_INTERP) {
            const bool musl = read(path, segment.p_offset, head_bytes).starts_with("/lib/ld-musl");
            return musl ? "linked with musl" : "";
        }
    }
    return "statically linked";
}

}  // namespace squall::harness
