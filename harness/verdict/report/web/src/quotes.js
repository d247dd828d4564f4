// The system's own words: warnings and errors in its logs, and its error responses.
import { h, table } from "./dom.js";
import { nodeName } from "./words.js";

/** The node, the first and last time in microseconds, those in words, the text, and whether it is only a warning.
 *  @typedef {[number, number, number, string, string, boolean]} Quote */

const ROW = 14;

/** @param {string} title @param {Quote[]} quotes */
function quoteSection(title, quotes) {
  return quotes.length
    ? h("section", { class: "quotes" }, h("h2", {}, title),
        table(["node", "when", "text"], quotes.map(([node, , , when, text]) => [nodeName(node), when, text])))
    : null;
}

/** @param {import("./model.js").Run} run */
export function quoteSections(run) {
  return [
    quoteSection("Warnings and errors in the logs", run.log_excerpts),
    quoteSection("Most frequent error responses", run.error_responses),
  ];
}

/** The rows of the timeline that show log lines, one for each node. */
export class LogRows {
  /** @param {Quote[]} quotes @param {number} top */
  constructor(quotes, top) {
    // Errors are drawn over warnings.
    this.quotes = [...quotes].sort((a, b) => Number(b[5]) - Number(a[5]));
    this.nodes = [...new Set(quotes.map(([node]) => node))].sort((a, b) => a - b);
    this.top = top;
    this.bottom = top + this.nodes.length * ROW;
  }

  /** @param {CanvasRenderingContext2D} g */
  drawLabels(g) {
    this.nodes.forEach((node, i) => g.fillText(`${nodeName(node)} log`, 6, this.top + (i + 0.5) * ROW));
  }

  /** @param {CanvasRenderingContext2D} g @param {import("./timeline.js").Timeline} timeline */
  draw(g, timeline) {
    for (const [node, first, last, , , warning] of this.quotes) {
      const y = this.top + this.nodes.indexOf(node) * ROW;
      const [x0, x1] = [timeline.x(first / 1e6), timeline.x(last / 1e6)];
      g.fillStyle = timeline.colour(warning ? "info" : "bad");
      g.fillRect(x0, y + ROW / 2 - 1.5, x1 - x0, 3);
      for (const x of [x0, x1]) g.fillRect(x - 1.5, y + 1, 3, ROW - 2);
    }
  }

  /** @param {number} y @param {number} time @param {number} slack in seconds @returns {string[] | null} */
  describe(y, time, slack) {
    const wanted = this.nodes[Math.floor((y - this.top) / ROW)];
    const lines = this.quotes
      .filter(([node, first, last]) => node === wanted && first / 1e6 - slack <= time && time <= last / 1e6 + slack)
      .map(([node, , , when, text]) => `${nodeName(node)} (${when}): ${text}`);
    return lines.length ? lines : null;
  }
}
