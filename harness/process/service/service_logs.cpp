#include "harness/process/service/service_logs.hpp"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "history/visible_text.hpp"

namespace squall::harness::process {

namespace {

constexpr const char* leader = "leader";

}  // namespace

ServiceLogs::ServiceLogs(const services::Description& service)
    : failure_lines_(service.failure_lines) {
    for (const auto& [role, line] : service.role_lines) {
        patterns_.emplace(role, maelstrom::LeaderPattern(line));
    }
    // Without its term, nobody could say whether a leader is one too many.
    const auto found = patterns_.find(leader);
    keep_traces_ =
        found != patterns_.end() && found->second.tells_terms() && !service.writes_traces();
}

void ServiceLogs::watch(history::NodeId node, const std::string& directory) {
    if (!patterns_.empty() || !failure_lines_.empty()) {
        nodes_.emplace(
            node,
            Node{node, LogTail(directory + "/log"), LeaderClaims(node, directory + "/trace"), {}});
    }
}

void ServiceLogs::begin_life(history::NodeId node) {
    if (const auto found = nodes_.find(node); found != nodes_.end() && keep_traces()) {
        found->second.traces.begin_life();
    }
}

void ServiceLogs::end_life(history::NodeId node) {
    if (const auto found = nodes_.find(node); found != nodes_.end()) {
        read(found->second);
        found->second.said.reset();
    }
}

void ServiceLogs::look() {
    for (auto& [id, node] : nodes_) {
        read(node);
    }
}

void ServiceLogs::drain() {
    if (failure_lines_.empty()) {
        return;
    }
    for (auto& entry : nodes_) {
        entry.second.log.drain([&](std::string_view line) { hear(entry.second, line); });
    }
}

std::vector<checker::Check> ServiceLogs::checks() const {
    return failure_lines_.empty() ? std::vector<checker::Check>{} : std::vector{failures_};
}

void ServiceLogs::read(Node& node) {
    node.log.poll([&](std::string_view line) { hear(node, line); });
}

void ServiceLogs::hear(Node& node, std::string_view line) {
    constexpr std::size_t lines_max = 5;
    constexpr std::size_t shown = 300;
    for (const auto& [text, pattern] : failure_lines_) {
        if (failures_.details.size() >= lines_max || !pattern.fits(line)) {
            continue;
        }
        const std::string logged =
            fmt::format("n{} logged: {}", node.id, history::visible_line(line.substr(0, shown)));
        if (failures_.verdict == checker::Verdict::valid) {
            failures_.verdict = checker::Verdict::invalid;
            failures_.node = node.id;
            failures_.reason = logged;
        }
        failures_.details.push_back(fmt::format("log.failure '{}': {}", text, logged));
        break;
    }
    for (const auto& [role, pattern] : patterns_) {
        const auto claim = pattern.claim(line);
        if (!claim) {
            continue;
        }
        const std::uint64_t before = node.said ? node.said->term : 0;
        node.said = Said{role, claim->term.value_or(before), std::chrono::steady_clock::now()};
        if (keep_traces() && (role != leader || claim->term)) {
            node.traces.add(role, node.said->term);
        }
        return;
    }
}

ServiceLogs::Role ServiceLogs::role(history::NodeId node) const {
    const auto found = nodes_.find(node);
    const std::optional<Said> said = found == nodes_.end() ? std::nullopt : found->second.said;
    if (!said) {
        return {};
    }
    const bool outdated =
        said->role == leader && std::ranges::any_of(nodes_, [&](const auto& each) {
            const std::optional<Said>& other = each.second.said;
            return other && other->role == leader &&
                   std::tie(other->term, other->at) > std::tie(said->term, said->at);
        });
    return {outdated ? "unknown" : said->role, said->term};
}

}  // namespace squall::harness::process
