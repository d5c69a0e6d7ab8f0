// Checks a patch for what no command may hold. The parser and the verb both do, since a form passes no parser.

import { isJsonObject, type Json, listAt, textAt } from "../json/json.ts";
import { type Refusal, refuse } from "../refusal.ts";
import { checkNoSecretValues } from "../secrets/secret-values.ts";
import { hasMask, type KeyValue } from "./key-values.ts";
import { valueRefusal } from "./value-checks.ts";

const maxLength = 10_000;

export function checkPatchLength({ length }: string): Refusal | null {
  if (length <= maxLength) return null;
  const message = `The patch has ${length} characters, and a command takes at most ${maxLength}.`;
  return refuse("bad-value", message, "For more, use a manifest: `/ops help apply`");
}

export function checkPatchValues(patch: Json): Refusal | null {
  const settings = listSettings(patch, "the patch");
  const masked = settings.find(({ value }) => hasMask(value ?? ""));
  if (masked === undefined) return checkNoSecretValues(settings);
  return valueRefusal(masked.key, "the mark of a hidden secret", "That is not the real value. Leave this field out.");
}

/** Each text with the name that it is given to: its key, its variable, or the end of its operation's path. */
function listSettings(value: Json, key: string): readonly KeyValue[] {
  if (typeof value === "string") return [{ key, value }];
  if (!isJsonObject(value)) return listAt(value).flatMap((item) => listSettings(item, key));
  const name = textAt(value, "name") || textAt(value, "path").split("/").at(-1) || "value";
  return Object.entries(value).flatMap(([field, item]) => listSettings(item, field === "value" ? name : field));
}

export const noSecretData = (): Refusal =>
  refuse(
    "contains-credential",
    "patch changes a Secret's metadata, and none of its values.",
    "Nothing was done, and the patch was not recorded. If it holds a real credential, rotate it: `/ops help rotate`",
  );
