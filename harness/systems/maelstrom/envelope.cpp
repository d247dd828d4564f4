#include "harness/systems/maelstrom/envelope.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/systems/maelstrom/exact_json.hpp"

namespace squall::harness::maelstrom {

namespace {

/// Follows the parse event by event and keeps only what the envelope needs, so that no document is
/// built for a message that is merely passed on.
class EnvelopeReader final : public nlohmann::json_sax<nlohmann::json> {
  public:
    [[nodiscard]] std::variant<Envelope, std::string> result() const {
        if (!problem_.empty()) {
            return problem_;
        }
        if (!is_object_) {
            return "not a JSON object";
        }
        if (!src_ || !dest_) {
            return fmt::format("\"{}\" is missing or not a string", src_ ? "dest" : "src");
        }
        if (scalar_body_) {
            return "\"body\" is not an object";
        }
        return Envelope{.src = *src_,
                        .dest = *dest_,
                        .type = type_,
                        .msg_id = msg_id_,
                        .in_reply_to = in_reply_to_,
                        .code = code_};
    }

    /// A whole object was read, and something stands behind it.
    [[nodiscard]] bool more_follows() const { return more_follows_; }

    /// The parser stopped at a number that is valid JSON but overflows a double.
    [[nodiscard]] bool overflowed() const { return overflowed_; }

    bool null() override { return true; }

    bool boolean(bool /*value*/) override { return scalar(); }

    // An id that is negative or not whole is nobody's.
    bool number_integer(number_integer_t value) override {
        if (in_body() && key_ == "code") {
            code_ = value;
        }
        return scalar();
    }

    bool number_float(number_float_t /*value*/, const string_t& /*text*/) override {
        return scalar();
    }

    bool number_unsigned(number_unsigned_t value) override {
        if (in_body()) {
            if (key_ == "code" && value <= INT64_MAX) {
                code_ = static_cast<std::int64_t>(value);
            }
            if (key_ == "msg_id") {
                msg_id_ = value;
            } else if (key_ == "in_reply_to") {
                in_reply_to_ = value;
            }
        }
        return scalar();
    }

    bool string(string_t& value) override {
        if (depth_ == 1) {
            if (key_ == "src") {
                src_ = value;
            } else if (key_ == "dest") {
                dest_ = value;
            }
        } else if (in_body() && key_ == "type") {
            type_ = value;
        }
        return scalar();
    }

    bool binary(binary_t& /*value*/) override { return true; }

    bool start_object(std::size_t /*elements*/) override {
        is_object_ = is_object_ || depth_ == 0;
        body_open_ = body_open_ || (depth_ == 1 && key_ == "body");
        return deeper();
    }

    bool key(string_t& name) override {
        if (depth_ <= 2) {
            key_ = name;
        }
        return true;
    }

    bool end_object() override {
        --depth_;
        body_open_ = body_open_ && depth_ > 1;
        return true;
    }

    bool start_array(std::size_t /*elements*/) override { return deeper(); }

    bool end_array() override {
        --depth_;
        return true;
    }

    bool parse_error(std::size_t position,
                     const std::string& /*last_token*/,
                     const nlohmann::detail::exception& error) override {
        constexpr int number_overflow = 406;
        overflowed_ = error.id == number_overflow;
        if (is_object_ && depth_ == 0) {
            more_follows_ = true;
            return false;
        }
        problem_ = fmt::format("not JSON at byte {}", position);
        return false;
    }

  private:
    [[nodiscard]] bool in_body() const { return body_open_ && depth_ == 2; }

    bool scalar() {
        scalar_body_ = scalar_body_ || (depth_ == 1 && key_ == "body");
        return true;
    }

    bool deeper() {
        if (++depth_ > depth_max) {
            problem_ = fmt::format("nested more than {} deep", depth_max);
            return false;
        }
        return true;
    }

    std::size_t depth_ = 0;
    std::string key_;  ///< The latest one at depth 1 or 2.
    bool is_object_ = false;
    bool body_open_ = false;
    bool scalar_body_ = false;
    bool more_follows_ = false;
    bool overflowed_ = false;
    std::optional<std::string> src_;
    std::optional<std::string> dest_;
    std::string type_;
    std::optional<std::uint64_t> msg_id_;
    std::optional<std::uint64_t> in_reply_to_;
    std::optional<std::int64_t> code_;
    std::string problem_;
};

/// Bytes up to the end of the first object of `line`, which is known to be whole.
std::size_t end_of_first_object(std::string_view line) {
    std::size_t depth = 0;
    bool in_string = false;
    for (std::size_t at = 0; at < line.size(); ++at) {
        const char letter = line[at];
        if (in_string) {
            at += letter == '\\' ? 1U : 0U;
            in_string = letter != '"';
        } else if (letter == '"') {
            in_string = true;
        } else if (letter == '{') {
            ++depth;
        } else if (letter == '}' && --depth == 0) {
            return at + 1;
        }
    }
    return line.size();
}

}  // namespace

std::variant<Envelope, std::string> read_envelope(std::string_view line) {
    EnvelopeReader reader;
    nlohmann::json::sax_parse(line.begin(), line.end(), &reader);
    if (reader.overflowed()) {
        reader = EnvelopeReader();
        nlohmann::json::sax_parse(without_huge_numbers(line), &reader);
    }
    std::variant<Envelope, std::string> read = reader.result();
    if (auto* envelope = std::get_if<Envelope>(&read)) {
        envelope->size = reader.more_follows() ? end_of_first_object(line) : line.size();
    }
    return read;
}

}  // namespace squall::harness::maelstrom
