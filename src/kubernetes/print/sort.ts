// Sorts objects by a path, as kubectl's --sort-by does: missing values first, and quantities by their amounts.

import { examplePart } from "../../core/hint.ts";
import type { Json } from "../../core/json/json.ts";
import { parseQuantity } from "../../core/kube/parse-quantity.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { findFirst } from "../jsonpath/evaluate.ts";
import type { Path } from "../jsonpath/parse.ts";

const hint = examplePart("get pods --sort-by .metadata.creationTimestamp");

/** Equal values keep the server's order. */
export async function sortByPath<T extends { readonly object: Json }>(
  items: readonly T[],
  path: Path,
): Promise<readonly T[] | Refusal> {
  const objects = items.map(({ object }) => object);
  const values = await findFirst(path, objects);
  if (isRefusal(values)) return values;
  if (values.length > 0 && values.every((value) => value === undefined))
    return refuse("bad-value", "None of the objects has the field of --sort-by.", hint);
  if (values.some((value) => typeof value === "object" && value !== null))
    return refuse("bad-value", "--sort-by needs a text or a number, but that field is a list or a map.", hint);
  return items
    .map((item, at) => ({ item, text: String(values[at] ?? ""), amount: parseQuantity(String(values[at])) }))
    .sort((a, b) =>
      a.amount !== null && b.amount !== null ? a.amount - b.amount : Number(a.text > b.text) - Number(a.text < b.text),
    )
    .map(({ item }) => item);
}
