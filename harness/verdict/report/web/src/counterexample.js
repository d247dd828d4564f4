// Operations as bars on lanes: those of a finding, or those of one key. The order of the ends is that of the history;
// distances mean nothing, so that every value can be read.
import { h, s } from "./dom.js";
import { drawLinearization } from "./linearization.js";

const LANE = 64;
const BAR = 52;
const LEFT = 56;
const SHOWN_MAX = 40;

/** @typedef {import("./model.js").Operations} Operations */
/** @typedef {import("./model.js").Order} Order */
/** What is drawn besides the bars: who has which lane, with its name; what stands below a call; which operation cannot be
 *  explained, and which one was chosen (-1: none); the order that explains them.
 *  @typedef {{ lane: (i: number) => number, named: (i: number) => string, small: (i: number) => string,
 *   culprit: number, chosen: number, order: Order | null, title: string }} Style */

/** The ends of each bar, in pixels. @param {Operations} operations @param {number[]} shown @param {Style} style */
function spread(operations, shown, style) {
  const marks = [];
  for (const i of shown) {
    marks.push({ at: operations.invoked[i], i, isEnd: false });
    const closed = operations.raw.span[i] >= 0;
    marks.push({ at: closed ? operations.invoked[i] + operations.raw.span[i] : Infinity, i, isEnd: true });
  }
  marks.sort((a, b) => (a.at === b.at ? a.i - b.i : a.at - b.at));
  /** @type {Map<number, number>} */
  const left = new Map();
  /** @type {Map<number, number>} */
  const right = new Map();
  let x = LEFT;
  for (const { i, isEnd } of marks) {
    x += 26;
    if (isEnd) {
      x = Math.max(x, (left.get(i) ?? 0) + label(operations, i, style).length * 7.9 + 16);
      right.set(i, x);
    } else {
      left.set(i, x);
    }
  }
  return { left, right, width: x + 30 };
}

/** @param {Operations} operations @param {number[]} shown in the order of their beginning @param {Style} style
 *  @param {(i: number) => void} chosen a bar that was clicked */
export function drawBars(operations, shown, style, chosen) {
  const { left, right, width } = spread(operations, shown, style);
  const lanes = [...new Set(shown.map(style.lane))];
  const height = lanes.length * LANE + 12;
  const drawing = s("svg", {
    width, height, viewBox: `0 0 ${width} ${height}`, role: "img", class: "counterexample", "aria-label": style.title,
  });
  lanes.forEach((lane, row) => {
    const y = row * LANE + LANE / 2 + 6;
    const first = shown.find((i) => style.lane(i) === lane) ?? 0;
    drawing.append(
      s("line", { x1: LEFT, x2: width, y1: y, y2: y, class: "lane" }),
      s("text", { x: 4, y: y + 4, class: "client" }, style.named(first)));
  });
  const top = (/** @type {number} */ i) => lanes.indexOf(style.lane(i)) * LANE + 8;
  const place = (/** @type {number} */ i) => {
    const from = left.get(i);
    return from === undefined ? null : { left: from, right: right.get(i) ?? from, y: top(i) + BAR - 8 };
  };
  for (const i of shown) {
    const from = left.get(i) ?? 0;
    const open = operations.raw.span[i] < 0;
    const kind = i === style.culprit ? "culprit" : ["ok", "fail", "info"][operations.outcome(i)];
    drawing.append(
      s("g", { class: `bar ${kind}${i === style.chosen ? " chosen" : ""}`, onclick: () => chosen(i) },
        s("title", {}, operations.describe(i).join("\n")),
        s("rect", {
          x: from, y: top(i) + 2, rx: 5, height: BAR, width: (open ? width - 6 : right.get(i) ?? from) - from,
          "stroke-dasharray": open ? "5 4" : null,
        }),
        s("text", { x: from + 8, y: top(i) + 18 }, label(operations, i, style)),
        s("text", { x: from + 8, y: top(i) + 32, class: "small" }, style.small(i))));
  }
  if (style.order) drawing.append(drawLinearization(operations, style.order, place));
  return { drawing, place };
}

/** @param {Operations} operations @param {import("./model.js").Check} check @param {(i: number) => void} chosen */
export function drawCounterexample(operations, check, chosen) {
  const found = [...new Set(check.evidence.map((event) => operations.ofEvent(event)))]
    .filter((i) => i >= 0)
    .sort((a, b) => a - b);
  if (found.length === 0) return null;
  const culprit = unexplained(operations, check, found);
  const { drawing } = drawBars(operations, found.slice(-SHOWN_MAX), {
    lane: (i) => operations.raw.client[i], named: (i) => `c${operations.raw.client[i]}`,
    small: (i) => `${operations.key(i)} ${operations.events(i)}`,
    culprit, chosen: -1, order: check.linearization, title: check.reason,
  }, chosen);
  const scroll = h("div", { class: "scroll" }, drawing);
  // What does not fit stands at the end, also where the window is narrow.
  requestAnimationFrame(() => { scroll.scrollLeft = scroll.scrollWidth; });
  return h(
    "figure", {}, scroll,
    h("figcaption", {},
      "In the order of the history, not to scale. " +
        (check.linearization ? "The numbers are the longest partial linearization. " : "") +
        (culprit >= 0 ? "Red operations cannot be linearized. " : "") +
        (found.length > SHOWN_MAX ? `Only the last ${SHOWN_MAX} of ${found.length} operations are shown. ` : "") +
        "Click an operation to see all of its key."),
  );
}

/** The operation that does not fit: the first to be answered of those at which the longest order stops, or else the
 *  one that began last. @param {Operations} operations @param {import("./model.js").Check} check
 *  @param {number[]} found in the order of their beginning */
function unexplained(operations, check, found) {
  const isOutage = check.name === "progress" || check.name === "availability";
  if (isOutage || (!check.linearization && found.length !== 2)) return -1;
  const stops = (check.linearization?.[2] ?? [])
    .map(([event]) => operations.ofEvent(event))
    .filter((i) => i >= 0 && operations.outcome(i) === 0)
    .sort((a, b) => operations.invoked[a] + operations.raw.span[a] - operations.invoked[b] - operations.raw.span[b]);
  return stops[0] ?? found[found.length - 1];
}

/** @param {Operations} operations @param {number} i @param {Style} style */
function label(operations, i, style) {
  const text = `${operations.call(i)} ${operations.answer(i)}`;
  return (text.length > 48 ? text.slice(0, 47) + "…" : text).padEnd(style.small(i).length - 1, "\u00a0");
}
