// Inserts counters into the x86-64 assembly of g++, only on the lines that a patch needs watched.
// The counters are in a shared file mapping, so they survive SIGKILL and abort().
#pragma once

#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/jobs/compare/change_sites.hpp"

namespace squall::harness::compare {

/// Names the file of counters for an instrumented program: `probes_max` integers of 64 bits.
inline constexpr const char* counters_variable = "SQUALL_COUNTERS";
inline constexpr std::size_t probes_max = std::size_t{1} << 18U;

enum class ProbeKind : std::uint8_t { code, jump, no_jump };

/// All copies of an inline function or a template share their probes.
struct Probe {
    std::size_t file = 0;
    SourcePosition at;
    std::uint32_t ordinal = 0;  ///< Among those of the same kind, position and function.
    ProbeKind kind = ProbeKind::code;
    friend auto operator<=>(const Probe&, const Probe&) = default;
};

class Instrumenter {
  public:
    explicit Instrumenter(const PatchSites& patch);

    /// Copies the assembly of one translation unit, with counters. Throws Failure if there are more
    /// than `probes_max`.
    void rewrite(std::istream& in, std::ostream& out);

    /// In the order of their counters. A `jump` is directly followed by its `no_jump`.
    [[nodiscard]] const std::vector<Probe>& probes() const { return probes_; }

  private:
    struct Unit;
    void read_directive(const std::string& text, Unit& unit) const;
    [[nodiscard]] std::string increment(Unit& unit, ProbeKind kind);
    [[nodiscard]] std::string counted(const std::string& instruction, Unit& unit);

    std::vector<std::string> paths_;
    std::vector<std::set<std::uint32_t>> watched_;
    std::vector<Probe> probes_;
    std::map<Probe, std::size_t> indices_;
};

/// Returns the C++ source that an instrumented program is linked with.
[[nodiscard]] std::string counters_source();

/// For the build cache. Reading stops at the first malformed line.
[[nodiscard]] std::string write_probes(const std::vector<Probe>& probes);
[[nodiscard]] std::vector<Probe> read_probes(const std::string& text);

}  // namespace squall::harness::compare
