#include "harness/drivers/process/service/service_logs.hpp"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "history/visible_text.hpp"

namespace squall::harness::process {

namespace {

constexpr const char* leader = "leader";

/// Returns the beginning of the line, or the part around `offset` if that is further on.
std::string log_excerpt(std::string_view line, std::size_t offset) {
    constexpr std::size_t shown = 300;
    constexpr std::size_t context = 50;
    const std::string plain = plain_line(line);
    const std::size_t from = plain.size() <= shown || offset + context < shown
                                 ? 0
                                 : std::min(offset, plain.size()) - context;
    return (from > 0 ? "..." : "") + history::visible_line(plain.substr(from, shown));
}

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

void ServiceLogs::listen(history::NodeId node, OnRole trace) {
    if (!patterns_.empty() || !failure_lines_.empty()) {
        nodes_.emplace(node, Node{node, LogTail(""), LeaderClaims(node, ""), {}, std::move(trace)});
    }
}

void ServiceLogs::hear(history::NodeId node, std::string_view bytes) {
    if (const auto found = nodes_.find(node); found != nodes_.end()) {
        found->second.log.split(bytes, scanner(found->second), true);
    }
}

void ServiceLogs::begin_life(history::NodeId node) {
    if (const auto found = nodes_.find(node); found != nodes_.end() && keep_traces()) {
        found->second.trace ? found->second.trace("follower", 0)
                            : found->second.traces.begin_life();
    }
}

void ServiceLogs::end_life(history::NodeId node) {
    if (const auto found = nodes_.find(node); found != nodes_.end()) {
        found->second.log.end_life(scanner(found->second));
        found->second.said.reset();
    }
}

void ServiceLogs::look() {
    for (auto& [id, node] : nodes_) {
        node.log.poll(scanner(node));
    }
}

void ServiceLogs::drain() {
    for (auto& [id, node] : nodes_) {
        node.log.drain(scanner(node));
    }
}

LogTail* ServiceLogs::reader(history::NodeId node) {
    const auto found = nodes_.find(node);
    return found == nodes_.end() ? nullptr : &found->second.log;
}

std::vector<checker::Check> ServiceLogs::checks() const {
    checker::Check check = failures_;
    for (const auto& [id, node] : nodes_) {
        node.log.report_gap(id, check);
    }
    if (failure_lines_.empty() && check.verdict == checker::Verdict::valid) {
        return {};
    }
    return {check};
}

LogTail::OnLine ServiceLogs::scanner(Node& node) {
    return [this, &node](std::string_view line, bool whole) {
        find_failure(node, line);
        if (whole) {
            find_role(node, line);
        }
    };
}

void ServiceLogs::find_failure(Node& node, std::string_view line) {
    constexpr std::size_t lines_max = 5;
    if (failures_.details.size() >= lines_max) {
        return;
    }
    for (const auto& [text, pattern] : failure_lines_) {
        std::optional<Pattern::Match> match;
        try {
            match = pattern.find_in_line(line);
        } catch (const PatternExhausted& exhausted) {
            node.log.note_gap(exhausted.what());  // Another pattern may still match.
        }
        if (!match) {
            continue;
        }
        const std::string logged =
            fmt::format("n{} logged: {}", node.id, log_excerpt(line, match->offset));
        if (failures_.verdict == checker::Verdict::valid) {
            failures_.verdict = checker::Verdict::invalid;
            failures_.node = node.id;
            failures_.reason = logged;
        }
        failures_.details.push_back(fmt::format("log.failure '{}': {}", text, logged));
        break;
    }
}

void ServiceLogs::find_role(Node& node, std::string_view line) {
    for (const auto& [role, pattern] : patterns_) {
        const auto claim = pattern.claim(line);
        if (!claim) {
            continue;
        }
        const std::uint64_t before = node.said ? node.said->term : 0;
        node.said = Said{role, claim->term.value_or(before), ++roles_said_};
        if (keep_traces() && (role != leader || claim->term)) {
            node.trace ? node.trace(role, node.said->term) : node.traces.add(role, node.said->term);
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
                   std::tie(other->term, other->order) > std::tie(said->term, said->order);
        });
    return {outdated ? "unknown" : said->role, said->term};
}

}  // namespace squall::harness::process
