// Each operation as a point: when it began, how long it took, what it was and how it ended. However many there are, no
// more points are painted than the drawing has places.

const PLACE = 3; // Pixels of the screen that one point takes.
const SHAPES_MAX = 4000; // More points than this are too near to each other to have shapes.
export const OUTCOMES = ["ok", "fail", "info"];
export const SHAPES = ["●", "■", "▲", "◆", "✚"];

/** The functions of a run, the most frequent first: each has a shape, and all further ones the last.
 *  @param {import("./model.js").Operations} operations @returns {string[]} */
export function functionsOf(operations) {
  /** @type {Map<number, number>} */
  const counts = new Map();
  for (const name of operations.raw.function) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1]).map(([name]) => operations.texts[name]);
}

/** @param {CanvasRenderingContext2D} g @param {number} shape @param {number} x @param {number} y @param {number} size */
function mark(g, shape, x, y, size) {
  const r = size / 2;
  g.beginPath();
  if (shape === 0) g.arc(x, y, r, 0, 2 * Math.PI);
  else if (shape === 1) g.rect(x - r, y - r, size, size);
  else if (shape === 2) { g.moveTo(x, y - r); g.lineTo(x + r, y + r); g.lineTo(x - r, y + r); }
  else if (shape === 3) { g.moveTo(x, y - r); g.lineTo(x + r, y); g.lineTo(x, y + r); g.lineTo(x - r, y); }
  else { g.rect(x - r, y - r / 3, size, r / 1.5); g.rect(x - r / 3, y - r, r / 1.5, size); }
  g.fill();
}

/** @param {import("./model.js").Operations} operations */
export function pointsOf(operations) {
  const shapeOfText = new Map(functionsOf(operations).map((name, i) => [name, Math.min(i, SHAPES.length - 1)]));
  const shapes = Uint8Array.from(operations.raw.function, (/** @type {number} */ name) => shapeOfText.get(operations.texts[name]) ?? 0);
  /** Points of the visible part: one for each place, the worst outcome of those that share it.
   *  @param {CanvasRenderingContext2D} g @param {{ left: number, top: number, width: number, height: number }} box
   *  @param {[number, number]} times @param {(milliseconds: number) => number} toY @param {(name: string) => string} colour
   *  @param {number} ratio */
  return function paint(g, box, times, toY, colour, ratio) {
    const place = PLACE * ratio;
    const columns = Math.ceil(box.width / place) + 1;
    const rows = Math.ceil(box.height / place) + 1;
    const taken = new Int32Array(columns * rows).fill(-1);
    const scale = box.width / (times[1] - times[0]);
    let count = 0;
    for (let i = 0; i < operations.count; ++i) {
      const start = operations.start[i];
      if (start < times[0] || start > times[1] || operations.isFinal(i)) continue;
      // What was never answered stands at the upper edge.
      const open = operations.raw.length[i] < 0;
      const y = open ? 0 : Math.min(Math.max(toY((operations.end[i] - start) * 1000) - box.top, 0), box.height);
      const at = Math.floor(y / place) * columns + Math.floor(((start - times[0]) * scale) / place);
      if (taken[at] < 0) ++count;
      if (taken[at] < 0 || operations.outcome(taken[at]) < operations.outcome(i)) taken[at] = i;
    }
    const size = (count > SHAPES_MAX ? PLACE : PLACE + 2.5) * ratio;
    for (const [outcome, name] of OUTCOMES.entries()) {
      g.fillStyle = colour(name);
      for (let at = 0; at < taken.length; ++at) {
        const i = taken[at];
        if (i < 0 || operations.outcome(i) !== outcome) continue;
        const x = box.left + ((at % columns) + 0.5) * place;
        const y = box.top + (Math.floor(at / columns) + 0.5) * place;
        if (count > SHAPES_MAX) g.fillRect(x - size / 2, y - size / 2, size, size);
        else mark(g, shapes[i], x, y, size);
      }
    }
  };
}
