// What is read out of answers, whatever they are answers to.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "harness/systems/services/exchange.hpp"

namespace squall::harness::services {

/// A code from 200 to 299.
[[nodiscard]] bool is_good(const HttpAnswer& answer);

/// The result is discarded if the text is not JSON, or nests too deeply to be copied and printed.
[[nodiscard]] nlohmann::json json_in(std::string_view text);

/// Some services put spaces between tokens at random. What is no JSON stays as it is.
[[nodiscard]] std::string without_spaces(const std::string& body);

/// As text, whatever it is; nothing: it is absent.
[[nodiscard]] std::optional<std::string> text_at(const nlohmann::json& json,
                                                 const std::string& pointer);

/// Returns the text at a JSON pointer, or in the group of a pattern; empty if there is none.
[[nodiscard]] std::string value_at(const std::string& response, const std::string& place);

/// It may have happened.
[[nodiscard]] NodeReply doubtful(const char* why);

/// Nothing happened, and another node may be asked.
[[nodiscard]] NodeReply without_effect(const char* why);

/// Nothing happened, and asking again would not help.
[[nodiscard]] NodeReply refusal(const char* why);

/// Adds the text of the response to a reply that is an error, or to an absent key that may be one.
[[nodiscard]] NodeReply quoting(NodeReply reply,
                                const Description& service,
                                const HttpAnswer& answer);

/// Whoever answers without a number said nothing about the order of things.
[[nodiscard]] history::LogPosition position_in(const Description& service,
                                               const nlohmann::json& json);

/// What a response would mean if the definition had no rules for definite failures.
enum class Success : std::uint8_t {
    none,
    assumed,  ///< It would be a result, because nothing contradicts that.
    stated    ///< It matches a sign of success that the user has defined.
};

/// Classifies a response by its status and the pattern `ok`. `body` is without spaces.
[[nodiscard]] Success success_by(const Pattern& ok,
                                 const HttpAnswer& answer,
                                 std::string_view body);

/// Returns a failure without effect that names the rule, if a rule of the definition matches the
/// response and takes precedence over `success`. `body` is without spaces.
[[nodiscard]] std::optional<NodeReply> definite_failure(const Description& service,
                                                        unsigned status,
                                                        std::string_view body,
                                                        Success success,
                                                        const char* why = "");

}  // namespace squall::harness::services
