// A select whose options come from the app as the person types. The list opens in place, so it fits a phone.
import { el, fill } from "../dom.js";
import { answered, answerOf } from "./context.js";
import { loadedOption, loadedOptions } from "./view-state.js";

/** @typedef {import("./context.js").BlockContext} BlockContext */
/** @typedef {import("./view-state.js").Loose} Loose */

const TYPING_PAUSE_MS = 150;

/** @param {Loose} element @param {Loose} block @param {BlockContext} context */
export function drawExternalSelect(element, block, context) {
  const chosenText = () => {
    const value = answerOf(block, element, context);
    return typeof value === "string" ? String(loadedOption(element, value).text.text) : "";
  };
  const list = el("div", { class: "external-options", role: "listbox", hidden: true });
  let searches = 0;
  let timer = 0;
  const close = () => {
    window.clearTimeout(timer);
    searches += 1;
    list.hidden = true;
    field.value = chosenText();
    field.setAttribute("aria-expanded", "false");
  };
  const choose = (/** @type {string | null} */ answer) => {
    answered(block, element, { context, answer, control: null, when: "change" });
    field.focus();
    close();
  };
  const row = (/** @type {Loose} */ option) =>
    el(
      "button",
      { class: "menu-item", type: "button", role: "option", on: { click: () => choose(option.value) } },
      option.text.text,
      option.description === undefined ? null : el("span", { class: "muted" }, option.description.text),
    );
  const search = async (/** @type {string} */ query) => {
    if (query.length < (element.min_query_length ?? 3)) return;
    searches += 1;
    const mine = searches;
    const where = { from: context.source(), blockId: block.block_id, actionId: element.action_id };
    const result = await context.app.send({ kind: "suggest", ...where, query });
    if (mine !== searches) return;
    const options = /** @type {readonly Loose[]} */ (result.options ?? []);
    for (const option of options) loadedOptions.set(option.value, option);
    const mayClear = block.optional === true && chosenText() !== "";
    fill(
      list,
      mayClear ? row({ text: { text: "Clear selection" }, value: null }) : null,
      ...(options.length > 0 ? options.map(row) : [el("div", { class: "muted" }, result.problem ?? "No results")]),
    );
    list.hidden = false;
    field.setAttribute("aria-expanded", "true");
    list.scrollIntoView({ block: "nearest" });
  };
  const open = () => {
    field.select();
    void search("");
  };
  const input = () => {
    window.clearTimeout(timer);
    timer = window.setTimeout(() => void search(field.value), TYPING_PAUSE_MS);
  };
  const field = /** @type {HTMLInputElement} */ (
    el("input", {
      class: "select",
      type: "text",
      role: "combobox",
      autocomplete: "off",
      "aria-expanded": "false",
      placeholder: element.placeholder?.text ?? "Select an option",
      on: { click: open, input },
    })
  );
  field.value = chosenText();
  const control = el("div", { class: "external-select" }, field, list);
  // Safari gives a clicked button no focus, so the list would close before the click arrives.
  list.addEventListener("mousedown", (event) => event.preventDefault());
  control.addEventListener("focusout", ({ relatedTarget }) => {
    if (!(relatedTarget instanceof Node && control.contains(relatedTarget))) close();
  });
  control.addEventListener("keydown", (event) => {
    const rows = [...list.querySelectorAll("button")];
    const at = rows.indexOf(/** @type {HTMLButtonElement} */ (document.activeElement));
    if (list.hidden && event.key === "ArrowDown") open();
    else if (list.hidden) return;
    else if (event.key === "ArrowDown") rows[at + 1]?.focus();
    else if (event.key === "ArrowUp") (rows[at - 1] ?? field).focus();
    else if (event.key === "Enter" && at === -1) rows[0]?.click();
    else if (event.key === "Escape") close();
    else return;
    event.preventDefault();
  });
  return control;
}
