// Reads which finalizers of a live object came from the manifest that Helm or a GitOps app last applied.

import { type JsonObject, listAt, textAt } from "../core/json/json.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";

/** Once an object is being deleted, its finalizers hold that deletion, whoever set them. */
export function withDeclaredFinalizers(
  change: PreviewedChange,
  { live, oldManifest }: { readonly live: JsonObject; readonly oldManifest: JsonObject | null | undefined },
): PreviewedChange {
  const declaredFinalizers = listAt(oldManifest, "metadata", "finalizers").map(String);
  const isBeingDeleted = textAt(live, "metadata", "deletionTimestamp") !== "";
  return declaredFinalizers.length === 0 || isBeingDeleted ? change : { ...change, declaredFinalizers };
}
