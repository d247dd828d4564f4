#include "harness/drivers/process/stdio/stdio_wiring.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <fmt/format.h>

#include "harness/drivers/process/link/wire_observer.hpp"
#include "harness/drivers/process/stdio/service_link.hpp"
#include "harness/drivers/process/stdio/stdio_links.hpp"
#include "harness/drivers/process/stdio/stdio_members.hpp"
#include "harness/drivers/process/stdio/stdio_node.hpp"
#include "harness/support/os/timer.hpp"
#include "harness/systems/maelstrom/exchange.hpp"
#include "harness/systems/maelstrom/members.hpp"
#include "harness/systems/maelstrom/messages.hpp"
#include "harness/systems/maelstrom/remarks.hpp"

namespace squall::harness::process {

namespace {

namespace asio = boost::asio;
using Clock = std::chrono::steady_clock;
using maelstrom::Breach;
using nemesis::Link;
using nemesis::LinkRule;

constexpr auto look_interval = std::chrono::milliseconds(50);
/// The first election may take that long: Maelstrom's tutorial waits up to 4 s for each.
constexpr auto silence_bound = std::chrono::seconds(10);

class StdioWiring final : public Wiring {
  public:
    StdioWiring(asio::io_context& io, const Plan& plan, const StdioOptions& options, News news)
        : io_(io),
          plan_(plan),
          options_(options),
          news_(std::move(news)),
          names_(plan),
          exchange_(names_),
          links_(io, plan, [this](NodeId to, std::string_view lines) { deliver(to, lines); }),
          services_(io, plan, [this](NodeId to, std::string_view line) { on_response(to, line); }),
          look_timer_(io) {
        habits_.replicated = plan.workload != "unique-ids";
        if (changes_members(plan)) {
            members_.emplace(
                plan,
                [this](NodeId to, const std::string& line) {
                    if (nodes_.at(to).serving() && !nodes_.at(to).paused()) {
                        deliver(to, line);
                    }
                },
                news_.members);
        }
        if (!plan.leader_pattern.empty()) {
            pattern_.emplace(plan.leader_pattern);
        }
    }

    [[nodiscard]] os::Command command(NodeId node, const std::string& directory) override {
        nodes_.try_emplace(
            node, node, names_, directory, pattern_ ? &*pattern_ : nullptr, options_.show_logs);
        os::Command command{plan_.program.front(),
                            {plan_.program.begin() + 1, plan_.program.end()},
                            directory + "/log"};
        command.environment["SQUALL_DATA_DIR"] = directory + "/data";
        command.environment["RAFT_DATA_DIR"] = directory + "/data";
        if (!pattern_ || !pattern_->tells_terms()) {
            command.environment["SQUALL_TRACE_DIR"] = directory + "/trace";
        }
        for (const auto& [name, values] : plan_.changeable_settings) {
            command.environment.emplace(name, values.front());
        }
        return command;
    }

    void change_settings(NodeId /*node*/,
                         const nemesis::ChangedSettings& settings,
                         os::Command& command) override {
        for (const auto& [name, value] : settings) {
            command.environment[name] = value;
        }
    }

    void start() override { look(); }

    [[nodiscard]] LogTail* log_reader(NodeId node) override {
        return pattern_ ? &nodes_.at(node).log() : nullptr;
    }

    [[nodiscard]] BrokenHook finish() override {
        for (auto& [id, node] : nodes_) {
            node.finish();
        }
        return {};
    }

    [[nodiscard]] bool leaders_are_seen() const override { return false; }

    [[nodiscard]] std::string awaits() override { return members_ ? members_->awaits() : ""; }

    void begin_fault(FaultId id, const nemesis::Fault& fault) override {
        observer_.fault_began(fault);
        if (members_ && std::holds_alternative<nemesis::MemberFault>(fault.action)) {
            members_->members_operator().begin(id, fault);
        }
    }

    void heal_fault(FaultId id) override {
        if (members_) {
            members_->members_operator().heal(id);
        }
    }

    void spawning(NodeId node, os::Command& command) override {
        // Its disk was wiped, or it stores nothing, as Maelstrom allows.
        if (nodes_.at(node).restarts_empty()) {
            observer_.rules().lost_state(node);
        }
        nodes_.at(node).spawning(
            io_,
            {.line = [this, node](std::string_view line) { on_line(node, line); },
             .line_too_long =
                 [this, node](std::string_view start) {
                     const bool message = start.starts_with('{');
                     breaches_.add(
                         node, message ? Breach::message_too_long : Breach::line_too_long, start);
                 },
             .cut_off =
                 [this, node](std::string_view start) {
                     breaches_.add(node, Breach::cut_off, start);
                 },
             .flood = [this, node] { breaches_.add(node, Breach::flood, {}); },
             .closed = [this, node] { nodes_.at(node).output_ended(); }},
            command);
    }

    void on_change(NodeId node, NodeChange change) override {
        StdioNode& changed = nodes_.at(node);
        switch (change) {
            case NodeChange::started:
                observer_.started(node);
                changed.started(members_ && members_->joins(node));
                break;
            case NodeChange::paused:
            case NodeChange::resumed:
                changed.set_paused(change == NodeChange::paused);
                break;
            case NodeChange::killed:
            case NodeChange::died:
                changed.ended();
                services_.node_ended(node);
                if (members_) {
                    members_->node_ended(node);
                }
                for (const auto& step : exchange_.node_ended(node)) {
                    take(step);
                }
                break;
        }
        links_.set_running(node, change == NodeChange::started || change == NodeChange::resumed);
    }

    void invoke(const Invocation& invocation) override { take(exchange_.invoke(invocation)); }

    void abandon(OpId op) override {
        exchange_.abandon(op);
        observer_.request_ended(op, false);
    }

    void apply_links(std::map<Link, LinkRule> rules,
                     std::function<void(LinkReadings)> done) override {
        asio::post(io_, [done = std::move(done), readings = links_.apply(rules)]() mutable {
            done(std::move(readings));
        });
    }

    void watch_messages(const std::function<void(const Triggered&)>& report) override {
        links_.watch(report);
    }

    void arm(FaultId id, const nemesis::Trigger& trigger) override { links_.arm(id, trigger); }

    void disarm(FaultId id) override { links_.disarm(id); }

    [[nodiscard]] std::vector<checker::Check> checks() const override {
        std::vector<checker::Check> found{breaches_.check(links_.any_duplicated())};
        if (members_) {
            std::ranges::move(members_->book().checks(), std::back_inserter(found));
        }
        if (pattern_) {
            for (const auto& [id, node] : nodes_) {
                node.log().report_gap(id, found.front());
            }
        }
        if (auto links = maelstrom::links_check(habits_, names_)) {
            found.push_back(std::move(*links));
        }
        return found;
    }

    [[nodiscard]] std::vector<std::string> remarks(Time origin) const override {
        maelstrom::ProgramHabits habits = habits_;
        for (const auto& [id, node] : nodes_) {
            habits.nodes[id] = node.habits(origin);
        }
        habits.leaders_unseen =
            pattern_ &&
            std::ranges::none_of(habits.nodes, [](const auto& node) { return node.second.led; });
        std::vector<std::string> sentences = maelstrom::remarks(habits, names_);
        std::ranges::move(breaches_.remarks(), std::back_inserter(sentences));
        return sentences;
    }

    [[nodiscard]] std::vector<NodeMessage> messages(Time /*origin*/) const override {
        return observer_.messages();
    }

    void begin(Time origin) override { observer_.begin(origin); }

    void on_clock(NodeId node, bool faulty) override { observer_.clock_set(node, faulty); }

    [[nodiscard]] std::vector<checker::Check> rule_checks() const override {
        return observer_.checks();
    }

    void conclude(RunRecord& record) override { observer_.conclude(record); }

  private:
    void on_line(NodeId from, std::string_view line) {
        const auto read = maelstrom::read_envelope(line);
        if (const auto* problem = std::get_if<std::string>(&read)) {
            const bool cut_off = nodes_.at(from).may_have_cut(line);
            breaches_.add(from,
                          cut_off ? Breach::cut_off : Breach::not_a_message,
                          fmt::format("{}: {}", *problem, line));
            return;
        }
        const auto& envelope = std::get<maelstrom::Envelope>(read);
        if (envelope.size < line.size()) {
            breaches_.add(from, Breach::more_on_a_line, line);
            line = line.substr(0, envelope.size);
        }
        if (!may_send_as(from, envelope.src)) {
            breaches_.add(from, Breach::no_such_sender, line);
            return;
        }
        if (maelstrom::is_service(envelope.dest)) {
            habits_.store_requests += maelstrom::is_store(envelope.dest) ? 1U : 0U;
            if (!services_.send(from, line)) {
                breaches_.add(from, Breach::flood, {});
            }
        } else if (const NodeId to = maelstrom::node_of(envelope.dest, names_); to != 0) {
            pass_on(from, to, envelope.type, fmt::format("{}\n", line));
        } else if (envelope.dest == maelstrom::init_sender) {
            if (members_ && envelope.in_reply_to == maelstrom::members_msg_id) {
                members_->heard(from, line);
            } else if (nodes_.at(from).initialised_by(envelope.type, envelope.in_reply_to)) {
                report_state(from);
            }
        } else {
            tell_client(from, envelope, line);
        }
    }

    /// A service responds to the `src` of the request, which may be a client that a node named.
    void on_response(NodeId caller, std::string_view line) {
        const auto read = maelstrom::read_envelope(line);
        const auto* envelope = std::get_if<maelstrom::Envelope>(&read);
        if (envelope == nullptr || envelope->dest == maelstrom::init_sender) {
            return;
        }
        if (const NodeId to = maelstrom::node_of(envelope->dest, names_); to != 0) {
            deliver(to, fmt::format("{}\n", line));
        } else {
            tell_client(caller, *envelope, line);
        }
    }

    void tell_client(NodeId from, const maelstrom::Envelope& envelope, std::string_view line) {
        const maelstrom::Exchange::Heard heard = exchange_.heard(envelope, line);
        if (heard.breach) {
            breaches_.add(from, *heard.breach, line);
        }
        if (heard.step) {
            take(*heard.step);
        }
    }

    /// Whoever exists may be named as the sender: requests are handed on in their clients' names.
    [[nodiscard]] bool may_send_as(NodeId from, std::string_view name) {
        if (const NodeId node = maelstrom::node_of(name, names_); node != 0) {
            if (node != from) {
                breaches_.add(from, Breach::false_sender, name);
            }
            return true;
        }
        const auto client = maelstrom::client_of(name);
        return name == maelstrom::init_sender || (client && exchange_.knows(*client));
    }

    void pass_on(NodeId from, NodeId to, const std::string& type, const std::string& message) {
        habits_.messages = habits_.messages || from != to;
        if (from == to) {
            deliver(to, message);
            return;
        }
        const Link link{from, to};
        if (links_.full(link)) {
            breaches_.add(from, Breach::flood, {});
            return;
        }
        links_.send(link, type, message, observer_.carry(link, type, message, [this, to] {
            return nodes_.at(to).alive();
        }));
    }

    void deliver(NodeId to, std::string_view bytes) {
        StdioNode& receiver = nodes_.at(to);
        const StdioNode::Delivery delivery = receiver.deliver(bytes);
        if (delivery == StdioNode::Delivery::unread && !receiver.paused()) {
            breaches_.add(to, Breach::input_unread, {});
        }
    }

    /// Carries a request to its node, or from node to node until one takes it or none is left.
    void take(maelstrom::Exchange::Step step) {
        while (const auto* send = std::get_if<maelstrom::Exchange::Send>(&step)) {
            StdioNode& node = nodes_.at(send->node);
            // Clients come when the node has answered `init`, its peers before that.
            if (node.serving() && node.deliver(send->line) == StdioNode::Delivery::done) {
                observer_.request_written(*send);
                return;
            }
            step = exchange_.refused(send->op);
        }
        const auto& done = std::get<maelstrom::Exchange::Done>(step);
        habits_.successes += done.answer.outcome == history::Outcome::ok ? 1U : 0U;
        observer_.request_ended(done.op, done.answer.outcome == history::Outcome::ok);
        news_.answered(done.op, done.answer);
    }

    void look() {
        for (auto& [id, node] : nodes_) {
            if (node.look()) {
                breaches_.add(id, Breach::output_closed, {});
            }
        }
        for (const auto& [id, node] : nodes_) {
            if (members_) {
                members_->look(id);
            }
            report_state(id);
        }
        notice_silence();
        os::call_after(look_timer_, look_interval, [this] { look(); });
    }

    /// Nodes of a Raft hear of one another within an election timeout. Whoever uses sockets of his
    /// own has to know before he waits for the end of a long run.
    void notice_silence() {
        const bool all_serve =
            std::ranges::all_of(nodes_, [](const auto& entry) { return entry.second.serving(); });
        if (!all_serve && !served_since_) {
            return;
        }
        const Clock::time_point now = Clock::now();
        served_since_ = served_since_.value_or(now);
        if (!habits_.messages && !maelstrom::needs_no_links(habits_) && !silence_told_ &&
            nodes_.size() > 1 && now - *served_since_ >= silence_bound) {
            silence_told_ = true;
            news_.remark(maelstrom::no_messages_remark());
        }
    }

    void report_state(NodeId id) {
        const StdioNode& node = nodes_.at(id);
        Observed observed;
        observed.node = id;
        observed.up = node.serving() && !node.paused();
        observed.role = "unknown";
        if (const Observed* reported = members_ ? members_->latest(id) : nullptr) {
            observed.term = reported->term;
            observed.role = reported->role;
        } else if (node.reign()) {
            observed.term = node.reign()->term;
            observed.role = leads(id) ? "leader" : "unknown";
        } else if (plan_.leader_by_messages && node.alive()) {
            const dialect::Standing standing = observer_.standing(id);
            observed.term = standing.term;
            observed.role = standing.role;
        }
        observed.reads_locally = observer_.reads_locally();
        news_.observed(observed);
    }

    /// Nobody claims a later reign.
    [[nodiscard]] bool leads(NodeId id) const {
        return std::none_of(nodes_.begin(), nodes_.end(), [&](const auto& entry) {
            return entry.second.reign() > nodes_.at(id).reign();
        });
    }

    asio::io_context& io_;
    const Plan& plan_;
    const StdioOptions options_;
    const News news_;
    std::optional<maelstrom::LeaderPattern> pattern_;
    const NodeNames names_;
    maelstrom::Exchange exchange_;
    maelstrom::BreachLog breaches_;
    StdioLinks links_;
    WireObserver observer_{plan_, dialect::setup_for(plan_), true};
    ServiceLink services_;
    asio::steady_timer look_timer_;
    std::map<NodeId, StdioNode> nodes_;
    std::optional<StdioMembers> members_;
    maelstrom::ProgramHabits habits_;                ///< But for what is looked up at the end.
    std::optional<Clock::time_point> served_since_;  ///< All nodes at once, for the first time.
    bool silence_told_ = false;
};

}  // namespace

std::unique_ptr<Wiring> make_stdio_wiring(asio::io_context& io,
                                          const Plan& plan,
                                          const StdioOptions& options,
                                          Wiring::News news) {
    return std::make_unique<StdioWiring>(io, plan, options, std::move(news));
}

}  // namespace squall::harness::process
