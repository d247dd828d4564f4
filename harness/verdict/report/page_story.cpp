// The story, its diagram and what the faults hit, as the page takes them.
#include <utility>

#include <nlohmann/json.hpp>

#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/fault_coverage.hpp"
#include "harness/verdict/report/message_sequence.hpp"
#include "harness/verdict/report/page_data.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::report {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t story_line_bytes_max = 1000;

std::int64_t story_microseconds(Time at) {
    return at.count() / 1000;
}

std::string story_line(const std::string& text) {
    return shortened(text, story_line_bytes_max);
}

Json sequence_json(const MessageSequence& sequence, const std::string& check) {
    Json lanes = Json::array();
    for (const SequenceLane& lane : sequence.lanes) {
        lanes.push_back({lane.name, lane.node});
    }
    Json bands = Json::array();
    for (const SequenceBand& band : sequence.bands) {
        bands.push_back({band.lane, band.from, band.to, band.role, band.term});
    }
    Json arrows = Json::array();
    for (const SequenceArrow& arrow : sequence.arrows) {
        arrows.push_back({arrow.from,
                          arrow.to,
                          arrow.sent,
                          arrow.received,
                          arrow.name,
                          story_line(arrow.label),
                          story_line(arrow.text),
                          to_string(arrow.fate),
                          arrow.decisive});
    }
    Json marks = Json::array();
    for (const SequenceMark& mark : sequence.marks) {
        marks.push_back({mark.lane,
                         mark.y,
                         story_microseconds(mark.at),
                         static_cast<int>(mark.weight),
                         mark.kind,
                         story_line(mark.label),
                         story_line(mark.text),
                         mark.line});
    }
    Json rules = Json::array();
    for (const SequenceRule& rule : sequence.rules) {
        // What was violated stands above the story.
        const bool said = rule.kind == "violation" && !check.empty();
        rules.push_back({rule.y,
                         story_microseconds(rule.at),
                         rule.kind,
                         story_line(said ? violation_words(check) : rule.text),
                         rule.line});
    }
    return {{"left", sequence_left},
            {"lane", sequence_lane},
            {"top", sequence_top},
            {"width", sequence.width},
            {"height", sequence.height},
            {"routine", sequence.routine},
            {"left_out", sequence.left_out},
            {"derived", sequence.derived},
            {"lanes", std::move(lanes)},
            {"bands", std::move(bands)},
            {"arrows", std::move(arrows)},
            {"marks", std::move(marks)},
            {"rules", std::move(rules)}};
}

}  // namespace

Json page_story(const Story& story, const Material& material, Time origin) {
    Json lines = Json::array();
    for (const Happening& each : story.lines) {
        lines.push_back({story_microseconds(each.at),
                         static_cast<int>(each.weight),
                         each.kind,
                         story_line(words_in_list(each))});
    }
    return {{"check", story_line(story.check)},
            {"reason", story_line(story.reason)},
            {"lines", std::move(lines)},
            {"left_out", story.left_out},
            {"sequence", sequence_json(message_sequence(story, material, origin), story.check)}};
}

Json page_coverage(const Plan& plan, const Material& material, Time origin) {
    const FaultCoverage coverage = fault_coverage(material, origin);
    Json rows = Json::array();
    for (const auto& [fault, cells] : coverage.cells) {
        Json counts = Json::array();
        for (const auto& [role, phase] : coverage.columns) {
            const auto found = cells.find({role, phase});
            counts.push_back(found == cells.end() ? 0 : found->second);
        }
        rows.push_back({story_line(fault), std::move(counts)});
    }
    return {{"columns", coverage.columns},
            {"rows", std::move(rows)},
            {"impossible",
             plan.loopback ? "The nodes shared the loopback network, so link faults were not "
                             "possible: this run says nothing about them."
                           : ""}};
}

}  // namespace squall::harness::report
