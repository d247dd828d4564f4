#include "harness/drivers/process/service/service_hooks.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/process/service/hook_command.hpp"
#include "harness/support/overloaded.hpp"
#include "harness/systems/services/answer_text.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::process {

namespace {

constexpr unsigned hook_succeeded = 200;
constexpr unsigned hook_failed = 500;

/// Returns the fault class that calls the hook, whose own faults are no excuse for it.
std::string class_of_hook(const std::string& name) {
    if (name.starts_with("fault.")) {
        return std::string(nemesis::user_prefix) + name.substr(6, name.rfind('.') - 6);
    }
    return name == "node.stop" ? "restart" : name.substr(0, name.find('.'));
}

ServiceHooks::Result result_of(const HttpConnection::Outcome& outcome) {
    constexpr std::size_t shown = 300;
    return std::visit(
        Overloaded{[](const services::HttpAnswer& answer) {
                       return ServiceHooks::Result{
                           answer,
                           services::is_good(answer)
                               ? ""
                               : fmt::format("{} {}",
                                             answer.status,
                                             history::visible_line(answer.body.substr(0, shown)))};
                   },
                   [](const auto& none) {
                       return ServiceHooks::Result{{}, "no response (" + none.why + ")"};
                   }},
        outcome);
}

ServiceHooks::Result result_of(const services::Hook& hook,
                               const ServiceTransport::Outcome& outcome) {
    const auto* reply = std::get_if<NodeReply>(&outcome);
    if (reply == nullptr) {
        return {{}, fmt::format(R"(the client program ended during "{}")", hook.op)};
    }
    const std::string* text = reply->value ? reply->value->as_string() : nullptr;
    if (reply->status == NodeReply::Status::ok) {
        return {services::HttpAnswer{hook_succeeded, text == nullptr ? "" : *text}, ""};
    }
    return {services::HttpAnswer{hook_failed, reply->error},
            fmt::format(R"(the client program did not respond "ok" to "{}": {})",
                        hook.op,
                        history::visible_line(reply->error))};
}

ServiceHooks::Result result_of(const services::Hook& hook, const os::Captured& captured) {
    if (captured.exit_code() == 0) {
        return {services::HttpAnswer{hook_succeeded, captured.output}, ""};
    }
    // Shells use these codes for a program that cannot be executed or found.
    constexpr int cannot_execute = 126;
    constexpr int not_found = 127;
    const int code = captured.exit_code();
    if (captured.status && (code < 0 || code == cannot_execute || code == not_found)) {
        fail_hook(hook.name, describe(hook, captured));
    }
    return {captured.status ? std::optional(services::HttpAnswer{hook_failed,
                                                                 captured.output + captured.errors})
                            : std::nullopt,
            describe(hook, captured)};
}

}  // namespace

class ServiceHooks::Call {
  public:
    explicit Call(ServiceRuntime& runtime) : timer(runtime) {}

    ~Call() { cancel(); }

    Call(const Call&) = delete;
    Call& operator=(const Call&) = delete;

    void end(const Result& result) {
        timer.cancel();
        cancel = [] {};
        if (const Done waiting = std::exchange(done, nullptr)) {
            waiting(result);
        }
    }

    ServiceTimer timer;
    std::shared_ptr<void> child;
    std::function<void()> cancel = [] {};
    Done done;
};

ServiceHooks::ServiceHooks(ServiceRuntime& runtime,
                           const services::Description& service,
                           const std::map<NodeId, services::NodePlace>& places,
                           ProgramTransport* programs)
    : runtime_(runtime),
      service_(service),
      places_(places),
      programs_(programs),
      next_client_(std::numeric_limits<ClientId>::max() / 2) {
    for (const auto& [node, place] : places) {
        names_[node] = services::all_names_of(service, node, places);
    }
}

ServiceHooks::~ServiceHooks() {
    for (const auto& [node, connection] : reused_) {
        connection->close();
    }
}

std::shared_ptr<ServiceHooks::Call> ServiceHooks::call(NodeId node,
                                                       const services::HttpRequest& request,
                                                       Done done,
                                                       bool reuse) {
    const services::Hook& hook = request.hook;
    auto call = std::make_shared<Call>(runtime_);
    call->done = [this,
                  name = hook.name,
                  began_calm = calm(class_of_hook(hook.name)),
                  done = std::move(done)](const Result& result) {
        count(name, result, began_calm);
        done(result);
    };
    const auto end = [weak = std::weak_ptr(call)](const Result& result) {
        if (const auto alive = weak.lock()) {
            alive->end(result);
        }
    };
    if (!hook.command.empty()) {
        call->child = runtime_.run(
            command_of(service_, hook, -1),
            hook.timeout,
            [this, end, hook](const os::Captured& all) {
                // The hash of the rest is all that a digest needs.
                if (all.output_cut && hook.name != "client.digest") {
                    warn(
                        fmt::format("the hook {} printed more than 8 MiB, and the rest was ignored",
                                    hook.name));
                }
                end(result_of(hook, all));
            });
        return call;
    }
    if (!hook.op.empty()) {
        const ClientId client = next_client_++;
        call->cancel = [this, client, node] { programs_->drop(client, node); };
        programs_->call(
            client, node, hook, [end, hook](const auto& heard) { end(result_of(hook, heard)); });
    } else {
        const services::NodePlace& place = places_.at(node);
        const auto port = static_cast<std::uint16_t>(place.client_port + hook.port_offset);
        std::shared_ptr<HttpConnection> single;
        std::shared_ptr<HttpConnection>& connection = reuse ? reused_[node] : single;
        if (!connection || !connection->idle()) {
            connection = runtime_.open(service_, {place.host, port});
        }
        call->cancel = [connection] { connection->close(); };
        connection->ask(request, [end, single](const HttpConnection::Outcome& heard) {
            if (single) {
                single->close();
            }
            end(result_of(heard));
        });
    }
    call->timer.start(hook.timeout, [weak = std::weak_ptr(call), limit = hook.timeout] {
        if (const auto alive = weak.lock()) {
            alive->cancel();
            alive->end({{}, fmt::format("no response within {:g} s", history::to_seconds(limit))});
        }
    });
    return call;
}

void ServiceHooks::fault_healed(FaultId id) {
    if (const auto fault = in_force_.extract(id)) {
        healed_[fault.mapped()] = runtime_.now();
    }
}

bool ServiceHooks::calm(const std::string& own, Duration recovery) const {
    const auto since = runtime_.now() - recovery;
    return std::ranges::all_of(in_force_, [&](const auto& each) { return each.second == own; }) &&
           std::ranges::all_of(healed_, [&](const auto& each) {
               return each.first == own || each.second <= since;
           });
}

void ServiceHooks::count(const std::string& name, const Result& result, bool began_calm) {
    if (name.empty()) {
        return;
    }
    Tally& tally = tallies_[name];
    const bool without_excuse = began_calm && calm(class_of_hook(name));
    tally.succeeded = tally.succeeded || result.problem.empty();
    if (without_excuse || !tally.failed_when_calm) {
        tally.problem = result.problem;
    }
    tally.failed_when_calm = tally.failed_when_calm || without_excuse;
}

void ServiceHooks::condemn(const std::string& name, const std::string& problem) {
    std::string& first = tallies_[name].condemned;
    first = first.empty() ? problem : first;
}

BrokenHook ServiceHooks::broken() const {
    BrokenHook found;
    for (const auto& [name, tally] : tallies_) {
        if (tally.condemned.empty() && (tally.succeeded || !tally.failed_when_calm)) {
            continue;
        }
        found.hinders_recovery = found.hinders_recovery || name.ends_with(".heal") ||
                                 name.starts_with("member.") || name.starts_with("client.");
        if (found.reason.empty()) {
            found.reason = broken_hook_words(
                name,
                tally.condemned.empty() ? "it never succeeded; the last time: " + tally.problem
                                        : tally.condemned);
        }
    }
    return found;
}

std::vector<std::string> ServiceHooks::remarks() const {
    std::vector<std::string> sentences;
    for (const auto& [name, tally] : tallies_) {
        if (!tally.succeeded && !tally.failed_when_calm) {
            sentences.push_back(
                fmt::format("the hook {} ran only during other faults, and never succeeded: {}",
                            name,
                            tally.problem));
        }
    }
    sentences.insert(sentences.end(), warnings_.begin(), warnings_.end());
    return sentences;
}

}  // namespace squall::harness::process
