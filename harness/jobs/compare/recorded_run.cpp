#include "harness/jobs/compare/recorded_run.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checker/former_words.hpp"
#include "harness/jobs/compare/trace_bytes.hpp"
#include "harness/run/trace_setup.hpp"
#include "harness/support/failure.hpp"
#include "history/jsonl.hpp"
#include "history/jsonl_lines.hpp"
#include "history/jsonl_scan.hpp"
#include "history/random.hpp"
#include "history/text_input.hpp"

namespace squall::harness::compare {
namespace {

using Json = nlohmann::ordered_json;
using checker::Check;
using checker::Verdict;

constexpr std::size_t head_bytes_max = std::size_t{1} << 20U;
constexpr std::size_t depth_max = 8;

Json head_of(const RecordedRun& run) {
    Json exits = Json::array();
    for (const NodeExited& exited : run.record.unplanned_exits) {
        exits.push_back({{"node", exited.node},
                         {"how", exited.how},
                         {"last_words", exited.last_words},
                         {"by_fault", exited.by_fault},
                         {"for_ever", exited.for_ever}});
    }
    Json checks = Json::array();
    for (const Check& check : run.record.trace_checks) {
        Json quotes = Json::array();
        for (const checker::QuotedMessage& each : check.messages) {
            quotes.push_back({{"from", each.from},
                              {"to", each.to},
                              {"sent_ns", each.sent.count()},
                              {"text", each.text}});
        }
        checks.push_back({{"name", check.name},
                          {"detector", check.detector},
                          {"verdict", checker::to_string(check.verdict)},
                          {"reason", check.reason},
                          {"details", check.details},
                          {"node", check.node}});
        // Most checks have none of these, and each run is encoded twice.
        if (check.verdict == Verdict::invalid || !check.deviations.empty()) {
            checks.back().update({{"rule", check.rule},
                                  {"headline", check.headline},
                                  {"messages", std::move(quotes)},
                                  {"deviations", check.deviations}});
        }
    }
    Json rules = Json::object();
    for (const checker::RuleStatus& status : run.record.rules) {
        rules[status.rule] = status.missing;
    }
    return {{"squall_recorded_run", runner_version},
            {"elapsed_ns", run.record.elapsed.count()},
            {"void_reason", run.record.void_reason},
            {"exits", std::move(exits)},
            {"checks", std::move(checks)},
            {"rules", std::move(rules)},
            {"syncs", run.syncs.value_or(0)},
            {"messages", run.traffic.messages},
            {"payload_bytes", run.traffic.payload_bytes}};
}

Verdict verdict_from(const std::string& text) {
    for (const Verdict verdict : {Verdict::valid, Verdict::unknown, Verdict::invalid}) {
        if (text == checker::to_string(verdict)) {
            return verdict;
        }
    }
    throw Failure("a recorded run has an unknown verdict");
}

void read_head(const Json& head, RecordedRun& run) {
    run.record.elapsed = Duration(head.at("elapsed_ns").get<std::int64_t>());
    run.record.void_reason = head.at("void_reason").get<std::string>();
    for (const Json& exited : head.at("exits")) {
        run.record.unplanned_exits.push_back({exited.at("node").get<NodeId>(),
                                              exited.at("how").get<std::string>(),
                                              exited.at("last_words").get<std::string>(),
                                              exited.at("by_fault").get<bool>(),
                                              exited.at("for_ever").get<bool>()});
    }
    for (const Json& json : head.at("checks")) {
        Check check;
        check.name = json.at("name").get<std::string>();
        check.detector = json.at("detector").get<std::string>();
        check.verdict = verdict_from(json.at("verdict").get<std::string>());
        check.reason = json.at("reason").get<std::string>();
        check.details = json.at("details").get<std::vector<std::string>>();
        // A runner that was built from an older revision tells it in its sentence only.
        check.node = json.value("node", NodeId{0});
        check.rule = json.value("rule", "");
        check.headline = json.value("headline", "");
        check.deviations = json.value("deviations", std::vector<std::string>());
        for (const Json& each : json.value("messages", Json::array())) {
            check.messages.push_back({each.at("from").get<NodeId>(),
                                      each.at("to").get<NodeId>(),
                                      Time(each.at("sent_ns").get<std::int64_t>()),
                                      each.at("text").get<std::string>()});
        }
        checker::read_former_words(check);
        run.record.trace_checks.push_back(std::move(check));
    }
    const Json rules = head.value("rules", Json::object());
    for (const auto& [rule, missing] : rules.items()) {
        run.record.rules.push_back({rule, missing.get<std::string>()});
    }
    if (head.contains("syncs")) {
        run.syncs = head.at("syncs").get<std::uint64_t>();
    }
    run.traffic.messages = head.at("messages").get<std::uint64_t>();
    run.traffic.payload_bytes = head.at("payload_bytes").get<std::uint64_t>();
}

/// What this program's own checker says of the traces goes before, and instead of, what the other
/// program's said.
void judge_traces(RecordedRun& run) {
    // A simulator records in the order in which things happened.
    checker::TraceChecker checker(checker::TraceOrder::real);
    set_up_for(run.record.plan, checker);
    for (const checker::TraceRecord& record : run.traces) {
        checker.add(record);
    }
    std::vector<Check> checks = checker.results();
    for (Check& theirs : run.record.trace_checks) {
        if (std::ranges::count(checks, theirs.name, &Check::name) == 0) {
            checks.push_back(std::move(theirs));
        }
    }
    run.record.trace_checks = std::move(checks);
}

class Sections {
  public:
    explicit Sections(std::string_view bytes) : rest_(bytes) {}

    std::string_view next() {
        const std::size_t end = rest_.substr(0, 24).find('\n');
        std::uint64_t size = 0;
        for (const char digit : rest_.substr(0, end == rest_.npos ? 0 : end)) {
            size = digit >= '0' && digit <= '9' ? size * 10 + static_cast<unsigned>(digit - '0')
                                                : recorded_bytes_max + 1;
        }
        if (end == rest_.npos || end == 0 || size > rest_.size() - end - 1) {
            throw Failure("a recorded run is truncated");
        }
        const std::string_view section = rest_.substr(end + 1, size);
        rest_.remove_prefix(end + 1 + size);
        return section;
    }

  private:
    std::string_view rest_;
};

std::string section(const std::string& content) {
    return fmt::format("{}\n", content.size()) + content;
}

std::string history_of(const std::vector<history::Event>& events) {
    std::string lines = history::header_line() + "\n";
    for (const history::Event& event : events) {
        lines += history::to_line(event);
        lines += '\n';
    }
    return lines;
}

history::Event event_from(const history::ScannedEvent& scanned, history::ValueTable& values) {
    history::Event event;
    event.index = scanned.index;
    event.time = Time(scanned.time);
    event.type = scanned.type;
    event.client = scanned.client;
    event.node = scanned.node;
    event.function = scanned.function;
    event.key = scanned.key;
    event.value = values.value(history::whole(scanned.value, values));
    if (scanned.applied != history::Applied::unsaid) {
        event.applied = scanned.applied == history::Applied::yes;
    }
    event.error = scanned.error;
    event.position = scanned.position;
    event.final_read = scanned.final_read;
    return event;
}

/// Equivalent to `history::load`, but parses as JSON only the lines that the scanner declines.
std::vector<history::Event> events_from(std::string_view bytes) {
    std::vector<history::Event> events;
    history::ValueTable values;
    history::ScannedEvent scanned;
    const auto add = [&](std::string_view line, std::uint64_t index) {
        const Time before = events.empty() ? Time{} : events.back().time;
        const bool usual = history::scan_event(line, values, scanned) && scanned.index == index &&
                           scanned.time >= before.count();
        events.push_back(usual ? event_from(scanned, values)
                               : history::event_of_line(line, index, before));
    };
    std::istringstream lines{std::string(bytes)};
    std::vector<std::string> warnings;
    if (const auto error =
            history::read_event_lines(lines, "a recorded run's history", warnings, add)) {
        throw Failure(error->message());
    }
    return events;
}

}  // namespace

std::string encode(const RecordedRun& run) {
    // Last words of a node may be anything.
    return section(head_of(run).dump(-1, ' ', true, Json::error_handler_t::replace)) +
           section(to_json(run.record.realised)) + section(history_of(run.record.events)) +
           section(trace_bytes(run.traces));
}

RecordedRun decode(std::string_view bytes, const Plan& plan) {
    RecordedRun run;
    run.record.plan = plan;
    Sections sections(bytes);
    const std::string_view head = sections.next();
    if (head.size() > head_bytes_max || history::nests_deeper(head, depth_max)) {
        throw Failure("the head of a recorded run is too large");
    }
    try {
        read_head(Json::parse(head), run);
    } catch (const nlohmann::json::exception& error) {
        throw Failure(fmt::format("the head of a recorded run is malformed: {}",
                                  history::printable(error.what())));
    }
    run.record.realised = plan_from_json(std::string(sections.next()), "a recorded run's plan");
    run.record.events = events_from(sections.next());
    run.traces = traces_from(sections.next());
    judge_traces(run);
    return run;
}

std::string digest(std::string_view bytes) {
    // Two independent lanes of a word a step; against chance, not against a forger.
    std::uint64_t a = bytes.size();
    std::uint64_t b = ~a;
    for (std::size_t at = 0; at < bytes.size(); at += 8) {
        std::uint64_t word = 0;
        for (const char c : bytes.substr(at, 8)) {
            word = word << 8U | static_cast<unsigned char>(c);
        }
        a = history::mix(a ^ word);
        b = (b ^ word) * 0x100000001b3ULL;
        b ^= b >> 29U;
    }
    return fmt::format("{:016x}{:016x}", a, b);
}

}  // namespace squall::harness::compare
