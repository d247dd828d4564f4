#include "harness/drivers/process/service/byte_stream.hpp"

#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"
#include "harness/systems/dialect/body.hpp"
#include "harness/systems/services/base64.hpp"
#include "history/text_input.hpp"

namespace squall::harness::process {

using dialect::value_at;

namespace {

constexpr std::size_t object_bytes_max = std::size_t{64} << 20U;
constexpr std::size_t object_depth_max = 100;

}  // namespace

bool JsonFramer::take(char letter) {
    const bool space = letter == ' ' || letter == '\n' || letter == '\r' || letter == '\t';
    opaque_ = (depth_ == 0 && !space && letter != '{') || depth_ > object_depth_max ||
              partial_.size() > object_bytes_max;
    if (in_string_) {
        in_string_ = escaped_ || letter != '"';
        escaped_ = !escaped_ && letter == '\\';
    } else if (space || opaque_) {
        // Spaces inside an object could separate two numbers, which must stay invalid.
        partial_ += depth_ > 0 ? " " : "";
        return false;
    } else {
        in_string_ = letter == '"';
        depth_ += letter == '{' || letter == '[' ? 1 : 0;
        depth_ -= letter == '}' || letter == ']' ? 1 : 0;
    }
    partial_ += letter;
    return depth_ == 0;
}

std::vector<Frame> JsonFramer::feed(std::string_view bytes) {
    std::vector<Frame> frames;
    for (std::size_t at = 0; at < bytes.size() && !opaque_; ++at) {
        if (take(bytes[at])) {
            opaque_ = !nlohmann::json::accept(partial_);
            if (!opaque_) {
                frames.push_back({at + 1, std::exchange(partial_, {})});
            }
        }
    }
    // The newline behind an object belongs to it, so that no segment has only that.
    if (!frames.empty() && !opaque_ && depth_ == 0) {
        frames.back().end = bytes.size();
    }
    return frames;
}

std::string decoder_request(const StreamPlace& place, std::string_view bytes) {
    return fmt::format(
        R"({{"stream":{},"from":"n{}","to":"n{}","port":{},"dialer":{},"base64":"{}"}})"
        "\n",
        place.stream,
        place.from,
        place.to,
        place.port,
        place.dialer,
        services::to_base64(bytes));
}

std::vector<Frame> decoder_response(std::string_view line, std::size_t size) {
    if (history::nests_deeper(line, object_depth_max) || !nlohmann::json::accept(line) ||
        !value_at(line, "messages").starts_with('[')) {
        throw Failure(R"(it must be a JSON object with the list "messages")");
    }
    std::vector<Frame> frames;
    for (dialect::Children messages(value_at(line, "messages")); messages.next();) {
        const std::string_view message = messages.json();
        const auto end =
            static_cast<std::size_t>(dialect::integer_of(value_at(message, "end")).value_or(0));
        if (end <= (frames.empty() ? 0 : frames.back().end) || end > size) {
            throw Failure(fmt::format(
                R"(each "end" must be above the previous one, and from 1 to {})", size));
        }
        if (!value_at(message, "body").starts_with('{')) {
            throw Failure(R"(each "body" must be an object)");
        }
        frames.push_back({end, std::string(value_at(message, "body"))});
    }
    return frames;
}

std::string type_of_body(std::string_view body) {
    for (const std::string_view path : {"type", "method", "raft.kind"}) {
        if (const std::string_view value = value_at(body, path); value.starts_with('"')) {
            return std::string(dialect::unquoted(value));
        }
    }
    return "message";
}

}  // namespace squall::harness::process
