// Compares a manifest with the object that the cluster stores for it, which has defaults and other spellings.

import { sameJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json, listAt, textAt } from "../core/json/json.ts";
import { parseQuantity } from "./quantity.ts";

/** `extended`: a list may have further items, as those that admission adds. */
type Lists = "extended" | "same-length";

/** Lists the paths at which the stored object lacks a value of the manifest, or has another one. */
export function listAltered(sent: Json | undefined, stored: Json | undefined, lists: Lists): readonly string[] {
  return alteredAt({ path: "", lists }, sent, stored);
}

interface Position {
  readonly path: string;
  readonly lists: Lists;
}

function alteredAt(position: Position, sent: Json | undefined, stored: Json | undefined): readonly string[] {
  const { path } = position;
  if (isJsonObject(sent))
    return Object.entries(sent).flatMap(([key, value]) =>
      alteredAt({ ...position, path: path === "" ? key : `${path}.${key}` }, value, at(stored, key)),
    );
  if (Array.isArray(sent)) return alteredItems(position, listAt(sent), listAt(stored));
  return isSameValue(sent, stored) ? [] : [path];
}

function alteredItems(position: Position, sent: readonly Json[], stored: readonly Json[]): readonly string[] {
  const { path, lists } = position;
  // Controllers add finalizers of their own.
  if (path.endsWith("finalizers")) return sent.every((item) => stored.includes(item)) ? [] : [path];
  // A further argument changes a command.
  if (sent.some((item) => !isJsonObject(item))) return sameJson(sent, stored) ? [] : [path];
  if (lists === "same-length" && sent.length !== stored.length) return [path];

  return sent.flatMap((item, index) => {
    const compare = (other: Json | undefined) => alteredAt({ lists, path: `${path}[${index}]` }, item, other);
    if (stored.some((other) => compare(other).length === 0)) return [];
    const name = textAt(item, "name");
    return compare(name === "" ? stored[index] : stored.find((other) => textAt(other, "name") === name));
  });
}

/** The API server fills in a default for an empty value, omits zeros, and writes 0.5 as "500m". */
function isSameValue(sent: Json | undefined, stored: Json | undefined): boolean {
  if (sent === stored || sent === undefined || sent === null || sent === "") return true;
  if (stored === undefined) return sent === false || sent === 0;
  const quantity = parseQuantity(String(sent));
  return quantity !== null && typeof stored === "string" && quantity === parseQuantity(stored);
}
