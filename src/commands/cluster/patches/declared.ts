// Refuses to hand Git or Helm a list that the patch has changed in the cluster's form, where the owner has another.

import { type JsonObject, listAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Edit } from "../../../core/records/edit.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { editsByManifest, valueAt } from "../../../kubernetes/edits.ts";
import type { Patched } from "./observe.ts";

/** An index may mean another item there, and a whole list would commit what only the cluster has, even a password. */
export function checkSameLists(
  { live, before }: Patched,
  wanted: readonly Edit[],
  declared: JsonObject,
): Refusal | null {
  const lists = wanted.flatMap(({ path, after }) => {
    const index = path.findIndex((step) => typeof step === "number");
    return index === -1 ? (Array.isArray(after) ? [path] : []) : [path.slice(0, index)];
  });
  const differing = lists.find((path) => {
    const stored = valueAt(before, path);
    const own = valueAt(declared, path);
    return listAt(stored).length !== listAt(own).length || editsByManifest(stored, own, path).length > 0;
  });
  if (differing === undefined) return null;
  const message = `In Git or Helm, ${fullName(live.ref)} has other ${differing.at(-1)} than in the cluster.`;
  return refuse("bad-argument", message, `Change the list there. Where it is: \`/ops owner ${fullName(live.ref)}\``);
}
