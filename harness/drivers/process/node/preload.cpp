#include "harness/drivers/process/node/preload.hpp"

#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>

#include <elf.h>
#include <fmt/format.h>

#include "harness/support/os/own_program.hpp"

namespace squall::harness::process {

namespace {

/// Nothing: it is no ELF file at all, a script perhaps.
std::optional<Elf64_Ehdr> elf_header(const std::string& program) {
    std::ifstream file(program, std::ios::binary);
    Elf64_Ehdr header{};
    file.read(reinterpret_cast<char*>(&header), sizeof(header));
    if (!file || std::memcmp(ELFMAG, header.e_ident, SELFMAG) != 0) {
        return std::nullopt;
    }
    return header;
}

bool same_kind(const Elf64_Ehdr& a, const Elf64_Ehdr& b) {
    return a.e_ident[EI_CLASS] == b.e_ident[EI_CLASS] && a.e_machine == b.e_machine;
}

/// Has it a dynamic linker, which is what preloads?
bool has_interpreter(const std::string& program, const Elf64_Ehdr& header) {
    std::ifstream file(program, std::ios::binary);
    for (int i = 0; i < header.e_phnum; ++i) {
        Elf64_Phdr segment{};
        file.seekg(static_cast<std::streamoff>(header.e_phoff) +
                   i * static_cast<std::streamoff>(sizeof(segment)));
        file.read(reinterpret_cast<char*>(&segment), sizeof(segment));
        if (file && segment.p_type == PT_INTERP) {
            return true;
        }
    }
    return false;
}

std::string joined(const char* variable, const std::string& value, char separator) {
    const char* present = std::getenv(variable);
    return present == nullptr || *present == '\0' ? value : value + separator + present;
}

}  // namespace

std::optional<std::string> preload_problem(const std::string& program,
                                           const std::string& library,
                                           const std::string& fault_class) {
    const std::string remedy = fmt::format("leave out the fault class {} (--faults)", fault_class);
    if (!std::filesystem::exists(library)) {
        return fmt::format(
            "{} faults need {}, which is missing: build it, or {}", fault_class, library, remedy);
    }
    const auto header = elf_header(program);
    if (!header) {
        return std::nullopt;  // What it starts is known only then; the measured effect will tell.
    }
    const auto unsupported = [&](const char* why) {
        return fmt::format(
            "{0} faults are not supported for {1}: it is {2}, so the {0} library cannot be "
            "preloaded; {3}",
            fault_class,
            program,
            why,
            remedy);
    };
    if (const auto own = elf_header(library); own && !same_kind(*header, *own)) {
        return unsupported("of 32 bits or for another kind of processor");
    }
    if (!has_interpreter(program, *header)) {
        return unsupported("statically linked");
    }
    return std::nullopt;
}

void preload(std::map<std::string, std::string>& environment, const std::string& library) {
    const auto present = environment.find("LD_PRELOAD");
    environment["LD_PRELOAD"] = present == environment.end() ? joined("LD_PRELOAD", library, ':')
                                                             : library + ":" + present->second;
    // A sanitizer's runtime insists on being the first library; it works behind ours, too.
    environment["ASAN_OPTIONS"] = joined("ASAN_OPTIONS", "verify_asan_link_order=0", ':');
}

std::string own_library(const std::string& name) {
    const std::string installed = os::in_own_installation("lib/squall/" + name);
    return std::filesystem::exists(installed) ? installed : os::beside_own_program(name);
}

}  // namespace squall::harness::process
