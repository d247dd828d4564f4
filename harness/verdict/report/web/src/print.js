// On paper everything is open, light, and as wide as the paper.
import { unfold } from "./dom.js";

/** @param {() => void} redraw what is drawn in pixels of one width and one theme */
export function readyToPrint(redraw) {
  /** @type {HTMLDetailsElement[]} */
  let opened = [];
  addEventListener("beforeprint", () => {
    // What is unfolded may hold something folded.
    for (let closed = folds(); closed.length; closed = folds()) {
      closed.forEach(unfold);
      opened.push(...closed);
    }
    document.documentElement.classList.add("printing");
    redraw();
  });
  addEventListener("afterprint", () => {
    for (const details of opened) details.open = false;
    opened = [];
    document.documentElement.classList.remove("printing");
    redraw();
  });
}

/** @returns {HTMLDetailsElement[]} */
function folds() {
  return [...document.querySelectorAll("details")].filter((details) => !details.open);
}
