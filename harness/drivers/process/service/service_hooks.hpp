// Calls the steps of a service other than the workload's operations, each as a command, a request
// to the client program or a request to a node, and always with a timeout.
//
// A hook may fail because a fault has made its node unreachable. It is broken if it cannot run, or
// if it never succeeds in a run although it was called while no other fault was in force.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/drivers/process/link/wiring.hpp"
#include "harness/drivers/process/service/http_connection.hpp"
#include "harness/drivers/process/service/program_transport.hpp"
#include "harness/drivers/process/service/service_runtime.hpp"
#include "harness/systems/services/launch.hpp"

namespace squall::harness::process {

class ServiceHooks {
  public:
    struct Result {
        /// A command that exits with code 0 has status 200, and its standard output as the body.
        std::optional<services::HttpAnswer> answer;
        std::string problem;  ///< Empty on success.
    };

    using Done = std::function<void(const Result&)>;
    class Call;

    /// All references must outlive it. `programs` is null without a client program.
    ServiceHooks(ServiceRuntime& runtime,
                 const services::Description& service,
                 const std::map<NodeId, services::NodePlace>& places,
                 ProgramTransport* programs);
    ~ServiceHooks();
    ServiceHooks(const ServiceHooks&) = delete;
    ServiceHooks& operator=(const ServiceHooks&) = delete;

    [[nodiscard]] ServiceRuntime& runtime() const { return runtime_; }

    [[nodiscard]] const services::Description& service() const { return service_; }

    [[nodiscard]] const std::map<NodeId, services::NodePlace>& places() const { return places_; }

    /// Returns the placeholders of a node.
    [[nodiscard]] const services::Names& names(NodeId node) const { return names_.at(node); }

    /// Calls `done` later and once, unless the returned call is destroyed first, which cancels it
    /// and must precede the end of this object. A request goes to `node`, on the connection of the
    /// previous one if `reuse`. Throws Failure, also from the io_context, if a command cannot run.
    [[nodiscard]] std::shared_ptr<Call> call(NodeId node,
                                             const services::HttpRequest& request,
                                             Done done,
                                             bool reuse = false);

    /// Every fault of the run, whoever carries it out.
    void fault_began(FaultId id, const std::string& name) { in_force_[id] = name; }

    void fault_healed(FaultId id);

    /// Returns whether no fault of another class than `own` is in force, or was within `recovery`.
    [[nodiscard]] bool calm(const std::string& own, Duration recovery = {}) const;

    /// Notes that the hook is broken. The run still heals and is judged, because the cause may be a
    /// node that the hook has crashed or hung.
    void condemn(const std::string& name, const std::string& problem);

    [[nodiscard]] BrokenHook broken() const;

    /// Returns a sentence for each hook that never succeeded, although it may not be broken.
    [[nodiscard]] std::vector<std::string> remarks() const;

    /// Adds the sentence to `remarks`, once.
    void warn(const std::string& sentence) { warnings_.insert(sentence); }

    /// The latest failure of the hook says nothing about it.
    void excuse(const std::string& name) { tallies_[name].succeeded = true; }

  private:
    struct Tally {
        bool succeeded = false;
        bool failed_when_calm = false;
        std::string condemned;  ///< The problem; empty unless `condemn` was called.
        std::string problem;
    };

    void count(const std::string& name, const Result& result, bool began_calm);

    ServiceRuntime& runtime_;
    const services::Description& service_;
    const std::map<NodeId, services::NodePlace>& places_;
    ProgramTransport* programs_;
    std::map<NodeId, services::Names> names_;
    std::map<NodeId, std::shared_ptr<HttpConnection>> reused_;
    ClientId next_client_;
    std::map<FaultId, std::string> in_force_;
    std::map<std::string, Time> healed_;  ///< By class.
    std::map<std::string, Tally> tallies_;
    std::set<std::string> warnings_;
};

}  // namespace squall::harness::process
