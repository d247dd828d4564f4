#include "history/text_input.hpp"

#include <algorithm>
#include <filesystem>
#include <istream>
#include <system_error>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "history/utf8.hpp"
#include "history/visible_text.hpp"

namespace squall::history {

namespace {

constexpr std::size_t text_block_bytes = std::size_t{64} << 10U;
constexpr std::size_t printable_max = 60;

/// Takes nothing in but the first thing that is wrong.
class Complaint : public nlohmann::json_sax<nlohmann::json> {
  public:
    [[nodiscard]] std::string take() { return std::move(words_); }

    bool parse_error(std::size_t position,
                     const std::string& /*last_token*/,
                     const nlohmann::json::exception& error) override {
        constexpr int number_overflow = 406;
        if (error.id == number_overflow) {
            words_ = fmt::format("a number out of range before byte {}", position);
        } else if (std::string_view(error.what()).find("UTF-8") != std::string_view::npos) {
            words_ = fmt::format("not UTF-8 at byte {}", position);
        } else {
            words_ = fmt::format("not JSON at byte {}", position);
        }
        return false;
    }

    bool null() override { return true; }

    bool boolean(bool /*value*/) override { return true; }

    bool number_integer(number_integer_t /*value*/) override { return true; }

    bool number_unsigned(number_unsigned_t /*value*/) override { return true; }

    bool number_float(number_float_t /*value*/, const string_t& /*text*/) override { return true; }

    bool string(string_t& /*value*/) override { return true; }

    bool binary(binary_t& /*value*/) override { return true; }

    bool start_object(std::size_t /*elements*/) override { return true; }

    bool key(string_t& /*value*/) override { return true; }

    bool end_object() override { return true; }

    bool start_array(std::size_t /*elements*/) override { return true; }

    bool end_array() override { return true; }

  private:
    std::string words_;
};

}  // namespace

namespace {

/// As shells name what they open for a program.
bool is_open_already(const std::string& path) {
    return path == "/dev/stdin" || path.starts_with("/dev/fd/") ||
           path.starts_with("/proc/self/fd/");
}

}  // namespace

std::string obstacle_to_reading(const std::string& path) {
    namespace fs = std::filesystem;
    std::error_code error;
    const fs::file_status status = fs::status(path, error);
    if (status.type() == fs::file_type::not_found) {
        return "there is no such file";
    }
    if (error) {
        return error.message();
    }
    if (status.type() == fs::file_type::directory) {
        return "is a directory, not a file";
    }
    const bool open_pipe = is_open_already(path) && (status.type() == fs::file_type::fifo ||
                                                     status.type() == fs::file_type::character);
    if (status.type() != fs::file_type::regular && !open_pipe) {
        return "is not a regular file; copy what it yields into one, or give it as the standard "
               "input";
    }
    return "";
}

LineReader::Got LineReader::next() {
    line_ = {};
    for (;;) {
        const std::size_t newline = buffer_.find('\n', scanned_);
        const std::size_t end = std::min(newline, buffer_.size());
        if (end - begin_ > longest_) {
            ++number_;
            return Got::too_long;
        }
        if (newline != std::string::npos) {
            line_ = std::string_view(buffer_).substr(begin_, newline - begin_);
            begin_ = newline + 1;
            scanned_ = begin_;
            ++number_;
            return Got::line;
        }
        scanned_ = buffer_.size();
        if (refill()) {
            continue;
        }
        if (in_.bad()) {
            ++number_;
            return Got::unreadable;
        }
        if (begin_ == buffer_.size()) {
            return Got::end;
        }
        line_ = std::string_view(buffer_).substr(begin_);
        begin_ = buffer_.size();
        ++number_;
        return Got::unterminated;
    }
}

bool LineReader::refill() {
    buffer_.erase(0, begin_);
    scanned_ -= begin_;
    begin_ = 0;
    const std::size_t held = buffer_.size();
    // Blocks grow with the buffer, so that a small file does not pay for clearing a large one.
    const std::size_t block =
        std::clamp(buffer_.capacity(), text_block_bytes / 8, text_block_bytes);
    buffer_.resize(held + block);
    in_.read(buffer_.data() + held, static_cast<std::streamsize>(block));
    buffer_.resize(held + static_cast<std::size_t>(in_.gcount()));
    return buffer_.size() > held;
}

bool is_blank_line(std::string_view line) {
    return line.find_first_not_of(" \t\r\f") == std::string_view::npos;
}

bool nests_deeper(std::string_view json, std::size_t limit) {
    std::size_t depth = 0;
    bool quoted = false;
    for (std::size_t i = 0; i < json.size(); ++i) {
        const char c = json[i];
        if (quoted) {
            if (c == '\\') {
                ++i;
            } else if (c == '"') {
                quoted = false;
            }
        } else if (c == '"') {
            quoted = true;
        } else if (c == '{' || c == '[') {
            if (++depth > limit) {
                return true;
            }
        } else if ((c == '}' || c == ']') && depth > 0) {
            --depth;
        }
    }
    return false;
}

std::string why_not_json(std::string_view text) {
    if (text.find_first_not_of(" \t\r\n\f") == std::string_view::npos) {
        return "not JSON but empty";
    }
    Complaint complaint;
    nlohmann::json::sax_parse(text, &complaint);
    return complaint.take();
}

std::string printable(std::string_view text) {
    return utf8::shortened(visible_line(text.substr(0, 4 * printable_max)), printable_max, "...");
}

}  // namespace squall::history
