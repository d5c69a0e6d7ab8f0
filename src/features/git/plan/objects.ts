// Turns what a commit changes in the rendered objects into changes of the live objects, with the server's dry runs.

import { mergePatch } from "../../../changes/drafts/change.ts";
import { at, type Json, mapAt, textAt } from "../../../core/json/json.ts";
import { type Call, fieldManager, type KubeObject, type ObjectRef, pathOf } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { withDeclaredFinalizers } from "../../../kubernetes/declared-finalizers.ts";
import { applyEdits, editsBetween, isSameValue, valueAt } from "../../../kubernetes/edits.ts";
import { buildMergePatch } from "../../../kubernetes/merge-patch.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { mergeValue } from "../../../kubernetes/three-way-merge.ts";

export { mergeValue };

export interface RenderedChange {
  /** null: the app did not render it before. */
  readonly before: KubeObject | null;
  readonly after: KubeObject;
}

export const isSecret = ({ apiVersion, kind }: KubeObject): boolean => apiVersion === "v1" && kind === "Secret";

export async function toObjectRef(cluster: Cluster, object: KubeObject): Promise<ObjectRef | Refusal> {
  const kind = await cluster.kindOfManifest(textAt(object, "apiVersion"), textAt(object, "kind"));
  if (isRefusal(kind)) return kind;
  const namespace = kind.namespaced ? textAt(object, "metadata", "namespace") || "default" : null;
  return { cluster: cluster.info.name, kind, namespace, name: textAt(object, "metadata", "name"), uid: "" };
}

/** The person must be able to read the object, because the card shows it. For a Secret it shows only the keys. */
export async function liveChange(cluster: Cluster, rendered: RenderedChange): Promise<PreviewedChange | Refusal> {
  const ref = await toObjectRef(cluster, rendered.after);
  if (isRefusal(ref)) return ref;
  if (isSecret(rendered.after)) return previewChange(ref, withoutValues(rendered));
  const live = await cluster.read(ref);
  if (isRefusal(live)) return live;
  if (live === null) return previewChange(ref, { before: null, after: rendered.after });
  const before = normalizeObject(live);
  const expected = mapAt(mergeValue(before, rendered.before ?? undefined, rendered.after));
  const merged = previewChange({ ...ref, uid: textAt(live, "metadata", "uid") }, { before, after: expected });
  const change = withDeclaredFinalizers(merged, { live, oldManifest: rendered.before });
  const dryRun = await cluster.preview({ ...change.call, body: buildMergePatch(before, expected) });
  // The verb's role may patch only its own target, or only its scale. The app has the rights for the rest.
  if (isRefusal(dryRun)) return dryRun.code === "cluster-forbids" ? change : dryRun;
  return dryRun === null ? change : { ...change, after: normalizeObject(dryRun) };
}

/**
 * If the cluster already has a new value, the change starts from the value in Git. So the card, the policy and the digest
 * see the same change whether or not the cluster was changed first.
 */
export async function changeFromGit(cluster: Cluster, rendered: RenderedChange): Promise<PreviewedChange | Refusal> {
  const change = await liveChange(cluster, rendered);
  if (isRefusal(change) || change.before === null || rendered.before === null || isSecret(rendered.after))
    return change;
  const { before, after } = change;
  const reverseEdits = editsBetween(rendered.after, rendered.before).filter(({ path }) =>
    isSameValue(path, valueAt(before, path), valueAt(after, path)),
  );
  const fromGit = applyEdits(before, reverseEdits);
  const hasNewTemplate = (object: Json) =>
    editsBetween(at(object, "spec", "template"), at(after, "spec", "template")).length === 0;
  return {
    ...change,
    before: fromGit,
    ...(hasNewTemplate(before) && !hasNewTemplate(fromGit) && { runsAlready: true }),
  };
}

/** The app makes the call, so it has no body. */
export function previewChange(object: ObjectRef, { before, after }: RenderedChange): PreviewedChange {
  const call: Call = {
    method: "PATCH",
    path: pathOf(object),
    query: { fieldManager },
    contentType: mergePatch,
    body: null,
    guard: before === null ? "create" : "body-metadata",
  };
  return { kind: "object", object, operation: before === null ? "create" : "update", call, before, after };
}

function withoutValues({ before, after }: RenderedChange): RenderedChange {
  const valuesOf = (secret: Json) => ({ ...mapAt(secret, "data"), ...mapAt(secret, "stringData") });
  const outline = (secret: KubeObject, isChanged: (key: string) => boolean): KubeObject => ({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: textAt(secret, "metadata", "name"), labels: mapAt(secret, "metadata", "labels") },
    type: textAt(secret, "type") || "Opaque",
    keys: Object.fromEntries(Object.keys(valuesOf(secret)).map((key) => [key, isChanged(key) ? "changed" : "set"])),
  });
  const isChanged = (key: string) => at(valuesOf(before), key) !== at(valuesOf(after), key);
  return { before: before && outline(before, () => false), after: outline(after, isChanged) };
}
