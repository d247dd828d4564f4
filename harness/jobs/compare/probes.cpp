#include "harness/jobs/compare/probes.hpp"

#include <cctype>
#include <optional>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "harness/support/failure.hpp"

namespace squall::harness::compare {

struct Instrumenter::Unit {
    std::map<std::size_t, std::size_t> files;  ///< From the assembler's numbers to the patch's.
    std::optional<Probe> place;                ///< Of the next instruction, if it is watched.
    bool entered = false;                      ///< An instruction has followed the last `.loc`.
    std::map<Probe, std::uint32_t> ordinals;   ///< In the current function.
    std::uint32_t first_ordinal = 0;
    std::size_t branches = 0;
};

Instrumenter::Instrumenter(const PatchSites& patch) {
    for (std::size_t i = 0; i < patch.files.size(); ++i) {
        paths_.push_back(patch.files[i].path);
        watched_.push_back(watched_lines(patch, i));
    }
}

void Instrumenter::read_directive(const std::string& text, Unit& unit) const {
    std::istringstream fields(text);
    std::string name;
    std::size_t number = 0;
    if (!(fields >> name >> number)) {
        return;
    }
    if (name == ".file") {
        for (std::size_t i = 0; i < paths_.size(); ++i) {
            if (text.ends_with("/" + paths_[i] + "\"") || text.ends_with("\"" + paths_[i] + "\"")) {
                unit.files[number] = i;
            }
        }
        return;
    }
    SourcePosition at;
    const auto file = unit.files.find(number);
    unit.place.reset();
    unit.entered = false;
    if (file != unit.files.end() && fields >> at.line >> at.column &&
        watched_[file->second].contains(at.line)) {
        unit.place = Probe{.file = file->second, .at = at};
    }
}

std::string Instrumenter::increment(Unit& unit, ProbeKind kind) {
    Probe probe = unit.place.value_or(Probe());
    probe.kind = kind;
    const std::uint32_t ordinal = unit.first_ordinal + unit.ordinals[probe]++;
    probe.ordinal = ordinal;
    const auto [found, is_new] = indices_.try_emplace(probe, probes_.size());
    if (is_new) {
        probes_.push_back(probe);
    }
    if (probes_.size() > probes_max) {
        throw Failure(fmt::format("the patch needs more than {} counters", probes_max));
    }
    // Preserves the flags, all registers and the red zone. Concurrent increments may be lost, but a
    // counter never returns to zero.
    return fmt::format(
        "\tleaq\t-128(%rsp), %rsp\n\tpushq\t%rax\n\tmovq\tsquall_counters+{0}(%rip), %rax\n"
        "\tleaq\t1(%rax), %rax\n\tmovq\t%rax, squall_counters+{0}(%rip)\n\tpopq\t%rax\n"
        "\tleaq\t128(%rsp), %rsp\n",
        found->second * sizeof(std::uint64_t));
}

std::string Instrumenter::counted(const std::string& instruction, Unit& unit) {
    const std::string entry =
        std::exchange(unit.entered, true) ? "" : increment(unit, ProbeKind::code);
    const std::size_t target = instruction.find("\t.L");
    if (!instruction.starts_with("\tj") || instruction.starts_with("\tjmp") ||
        target == std::string::npos) {
        return entry + instruction;
    }
    const std::string jump = increment(unit, ProbeKind::jump);
    const std::string no_jump = increment(unit, ProbeKind::no_jump);
    return fmt::format(
        "{0}{1}\t.Ljump{2}\n{3}\tjmp\t.Lnext{2}\n.Ljump{2}:\n{4}\tjmp{5}\n.Lnext{2}:",
        entry,
        instruction.substr(0, target),
        unit.branches++,
        no_jump,
        jump,
        instruction.substr(target));
}

void Instrumenter::rewrite(std::istream& in, std::ostream& out) {
    Unit unit;
    for (std::string text; std::getline(in, text);) {
        const bool instruction = text.size() > 1 && text[0] == '\t' &&
                                 std::isalpha(static_cast<unsigned char>(text[1])) != 0;
        if (text.starts_with("\t.loc ") || text.starts_with("\t.file ")) {
            read_directive(text, unit);
        } else if (instruction && unit.place && text != "\tendbr64") {
            text = counted(text, unit);
        } else if (text.ends_with(':') && !text.starts_with(".L")) {
            unit.ordinals.clear();
            // A lambda has code at the same position as the statement that creates it.
            unit.first_ordinal = text.starts_with("_ZZ") ? probes_max : 0;
            unit.place = unit.entered ? std::nullopt : unit.place;
        } else if (text.size() > 2 && text.starts_with(".L") &&
                   std::isdigit(static_cast<unsigned char>(text[2])) != 0) {
            // Other code jumps to this label, and must not count for the preceding line.
            unit.place.reset();
        }
        out << text << '\n';
    }
}

std::string counters_source() {
    return fmt::format(R"(#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

alignas(4096) unsigned long long squall_counters[{}];

[[gnu::constructor(101)]] static void map_counters() {{
    const char* const path = getenv("{}");
    const int file = path == nullptr ? -1 : open(path, O_RDWR | O_CLOEXEC);
    if (file < 0) {{
        return;
    }}
    if (lseek(file, 0, SEEK_END) == sizeof squall_counters) {{
        mmap(squall_counters, sizeof squall_counters, PROT_READ | PROT_WRITE,
             MAP_SHARED | MAP_FIXED, file, 0);
    }}
    close(file);
}}
)",
                       probes_max,
                       counters_variable);
}

std::string write_probes(const std::vector<Probe>& probes) {
    std::string text;
    for (const Probe& probe : probes) {
        text += fmt::format("{} {} {} {} {}\n",
                            probe.file,
                            probe.at.line,
                            probe.at.column,
                            probe.ordinal,
                            static_cast<unsigned>(probe.kind));
    }
    return text;
}

std::vector<Probe> read_probes(const std::string& text) {
    std::vector<Probe> probes;
    std::istringstream in(text);
    Probe probe;
    unsigned kind = 0;
    while (probes.size() < probes_max &&
           in >> probe.file >> probe.at.line >> probe.at.column >> probe.ordinal >> kind &&
           kind <= static_cast<unsigned>(ProbeKind::no_jump)) {
        probe.kind = static_cast<ProbeKind>(kind);
        probes.push_back(probe);
    }
    return probes;
}

}  // namespace squall::harness::compare
