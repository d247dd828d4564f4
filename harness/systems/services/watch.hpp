// Watches of a described service: an answer that goes on while a key changes, a JSON text a line.
#pragma once

#include "harness/systems/services/exchange.hpp"

namespace squall::harness::services {

/// Ends when the answer has reached the position up to which the request wants to know.
[[nodiscard]] HttpRequest watch_request(const Watch& watch, const workloads::Request& request);

/// The value is a list of [position, value].
[[nodiscard]] NodeReply watch_reply_in(const Description& service,
                                       const workloads::Request& request,
                                       const HttpAnswer& answer);

}  // namespace squall::harness::services
