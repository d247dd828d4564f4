// An operation on a key that may have to be made first: it is asked for, and if the answer says
// that there is no such key, the key is made and the operation asked for again. Sends nothing
// itself.
#pragma once

#include "harness/systems/services/conversation.hpp"

namespace squall::harness::services {

class CreatingOperation final : public Conversation {
  public:
    /// The service describes how keys are made and how `request` is asked for. It outlives this.
    CreatingOperation(const Description& service, workloads::Request request);

    [[nodiscard]] HttpRequest first_request() const override;
    [[nodiscard]] Next heard(const HttpAnswer& answer) override;
    [[nodiscard]] NodeReply lost() const override;

  private:
    enum class Asked { operation, creation, operation_again };

    const Description& service_;
    Creation described_;
    workloads::Request request_;
    HttpRequest operation_;
    Asked latest_ = Asked::operation;
};

}  // namespace squall::harness::services
