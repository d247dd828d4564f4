// report.html: reads the run from the page and builds everything below the verdict.
import "./report.css";
import { chartLegend, drawCharts } from "./charts.js";
import { followAddress } from "./address.js";
import { coverageTable, neverMet } from "./coverage.js";
import { folded, h, table } from "./dom.js";
import { classesOf, faultColour, faultTitle, measured } from "./faults.js";
import { evidenceOf, firstViolation, isShown, momentOf, placeOf, whatWasFound } from "./findings.js";
import { readRun } from "./model.js";
import { oneKey } from "./one_key.js";
import { readyToPrint } from "./print.js";
import { quoteSections } from "./quotes.js";
import { reproduceSection, shorter } from "./reproduce.js";
import { Timeline } from "./timeline.js";
import { View } from "./view.js";
import { counted, nodeName, seconds, span } from "./words.js";

/** @typedef {import("./model.js").Run} Run */

/** @param {Run} run @param {Timeline} timeline @param {View} view */
function controls(run, timeline, view) {
  const count = h("span", { class: "dim", role: "status" });
  const next = h("button", { type: "button", disabled: true, onclick: () => timeline.nextFound() }, "Next");
  const search = h("input", {
    type: "search", placeholder: "k3 write info, c4, n2, 158, #355", "aria-label": "Find operations",
    oninput: () => {
      const found = timeline.search(search.value);
      next.disabled = found === 0;
      count.textContent = search.value.trim() ? `${found} found` : "";
    },
    onkeydown: (/** @type {KeyboardEvent} */ event) => { if (event.key === "Enter") timeline.nextFound(); },
  });
  const first = firstViolation(run);
  if (first) timeline.onViolation = () => timeline.show(evidenceOf(run, first), momentOf(first));
  return h("div", { class: "controls" },
    search, next, count,
    h("span", { class: "spring" }),
    first
      ? h("button", { type: "button", class: "bad", onclick: () => timeline.onViolation() }, "Jump to the first violation")
      : null,
    h("button", { type: "button", "aria-label": "Zoom in", onclick: () => view.zoom(0.5) }, "+"),
    h("button", { type: "button", "aria-label": "Zoom out", onclick: () => view.zoom(2) }, "−"),
    h("button", { type: "button", onclick: () => view.all() }, "Whole run"));
}

/** @param {Run} run */
function legend(run) {
  /** @param {string} name @param {string} words */
  const entry = (name, words) => h("span", {}, h("i", { class: "swatch " + name }), words);
  const classes = classesOf(run.faults);
  return h("div", { class: "legend" },
    h("p", {}, h("b", {}, "Operations"), entry("read", "read ok"), entry("ok", "mutation ok"),
      entry("fail", "fail: certainly not done"), entry("info", "info: outcome unknown")),
    classes.length
      ? h("p", {}, h("b", {}, "Faults"), classes.map((name) => entry("fault " + faultColour(name), name)),
          h("span", { class: "dim" }, "pale: no effect was measured; grey lines: start of healing, settling and final reads"))
      : null,
    run.log_excerpts.length
      ? h("p", {}, h("b", {}, "Logs"), entry("logged-error", "error"), entry("info", "warning"),
          h("span", { class: "dim" }, "a bar is a repeated line; point at one to read it"))
      : null,
    run.nodes.length
      ? h("p", {}, h("b", {}, "Nodes"), entry("role-leader", "leader"), entry("role-candidate", "candidate"),
          entry("role-pre_candidate", "pre-candidate"), entry("role-follower", "follower"),
          entry("restart", "restart"), entry("exit", "crashed or hung"), entry("snapshot", "snapshot taken"), entry("snapshot installed", "snapshot installed"),
          h("span", { class: "dim" }, "thin strip: fault on this node; blue line: commit index; dotted line: durable index; amber area: applied index"))
      : null);
}

/** A run that ended before it began. @param {Run} run */
function isEmpty(run) {
  return run.operations.count + run.faults.length + run.nodes.length === 0;
}

/** Whether there is enough for lines over time: a history alone knows no time, a shrunk run hardly any.
 *  @param {Run} run */
function hasCharts(run) {
  return run.command !== "check" && run.series.p50.filter((latency) => latency !== null).length > 2;
}

/** What is not shown, in sentences. @param {Run} run */
function leftOut(run) {
  const { operations } = run;
  const said = [];
  if (operations.count < operations.total) {
    const { every, window } = operations.sample;
    said.push(
      `${operations.count.toLocaleString("en")} of ${operations.total.toLocaleString("en")} operations are shown: ` +
      (window ? `all from ${seconds(window[0] / 1e6)} to ${seconds(window[1] / 1e6)}, around the first finding, and ` : "") +
      `one in ${every} of the ${window ? "others" : "run"}. history.jsonl has all of them, and the charts below count all of them.`);
  }
  if (run.faults_total > run.faults_shown) {
    said.push(`The first ${run.faults_shown} of ${run.faults_total} faults are shown.`);
  }
  if (run.logs_total > run.logs.length) {
    said.push(`This page contains the ${run.logs.length} of ${run.logs_total} log lines that are closest to the first finding.`);
  }
  if (run.no_nodes) said.push(`The timeline of some or all nodes is missing: ${run.no_nodes}.`);
  return said;
}

/** @param {Run} run @param {Timeline} timeline @param {View} view */
function timelineSection(run, timeline, view) {
  if (isEmpty(run)) return h("section", {}, h("h2", {}, "Timeline"), h("p", {}, "The run ended before anything happened."));
  const key = oneKey(run);
  timeline.onOperation = key.show;
  return h("section", {}, h("h2", {}, "Timeline"), controls(run, timeline, view), timeline.element, key.element, legend(run),
    leftOut(run).map((sentence) => h("p", { class: "left-out" }, sentence)),
    h("p", { class: "dim" },
      "Click an operation to see all of its key; the address then links to that moment. " +
      "Use the wheel to zoom, drag to pan, drag with shift to zoom into a range, and double-click to see the whole run. " +
      "Keys: arrows pan, + and − zoom, 0 shows the whole run, n goes to the next operation found" +
      (firstViolation(run) ? ", v goes to the first violation" : "") + "."));
}

/** @param {Run} run */
function faultSection(run) {
  if (run.fault_summary.length === 0) return null;
  const rows = () => run.faults.map((fault) => [
    seconds(fault.begin), fault.open ? "to the end" : span(fault.end - fault.begin), fault.name, faultTitle(fault),
    fault.targets.map(([node, role]) => `${nodeName(node)} ${role}`).join(", "), measured(fault),
  ]);
  const steps = run.faults.filter((fault) => fault.name === "ramp").length > 1 ? " and steps of ramps" : "";
  return h("section", {}, h("h2", {}, "Faults"),
    table(["class", "effect"], run.fault_summary),
    coverageTable(run.coverage),
    run.faults.length
      ? folded(run.faults.length === 1 ? "The fault" : `All ${run.faults.length} faults${steps}`,
          () => [table(["begin", "duration", "class", "fault", "nodes hit", "measured effect (sum over the nodes)"], rows())])
      : null);
}

/** Above everything else: what the headline leaves open, and where a shorter report is. @param {Run} run */
function top(run) {
  return h("div", { class: "facts" },
    run.verdict_meaning ? h("p", {}, h("b", {}, run.verdict_meaning)) : null,
    run.after_headline ? h("pre", { tabindex: 0 }, run.after_headline) : null,
    shorter(run),
    notes(run, true),
    run.verdict === "invalid" ? null : aboutTheRun(run));
}

/** The remarks about known defects, or all others. @param {Run} run @param {boolean} known */
function notes(run, known) {
  return run.remarks.filter((remark) => remark.startsWith(run.known_defect_note) === known)
    .map((remark) => h("p", {}, h("span", { class: "dim" }, "Note: "), remark));
}

/** @param {Run} run */
function aboutTheRun(run) {
  return [
    run.tested ? h("p", {}, h("span", { class: "dim" }, "Tested: "), run.tested) : null,
    run.settings ? h("p", {}, h("span", { class: "dim" }, "Settings: "), run.settings) : null,
    notes(run, false),
    run.command === "check"
      ? h("p", {}, `${run.counts}. Model ${run.configuration.workload}. squall ${run.version}.`)
      : h("p", {},
      `${run.counts} (${run.ok_per_second.toFixed(0)} ok/s); final reads ${run.final_counts}. ` +
        `${counted(run.configuration.nodes, "node")}, workload ${run.configuration.workload}, seed ${run.seed}` +
        (run.bug ? `, injected bug ${run.bug}` : "") + `. squall ${run.version}.`),
  ].flat();
}

/** The parts of the run that could have refuted the verdict. @param {Run} run */
function basis(run) {
  if (run.basis.length === 0) return null;
  return h("section", {}, h("h2", {}, "Basis of the verdict"),
    h("table", {}, h("tbody", {},
      run.basis.map(([label, text]) => h("tr", {}, h("th", { scope: "row" }, label), h("td", {}, text))))),
    run.rules.length
      ? folded(`All ${run.rules.length} rules for Raft's messages`, () => [table(["rule", "check", "status"],
          run.rules.map(([rule, check, missing]) => [rule, check, missing ? `not checked: needs ${missing}` : "checked"]))])
      : null);
}

/** What the verdict *valid* says, and what it does not. @param {Run} run */
function worth(run) {
  if (!run.worth) return null;
  const never = neverMet(run.never_hit, run.coverage);
  return h("section", {}, h("h2", {}, "Strength of this verdict"),
    h("p", {}, run.worth),
    never.length ? h("p", {}, "This run had ", never.join("; "), ".") : null);
}

/** @param {Run} run */
function checkSection(run) {
  return h("section", {}, h("h2", {}, "Checks"),
    table(["check", "detector", "verdict", ""], run.checks.map((check) => [
      check.name, check.detector, h("span", { class: "tag " + check.verdict.replace(" ", "-") }, check.verdict),
      check.verdict === "valid" || check.verdict === "not checked" ? check.details.map((line) => h("div", {}, line))
        : isShown(run, check) ? h("a", { href: "#" + placeOf(check) }, "above") : check.reason,
    ])));
}

const run = readRun(JSON.parse(/** @type {HTMLElement} */ (document.getElementById("run")).textContent ?? ""));
const view = new View(run.end);
const timeline = new Timeline(run, view);
const charts = h("div", { class: "charts" });
const sections = [
  top(run),
  run.verdict === "invalid" ? null : basis(run),
  worth(run),
  ...whatWasFound(run, timeline),
  ...(run.verdict === "valid" ? [] : quoteSections(run)),
  run.verdict === "invalid" ? reproduceSection(run, aboutTheRun(run)) : null,
  run.verdict === "invalid" ? basis(run) : null,
  timelineSection(run, timeline, view),
  hasCharts(run) ? h("section", {}, h("h2", {}, "Over time"), chartLegend(run), charts) : null,
  faultSection(run),
  ...(run.verdict === "valid" ? quoteSections(run) : []),
  checkSection(run),
  run.verdict === "invalid" || run.command === "check" ? null : reproduceSection(run, []),
].filter((section) => section !== null);
/** @type {HTMLElement} */ (document.getElementById("report")).append(...sections);
if (!isEmpty(run)) {
  timeline.resize();
  const redrawCharts = hasCharts(run) ? drawCharts(run, view, charts) : () => {};
  readyToPrint(() => {
    timeline.recolour();
    redrawCharts();
  });
  followAddress(timeline);
}
document.documentElement.dataset.ready = "true";
