// Collects a stream of any length in bounded memory. Bytes beyond the limit are hashed, so that
// streams that differ only there still give different texts. The hash resists chance, not forgery.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace squall::harness {

class BoundedText {
  public:
    explicit BoundedText(std::size_t bytes_max) : bytes_max_(bytes_max) {}

    void append(std::string_view bytes) {
        const std::string_view fitting = bytes.substr(0, bytes_max_ - kept_.size());
        kept_ += fitting;
        bytes.remove_prefix(fitting.size());
        hashed_ += bytes.size();
        for (const char c : bytes) {
            hash_ = (hash_ ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;  // FNV-1a.
        }
    }

    [[nodiscard]] bool cut() const { return hashed_ > 0; }

    /// Returns the kept bytes, followed by the length and hash of the others, if there are any.
    [[nodiscard]] std::string text() const {
        return cut() ? kept_ + "[" + std::to_string(hashed_) + " bytes with hash " +
                           std::to_string(hash_) + "]"
                     : kept_;
    }

  private:
    std::size_t bytes_max_;
    std::string kept_;
    std::uint64_t hashed_ = 0;
    std::uint64_t hash_ = 0xcbf29ce484222325ULL;
};

}  // namespace squall::harness
