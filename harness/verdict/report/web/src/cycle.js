// Transactions that contradict each other: in a ring, with what each depends on, and the reads that prove it. Where
// everything stands is decided in cycle_ring.cpp.
import { h, s } from "./dom.js";

/** @typedef {[number, number]} Point */
/** @typedef {[string, [Point, Point, Point], Point[], Point, string]} Arrow */
/** @typedef {{ width: number, height: number, radius: number, nodes: [Point, string][], arrows: Arrow[] }} Ring */
/** Transactions are name, steps, event and client.
 *  @typedef {{ check: string, ring: Ring, transactions: [string, string, number, number][], sentences: string[] }} Cycle */

/** @param {Ring} ring */
function drawRing(ring) {
  if (ring.nodes.length === 0) return null;
  const { width, height } = ring;
  return s("svg", {
    class: "ring", viewBox: `${-width} ${-height} ${2 * width} ${2 * height}`, role: "img",
    "aria-label": "a cycle of transactions; the sentences beside it say the same",
  },
    ring.arrows.map(([kind, [begin, control, end], head, at, label]) => s("g", { class: kind },
      s("path", { d: `M${begin}Q${control} ${end}` }),
      s("polygon", { points: head.join(" ") }),
      s("text", { x: at[0], y: at[1] }, label))),
    ring.nodes.map(([[x, y], name]) => s("g", {},
      s("circle", { cx: x, cy: y, r: ring.radius }),
      s("text", { x, y, class: "name" }, name))));
}

/** @param {Cycle} cycle @param {import("./model.js").Check} check */
export function drawCycle(cycle, check) {
  // Its other lines are the transactions and the sentences again.
  const beyond = check.details.filter((line) => !/^(- |T\d+: )/.test(line));
  return h("div", { class: "cycle" }, drawRing(cycle.ring),
    h("div", {},
      h("dl", {}, cycle.transactions.flatMap(([name, steps, event, client]) => [
        h("dt", {}, name), h("dd", {}, steps, " ", h("small", {}, `op #${event} by c${client}`))])),
      h("ol", {}, cycle.sentences.map((sentence) => h("li", {}, sentence))),
      beyond.map((line) => h("p", { class: "dim" }, line))));
}
