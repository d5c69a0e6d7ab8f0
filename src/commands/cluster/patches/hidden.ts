// Keeps a patch from probing or uncovering the values that the bot hides.

import { sameJson } from "../../../core/json/digest.ts";
import { at, type Json, type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import type { Edit } from "../../../core/records/edit.ts";
import { detailOf, type Refusal, refuse } from "../../../core/refusal.ts";
import type { FieldFault } from "../../../core/refusal-details.ts";
import { maskSides, maskStored } from "../../../core/secrets/mask-by-origin.ts";
import { hasMask } from "../../../core/verbs/key-values.ts";
import { valueAt } from "../../../kubernetes/edits.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { redactObject } from "../../../kubernetes/redact.ts";
import { listEdits } from "./edits.ts";

/** The object as `describe` shows it. Its tags are only compared, so they need no key. */
export const asShown = (object: JsonObject): JsonObject => redactObject(object, new Uint8Array(32));

/** Whether the diff hides a value that the change replaces or removes. `withoutCopies` is `before` after `cluster.hide`. */
export function hidesOldValues(
  { before, after }: Record<"before" | "after", JsonObject>,
  withoutCopies: JsonObject,
): boolean {
  const shown = asShown(normalizeObject(withoutCopies));
  return listEdits(normalizeObject(before), normalizeObject(after)).some(
    (edit) => edit.before !== undefined && !sameJson(edit.before, valueAt(shown, edit.path)),
  );
}

/** Source: RFC 6901. */
export const readPointer = (pointer: string): readonly string[] =>
  pointer
    .split("/")
    .slice(1)
    .map((token) => token.replaceAll("~1", "/").replaceAll("~0", "~"));

/** Call this before the dry run, whose answer would tell. */
export function checkNoProbe(operations: readonly Json[], object: JsonObject, shown: JsonObject): Refusal | null {
  const probe = operations.find((operation) => {
    const op = textAt(operation, "op");
    if (!["test", "copy", "move"].includes(op)) return false;
    const fields = op === "test" ? ["path"] : ["from", "path"];
    return (
      object.kind === "Secret" ||
      fields.some((field) => holdsHidden(object, shown, readPointer(textAt(operation, field))))
    );
  });
  if (probe === undefined) {
    const writes = operations.filter((operation) => textAt(operation, "op") !== "test");
    const pointers = writes.flatMap((operation) =>
      ["from", "path"].map((field) => readPointer(textAt(operation, field))),
    );
    return pointers.some((pointer) => namesHidden(object, shown, pointer)) ? refuseUncovering() : null;
  }
  const message = `“${textAt(probe, "op")}” could reach a hidden value there, so the bot does not send it.`;
  return refuse("bad-value", message, "Use only add, replace and remove.");
}

/** Earlier operations can shift a list, so an index stands for each of its items. */
function holdsHidden(value: Json | undefined, shown: Json | undefined, [token, ...rest]: readonly string[]): boolean {
  if (value === undefined) return false;
  if (token === undefined || typeof value !== "object")
    return !sameJson(value, shown) || hasMask(JSON.stringify(value));
  if (Array.isArray(value)) return value.some((item, index) => holdsHidden(item, listAt(shown)[index], rest));
  return holdsHidden(at(value, token), at(shown, token), rest);
}

/** Whether the field may be what marks a value as secret: its variable's name, or the argument before it. */
function namesHidden(
  value: Json | undefined,
  shown: Json | undefined,
  [token = "-", ...rest]: readonly string[],
): boolean {
  if (!Array.isArray(value))
    return rest.length > 0
      ? value !== undefined && namesHidden(at(value, token), at(shown, token), rest)
      : /^(?:name|key)$/.test(token) && holdsHidden(value, shown, ["value"]);
  if (rest.length > 0) return value.some((item, index) => namesHidden(item, listAt(shown)[index], rest));
  return token !== "-" && typeof value[0] === "string" && !sameJson(value, shown);
}

const refuseUncovering = (): Refusal =>
  refuse(
    "bad-value",
    "This patch could uncover a hidden value.",
    "Keep the names and arguments beside it, or replace them all.",
  );

/** A value is often hidden for the name beside it, which a patch can change. */
export function checkStillHidden(before: JsonObject, after: JsonObject, typed: string): Refusal | null {
  const secrets = new Set<string>();
  const shownBefore = maskStored(before, (secret) => secrets.add(secret) && "***");
  const shownAfter = maskSides(before, after, () => "***").after;
  const isUncovered = ({ path, before: shown }: Edit): boolean =>
    sameJson(valueAt(before, path), valueAt(after, path)) && !sameJson(valueAt(before, path), shown);
  // Whatever was typed: a patch has room for a thousand guesses.
  if (listEdits(shownBefore, shownAfter).some(isUncovered)) return refuseUncovering();
  const old = JSON.stringify(shownBefore);
  const next = JSON.stringify(shownAfter);
  const count = (text: string, secret: string) => text.split(JSON.stringify(secret).slice(1, -1)).length;
  // What was typed may show. To refuse that would confirm a guess.
  if ([...secrets].every((secret) => count(next, secret) < count(old, secret) + count(typed, secret))) return null;
  return refuseUncovering();
}

/** The server's complaint about a field may quote its value, without the name that hides it. */
export function withoutHidden(refusal: Refusal, object: JsonObject): Refusal {
  const { code, hint } = refusal;
  const faults = detailOf(refusal, "field-faults")?.faults ?? [];
  const own = normalizeObject(object);
  if (faults.length === 0 || sameJson(own, asShown(own))) return refusal;
  const quotesNothing = ({ field, kind }: FieldFault) =>
    field === "patch" || kind === "immutable" || kind === "required";
  if (faults.every(quotesNothing)) return refusal;
  const fields = [...new Set(faults.map(({ field }) => field))].join(", ");
  return refuse(code, `The cluster rejects ${fields}. Its reason is left out, as it may quote a hidden value.`, hint);
}
