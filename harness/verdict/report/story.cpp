#include "harness/verdict/report/story.hpp"

#include <algorithm>
#include <tuple>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "checker/catalogue.hpp"
#include "checker/rules/rules.hpp"
#include "harness/run/telling_line.hpp"
#include "harness/support/overloaded.hpp"
#include "harness/verdict/report/cluster_past.hpp"
#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/happenings.hpp"
#include "harness/verdict/report/message_sequence.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/notes.hpp"

namespace squall::harness::report {
namespace {

using checker::Check;
using history::Operation;

/// How far the story goes on after the violation.
constexpr Time after_the_end = std::chrono::milliseconds(5);

const checker::TraceRecord* find(std::span<const checker::TraceRecord> traces,
                                 const checker::TraceEventId& place) {
    const auto found = std::ranges::find_if(traces, [&](const checker::TraceRecord& record) {
        return record.sequence == place.sequence && record.incarnation == place.incarnation &&
               record.node == place.node;
    });
    return found == traces.end() ? nullptr : &*found;
}

std::optional<Time> exit_of(NodeId node, const Material& material) {
    const auto exit = std::ranges::find_if(material.events, [&](const history::Event& event) {
        const std::optional<history::Note> note = history::note_of(event);
        const auto* ended = note ? std::get_if<history::NodeEnded>(&*note) : nullptr;
        return ended != nullptr && material.names.numbered(ended->number) == node;
    });
    return exit == material.events.end() ? std::nullopt : std::optional(exit->time);
}

/// Where a violation came to light in the traces.
const checker::TraceEventId* place_of(const Check& check) {
    return check.traced.empty() ? nullptr : &check.traced.front();
}

void concern_record(const checker::TraceRecord& record, Concern& concern) {
    std::visit(
        Overloaded{
            [&](const checker::TraceHardState& state) { concern.terms.insert(state.term); },
            [&](const checker::TraceRole& role) { concern.terms.insert(role.term); },
            [&](const checker::TraceAppend& append) { concern.indices.insert(append.first); },
            [&](const checker::TraceCommit& commit) { concern.indices.insert(commit.index); },
            [&](const checker::TraceApply& apply) { concern.indices.insert(apply.first); },
            [&](const checker::TraceSnapshot& snapshot) { concern.indices.insert(snapshot.index); },
            [](const checker::TraceBound&) {},
            [&](const checker::TraceConfiguration& configuration) {
                concern.indices.insert(configuration.index);
            },
            [&](const auto& init) { concern.terms.insert(init.term); }},
        record.body);
}

Concern concern_of(const Check& check,
                   const Material& material,
                   std::span<const Operation> operations) {
    constexpr std::size_t events_max = 40;
    Concern concern;
    // The end of a counterexample is where it goes wrong.
    const std::size_t skip = check.evidence.size() - std::min(check.evidence.size(), events_max);
    concern.events.insert(check.evidence.begin() + static_cast<std::ptrdiff_t>(skip),
                          check.evidence.end());
    for (const Operation& operation : operations) {
        if (operation.position && operation.function != "read" &&
            (concern.events.contains(operation.invoked) ||
             concern.events.contains(operation.completed))) {
            concern.indices.insert(operation.position->index);
        }
    }
    const checker::TraceEventId* place = place_of(check);
    const checker::TraceRecord* record = place == nullptr ? nullptr : find(material.traces, *place);
    if (record != nullptr) {
        concern_record(*record, concern);
    }
    return concern;
}

Clocks clocks_of(const Results& results, const Material& material) {
    if (!material.messages.empty() && (results.command == "sim" || material.traces.empty())) {
        return Clocks::exact;
    }
    return std::ranges::any_of(material.events,
                               [](const history::Event& event) {
                                   return event.fault && event.fault->name == "clock";
                               })
               ? Clocks::bent
               : Clocks::one;
}

Happening violation(const Check& check, std::optional<Time> moment, Time end) {
    Happening line;
    line.at = moment.value_or(end);
    line.weight = Weight::decisive;
    line.kind = "violation";
    const std::string reason = sentence_of(check);
    line.text = fmt::format("{}: {}", check.name, reason.substr(0, reason.find('\n')));
    if (check.name == "no-crash" && !why_ended(check).empty()) {
        line.text += ". Its last log line: " + shortened(message_of(why_ended(check)), 200);
    }
    line.mark = violation_words(check.name);
    if (const checker::TraceEventId* place = place_of(check)) {
        line.node = place->node;
    }
    return line;
}

Happening quote_line(const checker::QuotedMessage& message) {
    Happening line;
    line.at = message.sent;
    line.weight = Weight::decisive;
    line.kind = "quote";
    line.node = message.from;
    line.others = {message.to};
    line.text = fmt::format("n{} sends to n{}: {}", message.from, message.to, message.text);
    line.mark = fmt::format("quoted, to n{}", message.to);
    return line;
}

/// Returns the earliest violated check that `wanted` accepts. One without a moment counts as late.
template <typename Predicate>
FirstViolation earliest_violation(const Results& results,
                                  const Material& material,
                                  Predicate wanted) {
    FirstViolation first;
    for (const Check& check : results.checks) {
        if (check.verdict != checker::Verdict::invalid || !wanted(check)) {
            continue;
        }
        const std::optional<Time> at = moment_of(check, material, results.monotonic_origin);
        if (first.check == nullptr || (at && (!first.moment || *at < *first.moment))) {
            first = {&check, at};
        }
    }
    return first;
}

/// The message that came to the node right before it, which may be why.
std::optional<Happening> cause_of(const Happening& what, std::span<const NodeMessage> messages) {
    constexpr Time shortly = std::chrono::milliseconds(4);
    const NodeMessage* last = nullptr;
    for (const NodeMessage& message : messages) {
        if (message.to == what.node && message.client < 0 && message.fate == Fate::arrived &&
            message.received <= what.at && what.at - message.received <= shortly &&
            (last == nullptr || message.received >= last->received)) {
            last = &message;
        }
    }
    if (last == nullptr) {
        return std::nullopt;
    }
    const Time took = last->received - last->sent;
    Happening cause;
    cause.at = last->received;
    cause.weight = Weight::decisive;
    cause.kind = "message";
    cause.node = last->to;
    cause.term = last->term;
    cause.others = {last->from};
    cause.mark = "gets " + message_label(*last);
    cause.text =
        fmt::format("n{} gets a message from n{}: {}", last->to, last->from, message_label(*last));
    if (took >= std::chrono::milliseconds(50)) {
        cause.text +=
            fmt::format(", sent {:.3f} s earlier", std::chrono::duration<double>(took).count());
    }
    return cause;
}

/// Weightier first, then elections and faults that kept nodes down or apart since the first
/// operation of the violation, then what is nearer to the moment.
void choose(std::vector<Happening>& lines, Time begin, Time moment, std::size_t most) {
    if (lines.size() <= most) {
        return;
    }
    std::vector<std::size_t> order(lines.size());
    for (std::size_t i = 0; i < order.size(); ++i) {
        order[i] = i;
    }
    const auto rank = [&](std::size_t i) {
        const Happening& line = lines[i];
        const Time distance = line.at > moment ? line.at - moment : moment - line.at;
        const bool separates =
            line.at <= moment &&
            (line.kind == "election" ? line.at >= begin : line.separates_until >= begin);
        return std::tuple(line.weight == Weight::decisive ? 0
                          : separates                     ? 1
                                                          : 2,
                          // A second away something telling counts as much as daily work does here.
                          distance + (line.weight == Weight::ordinary ? std::chrono::seconds(1)
                                                                      : std::chrono::seconds(0)));
    };
    std::ranges::stable_sort(order, {}, rank);
    order.resize(most);
    std::ranges::sort(order);
    std::vector<Happening> kept;
    kept.reserve(order.size());
    for (const std::size_t i : order) {
        kept.push_back(std::move(lines[i]));
    }
    lines = std::move(kept);
}

}  // namespace

std::optional<Time> begin_of(const Check& check, std::span<const history::Event> events) {
    std::optional<Time> first;
    for (const checker::QuotedMessage& message : check.messages) {
        first = std::min(first.value_or(message.sent), message.sent);
    }
    for (const std::uint64_t index : check.evidence) {
        const auto event = std::ranges::lower_bound(events, index, {}, &history::Event::index);
        if (event != events.end() && event->index == index) {
            first = std::min(first.value_or(event->time), event->time);
        }
    }
    return first;
}

std::optional<Time> moment_of(const Check& check, const Material& material, Time origin) {
    std::optional<Time> last;
    for (const std::uint64_t index : check.evidence) {
        const auto event =
            std::ranges::lower_bound(material.events, index, {}, &history::Event::index);
        if (event != material.events.end() && event->index == index) {
            last = std::max(last.value_or(event->time), event->time);
        }
    }
    if (!last && check.name == "no-crash") {
        last = exit_of(check.node, material);
    }
    if (!last) {
        const checker::TraceEventId* place = place_of(check);
        const checker::TraceRecord* record =
            place == nullptr ? nullptr : find(material.traces, *place);
        if (record != nullptr) {
            last = Time(record->raw_time_ns) - origin;
        }
    }
    for (const checker::QuotedMessage& message : check.messages) {
        last = std::max(last.value_or(message.sent), message.sent);
    }
    return last;
}

bool is_raft_rule(const Check& check) {
    return checker::rules::check_of_rule(check.rule) == check.name;
}

const std::string& words_in_list(const Happening& line) {
    return line.kind == "violation" ? line.mark : line.text;
}

FirstViolation first_violation(const Results& results, const Material& material) {
    // A rule's moment is that of its messages, which precede a wrong read. In that case, or without
    // quotes, traces tell the story of the damage better, and reports show the rule beside it.
    const auto leads = [&material](const Check& check) {
        return is_raft_rule(check) &&
               (material.traces.empty() || (!check.messages.empty() && check.name != "read-rules"));
    };
    const FirstViolation damage = earliest_violation(results, material, [&](const Check& check) {
        const checker::CheckEntry* entry = checker::find_check(check.name);
        return !leads(check) && (entry == nullptr || !entry->rule);
    });
    // A rule about availability does not explain a violation of safety.
    const bool unsafe = std::ranges::any_of(results.checks, [](const Check& check) {
        return check.verdict == checker::Verdict::invalid && !checker::is_of_service(check.name);
    });
    const FirstViolation rule = earliest_violation(results, material, [&](const Check& check) {
        return leads(check) && !(unsafe && checker::is_of_service(check.name));
    });
    if (rule.check != nullptr &&
        (!damage.moment ||
         (rule.moment ? *rule.moment < *damage.moment : !damage.check->evidence.empty()))) {
        return rule;
    }
    return damage.check != nullptr
               ? damage
               : earliest_violation(results, material, [](const Check&) { return true; });
}

Story tell(const Results& results,
           const Material& material,
           std::span<const Operation> operations,
           std::size_t lines_max) {
    Story story;
    const FirstViolation first = first_violation(results, material);
    const Check* check = first.check;
    story.moment = first.moment;
    if (check == nullptr) {
        return story;
    }
    story.check = check->name;
    story.reason = sentence_of(*check);
    const Time origin = results.monotonic_origin;
    Concern concern = concern_of(*check, material, operations);
    concern.all_votes = results.command == "sim" && results.plan.has(Ability::full_record);
    const ClusterPast past(material.traces, origin, material.messages);

    std::vector<Happening> all = fault_happenings(material.events, material.names);
    // The workload's operations have no part in a finding of the audit, or in a contradiction
    // between peer messages.
    if (check->detector != "audit" && (check->messages.empty() || check->name == "read-rules")) {
        std::ranges::move(
            operation_happenings(operations, material, past, concern, clocks_of(results, material)),
            std::back_inserter(all));
    }
    std::ranges::move(trace_happenings(material, past, origin, concern), std::back_inserter(all));
    if (std::ranges::find(all, "election", &Happening::kind) == all.end()) {
        std::ranges::move(observed_leaders(material.events, material.names),
                          std::back_inserter(all));
    }
    const Time end = material.events.empty() ? Time{} : material.events.back().time;
    const checker::TraceEventId* place = place_of(*check);
    std::optional<Happening> cause;
    for (Happening& each : all) {
        if (place != nullptr && each.place == *place) {
            each.weight = Weight::decisive;
            cause = cause_of(each, material.messages);
        }
    }
    if (cause) {
        all.insert(all.begin(), std::move(*cause));  // Before what it led to.
    }
    for (const Clue& clue : results.clues) {
        // A fault has a line already.
        if (clue.at && !clue.lines.empty() && results.cause &&
            results.cause->check == check->name &&
            std::ranges::count(all, *clue.at, &Happening::at) == 0) {
            Happening& line = all.emplace_back();
            line.at = *clue.at;
            line.weight = Weight::decisive;
            line.kind = "log";
            line.node = clue.node;
            line.text = clue.lines.front();
            line.mark = "log changes";
        }
    }
    std::transform(
        check->messages.rbegin(), check->messages.rend(), std::back_inserter(all), quote_line);
    all.push_back(violation(*check, story.moment, end));
    std::ranges::stable_sort(all, {}, &Happening::at);
    if (story.moment) {
        // What came after it explains nothing.
        std::erase_if(
            all, [&](const Happening& each) { return each.at > *story.moment + after_the_end; });
    }
    for (const Happening& each : all) {
        if (each.weight != Weight::detail) {
            story.lines.push_back(each);
        }
    }
    const std::size_t count = story.lines.size();
    const Time moment = story.moment.value_or(end);
    choose(story.lines, begin_of(*check, material.events).value_or(moment), moment, lines_max);
    story.left_out = count - story.lines.size();
    story.details = std::move(all);
    for (auto* lines : {&story.lines, &story.details}) {
        for (Happening& line : *lines) {
            line.text = material.names.in(std::move(line.text));
            line.mark = material.names.in(std::move(line.mark));
        }
    }
    return story;
}

}  // namespace squall::harness::report
