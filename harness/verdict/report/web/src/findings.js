// What went wrong, in the order in which it is read: what was seen, how it happened, what else came of it.
import { addressOf } from "./address.js";
import { drawCounterexample } from "./counterexample.js";
import { drawCycle } from "./cycle.js";
import { folded, h } from "./dom.js";
import { around } from "./moment.js";
import { storySection } from "./story.js";
import { counted, seconds } from "./words.js";

/** @typedef {import("./model.js").Run} Run */
/** @typedef {import("./model.js").Check} Check */
/** @typedef {import("./timeline.js").Timeline} Timeline */

/** The operations that a check stands on. @param {Run} run @param {Check} check */
export function evidenceOf(run, check) {
  return [...new Set(check.evidence.map((event) => run.operations.ofEvent(event)))].filter((i) => i >= 0);
}

/** @param {Check} check @returns {[number, number] | null} */
export function momentOf(check) {
  return check.at && [check.at[0] / 1e6, check.at[1] / 1e6];
}

/** The check that was violated first, if anybody knows when: the one that the story is told for.
 *  @param {Run} run */
export function firstViolation(run) {
  const first = run.first_violation;
  return first && first.at !== null ? run.checks[first.check] : undefined;
}

/** Whether a finding of its own tells of it. Where something is violated, or the harness failed, what could not be judged
 *  is no news. @param {Run} run @param {Check} check */
export function isShown(run, check) {
  return check.verdict === "invalid" || (check.verdict === "unknown" && run.verdict === "unknown");
}

/** The name of its finding in links. @param {Check} check */
export function placeOf(check) {
  return "finding-" + check.name;
}

/** @param {Run} run @param {Check} check @param {Timeline} timeline */
function finding(run, check, timeline) {
  const operations = evidenceOf(run, check);
  const moment = momentOf(check);
  const cycle = run.cycle?.check === check.name ? run.cycle : null;
  const drawing = cycle ? drawCycle(cycle, check) : drawCounterexample(run.operations, check, (i) => timeline.onOperation(i));
  const inWords = () => [
    h("pre", { tabindex: 0 }, check.details.join("\n")),
    check.details_left_out ? h("p", { class: "dim" }, `results.json has ${check.details_left_out} more lines`) : null,
  ];
  return h(
    "article", { class: "finding " + check.verdict, id: placeOf(check) },
    h("h3", {}, h("span", { class: "tag " + check.verdict }, check.verdict),
      ` ${check.title} `, h("small", {},
        ...(moment ? ["at ", h("a", { href: addressOf(moment[1]) }, seconds(moment[1])), ", "] : []), `checker: ${check.detector}`)),
    run.reason_is_headline && run.reasons[0] === `${check.name}: ${check.reason}` ? null : h("p", {}, check.reason),
    drawing,
    check.meaning ? h("p", { class: "dim" }, "Requirement: ", check.meaning) : null,
    // What is drawn is the same in words.
    check.details.length === 0 || cycle ? null : drawing ? folded("These operations in words", inWords) : inWords(),
    around(run, operations, moment),
    operations.length || moment
      ? h("button", { type: "button", onclick: () => timeline.show(operations, moment) }, "Show in the timeline")
      : null,
  );
}

/** @param {Run} run @param {Timeline} timeline */
export function whatWasFound(run, timeline) {
  const shown = run.checks.filter((check) => isShown(run, check)).sort((a, b) => a.distance - b.distance);
  const more = run.reasons.slice(1).filter((reason) => !run.checks.some((c) => reason === `${c.name}: ${c.reason}`));
  const others = more.length ? h("ul", {}, more.map((reason) => h("li", {}, reason))) : null;
  const undecided = run.undecided ? h("p", { class: "dim" }, run.undecided) : null;
  if (shown.length === 0 && !others) return [];
  const first = run.first_violation && run.checks[run.first_violation.check];
  if (!first) {
    return [h("section", {}, h("h2", {}, "Findings"), others, shown.map((check) => finding(run, check, timeline)), undecided)];
  }
  // A broken rule is never a consequence of the damage.
  const rules = shown.filter((check) => check.raft_rule && !first.raft_rule);
  const worst = shown.find((check) => check.name === run.headline_check && check !== first && !rules.includes(check));
  const rest = shown.filter((check) => check !== first && check !== worst && !rules.includes(check));
  return [
    h("section", {}, h("h2", {}, "Evidence"), others, worst ? finding(run, worst, timeline) : null, finding(run, first, timeline)),
    run.clues.length ? h("section", {}, h("h2", {}, "Where to look"), h("pre", { tabindex: 0 }, run.clues.join("\n"))) : null,
    storySection(run.story),
    ...rules.map((check) => h("section", {}, h("h2", {}, "Broken rule"), finding(run, check, timeline))),
    rest.length || undecided
      ? h("section", {},
          rest.length
            ? h("details", { class: "consequences" }, h("summary", {}, h("h2", {}, counted(rest.length, "other finding"))),
                rest.map((check) => finding(run, check, timeline)))
            : null,
          undecided)
      : null,
  ];
}
