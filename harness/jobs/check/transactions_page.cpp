#include "harness/jobs/check/transactions_page.hpp"

#include <fmt/format.h>

#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/report/cycle_ring.hpp"
#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/page_frame.hpp"
#include "history/input_file.hpp"

namespace squall::harness::check {
namespace {

using checker::transactions::Finding;
using checker::transactions::ToldTransaction;
using report::escape_markup;

constexpr std::string_view style = R"(
main { max-width: 1200px; padding: 16px 16px 48px; overflow-wrap: anywhere; }
p { margin: 4px 0; }
.dim { color: var(--dim); }
.finding { display: flex; flex-wrap: wrap; gap: 8px 28px; align-items: flex-start;
  border: 1px solid var(--line); border-left: 4px solid var(--bad); border-radius: 8px; padding: 12px 16px; }
.finding.allowed { border-left-color: var(--line); }
.finding svg { flex: 0 1 340px; width: 100%; max-width: 340px; height: auto; }
.finding div { flex: 1 1 320px; min-width: 0; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: 2px 12px; margin: 4px 0 10px; font: 13px/1.6 ui-monospace, monospace; }
dt { font-weight: 700; }
dd { margin: 0; min-width: 0; }
ol { margin: 4px 0; padding-left: 22px; }
svg text { fill: var(--text); font: 13px ui-monospace, monospace; text-anchor: middle; dominant-baseline: central;
  paint-order: stroke; stroke: var(--page); stroke-width: 4px; }
svg circle { fill: var(--panel); stroke: var(--text); stroke-width: 1.5; }
svg .name { font-weight: 700; font-size: 14px; stroke: none; }
svg path { fill: none; stroke: var(--ok); stroke-width: 2; }
svg .head { fill: var(--ok); stroke: none; }
svg .missed path { stroke: var(--bad); stroke-dasharray: 6 3; } svg .missed .head { fill: var(--bad); }
svg .order path { stroke: var(--dim); } svg .order .head { fill: var(--dim); }
)";

std::string svg_of(const Finding& finding) {
    const report::CycleRing ring = report::cycle_ring(finding);
    if (ring.nodes.empty()) {
        return "";
    }
    std::string out =
        fmt::format(R"(<svg viewBox="{:.0f} {:.0f} {:.0f} {:.0f}" role="img" aria-label="{}">)",
                    -ring.half_width,
                    -ring.half_height,
                    2 * ring.half_width,
                    2 * ring.half_height,
                    escape_markup(finding.name + ": the sentences beside it say the same"));
    for (const report::RingArrow& arrow : ring.arrows) {
        out +=
            fmt::format(R"(<g class="{}"><path d="M{:.1f} {:.1f} Q{:.1f} {:.1f} {:.1f} {:.1f}"/>)",
                        arrow.kind,
                        arrow.begin.x,
                        arrow.begin.y,
                        arrow.control.x,
                        arrow.control.y,
                        arrow.end.x,
                        arrow.end.y);
        out += R"(<polygon class="head" points=")";
        for (const report::RingPoint& corner : arrow.head) {
            out += fmt::format("{:.1f},{:.1f} ", corner.x, corner.y);
        }
        out += fmt::format(R"("/><text x="{:.1f}" y="{:.1f}">{}</text></g>)",
                           arrow.label_at.x,
                           arrow.label_at.y,
                           escape_markup(arrow.label));
    }
    for (std::size_t i = 0; i < ring.nodes.size(); ++i) {
        out += fmt::format(
            "<circle cx=\"{0:.1f}\" cy=\"{1:.1f}\" r=\"{2:.0f}\"/>"
            "<text class=\"name\" x=\"{0:.1f}\" y=\"{1:.1f}\">{3}</text>",
            ring.nodes[i].x,
            ring.nodes[i].y,
            ring.node_radius,
            ring.names[i]);
    }
    return out + "</svg>";
}

std::string told(const Finding& finding, bool allowed) {
    std::string out = fmt::format(R"(<h2>{}</h2><p class="dim">{}</p><div class="finding{}">)",
                                  escape_markup(finding.name),
                                  escape_markup(finding.meaning),
                                  allowed ? " allowed" : "");
    out += svg_of(finding) + "<div><dl>";
    for (const ToldTransaction& each : finding.transactions) {
        out += fmt::format(R"(<dt>{}</dt><dd>{} <span class="dim">op #{} by client {}</span></dd>)",
                           each.name,
                           escape_markup(each.steps),
                           each.event,
                           each.client);
    }
    out += "</dl><ol>";
    for (const std::string& sentence : finding.sentences) {
        out += "<li>" + escape_markup(sentence) + "</li>";
    }
    return out + "</ol></div></div>";
}

}  // namespace

std::string transactions_page(const CheckedFile& checked,
                              const checker::transactions::TransactionsResult& result) {
    const std::string_view verdict = checker::to_string(checked.verdict);
    const std::string headline = fmt::format(
        "{}: {}",
        verdict,
        checked.reason.empty() ? "nothing contradicts " + checked.consistency : checked.reason);
    std::string page = report::page_begin(headline, style);
    page += fmt::format(
        "<main>\n<h1 class=\"{}\">{}</h1>\n",
        verdict,
        escape_markup(headline + ignored_words(checked.ignored, checked.ignored_violations)));
    page += fmt::format("<p>{}: {} {} transactions on {} keys</p>\n",
                        escape_markup(history::name_of_input(checked.file)),
                        checked.operations,
                        checked.model,
                        checked.keys);
    for (const std::string& warning : checked.warnings) {
        page += "<p>Warning: " + escape_markup(warning) + "</p>\n";
    }
    if (!checked.details.empty()) {
        page += "<p>" + escape_markup(checked.details.back()) + "</p>\n";
    }
    for (std::size_t i = 0; i < result.findings.size(); ++i) {
        page += told(result.findings[i], i >= result.excluded) + "\n";
    }
    return page + "</main>\n" + std::string(report::page_end);
}

}  // namespace squall::harness::check
