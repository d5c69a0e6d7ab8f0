// Renders a submitted form again with its input and its errors. Slack's own errors exist only in an acknowledgement.
import type { ModalView } from "@slack/types";
import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { limits } from "./limits.ts";
import { callbacks, plainTextObject } from "./views.ts";

const errorPrefix = "error:";

/** `view` is that of the submission's payload. */
export function withErrors(view: Json, errors: Readonly<Record<string, string>>): ModalView {
  const blocks = listAt(view, "blocks").flatMap((block): readonly unknown[] => {
    const id = textAt(block, "block_id");
    if (id.startsWith(errorPrefix)) return [];
    if (textAt(block, "type") !== "input") return [block];
    const element = mapAt(block, "element");
    const state = mapAt(view, "state", "values", id, textAt(element, "action_id"));
    const field = { ...mapAt(block), element: withInput(element, state) };
    if (!Object.hasOwn(errors, id)) return [field];
    const error = plainTextObject(`⛔ ${errors[id]}`, limits.textChars);
    return [field, { type: "context", block_id: `${errorPrefix}${id}`, elements: [error] }];
  });
  return {
    type: "modal",
    callback_id: callbacks.form,
    private_metadata: textAt(view, "private_metadata"),
    title: plainTextObject(textAt(view, "title", "text"), limits.viewTitle),
    submit: plainTextObject(textAt(view, "submit", "text"), limits.viewButton),
    close: plainTextObject(textAt(view, "close", "text") || "Cancel", limits.viewButton),
    blocks: blocks as ModalView["blocks"],
  };
}

const initialByState = { value: "initial_value", selected_option: "initial_option", selected_user: "initial_user" };

function withInput(element: JsonObject, state: JsonObject): JsonObject {
  const kept = Object.entries(element).filter(([key]) => !key.startsWith("initial_"));
  const input = Object.entries(initialByState).flatMap(([from, to]) => {
    const value = at(state, from) ?? "";
    return value === "" ? [] : [[to, value]];
  });
  return Object.fromEntries([...kept, ...input]);
}
