// The ServiceRuntime of the simulator: virtual time, simulated connections and emulated helpers.
#pragma once

#include "harness/drivers/emulated/helper.hpp"
#include "harness/drivers/process/service/service_runtime.hpp"

namespace squall::harness::emulated {

class VirtualRuntime final : public process::ServiceRuntime {
  public:
    /// `context` must outlive it and all that it returns.
    explicit VirtualRuntime(Helper::Context& context) : context_(context) {}

    [[nodiscard]] Time now() const override { return context_.world.now; }

    void call_later(Duration delay, std::function<void()> callback) override {
        context_.world.call_at(now() + delay, std::move(callback));
    }

    [[nodiscard]] std::shared_ptr<process::HttpConnection> open(
        const services::Description& service, const process::Endpoint& endpoint) override;
    [[nodiscard]] std::shared_ptr<void> run(const os::Command& command,
                                            Duration limit,
                                            std::function<void(const os::Captured&)> done) override;
    [[nodiscard]] std::unique_ptr<process::LineProgram> start(
        const os::Command& command, process::LineProgram::Events events) override;

  private:
    Helper::Context& context_;
};

}  // namespace squall::harness::emulated
