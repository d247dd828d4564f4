#include "harness/drivers/process/service/tcp_streams.hpp"

#include <algorithm>

#include "harness/drivers/process/netns/tcp_segment.hpp"
#include "history/assert.hpp"

namespace squall::harness::process {

TcpStreams::Progress TcpStreams::add(history::NodeId from,
                                     history::NodeId to,
                                     std::string_view frame) {
    const std::optional<TcpSegment> read = read_tcp_segment(frame);
    if (!read) {
        return {};
    }
    const auto& [source_port, destination_port, sequence, flags, data] = *read;
    const bool syn = (flags & TcpSegment::syn) != 0;
    const std::tuple key{from, to, source_port << 16U | destination_port};
    auto found = streams_.find(key);
    const bool opened = syn && (found == streams_.end() || found->second.first_number != sequence);
    if (opened) {
        const bool dialer = (flags & TcpSegment::ack) == 0;
        const auto port = static_cast<std::uint16_t>(dialer ? destination_port : source_port);
        found =
            streams_.insert_or_assign(key, Stream{{++numbered_, from, to, port, dialer}, sequence})
                .first;
    }
    // The data of a reset is not part of the stream.
    if (found == streams_.end() || found->second.dropped || (flags & TcpSegment::reset) != 0) {
        return {};
    }
    Stream& stream = found->second;
    latest_ = &stream;
    Progress progress{stream.place, opened};
    // Sequence numbers wrap around, and the SYN takes one.
    const auto expected = static_cast<std::uint32_t>(stream.first_number + 1 + stream.length);
    const std::int64_t offset =
        stream.length + static_cast<std::int32_t>(sequence + (syn ? 1U : 0U) - expected);
    if (!data.empty()) {
        std::string& kept = stream.waiting[offset];
        waiting_bytes_ += std::max(data.size(), kept.size()) - kept.size();
        kept.append(data.substr(std::min(kept.size(), data.size())));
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
