#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/happenings.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/fault_rows.hpp"
#include "history/notes.hpp"

namespace squall::harness::report {

namespace {

/// Whether nodes were down, or did not hear one another.
bool separates(const history::FaultRow& fault, bool takes_down) {
    return takes_down || fault.name == "partition" || fault.name == "pause" ||
           fault.effect.contains("messages_cut") || fault.detail.starts_with("cut");
}

}  // namespace

std::vector<Happening> fault_happenings(std::span<const history::Event> events,
                                        const NodeNames& names) {
    std::vector<Happening> all;
    const auto add =
        [&](Time at, Weight weight, const char* kind, const std::string& text) -> Happening& {
        Happening happening;
        happening.at = at;
        happening.weight = weight;
        happening.kind = kind;
        happening.text = shortened(text, 300);
        happening.mark = shortened(text, 80);
        return all.emplace_back(std::move(happening));
    };
    for (const history::FaultRow& fault : history::fault_rows(events)) {
        if (fault.skipped) {
            continue;
        }
        const bool named = fault.detail.starts_with(fault.name);
        const std::string what = named ? fault.detail : fault.name + ": " + fault.detail;
        Happening& begin = add(fault.begin, Weight::telling, "fault", "fault begins: " + what);
        begin.takes_down = fault.takes_down();
        const bool takes_down = begin.takes_down;
        if (separates(fault, takes_down)) {
            begin.separates_until = fault.end.value_or(Time::max());
        }
        for (const history::FaultTarget& target : fault.targets) {
            begin.others.push_back(target.node);
            if (target.role == "leader") {
                begin.text += fmt::format(" (n{} leads)", target.node);
            }
        }
        if (fault.end) {
            const std::string measured =
                fmt::format("{}", fmt::join(measured_in_words(fault, names), ", "));
            Happening& end = add(*fault.end,
                                 measured.empty() ? Weight::ordinary : Weight::telling,
                                 "fault",
                                 fmt::format("fault ends: {}{}{}",
                                             what,
                                             fault.name == "kill" ? ", restarted" : "",
                                             measured.empty() ? "" : " – " + measured));
            if (separates(fault, takes_down)) {
                end.separates_until = *fault.end;
            }
        }
    }
    for (const history::Event& event : events) {
        const std::optional<history::Note> note = history::note_of(event);
        if (!note) {
            continue;
        }
        if (const auto* ended = std::get_if<history::NodeEnded>(&*note)) {
            Happening& exit = add(event.time, Weight::telling, "exit", event.text);
            exit.node = names.numbered(ended->number);
            exit.mark = "exits";
            exit.separates_until = event.time;
        } else if (history::begins(event, history::RunPhase::heal)) {
            add(event.time, Weight::ordinary, "fault", "all faults are healed");
        }
    }
    return all;
}

std::vector<Happening> observed_leaders(std::span<const history::Event> events,
                                        const NodeNames& names) {
    std::vector<Happening> all;
    for (const history::Event& event : events) {
        const auto leader = history::leader_observed_in(event);
        if (!leader) {
            continue;
        }
        Happening& line = all.emplace_back();
        line.at = event.time;
        line.weight = Weight::telling;
        line.kind = "election";
        line.node = names.numbered(leader->number);
        line.term = leader->term;
        line.text = fmt::format("n{} reports that it is the leader{}",
                                line.node,
                                line.term == 0 ? "" : fmt::format(" of term {}", line.term));
        line.mark = "leader";
    }
    return all;
}

}  // namespace squall::harness::report
