#include "harness/drivers/process/link/wire_observer.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include "harness/systems/dialect/body.hpp"
#include "harness/systems/dialect/quote.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::process {

WireObserver::WireObserver(const Plan& plan, checker::rules::Setup setup, bool timed)
    : Observer(plan, std::move(setup), timed), nodes_(plan.nodes) {
    // The clock of the run stands still until it begins, so no rule may measure time yet.
    for (NodeId node = 1; node <= nodes_; ++node) {
        rules().clock_fault(node, true);
    }
}

void WireObserver::begin(Time origin) {
    origin_ = origin;
    for (NodeId node = 1; node <= nodes_; ++node) {
        clock_set(node, false);
    }
}

void WireObserver::fault_began(const nemesis::Fault& fault) {
    if (const auto* power = std::get_if<nemesis::PowerFault>(&fault.action);
        power != nullptr && power->corrupts()) {
        for (const NodeId node : power->nodes) {
            rules().lost_state(node);
        }
    } else if (nemesis::backup_step_of(fault.action) == nemesis::BackupStep::restore) {
        rules().lost_state(std::get<nemesis::RestartFault>(fault.action).nodes.at(0));
    } else if (const auto* disk = std::get_if<nemesis::DiskFault>(&fault.action)) {
        for (const auto& [node, rule] : disk->rules) {
            // From now on it may reject entries, which the rules excuse during a clock fault.
            if (rule.full || rule.sync_error > 0 || rule.write_error > 0) {
                failed_disks_.insert(node);
                clock_set(node, true);
            }
        }
    }
}

void WireObserver::clock_set(NodeId node, bool faulty) {
    rules().clock_fault(node, faulty || failed_disks_.contains(node));
}

Time WireObserver::now() const {
    return origin_ ? std::chrono::steady_clock::now().time_since_epoch() - *origin_ : Time{};
}

LinkQueue::OnEnd WireObserver::carry(nemesis::Link link,
                                     std::string_view type,
                                     std::string_view line,
                                     std::function<bool()> receiver_alive) {
    constexpr std::size_t type_bytes_max = 40;
    const Time at = now();
    const dialect::Decoded decoded = sent(link.from, link.to, line, at);
    NodeMessage logged;
    logged.from = link.from;
    logged.to = link.to;
    logged.name = type.empty() ? "other" : type.substr(0, type_bytes_max);
    dialect::annotate(logged, decoded);
    logged.text = logged.text ? logged.text : dialect::quote_of(dialect::value_at(line, "body"));
    // Copies share the id, and the log shows the first of them.
    const auto id = std::make_shared<sim::MessageLog::Id>(
        origin_ || !logged.opaque() ? log_.add(at, std::move(logged)) : 0);
    return [this, link, decoded, id, at, alive = std::move(receiver_alive)](Fate fate) {
        const bool comes = fate == Fate::arrived;
        if (comes && alive()) {
            delivered(link.from, link.to, decoded);
        }
        log_.ended(
            comes ? now() : at, std::exchange(*id, 0), comes && !alive() ? Fate::nobody : fate);
    };
}

void WireObserver::request_written(const maelstrom::Exchange::Send& request) {
    if (dialect::value_at(request.line, "body.type") == R"("read")") {
        request_ended(request.op, false);
        reads_[request.op] = request.node;
        rules().read_began(request.node, request.op);
    }
}

void WireObserver::request_ended(OpId op, bool served) {
    if (const auto read = reads_.extract(op)) {
        rules().read_ended(read.mapped(), op, served);
    }
}

}  // namespace squall::harness::process
