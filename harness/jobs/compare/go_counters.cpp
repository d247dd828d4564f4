#include "harness/jobs/compare/go_counters.hpp"

#include <algorithm>

#include "harness/support/failure.hpp"

namespace squall::harness::compare {
namespace {

constexpr std::size_t go_hash_bytes = 16;

void require_go_format(bool holds) {
    if (!holds) {
        throw Failure(
            "it is truncated, or has an unknown version of Go's format; write a text profile with "
            "go tool covdata textfmt instead");
    }
}

/// Every read consumes input, so no count in a file can cause more work than the file is long.
class GoBytes {
  public:
    explicit GoBytes(std::string_view bytes) : rest_(bytes) {}

    std::string_view take(std::uint64_t size) {
        require_go_format(size <= rest_.size());
        const std::string_view taken = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return taken;
    }

    /// Little-endian.
    std::uint64_t fixed(unsigned size) {
        std::uint64_t value = 0;
        for (unsigned i = 0; i < size; ++i) {
            value |= std::uint64_t{static_cast<unsigned char>(take(1)[0])} << (8 * i);
        }
        return value;
    }

    /// ULEB128.
    std::uint32_t variable() {
        std::uint32_t value = 0;
        for (unsigned shift = 0;; shift += 7) {
            require_go_format(shift < 32);
            const auto byte = static_cast<unsigned char>(take(1)[0]);
            value |= (byte & 0x7FU) << shift;
            if (byte < 0x80U) {
                return value;
            }
        }
    }

    void expect_header(std::string_view magic) {
        require_go_format(fixed(1) == 0 && take(3) == magic && fixed(4) == 1);
    }

    [[nodiscard]] bool empty() const { return rest_.empty(); }

  private:
    std::string_view rest_;
};

/// The blocks of each function, in the order of their counters.
using GoPackage = std::vector<std::vector<CountedBlock*>>;

GoPackage read_go_package(GoBytes bytes, LineProfile& profile) {
    bytes.take(40);  // Its length, names, hash and number of files.
    const std::uint64_t functions = bytes.fixed(4);
    bytes.take(4 * functions);  // Offsets; the functions follow each other.
    std::vector<std::string_view> strings;
    for (std::uint32_t left = bytes.variable(); left > 0; --left) {
        strings.push_back(bytes.take(bytes.variable()));
    }
    GoPackage package(functions);
    for (std::vector<CountedBlock*>& function : package) {
        const std::uint32_t blocks = bytes.variable();
        bytes.variable();  // Its name.
        const std::uint32_t file = bytes.variable();
        require_go_format(file < strings.size());
        CountedBlocks& of_file = profile[std::string(strings[file])];
        while (function.size() < blocks) {
            const SourcePosition begin{bytes.variable(), bytes.variable()};
            const SourcePosition end{bytes.variable(), bytes.variable()};
            bytes.variable();  // Its number of statements.
            function.push_back(&of_file[begin]);
            function.back()->end = std::max(function.back()->end, end);
        }
        bytes.variable();  // Whether it is a literal.
    }
    return package;
}

void read_go_segment(GoBytes& bytes, bool compact, const std::vector<GoPackage>& packages) {
    const auto next = [&] { return compact ? bytes.variable() : bytes.fixed(4); };
    std::uint64_t functions = bytes.fixed(8);
    const std::uint64_t strings = bytes.fixed(4);
    bytes.take(strings + bytes.fixed(4));  // The program's arguments, with padding.
    for (; functions > 0; --functions) {
        const std::uint64_t blocks = next();
        const std::uint64_t package = next();
        const std::uint64_t function = next();
        require_go_format(package < packages.size() && function < packages[package].size() &&
                          blocks == packages[package][function].size());
        for (CountedBlock* counted : packages[package][function]) {
            counted->count += next();
        }
    }
    bytes.take(16);  // The footer.
}

}  // namespace

void add_go_counters(std::string_view meta, std::string_view counters, LineProfile& profile) {
    GoBytes layout(meta);
    layout.expect_header("cvm");
    require_go_format(layout.fixed(8) == meta.size());
    const std::uint64_t package_count = layout.fixed(8);
    require_go_format(package_count < meta.size());
    const std::string_view hash = layout.take(go_hash_bytes);
    layout.take(4);  // The offset of the strings.
    const std::uint64_t strings = layout.fixed(4);
    layout.take(8 + 8 * package_count);  // The mode, and offsets; the packages follow each other.
    GoBytes lengths(layout.take(8 * package_count));
    layout.take(strings);
    std::vector<GoPackage> packages;
    while (!lengths.empty()) {
        packages.push_back(read_go_package(GoBytes(layout.take(lengths.fixed(8))), profile));
    }

    GoBytes counts(counters);
    counts.expect_header("cwm");
    require_go_format(counts.take(go_hash_bytes) == hash);
    // One byte selects fixed or variable integers. The next would select big-endian ones.
    const std::uint64_t encoding = counts.fixed(8);
    require_go_format(encoding == 1 || encoding == 2);
    do {
        read_go_segment(counts, encoding == 2, packages);
    } while (!counts.empty());
}

}  // namespace squall::harness::compare
