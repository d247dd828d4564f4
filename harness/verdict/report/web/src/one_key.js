// All operations of one key, with the longest order that explains them and where that order stops. It stands below the
// timeline, and is filled when an operation is clicked.
import { drawBars } from "./counterexample.js";
import { h } from "./dom.js";
import { counted } from "./words.js";

const SHOWN = 40; // Around the operation that was clicked; more would be too wide to find anything.

/** @typedef {import("./model.js").Run} Run */
/** @typedef {import("./model.js").Order} Order */

/** The order of each key. @param {Run} run @returns {Map<number, Order>} */
function ordersByKey(run) {
  const orders = new Map();
  for (const order of run.orders) {
    const [event] = order[1][0] ?? order[2][0] ?? [-1];
    const i = run.operations.ofEvent(event);
    if (i >= 0) orders.set(run.operations.raw.key[i], order);
  }
  return orders;
}

/** How far it goes. @param {Run} run @param {Order | undefined} order */
function inWords(run, order) {
  if (!order) {
    return run.orders.length
      ? "This page has no linearization for this key: it has too many operations, or its model needs a longer search."
      : "This page has no linearizations: the run is too large, or its operations are not checked one by one.";
  }
  const [initial, steps, blocked] = order;
  const begins = `The numbers are an order that explains ${blocked.length ? "as many of them as possible" : "all of them"}, from ${initial}.`;
  return blocked.length === 0
    ? begins
    : `${begins} It stops after ${counted(steps.length, "operation")}: ` +
      blocked.map(([event, why]) => `#${event} ${why}`).join("; ") + ".";
}

/** @param {Run} run */
export function oneKey(run) {
  const { operations } = run;
  const place = h("div", { class: "one-key", hidden: true, tabindex: -1, role: "region", "aria-label": "Operations of one key" });
  /** @type {Map<number, Order> | undefined} */
  let orders;

  /** @param {number[]} same @param {number} from @param {number} chosen */
  function draw(same, from, chosen) {
    orders ??= ordersByKey(run);
    const order = orders.get(operations.raw.key[chosen]);
    const shown = same.slice(from, from + SHOWN);
    const stop = order?.[2][0] ? operations.ofEvent(order[2][0][0]) : -1;
    const { drawing, place: of } = drawBars(operations, shown, {
      lane: (i) => operations.laneOf[i], named: () => "",
      small: (i) => `c${operations.raw.client[i]} ${operations.events(i)}`,
      culprit: stop, chosen, order: order ?? null, title: `Operations of key ${operations.key(chosen)}`,
    }, (i) => draw(same, from, i));
    const move = (/** @type {string} */ name, /** @type {number} */ to) => h(
      "button", { type: "button", disabled: to === from, onclick: () => draw(same, to, chosen) }, name);
    const last = Math.max(same.length - SHOWN, 0);
    const scroll = h("div", { class: "scroll" }, drawing);
    place.replaceChildren(
      h("h3", {}, `Key ${operations.key(chosen)}: ${counted(same.length, "operation")}`),
      h("p", {}, inWords(run, order)),
      scroll,
      h("div", { class: "controls" },
        same.length > SHOWN ? move("Earlier", Math.max(from - SHOWN / 2, 0)) : null,
        same.length > SHOWN ? move("Later", Math.min(from + SHOWN / 2, last)) : null,
        same.length > SHOWN ? h("span", { class: "dim" }, `${from + 1} to ${from + shown.length} of ${same.length}`) : null,
        h("button", { type: "button", onclick: () => { place.hidden = true; } }, "Close")));
    place.hidden = false;
    const bar = of(chosen);
    scroll.scrollLeft = bar ? bar.left - scroll.clientWidth / 3 : 0;
  }

  /** @param {number} i */
  function show(i) {
    const same = [];
    for (let at = 0; at < operations.count; ++at) {
      if (operations.raw.key[at] === operations.raw.key[i]) same.push(at);
    }
    draw(same, Math.max(Math.min(same.indexOf(i) - SHOWN / 2, same.length - SHOWN), 0), i);
    place.scrollIntoView({ block: "nearest" });
    place.focus({ preventScroll: true });
  }
  return { element: place, show };
}
