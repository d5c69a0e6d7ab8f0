// Reads the names that a StatefulSet gives to its pods and their claims.

import type { V1StatefulSet } from "@kubernetes/client-node";
import { type Kube, listAt, textAt } from "../../core/kube/fields.ts";

/** The number of the pod that a claim or a pod of this name is for, or null. `prefix` ends before its hyphen. */
export function ordinalIn(name: string, prefix: string): number | null {
  const [, start, ordinal] = /^(.*)-(\d+)$/.exec(name) ?? [];
  return start === prefix ? Number(ordinal) : null;
}

/** One for each of its claim templates, as `ordinalIn` takes it. */
export function claimPrefixes(set: Kube<V1StatefulSet> | null): readonly string[] {
  return listAt(set, "spec", "volumeClaimTemplates").map(
    (template) => `${textAt(template, "metadata", "name")}-${textAt(set, "metadata", "name")}`,
  );
}
