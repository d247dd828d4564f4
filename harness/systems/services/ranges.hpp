// Reads the responses of a service to deletes and range reads.
#pragma once

#include <optional>
#include <string>

#include "harness/systems/services/exchange.hpp"

namespace squall::harness::services {

/// Returns a reply if the status says that a delete or a range found no key.
[[nodiscard]] std::optional<NodeReply> found_no_key(const Description& service,
                                                    const workloads::Request& request,
                                                    const HttpAnswer& answer);

/// Both take the body of a successful response. The value of a delete is the number of deleted
/// keys, if the service reports it. That of a range is a list of [key, value].
[[nodiscard]] NodeReply delete_reply_in(const Description& service, const std::string& body);
[[nodiscard]] NodeReply range_reply_in(const Description& service, const std::string& body);

}  // namespace squall::harness::services
