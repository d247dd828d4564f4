#include "harness/drivers/process/trace_follower.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include <nlohmann/json.hpp>

#include "checker/trace/body.hpp"
#include "harness/drivers/process/process_cluster.hpp"
#include "harness/support/os/files.hpp"
#include "history/text_input.hpp"

namespace squall::harness::process {

namespace {

namespace fs = std::filesystem;  // NOLINT(misc-unused-alias-decls): misreported in a merged unit.
using checker::Check;
using checker::Malformed;
using history::NodeId;
using Json = nlohmann::json;

constexpr std::size_t piece_bytes = std::size_t{64} << 10U;
/// No line about an election is nearly as long. One that is longer may have no end.
constexpr std::size_t trace_line_bytes_max = std::size_t{16} << 20U;
constexpr std::size_t depth_max = 8;

/// Other invariants would be judged from a part of their events.
constexpr std::array election_checks{"election-safety", "vote-once", "durable-hard-state"};

/// These lines decide `election_checks`.
bool about_elections(std::string_view line) {
    return line.find("\"role\"") != std::string_view::npos ||
           line.find("\"hard_state\"") != std::string_view::npos ||
           line.find("\"init\"") != std::string_view::npos;
}

Json json_of(std::string_view line) {
    if (history::nests_deeper(line, depth_max)) {
        throw Malformed{};
    }
    Json json = Json::parse(line, nullptr, false);
    if (!json.is_object()) {
        throw Malformed{};
    }
    return json;
}

}  // namespace

TraceFollower::TraceFollower(std::string run_directory,
                             const NodeNames& names,
                             std::vector<std::string> ignored_checks)
    : run_directory_(std::move(run_directory)),
      names_(names),
      ignored_checks_(std::move(ignored_checks)),
      nodes_(names.nodes()) {
    checker_.ignore(ignored_checks_);
    for (NodeId node = 1; node <= names.nodes(); ++node) {
        nodes_[node - 1].directory = node_directory(run_directory_, names, node) + "/trace";
    }
}

std::optional<TraceFollower::Life> TraceFollower::header_of(const std::string& path) {
    constexpr std::size_t header_bytes_max = 1000;
    const std::string line = os::part_of(path, 0, header_bytes_max);
    const std::size_t end = line.find('\n');
    if (end == std::string::npos) {
        return std::nullopt;
    }
    try {
        const Json json = json_of(std::string_view(line).substr(0, end));
        return Life{path, checker::node_id(json, "node"), checker::number(json, "inc")};
    } catch (const Malformed&) {
        return std::nullopt;
    }
}

std::optional<TraceFollower::Life> TraceFollower::life_after(const Node& node) {
    std::optional<Life> next;
    std::error_code error;
    for (fs::directory_iterator entry(node.directory, error), end; !error && entry != end;
         entry.increment(error)) {
        const std::string name = entry->path().filename().string();
        const bool known = node.life && node.life->path == entry->path().string();
        if (known || !name.starts_with("trace-") || !name.ends_with(".jsonl")) {
            continue;
        }
        std::optional<Life> life = header_of(entry->path().string());
        const bool later = life && (!node.life || life->incarnation > node.life->incarnation);
        if (later && (!next || life->incarnation < next->incarnation)) {
            next = std::move(life);
        }
    }
    return next;
}

/// Only then is it known who is meant by a vote for node 0.
bool TraceFollower::all_have_begun() {
    std::set<NodeId> numbers;
    for (Node& node : nodes_) {
        node.next = life_after(node);
        if (!node.next || !numbers.insert(node.next->number).second) {
            return false;
        }
    }
    numbers_.emplace(run_directory_, names_);
    return true;
}

bool TraceFollower::read_next() {
    if (done_ || (!numbers_ && !all_have_begun())) {
        return false;
    }
    for (std::size_t tried = 0; tried < nodes_.size(); ++tried) {
        if (read_piece(nodes_[turn_++ % nodes_.size()])) {
            return true;
        }
    }
    return false;
}

bool TraceFollower::read_piece(Node& node) {
    if (node.given_up) {
        return false;
    }
    std::string piece(piece_bytes, '\0');
    if (node.life) {
        node.file.clear();  // The end of the file may have moved.
        node.file.read(piece.data(), static_cast<std::streamsize>(piece.size()));
        piece.resize(static_cast<std::size_t>(node.file.gcount()));
        if (!piece.empty()) {
            node.rest += piece;
            take_lines(node);
            return true;
        }
    }
    if (!node.next) {
        // Whatever the life before wrote is read first: it may have gone on until now.
        node.next = life_after(node);
        return node.next.has_value();
    }
    node.file = std::ifstream(node.next->path, std::ios::binary);
    node.life = std::exchange(node.next, std::nullopt);
    node.rest.clear();
    return true;
}

void TraceFollower::take_lines(Node& node) {
    std::size_t begin = 0;
    try {
        for (std::size_t end = 0; (end = node.rest.find('\n', begin)) != std::string::npos;) {
            const std::string_view line = std::string_view(node.rest).substr(begin, end - begin);
            if (about_elections(line)) {
                take(node, line);
            }
            begin = end + 1;
        }
    } catch (const Malformed&) {
        node.given_up = true;
    }
    node.rest.erase(0, begin);
    node.given_up = node.given_up || node.rest.size() > trace_line_bytes_max;
}

void TraceFollower::take(const Node& node, std::string_view line) {
    const Json json = json_of(line);
    checker::TraceRecord record;
    record.node = checker::node_id(json, "node");
    record.incarnation = checker::number(json, "inc");
    record.sequence = checker::number(json, "seq");
    if (record.node != node.life->number || record.incarnation != node.life->incarnation) {
        throw Malformed{};
    }
    record.body = checker::trace_body_of(json);
    if (done_ || checker_.add(numbers_->translated(std::move(record)))) {
        return;
    }
    for (Check& check : checker_.results()) {
        const bool counts = std::ranges::count(election_checks, check.name) > 0 &&
                            std::ranges::count(ignored_checks_, check.name) == 0;
        if (!found_ && counts && check.verdict == checker::Verdict::invalid) {
            found_ = std::move(check);
            done_ = true;
        }
    }
}

std::optional<Check> TraceFollower::take_violation() {
    return std::exchange(found_, std::nullopt);
}

}  // namespace squall::harness::process
