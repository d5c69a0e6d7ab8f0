// Compares the taints of nodes, and says which of them evict a pod.

import { at, type Json, listAt, textAt } from "../core/json/json.ts";

export const taintsOf = (node: Json): readonly Json[] => listAt(node, "spec", "taints");

const identity = (taint: Json): string => ["key", "value", "effect"].map((field) => textAt(taint, field)).join();

/** The taints of `node` that `other` lacks. */
export const taintsOnlyIn = (node: Json, other: Json): readonly Json[] =>
  taintsOf(node).filter((taint) => !taintsOf(other).map(identity).includes(identity(taint)));

/** A toleration with a time only delays the deletion. */
export function toleratesForGood(pod: Json, taint: Json): boolean {
  const fits = (toleration: Json, field: string) => ["", textAt(taint, field)].includes(textAt(toleration, field));
  const first = listAt(pod, "spec", "tolerations").find(
    (one) =>
      fits(one, "key") &&
      fits(one, "effect") &&
      (textAt(one, "operator") === "Exists" || textAt(one, "value") === textAt(taint, "value")),
  );
  return first !== undefined && at(first, "tolerationSeconds") === undefined;
}
