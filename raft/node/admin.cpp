#include "raft/node/admin.hpp"

#include <chrono>
#include <iostream>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "raft/net/ask.hpp"
#include "raft/node/admin_options.hpp"
#include "raft/server/client_protocol.hpp"

namespace squall::raft::node {

namespace {

using server::ClientRequest;
using server::ClientResponse;
using server::MessageKind;
using server::ReplyStatus;
using Clock = std::chrono::steady_clock;

/// For one member to answer, and between two that are asked.
constexpr auto answer_time = std::chrono::seconds(3);
constexpr auto pause = std::chrono::milliseconds(100);
/// A new leader may not have heard from all members yet.
constexpr int quorum_attempts = 10;

/// Asks a member once. Nothing, and why, when no answer came.
[[nodiscard]] std::optional<ClientResponse> ask(const net::Address& member,
                                                const AdminOptions& options,
                                                const ClientRequest& request,
                                                std::string& problem) {
    const net::Answer answer =
        net::ask(member, options.cluster, encode(request), answer_time, options.tls);
    std::optional<ClientResponse> response;
    if (answer.payload) {
        response = server::decode_response(*answer.payload);
    }
    if (!response) {
        problem = answer.payload
                      ? fmt::format("{}: the response cannot be decoded", to_string(member))
                      : answer.problem;
    }
    return response;
}

[[nodiscard]] std::string in_words(const nlohmann::json& status) {
    const nlohmann::json& members = status.at("members");
    std::string words =
        fmt::format("node {} leads term {}; voters {}",
                    status.at("leader").get<NodeId>(),
                    status.at("term").get<Term>(),
                    fmt::join(members.at("voters").get<std::vector<NodeId>>(), ", "));
    if (const auto learners = members.at("learners").get<std::vector<NodeId>>();
        !learners.empty()) {
        words += fmt::format("; learners {}", fmt::join(learners, ", "));
    }
    for (const auto& [name, value] : members.at("settings").items()) {
        words += fmt::format("; {} {}", name, value.get<std::uint64_t>());
    }
    return words;
}

[[nodiscard]] bool lists(const nlohmann::json& members, const char* list, NodeId node) {
    const auto nodes = members.at(list).get<std::vector<NodeId>>();
    return std::ranges::find(nodes, node) != nodes.end();
}

class Admin {
  public:
    explicit Admin(AdminOptions options)
        : options_(std::move(options)), deadline_(Clock::now() + options_.patience) {}

    int run() {
        if (const std::optional<int> refused = add_priorities()) {
            return *refused;
        }
        if (options_.changes.empty() && options_.settings.empty()) {
            const auto status = await_status([](const nlohmann::json&) { return true; });
            if (status) {
                std::cout << status->dump(2) << "\n";
            }
            return status ? 0 : give_up("no member responded");
        }
        if (const std::optional<int> refused = request()) {
            return *refused;
        }
        const auto status =
            await_status([this](const nlohmann::json& found) { return is_done(found); });
        if (!status) {
            return give_up(
                "begun, but not done in time; it goes on by itself. If a new member does not catch "
                "up, its log may give the reason");
        }
        std::cout << in_words(*status) << "\n";
        if (!options_.changes.empty() && !is_transfer(options_.changes) &&
            status->at("members").at("level") < identity_level) {
            std::cerr << "warning: the cluster has no identity until every member has run this "
                         "release. Until then, add only empty directories, under new ids\n";
        }
        return 0;
    }

  private:
    /// A change always names a role, so a priority is sent with the member's present one. Returns
    /// the exit code if that is impossible.
    std::optional<int> add_priorities() {
        if (options_.priorities.empty()) {
            return std::nullopt;
        }
        // A follower may lag, so it is believed only if the leader is not among the addresses.
        std::size_t asked = 0;
        const auto status = await_status([&](const nlohmann::json& found) {
            return found.at("role") == "leader" ||
                   (++asked > options_.members.size() && found.at("leader") != no_node &&
                    found.at("commit") == found.at("last"));
        });
        if (!status) {
            return give_up("no member knows a leader");
        }
        const nlohmann::json& members = status->at("members");
        for (const auto& [node, priority] : options_.priorities) {
            const bool learns = lists(members, "learners", node);
            const bool votes = lists(members, "joining", node) ||
                               (lists(members, "voters", node) && !lists(members, "leaving", node));
            if (!learns && !votes) {
                problem_ = in_words(*status);
                return give_up(fmt::format(
                    "--priority: node {} is not a member; check the id, or add it with --voter",
                    node));
            }
            options_.changes.push_back(
                {node, learns ? MemberChange::To::learner : MemberChange::To::voter, {}, priority});
        }
        return std::nullopt;
    }

    /// Nothing once a member has taken the change.
    std::optional<int> request() {
        ClientRequest request;
        request.kind = options_.settings.empty() ? MessageKind::members : MessageKind::settings;
        request.request_id = 1;
        request.changes = options_.changes;
        request.settings = options_.settings;
        int without_quorum = 0;
        for (std::size_t turn = 0; Clock::now() < deadline_; ++turn) {
            const net::Address& member = options_.members[turn % options_.members.size()];
            const auto response = ask(member, options_, request, problem_);
            if (response && response->reply.status == ReplyStatus::ok) {
                return std::nullopt;
            }
            if (response && response->reply.status == ReplyStatus::malformed) {
                return give_up(response->reply.message);
            }
            if (response && response->reply.message == replica::no_quorum_message &&
                ++without_quorum == quorum_attempts) {
                problem_ = "--force overrides this";
                return give_up("refused: " + response->reply.message);
            }
            if (response) {
                problem_ = response->reply.status == ReplyStatus::not_leader
                               ? fmt::format("{} does not lead", to_string(member))
                               : response->reply.message;
            }
            std::this_thread::sleep_for(pause);
        }
        return give_up("no leader accepted the change");
    }

    template <class Condition>
    [[nodiscard]] std::optional<nlohmann::json> await_status(const Condition& wanted) {
        ClientRequest request;
        request.kind = MessageKind::status;
        for (std::size_t turn = 0; Clock::now() < deadline_; ++turn) {
            const net::Address& member = options_.members[turn % options_.members.size()];
            if (const auto response = ask(member, options_, request, problem_)) {
                auto status = nlohmann::json::parse(response->json, nullptr, false);
                if (status.is_object() && status.contains("members") && wanted(status)) {
                    return status;
                }
            }
            std::this_thread::sleep_for(pause);
        }
        return std::nullopt;
    }

    [[nodiscard]] bool is_done(const nlohmann::json& status) const {
        if (is_transfer(options_.changes)) {
            return status.at("leader") == options_.changes.front().node;
        }
        const nlohmann::json& members = status.at("members");
        // A joiner of an earlier request may never arrive. Older nodes report only `settled`.
        const bool committed = members.value("committed", members.at("settled").get<bool>());
        return committed && status.at("leader") != no_node &&
               std::ranges::all_of(options_.changes, [&members](const MemberChange& change) {
                   const NodeId node = change.node;
                   return lists(members, "voters", node) ==
                              (change.to == MemberChange::To::voter) &&
                          lists(members, "learners", node) ==
                              (change.to == MemberChange::To::learner) &&
                          !lists(members, "joining", node) && !lists(members, "leaving", node);
               });
    }

    [[nodiscard]] int give_up(const std::string& why) const {
        std::cerr << why << (problem_.empty() ? "" : " (" + problem_ + ")") << "\n";
        return exit_cannot_start;
    }

    static constexpr int exit_cannot_start = 1;

    AdminOptions options_;
    Clock::time_point deadline_;
    std::string problem_;
};

}  // namespace

int run_admin(int argc, const char* const* argv) {
    auto parsed = parse_admin_options(argc, argv);
    if (const auto* usage = std::get_if<Usage>(&parsed)) {
        std::cout << usage->out;
        std::cerr << usage->error;
        return usage->exit_code;
    }
    try {
        return Admin(std::get<AdminOptions>(std::move(parsed))).run();
    } catch (const std::runtime_error& error) {  // The TLS files are unusable.
        std::cerr << error.what() << "\n";
        return 1;
    }
}

}  // namespace squall::raft::node
