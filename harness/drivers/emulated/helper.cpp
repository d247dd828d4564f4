#include "harness/drivers/emulated/helper.hpp"

#include <algorithm>
#include <sys/wait.h>
#include <utility>

#include <fmt/format.h>

#include "harness/run/server_ids.hpp"
#include "harness/support/overloaded.hpp"
#include "harness/systems/services/base64.hpp"

namespace squall::harness::emulated {

namespace {

constexpr std::size_t helper_output_max = std::size_t{64} << 20U;
constexpr std::size_t helper_errors_max = std::size_t{64} << 10U;

}  // namespace

// Squall's own requests come from c1.
Helper::Helper(Context& context, Launch launch)
    : context_(context), name_(fmt::format("c{}", 1 + ++context.started)) {
    launch.addressed_nodes = context.plan.nodes;
    inbox_ = helper_start(
        name_,
        history::Stream(context.plan.seed, "helpers").below(INT32_MAX, context.started, 0),
        launch);
}

Helper::~Helper() {
    for (const std::string& connection : connections_) {
        context_.links.abandon(connection);
    }
    if (in_host_ && !context_.session.failed) {
        const std::string stop = line_to(name_, R"("type":"stop")");
        context_.session.host.send(stop);
        context_.session.transcript.begin_step(0, context_.world.now, stop, false);
    }
}

void Helper::write(std::string_view bytes) {
    inbox_ +=
        line_to(name_, fmt::format(R"("type":"input","base64":"{}")", services::to_base64(bytes)));
    step_at(context_.world.now);
}

void Helper::finish(std::string_view bytes, Duration limit, bool one_line) {
    inbox_ +=
        line_to(name_, fmt::format(R"("type":"input","base64":"{}")", services::to_base64(bytes)));
    const Time end = clock_ + limit;
    while (!wait_status && !context_.session.failed && (!inbox_.empty() || wake_ <= end) &&
           !(one_line && output.find('\n') != std::string::npos)) {
        step(inbox_.empty() ? wake_ : clock_);
    }
}

void Helper::step_at(Time time) {
    if (time >= scheduled_) {
        return;
    }
    scheduled_ = time;
    context_.world.call_at(time, [weak = weak_from_this(), time] {
        const auto self = weak.lock();
        if (!self || self->scheduled_ != time || self->wait_status ||
            self->context_.session.failed) {
            return;
        }
        self->scheduled_ = Time::max();
        if (!self->inbox_.empty() || self->wake_ <= time) {
            self->step(time);
        }
        self->step_at(self->inbox_.empty() ? self->wake_ : time);
        self->on_output();
        // That callback may have released the helper.
        if (self->wait_status && self.use_count() > 1) {
            std::exchange(self->on_end, [] {})();
        }
    });
}

void Helper::step(Time time) {
    lockstep::HostSession& session = context_.session;
    clock_ = time;
    const std::string input =
        std::exchange(inbox_, {}) +
        line_to(name_, fmt::format(R"("type":"step","now":{})", time.count()));
    session.transcript.begin_step(0, context_.world.now, input, true);
    in_host_ = true;
    try {
        session.host.send(input);
        for (bool ended = false; !ended;) {
            const std::string_view line = session.host.receive();
            session.transcript.add_line(line);
            lockstep::Effect effect =
                lockstep::read_effect(line, name_, context_.plan.nodes, session.offer);
            ended = std::holds_alternative<lockstep::StepEnd>(effect);
            carry_out(std::move(effect));
        }
        if (output.size() > helper_output_max) {
            throw lockstep::HostFailure{
                .problem = "wrote more than 64 MiB that Squall did not ask for",
                .remedy = "write logs to standard error"};
        }
    } catch (const lockstep::HostFailure& failure) {
        context_.failed(failure);
    }
}

void Helper::carry_out(lockstep::Effect&& effect) {
    const auto hear = [this](const lockstep::ProgramOutput& written) {
        (written.is_log ? errors : output) += written.bytes;
        errors.erase(0, errors.size() - std::min(errors.size(), helper_errors_max));
        context_.session.transcript.add_errors(written.is_log ? written.bytes : "");
    };
    const auto end = [this](const lockstep::CaughtPanic& panic) {
        // The text of a signal begins with "signal" and its number.
        wait_status = panic.code >= 0 ? W_EXITCODE(panic.code, 0)
                                      : std::stoi(panic.how.substr(panic.how.find(' ')));
    };
    std::visit(Overloaded{[this](lockstep::PeerMessage& message) { send(std::move(message)); },
                          [this](lockstep::DiskOperation& operation) {
                              change_files(std::move(operation));
                          },
                          [&](lockstep::ProgramOutput& written) { hear(written); },
                          [&](lockstep::CaughtPanic& panic) { end(panic); },
                          [this](lockstep::StepEnd& step_end) { wake_ = step_end.wake; },
                          [](auto&) {}},
               effect);
}

void Helper::send(lockstep::PeerMessage&& message) {
    if (message.type != "connect") {
        context_.links.send(message.connection, message.type, std::move(message.line));
        return;
    }
    connections_.insert(message.connection);
    context_.links.dial(name_,
                        node_of(message.to),
                        message.connection,
                        std::move(message.line),
                        [this](std::string_view /*type*/, std::string_view line) {
                            inbox_.append(line).append("\n");
                            step_at(context_.world.now);
                        });
}

void Helper::change_files(lockstep::DiskOperation&& operation) {
    using Kind = lockstep::DiskOperation::Kind;
    const std::uint64_t number = operation.number.value_or(0);
    if (operation.is_sync()) {
        inbox_ += line_to(name_, fmt::format(R"("type":"synced","id":{})", number));
    } else if (operation.kind == Kind::write) {
        std::string& file = files[operation.file];
        file.resize(std::max(file.size(), number + operation.text.size()));
        file.replace(number, operation.text.size(), operation.text);
    } else if (operation.kind == Kind::truncate) {
        files[operation.file].resize(number);
    } else if (auto entry = files.extract(operation.file);
               entry && operation.kind == Kind::rename) {
        files[operation.text] = std::move(entry.mapped());
    }
}

}  // namespace squall::harness::emulated
