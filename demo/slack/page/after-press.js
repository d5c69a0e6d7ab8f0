// Postpones redrawing during a press: a browser drops the click if its element is replaced before the release.

/** A menu that the browser opens on a press swallows the release. */
const LONGEST_PRESS_MS = 2_000;

/** @template T @param {(change: T) => void} redraw @returns {(change: T) => void} */
export function afterPress(redraw) {
  /** @type {T[]} */
  const waiting = [];
  let isPressed = false;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  const flush = () => {
    for (const change of waiting.splice(0)) redraw(change);
  };
  /** @param {number} ms */
  const endIn = (ms) => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      isPressed = false;
      flush();
    }, ms);
  };
  const press = () => {
    isPressed = true;
    endIn(LONGEST_PRESS_MS);
  };
  addEventListener("pointerdown", press, true);
  // The click follows the release, and what it changes is drawn at once.
  addEventListener("click", () => (isPressed = false), true);
  for (const end of ["pointerup", "pointercancel"]) addEventListener(end, () => endIn(0), true);
  return (change) => {
    waiting.push(change);
    if (!isPressed) flush();
  };
}
