// The look of the page of a suite: that of report.html.
#pragma once

#include <string_view>

namespace squall::harness::suite {

inline constexpr std::string_view index_style = R"(
h3 { font-size: 15px; margin: 12px 0 4px; }
a { color: var(--ok); } .dim, small { color: var(--dim); font-weight: normal; }
pre { background: var(--panel); border: 1px solid var(--line); border-radius: 6px;
  padding: 8px 12px; overflow-x: auto; font: 13px/1.5 ui-monospace, monospace; }
.scroll { overflow-x: auto; }
table { border-collapse: collapse; font-size: 14px; margin: 6px 0; }
th, td { text-align: left; vertical-align: top; padding: 3px 16px 3px 0;
  border-bottom: 1px solid var(--line); }
th { color: var(--dim); font-weight: 600; white-space: nowrap; }
summary { cursor: pointer; margin: 12px 0; }
.tag { font-size: 12px; font-weight: 600; padding: 1px 7px; border-radius: 9px;
  color: var(--page); background: var(--dim); }
.tag.valid { background: var(--good); } .tag.invalid { background: var(--bad); }
.tag.unknown, .tag.void { background: var(--info-text); }
.tag, .scroll td { overflow-wrap: normal; } .when { white-space: nowrap; }
.finding { border: 1px solid var(--line); border-radius: 8px; padding: 4px 16px 8px; margin: 10px 0;
  overflow-wrap: anywhere; }
.finding.invalid { border-left: 4px solid var(--bad); }
.rest td:last-child { min-width: 16em; }
.legend { display: flex; flex-wrap: wrap; gap: 2px 16px; font-size: 13px; margin: 6px 0; }
.swatch { display: inline-block; width: 14px; height: 11px; border-radius: 2px; margin-right: 6px; }
.matrix th, .matrix td { white-space: nowrap; padding: 3px 10px; border: 1px solid var(--line); }
.matrix td.cell { text-align: right; font-variant-numeric: tabular-nums; border-left-width: 5px; }
.matrix .valid { border-left-color: var(--good); }
.matrix .invalid { border-left-color: var(--bad); background: color-mix(in srgb, var(--bad) 12%, transparent); }
.matrix .unknown, .matrix .void { border-left-color: var(--info); }
.matrix .not_run, .matrix .quarantined { border-left-color: var(--fail); }
.swatch.valid, .bar .valid { background: var(--good); }
.swatch.invalid, .bar .invalid { background: var(--bad); }
.swatch.unknown, .swatch.void, .bar .unknown, .bar .void { background: var(--info); }
.swatch.not_run, .swatch.quarantined, .bar .not_run, .bar .pending { background: var(--fail); }
.bar { display: inline-flex; width: 160px; height: 12px; border-radius: 3px; overflow: hidden; }
@media (max-width: 640px) {
  .matrix th { white-space: normal; }
  .matrix tr > th:first-child { position: sticky; left: 0; min-width: 7.5em; max-width: 9em;
    padding: 3px 6px; background: var(--page); } }
.bar i { display: block; height: 100%; }
)";

}  // namespace squall::harness::suite
