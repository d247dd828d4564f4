#include "harness/drivers/process/service/tcp_streams.hpp"

#include <algorithm>

#include "history/assert.hpp"

namespace squall::harness::process {

TcpStreams::Progress TcpStreams::add(history::NodeId from,
                                     history::NodeId to,
                                     std::string_view frame) {
    const auto number = [frame](std::size_t at, std::size_t size) {
        std::uint32_t value = 0;
        for (const char byte : frame.substr(std::min(at, frame.size()), size)) {
            value = value << 8U | static_cast<unsigned char>(byte);
        }
        return value;
    };
    // The offsets are those of RFC 791 and RFC 9293.
    constexpr std::size_t ip = 14;
    const std::size_t tcp = ip + std::size_t{4} * (number(ip, 1) & 0x0FU);
    const std::size_t data = tcp + std::size_t{4} * (number(tcp + 12, 1) >> 4U);
    const std::size_t end = ip + number(ip + 2, 2);
    if (number(ip - 2, 2) != 0x0800 || number(ip + 9, 1) != 6 || data > end || end > frame.size()) {
        return {};
    }
    const std::uint32_t sequence = number(tcp + 4, 4);
    const std::uint32_t flags = number(tcp + 13, 1);
    const bool syn = (flags & 0x02U) != 0;
    const std::tuple key{from, to, number(tcp, 4)};
    auto found = streams_.find(key);
    const bool opened = syn && (found == streams_.end() || found->second.first_number != sequence);
    if (opened) {
        const bool dialer = (flags & 0x10U) == 0;
        const auto port = static_cast<std::uint16_t>(number(dialer ? tcp + 2 : tcp, 2));
        found =
            streams_.insert_or_assign(key, Stream{{++numbered_, from, to, port, dialer}, sequence})
                .first;
    }
    // The data of a reset is not part of the stream.
    if (found == streams_.end() || found->second.dropped || (flags & 0x04U) != 0) {
        return {};
    }
    Stream& stream = found->second;
    latest_ = &stream;
    Progress progress{stream.place, opened};
    // Sequence numbers wrap around, and the SYN takes one.
    const auto expected = static_cast<std::uint32_t>(stream.first_number + 1 + stream.length);
    const std::int64_t offset =
        stream.length + static_cast<std::int32_t>(sequence + (syn ? 1U : 0U) - expected);
    if (data < end) {
        std::string& kept = stream.waiting[offset];
        waiting_bytes_ += std::max(end - data, kept.size()) - kept.size();
        kept.append(frame.substr(data, end - data).substr(std::min(kept.size(), end - data)));
    }
    while (!stream.waiting.empty() && stream.waiting.begin()->first <= stream.length) {
        const auto segment = stream.waiting.extract(stream.waiting.begin());
        const std::string& bytes = segment.mapped();
        const std::int64_t known = std::min(stream.length - segment.key(), std::ssize(bytes));
        progress.bytes.append(bytes, static_cast<std::size_t>(known));
        stream.length += std::ssize(bytes) - known;
        waiting_bytes_ -= bytes.size();
    }
    return progress;
}

void TcpStreams::drop_latest() {
    SQUALL_ASSERT(latest_ != nullptr);
    latest_->dropped = true;
}

}  // namespace squall::harness::process
