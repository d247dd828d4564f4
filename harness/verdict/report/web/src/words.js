// Times and nodes as people read them.

/** The node that is called n0; 0 where none is. A page shows one run. */
let zeroth = 0;

/** @param {number} node the number of n0 */
export function callNodes(node) {
  zeroth = node;
}

/** @param {number} node */
export function nodeName(node) {
  return `n${node === zeroth ? 0 : node}`;
}

/** The node of a name; -1: it is no name of a node. @param {string} name */
export function nodeOf(name) {
  const number = /^n\d+$/.test(name) ? Number(name.slice(1)) : -1;
  return number === 0 ? zeroth || -1 : number;
}

/** A moment of the run. @param {number} time */
export function seconds(time) {
  return time.toFixed(3) + " s";
}

/** A length of time. @param {number} time */
export function span(time) {
  return time < 1 ? (time * 1000).toFixed(time < 0.01 ? 2 : 0) + " ms" : time.toFixed(2) + " s";
}

/** "1 fault", "2 faults". @param {number} count @param {string} what */
export function counted(count, what) {
  return `${count.toLocaleString("en")} ${what}${count === 1 ? "" : "s"}`;
}
