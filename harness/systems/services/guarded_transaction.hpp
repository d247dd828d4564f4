// A transaction of a service that reads, compares and writes several keys at once, but cannot
// append. The keys are read first. What follows from their values is written by a second request on
// the condition that none of them has changed, and this request reads them again: its answer alone
// is the result. What only writes needs no first request. Sends nothing itself.
#pragma once

#include <map>
#include <optional>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "harness/systems/services/conversation.hpp"

namespace squall::harness::services {

class GuardedTransaction final : public Conversation {
  public:
    /// The service describes transactions, and outlives this.
    GuardedTransaction(const Description& service, workloads::Request request);

    [[nodiscard]] HttpRequest first_request() const override;
    [[nodiscard]] Next heard(const HttpAnswer& answer) override;
    [[nodiscard]] NodeReply lost() const override;

  private:
    /// The version of a key that has no value.
    static constexpr const char* no_version = "0";

    struct Held {
        std::optional<std::string> value;
        std::string version = no_version;
    };

    struct Effect {
        history::Value::List steps;  ///< With what was read.
        std::map<std::string, std::string> written;
    };

    using State = std::map<std::string, Held>;

    /// Whether the keys hold what the transaction expects. If not, it writes nothing.
    [[nodiscard]] bool is_expected(const State& state) const;

    [[nodiscard]] Effect effect_on(State state, bool writes) const;
    [[nodiscard]] bool has_succeeded(const nlohmann::json& answer) const;

    /// Nothing: the answer does not tell.
    [[nodiscard]] std::optional<State> state_in(const nlohmann::json& answer) const;
    [[nodiscard]] HttpRequest request_with(const State& compared,
                                           const std::map<std::string, std::string>& written) const;
    [[nodiscard]] Next heard_first(const HttpAnswer& answer);
    [[nodiscard]] NodeReply heard_last(const HttpAnswer& answer) const;

    const Description& service_;
    const Transactions& described_;
    workloads::Request request_;
    State keys_;           ///< All that it touches, without values.
    bool writes_ = false;  ///< The latest request does.
};

}  // namespace squall::harness::services
