// Makes one cluster of the nodes of a described service: lets them join one after the other, and
// asks for what the description wants to be asked once.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/process/service/service_hooks.hpp"
#include "harness/drivers/process/service/service_transport.hpp"

namespace squall::harness::process {

class ServiceStart {
  public:
    using OnCapture = std::function<void(const services::Names& all)>;

    /// References must outlive it. `on_capture` must update the definition of `hooks`.
    ServiceStart(ServiceHooks& hooks, ServiceTransport& transport, OnCapture on_capture);
    ~ServiceStart() = default;
    ServiceStart(const ServiceStart&) = delete;
    ServiceStart& operator=(const ServiceStart&) = delete;

    /// Whether the node that started last belongs to the cluster: a value that was written since is
    /// read there.
    [[nodiscard]] bool has_joined(NodeId latest);

    /// What is not done yet, with its last answer; empty: nothing. The first call begins it.
    [[nodiscard]] std::string awaits();

    /// Begins [node.after_start] for a node that has started, and ends it for one that has ended.
    void started(NodeId node);

    void ended(NodeId node) { starting_.erase(node); }

    /// Names the nodes on which that hook never succeeded after their last start.
    [[nodiscard]] std::vector<std::string> remarks() const;

  private:
    struct Step {
        NodeId node = 0;
        std::size_t index = 0;  ///< Among the definition's steps.
    };

    /// A node whose hook [node.after_start] has not succeeded yet.
    struct Starting {
        ServiceTimer timer;
        std::shared_ptr<ServiceHooks::Call> call{};
    };

    [[nodiscard]] std::string problem_with(const services::SetupStep& step,
                                           const ServiceHooks::Result& result) const;
    [[nodiscard]] std::string capture(const services::SetupStep& step, const std::string& response);
    void call_after_start(NodeId node);

    void write();
    void read();
    void later(void (ServiceStart::*what)());
    void ask();

    ServiceHooks& hooks_;
    ServiceTransport& transport_;
    ServiceTimer timer_;
    OnCapture on_capture_;
    services::Names captured_;
    std::map<NodeId, Starting> starting_;
    std::map<NodeId, std::string> failing_;  ///< The last failure of that hook since a start.
    NodeId latest_ = 0;
    bool joined_ = false;
    std::vector<Step> steps_;  ///< Those that are left, the next one last.
    bool begun_ = false;
    std::string said_ = "no response";  ///< To the step that is next.
    std::shared_ptr<ServiceHooks::Call> call_;
};

}  // namespace squall::harness::process
