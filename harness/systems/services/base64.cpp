#include "harness/systems/services/base64.hpp"

#include <boost/beast/core/detail/base64.hpp>

namespace squall::harness::services {

namespace codec = boost::beast::detail::base64;

std::string to_base64(std::string_view bytes) {
    std::string text(codec::encoded_size(bytes.size()), '\0');
    codec::encode(text.data(), bytes.data(), bytes.size());
    return text;
}

std::optional<std::string> from_base64(std::string_view text) {
    if (text.size() % 4 != 0) {
        return std::nullopt;
    }
    std::string bytes(codec::decoded_size(text.size()), '\0');
    for (int padding = 0; padding < 2 && text.ends_with('='); ++padding) {
        text.remove_suffix(1);
    }
    const auto [written, read] = codec::decode(bytes.data(), text.data(), text.size());
    if (read != text.size()) {
        return std::nullopt;
    }
    bytes.resize(written);
    return bytes;
}

}  // namespace squall::harness::services
