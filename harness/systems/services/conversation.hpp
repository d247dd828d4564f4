// An operation that takes several requests, each made from the answer to the one before it. Sends
// nothing itself.
#pragma once

#include <variant>

#include "harness/systems/services/exchange.hpp"

namespace squall::harness::services {

class Conversation {
  public:
    Conversation() = default;
    Conversation(const Conversation&) = default;
    Conversation& operator=(const Conversation&) = delete;
    virtual ~Conversation() = default;

    using Next = std::variant<HttpRequest, NodeReply>;

    [[nodiscard]] virtual HttpRequest first_request() const = 0;

    /// What follows from the answer to the latest request: another one, or the end.
    [[nodiscard]] virtual Next heard(const HttpAnswer& answer) = 0;

    /// No answer came to the latest request.
    [[nodiscard]] virtual NodeReply lost() const = 0;
};

}  // namespace squall::harness::services
