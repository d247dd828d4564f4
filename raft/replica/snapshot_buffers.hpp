// Stream buffers between a state machine's iostreams and the data of a snapshot.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <streambuf>
#include <string>
#include <string_view>

#include "raft/crc32c.hpp"
#include "raft/limits.hpp"
#include "raft/snapshot_stream.hpp"

namespace squall::raft::replica {

inline constexpr std::size_t snapshot_buffer_bytes = limits::kib(256);

/// Passes its output to a sink, and computes the checksum.
class SinkBuffer final : public std::streambuf {
  public:
    explicit SinkBuffer(SnapshotSink& sink, std::size_t capacity = snapshot_buffer_bytes)
        : sink_(sink), buffer_(capacity, '\0') {
        rewind();
    }

    /// Writes the buffered bytes, and returns the checksum of all bytes so far.
    std::uint32_t drain() {
        const std::string_view bytes(pbase(), static_cast<std::size_t>(pptr() - pbase()));
        sink_.append(bytes);
        checksum_ = extend_crc32c(checksum_, bytes);
        rewind();
        return checksum_;
    }

  protected:
    int_type overflow(int_type next) override {
        drain();
        return next == traits_type::eof() ? 0 : sputc(traits_type::to_char_type(next));
    }

  private:
    void rewind() { setp(buffer_.data(), buffer_.data() + buffer_.size()); }

    SnapshotSink& sink_;
    std::string buffer_;
    std::uint32_t checksum_ = 0;
};

/// Reads the bytes [begin, end) of a snapshot.
class SourceBuffer final : public std::streambuf {
  public:
    SourceBuffer(const Snapshot& snapshot, std::uint64_t begin, std::uint64_t end)
        : snapshot_(snapshot), at_(begin), end_(end) {}

    /// The next portion, valid until the next call; empty at the end.
    std::string_view next() {
        buffer_ = read_snapshot(
            snapshot_, at_, std::min<std::uint64_t>(snapshot_buffer_bytes, end_ - at_));
        at_ += buffer_.size();
        setg(buffer_.data(), buffer_.data(), buffer_.data() + buffer_.size());
        return buffer_;
    }

  protected:
    int_type underflow() override {
        return next().empty() ? traits_type::eof() : traits_type::to_int_type(buffer_.front());
    }

  private:
    const Snapshot& snapshot_;
    std::uint64_t at_;
    std::uint64_t end_;
    std::string buffer_;
};

}  // namespace squall::raft::replica
