#include "harness/check/transactions_page.hpp"

#include <fmt/format.h>

#include "harness/report/cycle_ring.hpp"
#include "harness/report/escape.hpp"
#include "history/input_file.hpp"

namespace squall::harness::check {
namespace {

using checker::transactions::Finding;
using checker::transactions::ToldTransaction;
using report::escape_markup;

constexpr std::string_view style = R"(
:root { color-scheme: light dark;
  --page: #ffffff; --panel: #f6f7f9; --text: #1c2126; --dim: #667078; --line: #d5d9dd;
  --good: #24793f; --bad: #cf2f2f; --doubt: #94600a; --data: #2f74c0; --missed: #cf2f2f; --order: #667078; }
@media (prefers-color-scheme: dark) { :root {
  --page: #14171a; --panel: #1d2126; --text: #e4e7ea; --dim: #929ba4; --line: #363c43;
  --good: #46b06c; --bad: #ff6b63; --doubt: #e0a030; --data: #5b9fe6; --missed: #ff6b63; --order: #929ba4; } }
* { box-sizing: border-box; }
body { margin: 0; background: var(--page); color: var(--text); font: 15px/1.5 system-ui, sans-serif; }
main { max-width: 1200px; margin: 0 auto; padding: 16px 16px 48px; overflow-wrap: anywhere; }
h1 { font-size: 22px; line-height: 1.35; margin: 0 0 10px; padding: 14px 18px; border-radius: 8px;
  border-left: 8px solid var(--good); background: var(--panel); }
h1.invalid { border-color: var(--bad); }
h1.unknown { border-color: var(--doubt); }
h2 { font-size: 18px; margin: 28px 0 4px; }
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
svg path { fill: none; stroke: var(--data); stroke-width: 2; }
svg .head { fill: var(--data); stroke: none; }
svg .missed path { stroke: var(--missed); stroke-dasharray: 6 3; } svg .missed .head { fill: var(--missed); }
svg .order path { stroke: var(--order); } svg .order .head { fill: var(--order); }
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
    const std::string headline = escape_markup(fmt::format(
        "{}: {}",
        verdict,
        checked.reason.empty() ? "nothing contradicts " + checked.consistency : checked.reason));
    std::string page = fmt::format(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
        "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src "
        "'unsafe-inline'\">\n<meta name=\"viewport\" content=\"width=device-width, "
        "initial-scale=1\">\n<meta name=\"color-scheme\" content=\"light dark\">\n"
        "<title>{0}</title>\n<style>{1}</style>\n</head>\n<body>\n<main>\n<h1 "
        "class=\"{2}\">{0}</h1>\n",
        headline,
        style,
        verdict);
    page += fmt::format("<p>{}: {} {} transactions on {} keys</p>\n",
                        escape_markup(history::name_of_input(checked.file)),
                        checked.operations,
                        checked.model,
                        checked.keys);
    if (!checked.details.empty()) {
        page += "<p>" + escape_markup(checked.details.back()) + "</p>\n";
    }
    for (std::size_t i = 0; i < result.findings.size(); ++i) {
        page += told(result.findings[i], i >= result.excluded) + "\n";
    }
    return page + "</main>\n</body>\n</html>\n";
}

}  // namespace squall::harness::check
