// A compare-and-set of a service that compares versions, not values: the key is read first, and
// then set if nobody has written it since. Sends nothing itself.
#pragma once

#include <string>

#include "harness/systems/services/conversation.hpp"

namespace squall::harness::services {

class VersionedCas final : public Conversation {
  public:
    /// The service describes compare-and-set by versions, and outlives this.
    VersionedCas(const Description& service, workloads::Request request);

    [[nodiscard]] HttpRequest first_request() const override;
    [[nodiscard]] Next heard(const HttpAnswer& answer) override;
    [[nodiscard]] NodeReply lost() const override;

  private:
    [[nodiscard]] Next heard_read(const HttpAnswer& answer);
    [[nodiscard]] Next heard_set(const HttpAnswer& answer) const;

    const Description& service_;
    const CompareAndSet& described_;
    workloads::Request request_;
    bool sets_ = false;  ///< The latest request does.
};

}  // namespace squall::harness::services
