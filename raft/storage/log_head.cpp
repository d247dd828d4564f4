#include "raft/storage/log_head.hpp"

#include <charconv>
#include <string>
#include <string_view>

#include <fmt/core.h>

namespace squall::raft::storage {

namespace {

/// The digit is the version of the format.
constexpr std::string_view head_prefix = "head1";

[[nodiscard]] std::string head_name(const LogHead& head) {
    return fmt::format(
        "{}-{:016x}-{:016x}-{:016x}", head_prefix, head.sequence, head.bytes, head.before);
}

[[nodiscard]] std::optional<LogHead> parse_head(std::string_view name) {
    constexpr std::size_t field_bytes = 17;
    if (name.size() != head_prefix.size() + 3 * field_bytes) {
        return std::nullopt;
    }
    LogHead head;
    const char* field = name.data() + head_prefix.size();
    for (std::uint64_t* value : {&head.sequence, &head.bytes, &head.before}) {
        std::from_chars(field + 1, field + field_bytes, *value, 16);
        field += field_bytes;
    }
    return head_name(head) == name ? std::optional(head) : std::nullopt;
}

}  // namespace

std::optional<LogHead> read_head(Disk& disk) {
    const std::vector<std::string> names = disk.list();
    for (std::size_t i = names.size(); i > 0; --i) {
        if (const std::optional<LogHead> head = parse_head(names[i - 1])) {
            return head;
        }
    }
    return std::nullopt;
}

void write_head(Disk& disk, const LogHead& head) {
    if (const std::optional<LogHead> old = read_head(disk); !old) {
        static_cast<void>(disk.open(head_name(head), true));
    } else if (head_name(*old) != head_name(head)) {
        disk.rename(head_name(*old), head_name(head));
    }
    disk.sync_directory();
}

}  // namespace squall::raft::storage
