// Decodes what Slack sends about an open form: its submission, a new choice, and a search in a select. Pure.

import { at, type Json, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { parseActionId } from "../render/controls.ts";
import { reloadAction } from "../render/form-view.ts";
import { decodeFile } from "./decode-message.ts";
import type { FileRef, Incoming, Trigger, Values } from "./incoming.ts";

export function decodeSubmission(body: Json, userId: string, trigger: Trigger): Incoming {
  const viewId = textAt(body, "view", "id");
  return {
    kind: "submission",
    userId,
    viewId,
    // The id and hash stay the same when a form is submitted again after errors. Only the trigger id differs.
    deliveryKey: `view:${viewId}:${textAt(body, "view", "hash")}:${trigger.triggerId}`,
    callbackId: textAt(body, "view", "callback_id"),
    metadata: textAt(body, "view", "private_metadata"),
    values: readValues(body),
    view: at(body, "view") ?? null,
    trigger,
  };
}

/** Returns null for any other action. */
export function decodeFormChange(body: Json, userId: string, { triggerId }: Trigger): Incoming | null {
  if (parseActionId(textAt(body, "actions", 0, "action_id")) !== reloadAction) return null;
  const view = { id: textAt(body, "view", "id"), hash: textAt(body, "view", "hash") };
  return {
    kind: "form-change",
    userId,
    view,
    deliveryKey: `change:${view.id}:${triggerId}`,
    metadata: textAt(body, "view", "private_metadata"),
    values: readValues(body),
  };
}

export function decodeSuggestion(body: Json, userId: string): Incoming {
  const metadata = textAt(body, "view", "private_metadata");
  return { kind: "suggestion", userId, metadata, field: textAt(body, "block_id"), query: textAt(body, "value") };
}

function readValues(body: Json): Values {
  const values = new Map<string, { text: string; files: readonly FileRef[] }>();
  for (const [blockId, elements] of Object.entries(mapAt(body, "view", "state", "values"))) {
    for (const element of Object.values(mapAt(elements))) {
      const picked = textAt(element, "value") || textAt(element, "selected_option", "value");
      const person = textAt(element, "selected_user");
      values.set(blockId, {
        text: picked || textAt(element, "selected_conversation") || (person && `@${person}`),
        files: listAt(element, "files").flatMap(decodeFile),
      });
    }
  }
  return values;
}
