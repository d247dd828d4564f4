// What to do next: the report of what is left of this run, and the commands that ask for the failure again, with how
// often it came when that was tried.
import { folded, h, table } from "./dom.js";

/** What, command, how often, page. @typedef {[string, string, string, string]} WayAgain */
/** @typedef {import("./model.js").Run} Run */

/** @param {string} text @param {string} what it is, for those who do not see it */
function copyable(text, what) {
  const copied = h("span", { class: "dim", role: "status" });
  const command = h("code", {}, text);
  const copy = () => {
    getSelection()?.selectAllChildren(command);
    copied.textContent = document.execCommand("copy") ? "copied" : "selected";
  };
  return [command, " ", h("button", { type: "button", onclick: copy, "aria-label": `Copy the command: ${what}` }, "Copy"), " ", copied];
}

/** The report that says it best, or the one that this one came from. @param {Run} run */
export function shorter(run) {
  const page = run.again.find(([, , , link]) => link)?.[3] ?? run.whole_run;
  return run.cut_down
    ? h("p", { class: "cut-down" }, run.cut_down + " ",
        page ? h("a", { href: page }, run.whole_run ? "Report of the original run" : "Report of the shrunk run") : null)
    : null;
}

/** @param {Run} run @param {(Node | null)[]} facts */
export function reproduceSection(run, facts) {
  const lag = run.lag_ms > 0
    ? `Squall's timers were at most ${run.lag_ms.toFixed(1)} ms late (${run.lag_recovery_ms.toFixed(1)} ms ` +
      `after healing). CPU steal was ${(run.cpu_steal * 100).toFixed(1)} %.`
    : "";
  return h("section", { class: "reproduce" }, h("h2", {}, "Reproduce"),
    run.again.map(([what, command, often]) => h("p", { class: "command" },
      run.again.length > 1 ? `${what[0].toUpperCase()}${what.slice(1)}: ` : null, ...copyable(command, what),
      run.command === "check" ? null : h("span", { class: "often" }, often))),
    run.page_command
      ? h("p", { class: "command" }, "From this page: ", ...copyable(run.page_command, "from this page"),
          h("span", { class: "often" }, "it carries the plan" + (run.tested ? ", but no program; squall report --bundle packs those" : "")))
      : null,
    run.shrink_command
      ? h("p", { class: "command" }, "Shrink this run: ", ...copyable(run.shrink_command, "shrink this run"))
      : null,
    run.reproduction ? h("p", { class: "dim" }, run.reproduction) : null,
    facts,
    lag ? h("p", { class: "dim" }, lag) : null,
    run.command === "check" ? null
      : folded(`Configuration, squall ${run.version}`, () => [table(["setting", "value"], flat(run.configuration))]));
}

/** @param {any} value @param {string} [path] @returns {[string, string][]} */
function flat(value, path = "") {
  if (value !== null && typeof value === "object" && !Array.isArray(value)) {
    return Object.entries(value).flatMap(([key, inner]) => flat(inner, path ? `${path}.${key}` : key));
  }
  return [[path, Array.isArray(value) ? value.join(", ") : String(value)]];
}
