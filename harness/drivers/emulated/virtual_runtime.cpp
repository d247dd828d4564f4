#include "harness/drivers/emulated/virtual_runtime.hpp"

#include <utility>

#include "harness/drivers/process/netns/node_network.hpp"
#include "harness/systems/dialect/body.hpp"
#include "harness/systems/services/answer_text.hpp"
#include "history/assert.hpp"

namespace squall::harness::emulated {

namespace {

class VirtualConnection final : public process::HttpConnection,
                                public std::enable_shared_from_this<VirtualConnection> {
  public:
    VirtualConnection(ClientLinks& links,
                      const services::Description& service,
                      process::Endpoint endpoint,
                      NodeId node)
        : links_(links), service_(service), endpoint_(std::move(endpoint)), node_(node) {}

    ~VirtualConnection() override { links_.abandon(name_); }

    [[nodiscard]] bool idle() const override { return !done_ && !closed_; }

    void ask(const services::HttpRequest& request,
             std::function<void(const Outcome&)> done) override {
        done_ = std::move(done);
        if (!name_.empty()) {
            write(request);
            return;
        }
        name_ = links_.dial_as_squall(
            node_,
            endpoint_.port,
            [weak = weak_from_this()](std::string_view type, std::string_view line) {
                if (const auto self = weak.lock()) {
                    self->hear(type, line);
                }
            });
        if (service_.auth.empty()) {
            write(request);
            return;
        }
        after_auth_ = request;
        services::HttpRequest auth{{}, {}, {}, service_.auth};
        auth.words.insert(auth.words.begin(), "AUTH");
        write(auth);
    }

    void close() override {
        closed_ = true;
        links_.abandon(name_);
        done_ = nullptr;
    }

  private:
    void write(const services::HttpRequest& request) {
        exchange_ = process::exchange_bytes(service_, endpoint_, request);
        links_.write_as_squall(node_, name_, exchange_->request);
    }

    void hear(std::string_view type, std::string_view line) {
        if (type == "connected") {
            return;
        }
        // What comes while no request is open belongs to none.
        if (type == "reset" || !done_) {
            const bool refused =
                after_auth_ || dialect::is_set(dialect::value_at(line, "body.refused"));
            end(refused ? Outcome(Refused{"Connection refused"}) : Lost{"Connection reset by peer"},
                false);
            return;
        }
        received_ += ClientLinks::bytes_of(line);
        const std::optional<Outcome> outcome = exchange_->read(received_, type == "close");
        const auto* answer = outcome ? std::get_if<services::HttpAnswer>(&*outcome) : nullptr;
        if (outcome && !after_auth_) {
            end(*outcome, answer != nullptr && exchange_->reusable && type != "close");
        } else if (after_auth_ && answer != nullptr && services::is_good(*answer)) {
            write(*after_auth_);
            after_auth_.reset();
        } else if (outcome) {
            end(Refused{"AUTH failed" + (answer == nullptr ? "" : ": " + answer->body)}, false);
        }
    }

    void end(const Outcome& outcome, bool kept) {
        const auto done = std::exchange(done_, nullptr);
        if (!kept) {
            close();
        }
        if (done) {
            done(outcome);
        }
    }

    ClientLinks& links_;
    const services::Description& service_;
    process::Endpoint endpoint_;
    NodeId node_;
    std::string name_;
    std::unique_ptr<process::ExchangeBytes> exchange_;
    std::optional<services::HttpRequest> after_auth_;
    std::string received_;
    std::function<void(const Outcome&)> done_;
    bool closed_ = false;
};

class VirtualLineProgram final : public process::LineProgram {
  public:
    VirtualLineProgram(Helper::Context& context, const os::Command& command, Events events)
        : helper_(std::make_shared<Helper>(context, Launch{command})) {
        helper_->on_output = [&output = helper_->output, heard = std::move(events.line)] {
            for (std::size_t end = 0; (end = output.find('\n')) != std::string::npos;) {
                const std::string line = output.substr(0, end);
                output.erase(0, end + 1);
                if (!line.empty()) {
                    heard(line);
                }
            }
        };
        helper_->on_end = [&status = helper_->wait_status, ended = std::move(events.ended)] {
            ended(status.value_or(0));
        };
    }

    void write(std::string_view bytes) override { helper_->write(bytes); }

  private:
    std::shared_ptr<Helper> helper_;
};

}  // namespace

std::shared_ptr<process::HttpConnection> VirtualRuntime::open(const services::Description& service,
                                                              const process::Endpoint& endpoint) {
    NodeId node = 1;
    while (process::NodeNetwork::host(node) != endpoint.host) {
        SQUALL_ASSERT(node < context_.plan.nodes);
        ++node;
    }
    return std::make_shared<VirtualConnection>(context_.links, service, endpoint, node);
}

std::shared_ptr<void> VirtualRuntime::run(const os::Command& command,
                                          Duration limit,
                                          std::function<void(const os::Captured&)> done) {
    auto helper =
        std::make_shared<Helper>(context_, Launch{.command = command, .streams = "command"});
    helper->on_end = [weak = std::weak_ptr(helper), report = std::move(done)] {
        const auto self = weak.lock();
        const os::Captured captured{self->wait_status, self->output, self->errors};
        report(captured);
    };
    call_later(limit, [weak = std::weak_ptr(helper)] {
        if (const auto self = weak.lock()) {
            std::exchange(self->on_end, [] {})();
            self->wait_status = self->wait_status.value_or(SIGKILL);
        }
    });
    helper->write({});
    return helper;
}

std::unique_ptr<process::LineProgram> VirtualRuntime::start(const os::Command& command,
                                                            process::LineProgram::Events events) {
    return std::make_unique<VirtualLineProgram>(context_, command, std::move(events));
}

}  // namespace squall::harness::emulated
