// Says where the cluster differs from a Helm release: in the edited fields, and in others that an upgrade reverts.

import { briefValue } from "../../changes/format.ts";
import type { KubeObject, ObjectRef } from "../../core/kube/kube.ts";
import { type Edit, type FieldPath, itemName, podSpecPath, replicasPath, startsWith } from "../../core/records/edit.ts";
import type { ReleaseChange } from "../../core/records/helm.ts";
import { visible } from "../../core/text/visible.ts";
import { applyEdits, editsBetween, isSameValue, valueAt } from "../../kubernetes/edits.ts";
import { type HelmEdit, isManifestOf, type OwningRelease } from "./edit.ts";

export function differenceLines({ declared, newest }: OwningRelease, { edits, live }: HelmEdit): readonly string[] {
  return edits.fields.flatMap(({ path }) => {
    const [inRelease, inCluster] = [valueAt(declared, path), valueAt(live.object, path)];
    if (inRelease === undefined || isSameValue(path, inRelease, inCluster)) return [];
    // Any value but an image or a count may be a secret, and a refusal shows this before the policy is asked.
    const isShown = startsWith(path, replicasPath) || (path.at(-1) === "image" && startsWith(path, podSpecPath));
    const values = isShown ? `: it has ${briefValue(inCluster)}, and the release has ${briefValue(inRelease)}` : "";
    return [`The cluster differs from Helm release ${newest.name} in ${visible(formatField(path))}${values}.`];
  });
}

function formatField(path: FieldPath): string {
  const [last, item] = [path.at(-1), itemName(path)];
  if (typeof last === "object") return item;
  return item === "" ? String(last) : `the ${last} of ${item}`;
}

export interface ManualChange {
  readonly object: ObjectRef;
  /** The edits that lead from the cluster's values to the release's. */
  readonly fields: readonly Edit[];
}

/** What was changed outside Helm, apart from the edited fields. */
export function manualChanges(
  release: OwningRelease,
  { edits }: HelmEdit,
  change: ReleaseChange,
): readonly ManualChange[] {
  return change.objects.flatMap(({ object, before }) => {
    const stored = release.current.objects.find((manifest) => isManifestOf(manifest, object, change.namespace));
    if (stored === undefined) return [];
    const withEdits = (manifest: KubeObject) =>
      stored === release.declared ? applyEdits(manifest, edits.fields) : manifest;
    const fields = editsBetween(before === null ? undefined : withEdits(before), withEdits(stored));
    return fields.length === 0 ? [] : [{ object, fields }];
  });
}
