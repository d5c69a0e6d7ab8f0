// A data table block: a caption, columns that sort at a tap, and pages.
import { el, fill } from "../dom.js";
import { icon } from "../icons.js";
import { drawCell } from "./table.js";

/** @typedef {import("./view-state.js").Loose} Loose */
/** @typedef {{ readonly page: number, readonly column: number | null, readonly direction: 1 | -1 }} TableView */

/** What the reader chose, by place and caption: an update gives blocks new ids. @type {Map<string, TableView>} */
const views = new Map();

/** Longer text wraps between its words. */
const WRAPPED_FROM = 32;

/** @param {Loose} block @param {import("./context.js").BlockContext} context */
export function drawDataTable(block, context) {
  /** @type {Loose[][]} */
  const [head = [], ...body] = block.rows;
  const size = block.page_size ?? 5;
  const pages = Math.ceil(body.length / size);
  const key = `${context.key}/${block.caption}`;
  const [titles, rows, foot] = [el("tr"), el("tbody"), el("div", { class: "pager" })];

  /** @param {TableView} view */
  function show(view) {
    views.set(key, view);
    const { column, direction } = view;
    const page = Math.min(view.page, pages - 1);
    const sorted = column === null ? body : body.toSorted((a, b) => direction * compare(a[column], b[column]));
    const shown = sorted.slice(page * size, (page + 1) * size);
    fill(titles, ...head.map((cell, index) => title(cell, index, view)));
    fill(rows, ...shown.map((cells) => el("tr", {}, cells.map(bodyCell))));
    const turn = (/** @type {string} */ label, /** @type {number} */ to) => {
      const click = () => show({ ...view, page: to });
      const props = { class: "button", type: "button", "aria-label": label, disabled: to < 0 || to >= pages };
      return el("button", { ...props, on: { click } }, icon(to < page ? "back" : "next"));
    };
    const range = `${page * size + 1}–${page * size + shown.length} of ${body.length}`;
    fill(foot, el("span", { class: "muted" }, range), turn("Previous page", page - 1), turn("Next page", page + 1));
  }

  /** @param {Loose} cell @param {number} index @param {TableView} view */
  function title(cell, index, { column, direction }) {
    const order = column !== index ? null : direction === 1 ? "ascending" : "descending";
    const click = () => show({ page: 0, column: index, direction: order === "ascending" ? -1 : 1 });
    return el("th", { "aria-sort": order }, el("button", { class: "sort", type: "button", on: { click } }, cell.text));
  }

  /** @param {Loose} cell */
  function bodyCell(cell) {
    const isLong = cell.type === "rich_text" || (cell.text.length > WRAPPED_FROM && cell.text.includes(" "));
    return drawCell(cell, { tag: "td", settings: { is_wrapped: isLong }, context });
  }

  show(views.get(key) ?? { page: 0, column: null, direction: 1 });
  const table = el("table", { class: "table", "aria-label": block.caption }, el("thead", {}, titles), rows);
  return el(
    "div",
    {},
    el("div", { class: "box-head" }, block.caption),
    el("div", { class: "table-wrap", tabindex: "0" }, table),
    pages > 1 && foot,
  );
}

/** @param {Loose | undefined} a @param {Loose | undefined} b */
function compare(a, b) {
  if (a?.type === "raw_number" && b?.type === "raw_number") return a.value - b.value;
  return String(a?.text ?? "").localeCompare(String(b?.text ?? ""));
}
