// A container block: a title, and child blocks that the reader can fold and unfold.
import { el } from "../dom.js";
import { icon } from "../icons.js";
import { richText, textObject } from "../text/mrkdwn.js";

/** @typedef {import("./context.js").BlockContext} BlockContext */
/** @typedef {import("./view-state.js").Loose} Loose */

/** What the reader chose, by place and title: an update gives blocks new ids. @type {Map<string, boolean>} */
const opened = new Map();

/** @param {Loose} block @param {BlockContext} context @param {HTMLElement} children */
export function drawContainer(block, context, children) {
  const names = context.app.names();
  const title = el(
    "span",
    { class: "container-title" },
    block.rich_text_title === undefined ? textObject(block.title, names) : richText(block.rich_text_title, names),
  );
  const subtitle = block.subtitle && el("span", { class: "muted" }, textObject(block.subtitle, names));
  if (block.is_collapsible !== true) return el("div", {}, el("div", { class: "box-head" }, title, subtitle), children);
  const key = `${context.key}/${title.textContent}`;
  const click = () => opened.set(key, !box.hasAttribute("open"));
  const box = el(
    "details",
    { open: opened.get(key) ?? block.default_collapsed !== true },
    el("summary", { class: "box-head", on: { click } }, icon("next"), title, subtitle),
    children,
  );
  return box;
}
