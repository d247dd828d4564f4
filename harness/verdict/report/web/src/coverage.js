// Which faults met nodes in which role, while they did what. What is empty, the run says nothing about.
import { h } from "./dom.js";

/** @typedef {{ columns: [string, string][], rows: [string, number[]][], impossible: string }} Coverage */

/** What no fault of the run met: classes, and nodes in some state. Empty: everything was met.
 *  @param {string[]} classes that were never injected @param {Coverage} coverage */
export function neverMet(classes, coverage) {
  /** @type {Map<string, string[]>} */
  const states = new Map();
  coverage.columns.forEach(([role, phase], i) => {
    if (coverage.rows.every(([, counts]) => counts[i] === 0)) states.set(role, [...(states.get(role) ?? []), phase]);
  });
  return [
    ...(classes.length ? [`no fault of class ${classes.join(", ")}`] : []),
    ...[...states].map(([role, phases]) => `no fault on a ${role} that was ${phases.join(" or ")}`),
  ];
}

/** @param {Coverage} coverage */
export function coverageTable(coverage) {
  const impossible = coverage.impossible ? h("p", {}, coverage.impossible) : null;
  if (coverage.rows.length === 0) return impossible;
  /** @type {[string, number][]} */
  const roles = [];
  for (const [role] of coverage.columns) {
    if (roles.length && roles[roles.length - 1][0] === role) ++roles[roles.length - 1][1];
    else roles.push([role, 1]);
  }
  const most = Math.max(...coverage.rows.flatMap(([, counts]) => counts), 1);
  const cell = (/** @type {number} */ count, /** @type {string} */ what, /** @type {string} */ where) => h(
    "td", { class: count ? "hit" : "never", title: `${what}: ${count || "never"}`, "data-label": where,
      style: count ? `--depth: ${Math.round(15 + (55 * count) / most)}%` : null },
    count ? String(count) : "·");
  const covered = coverage.rows.reduce((sum, [, counts]) => sum + counts.filter((c) => c > 0).length, 0);
  return h("div", {},
    h("h3", {}, "Nodes hit, by fault, role and phase"),
    h("div", { class: "scroll" }, h("table", { class: "coverage" },
      h("thead", {},
        h("tr", {}, h("th", {}), roles.map(([role, count]) => h("th", { colspan: count, scope: "colgroup" }, role))),
        h("tr", {}, h("th", { scope: "col" }, "fault"), coverage.columns.map(([, phase]) => h("th", { scope: "col" }, phase)))),
      h("tbody", {}, coverage.rows.map(([fault, counts]) => h("tr", {}, h("th", { scope: "row" }, fault),
        counts.map((count, i) => cell(count, `${fault} on a ${coverage.columns[i].join(", ")}`, coverage.columns[i].join(", ")))))))),
    h("p", { class: "dim" },
      `The role is that of the node when the fault began, and the phase is what the node was doing according to its trace. ` +
      `This run covers ${covered} of ${coverage.rows.length * coverage.columns.length} combinations. A dot means never.`),
    impossible);
}
