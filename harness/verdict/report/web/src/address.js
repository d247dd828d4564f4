// A link to a moment: report.html#t=12.3 opens the page with the timeline there.

const WIDTH = 2; // Seconds that are shown around it.

/** @param {number} time in seconds */
export function addressOf(time) {
  return "#t=" + time.toFixed(3);
}

/** The moment that an address names; null: none. @param {string} hash */
export function momentIn(hash) {
  const found = /^#t=(\d+(?:\.\d+)?)$/.exec(hash);
  return found ? Number(found[1]) : null;
}

/** Writes the moment into the address, so that it can be copied from there. @param {number} time */
export function remember(time) {
  try {
    history.replaceState(null, "", addressOf(time));
  } catch {
    // Some browsers refuse that to files; the page works without.
  }
}

/** Goes where the address says, now and whenever it changes.
 *  @param {import("./timeline.js").Timeline} timeline */
export function followAddress(timeline) {
  const go = () => {
    const time = momentIn(location.hash);
    if (time === null) return;
    const { view } = timeline;
    const at = Math.min(time, view.end);
    const width = Math.min(WIDTH, view.end);
    view.set(at - width / 2, at + width / 2);
    timeline.pin(at);
    timeline.element.scrollIntoView({ block: "center" });
  };
  addEventListener("hashchange", go);
  go();
}
