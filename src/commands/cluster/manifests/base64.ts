// Finds the values of a Secret or a ConfigMap that are no base64. The API server answers 500 to them, and names no key.

import { type JsonObject, mapAt } from "../../../core/json/json.ts";
import { type Locator, resourceName } from "../../../core/kube/kube.ts";
import { type Refusal, refuse, withDetail } from "../../../core/refusal.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { visible } from "../../../core/text/visible.ts";

/** The field that takes base64, and the one that takes plain text instead. */
const fields: Readonly<Record<string, { readonly encoded: string; readonly plain: string }>> = {
  secrets: { encoded: "data", plain: "stringData" },
  configmaps: { encoded: "binaryData", plain: "data" },
};

const maxKeys = 10;

/** The refusal quotes no value. */
export function checkBase64(place: Locator, content: JsonObject): Refusal | null {
  const field = fields[resourceName(place)];
  if (field === undefined) return null;

  const paths = Object.entries(mapAt(content, field.encoded))
    .filter(([, value]) => typeof value === "string" && !isBase64(value))
    .slice(0, maxKeys)
    .map(([key]) => visible(`${field.encoded}.${key}`));
  if (paths.length === 0) return null;

  const hint = `Encode the value, or write it as plain text under ${field.plain}.`;
  const faults = paths.map((path) => ({ field: path, says: "is not base64" }));
  return withDetail({ kind: "field-faults", faults }, refuse("bad-value", `Not base64: ${formatList(paths)}.`, hint));
}

/** As Go's base64.StdEncoding, which needs padding and skips line breaks. */
function isBase64(value: string): boolean {
  const text = value.replaceAll(/[\r\n]/g, "");
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
}
