#include "history/input_file.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <iostream>
#include <system_error>

#include "history/text_input.hpp"

namespace squall::history {

namespace {

constexpr std::size_t block_bytes = std::size_t{64} << 10U;

bool is_standard_input(const std::string& path) {
    return path == "-";
}

/// What a file begins with that no text in UTF-8 does, and how one gets such a text.
struct Mark {
    std::string_view begins;
    std::string_view says;
};

constexpr std::string_view utf16 =
    "the text is in UTF-16; save it as UTF-8 (iconv -f UTF-16 -t UTF-8 FILE)";
constexpr std::string_view utf32 =
    "the text is in UTF-32; save it as UTF-8 (iconv -f UTF-32 -t UTF-8 FILE)";

constexpr std::array marks{
    Mark{{"\xff\xfe\0\0", 4}, utf32},
    Mark{{"\0\0\xfe\xff", 4}, utf32},
    Mark{"\xff\xfe", utf16},
    Mark{"\xfe\xff", utf16},
    Mark{"\x28\xb5\x2f\xfd", "it is compressed by zstd; unpack it: unzstd FILE"},
    Mark{{"\xfd"
          "7zXZ\0",
          6},
         "it is compressed by xz; unpack it: unxz FILE"},
    Mark{"BZh", "it is compressed by bzip2; unpack it: bunzip2 FILE"},
    Mark{"\x04\x22\x4d\x18", "it is compressed by lz4; unpack it: unlz4 FILE"},
    Mark{"PK\x03\x04", "it is a zip archive; unpack it: unzip FILE"},
};

}  // namespace

BlockBuffer::BlockBuffer(std::streambuf& source) : source_(source), block_(block_bytes / 8, '\0') {
    constexpr std::string_view mark = "\xef\xbb\xbf";
    auto held = static_cast<std::size_t>(
        source_.sgetn(block_.data(), static_cast<std::streamsize>(block_.size())));
    // Clearing a whole block would take a noticeable part of the time for a small file.
    if (held == block_.size()) {
        block_.resize(block_bytes);
        held += static_cast<std::size_t>(
            source_.sgetn(block_.data() + held, static_cast<std::streamsize>(block_bytes - held)));
    }
    beginning_ = std::string_view(block_).substr(0, held);
    const std::size_t skipped = beginning_.starts_with(mark) ? mark.size() : 0;
    beginning_.remove_prefix(skipped);
    setg(block_.data(), block_.data() + skipped, block_.data() + held);
}

std::streambuf::int_type BlockBuffer::underflow() {
    if (gptr() == egptr()) {
        const std::streamsize got =
            source_.sgetn(block_.data(), static_cast<std::streamsize>(block_.size()));
        setg(block_.data(), block_.data(), block_.data() + got);
    }
    return gptr() == egptr() ? traits_type::eof() : traits_type::to_int_type(*gptr());
}

bool is_gzip(std::string_view beginning) {
    return beginning.starts_with("\x1f\x8b");
}

std::string obstacle_in(std::string_view beginning) {
    const auto* const mark = std::ranges::find_if(
        marks, [&](const Mark& each) { return beginning.starts_with(each.begins); });
    if (mark != marks.end()) {
        return std::string(mark->says);
    }
    // Without a mark: every second byte of plain words is zero.
    const bool zeros = beginning.size() >= 4 && (beginning[0] == '\0') != (beginning[1] == '\0') &&
                       (beginning[0] == '\0') == (beginning[2] == '\0') &&
                       (beginning[1] == '\0') == (beginning[3] == '\0');
    return zeros ? std::string(utf16) : std::string();
}

std::string name_of_input(const std::string& path) {
    return is_standard_input(path) ? "standard input" : path;
}

InputFile::InputFile(const std::string& path, Gzip gzip)
    : problem_(is_standard_input(path) ? "" : obstacle_to_reading(path)),
      // Opened here, as the first block is read before the constructor's body.
      bytes_([&]() -> std::streambuf& {
          if (is_standard_input(path)) {
              return *std::cin.rdbuf();
          }
          if (problem_.empty()) {
              file_.open(path, std::ios::binary);
              if (!file_) {
                  problem_ = "cannot be opened: " + std::generic_category().message(errno);
              }
          }
          return *file_.rdbuf();
      }()),
      stream_(&bytes_) {
    if (problem_.empty()) {
        problem_ = obstacle_in(bytes_.beginning());
    }
    if (problem_.empty() && gzip == Gzip::is_refused && is_gzip(bytes_.beginning())) {
        problem_ = "it is compressed by gzip; unpack it: gunzip FILE";
    }
}

}  // namespace squall::history
