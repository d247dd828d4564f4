// What the answers of a described lock service amount to.
#pragma once

#include <optional>
#include <string>

#include "harness/systems/services/exchange.hpp"

namespace squall::harness::services {

/// Names that the requests for one lock have from the beginning: {key} and {holder}.
[[nodiscard]] Names lock_names(const workloads::Request& request);

/// What an answer has for {session} or {lock}; nothing: it is no success, or lacks it. An empty
/// pointer means the whole answer.
[[nodiscard]] std::optional<std::string> name_in(const HttpAnswer& answer,
                                                 const std::string& pointer);

/// Of `acquire` and `release`.
[[nodiscard]] NodeReply lock_reply_in(const Description& service,
                                      const workloads::Request& request,
                                      const HttpAnswer& answer);

}  // namespace squall::harness::services
