// Works out the patch of an edit: only what differs, and never a value that the bot has hidden.

import { type SpelledPatch, spellPatch } from "../../commands/cluster/patches/between.ts";
import { type JsonObject, textAt } from "../../core/json/json.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";

/** Also finds a mark that is a part of a text, or whose surroundings were edited. The bot would take those for values. */
const holdsHidden = (value: unknown): boolean => /\*\*\*|\[redacted/.test(JSON.stringify(value));

export function patchOfEdit(original: JsonObject, edited: JsonObject): SpelledPatch | Refusal {
  const group = textAt(original, "apiVersion").split("/").slice(0, -1).join();
  const patch = spellPatch(group, { from: original, to: edited });
  if (!holdsHidden(patch.body)) return patch;

  const found = patch.edits.find(({ path, after }) => holdsHidden([path, after]));
  const field = found?.path.map((step) => (typeof step === "object" ? step.name : step)).join(".");
  return refuse(
    "bad-value",
    `${field ?? "The change"} holds the mark of a hidden value, which would be written in place of the real one.`,
    "Leave a hidden value under its name, with the text or the arguments around it, or replace it whole.",
  );
}
