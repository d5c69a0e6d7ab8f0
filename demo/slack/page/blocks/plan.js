// A plan block: a title, and its tasks with a mark for the status of each.
import { el } from "../dom.js";
import { richText } from "../text/mrkdwn.js";

/** @typedef {import("./view-state.js").Loose} Loose */

/** @type {Readonly<Record<string, string>>} */
const MARKS = { pending: "○", in_progress: "●", complete: "✓", error: "✗" };

/** @param {Loose} block @param {import("./context.js").BlockContext} context */
export function drawPlan(block, context) {
  const names = context.app.names();
  const task = (/** @type {Loose} */ { title, status, details, output }) =>
    el(
      "li",
      { class: "task", "data-status": status },
      el("span", { class: "task-mark", role: "img", "aria-label": status.replace("_", " ") }, `${MARKS[status]} `),
      el(
        "div",
        {},
        title,
        [details, output].map((text) => text && el("div", { class: "task-details" }, richText(text, names))),
      ),
    );
  return el(
    "div",
    {},
    el("div", { class: "box-head" }, block.title),
    el("ol", { class: "tasks" }, (block.tasks ?? []).map(task)),
  );
}
