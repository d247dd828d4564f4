// The audit's write-once keys. A register shows only its last value, so a lost write is soon
// overwritten. Each of these keys is written once, and its absence at the end proves a loss. Part
// of Run; pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/run/operations.hpp"
#include "harness/run/watch.hpp"

namespace squall::harness {

/// Write-once keys are numbered from 0.
using KeyNumber = std::uint32_t;

class WriteOnceKeys {
  public:
    /// All arguments must outlive it. `operations` are those of the audit.
    WriteOnceKeys(const Plan& plan, const ClusterWatch& watch, Operations& operations);

    /// Starts writing at the plan's rate.
    void start(Time now);

    /// Writes `count` more keys as fast as possible, but not after `deadline`, and then stops.
    void finish(Time now, std::uint32_t count, Time deadline);

    /// Writes at short intervals until the next `finish`, each writer to its own node.
    void resume(Time now);

    void run_due(Time now);
    void completed(Time now, const Completed& ended);
    [[nodiscard]] std::optional<Time> next_due() const;

    /// Returns whether no write is open and none will follow.
    [[nodiscard]] bool stopped() const;

    /// The number of keys for which a write was invoked.
    [[nodiscard]] KeyNumber count() const { return static_cast<KeyNumber>(acknowledged_.size()); }

    [[nodiscard]] bool acknowledged(KeyNumber key) const { return acknowledged_[key]; }

    /// Returns the keys to read back: all, except those whose names the service does not accept.
    [[nodiscard]] std::vector<KeyNumber> readable() const;

    /// The node that acknowledged the latest write, or 0.
    [[nodiscard]] NodeId latest_server() const { return latest_server_; }

    /// Returns whether the keys are registers, which local reads can show.
    [[nodiscard]] bool are_registers() const { return form_ == Form::registers; }

    [[nodiscard]] workloads::Request read_of(KeyNumber key) const;

    /// Returns whether the result of a read contains the value of the key.
    [[nodiscard]] static bool shows(KeyNumber key, const history::Value& result);

  private:
    /// The operations by which the system can store a value under a new key.
    enum class Form : std::uint8_t { none, registers, transactions, collections };

    struct Writer {
        Session session;
        NodeId node = 0;
        std::optional<Time> due{};
        std::optional<KeyNumber> writing{};
        std::uint32_t writes = 0;
    };

    [[nodiscard]] Form possible_form() const;
    [[nodiscard]] bool needs_fallback_name() const;
    [[nodiscard]] std::string name_of(KeyNumber key) const;
    [[nodiscard]] workloads::Request write_of(KeyNumber key) const;
    [[nodiscard]] Duration period() const;

    const Plan& plan_;
    const ClusterWatch& watch_;
    Operations& operations_;
    workloads::Object object_ = workloads::Object::value;  ///< Of the workload.
    Form form_ = Form::none;
    bool named_keys_ = plan_.has(Ability::named_keys);
    std::vector<Writer> writers_;
    std::map<ClientId, KeyNumber> timed_out_;  ///< Their responses may still arrive.
    std::vector<bool> acknowledged_;           ///< By key.
    std::vector<bool> fallback_;               ///< By key: it is named like the workload's keys.
    bool own_names_work_ = false;
    bool fallback_names_work_ = false;
    std::uint32_t failed_writes_ = 0;
    NodeId latest_server_ = 0;
    std::optional<std::uint32_t> remaining_;  ///< Set by `finish`.
    Time deadline_ = Time::max();
    bool resumed_ = false;
};

}  // namespace squall::harness
