// Previews the objects that an app creates anew for a commit: hooks, Jobs, and ConfigMaps with a hash in their names.
// They are shown as the files give them. The cluster has them only at times, and that must void no approval.

import { mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse, withDetail } from "../../../core/refusal.ts";
import { findImages } from "../../../kubernetes/find-images.ts";
import { changesJobTemplate, isRenamed } from "../../../kubernetes/locate/followers.ts";
import { isConfigMap, isJob, renderedName } from "../../../kubernetes/locate/pairs.ts";
import { isSecret, type liveChange, previewChange, type RenderedChange, toObjectRef } from "./objects.ts";
import { isLeftBehind, isRecreated, prunes, readHookPhases, recreateHint } from "./sync-rules.ts";

/** How the app runs an object for the commit. `kept`: a Job of that name is still there, so nothing runs. */
type Run =
  | { readonly kind: "hook"; readonly phases: readonly string[] }
  | { readonly kind: "job" | "kept"; readonly deletes: string | null };

/** A stored plan does not keep `run`. */
export interface CommittedObject extends PreviewedChange {
  readonly run?: Run;
}

/** All other objects go to `preview`. */
export const withRuns =
  (app: KubeObject, preview: typeof liveChange): typeof liveChange =>
  async (cluster, rendered): Promise<CommittedObject | Refusal> => {
    const { before, after } = rendered;
    const phases = readHookPhases(app, after);
    const pair = before === null ? null : { before, after };
    const isNew = phases !== null || (pair !== null && (isRenamed(pair) || changesJobTemplate(pair)));
    if (!isNew || isSecret(after)) return preview(cluster, rendered);
    // The rules for a ConfigMap, and a command that edits it, know its present name.
    const named = isConfigMap(after) && phases === null ? (before ?? after) : after;
    const found = await toObjectRef(cluster, named);
    if (isRefusal(found)) return found;
    const ref = { ...found, name: renderedName(named) };
    const live = await (textAt(named, "metadata", "name") === "" ? checkMayRead(cluster, ref) : cluster.read(ref));
    if (isRefusal(live)) return live;
    const sides = { before: before && withName(before), after: withName(after) };
    const created = { ...previewChange(ref, { ...sides, before: null }), ...sides };
    if (phases === null && isConfigMap(after)) return { ...created, operation: "update" };
    const run = phases === null ? planJob(app, rendered, live) : planHook(after, phases, live);
    if (isRefusal(run)) return run;
    const runs = run.kind === "job" || (run.kind === "hook" && run.phases.length > 0);
    return { ...(runs ? created : previewChange(ref, sides)), run };
  };

const withName = (object: KubeObject): KubeObject => ({
  ...object,
  metadata: { ...mapAt(object, "metadata"), name: renderedName(object) },
});

/** The card shows the object, and one whose name is generated can't be read. */
async function checkMayRead(cluster: Cluster, { kind, namespace }: ObjectRef): Promise<Refusal | null> {
  const allowed = await cluster.mayRead({ verb: "get", group: kind.group, resource: kind.resource, namespace });
  if (allowed !== false) return allowed === true ? null : allowed;
  const message = `The commit would run a ${kind.kind}, and you may not read ${kind.resource} in ${namespace ?? cluster.info.name}.`;
  return withDetail(
    { kind: "missing-right", resource: kind.resource },
    refuse("cluster-forbids", message, "Ask the cluster's admin for this permission."),
  );
}

function planHook(hook: KubeObject, phases: readonly string[], live: KubeObject | null): Run | Refusal {
  if (phases.length === 0 || live === null || !isJob(hook) || !isLeftBehind(hook, live))
    return { kind: "hook", phases };
  return refuse(
    "unsupported-strategy",
    `The sync would fail: Job ${renderedName(hook)} is left from an earlier one, and its hook does not delete it first.`,
    "Delete that Job and try again, or add `BeforeHookCreation` (Helm: `before-hook-creation`) to the hook's delete policy.",
  );
}

function planJob(app: KubeObject, { before, after }: RenderedChange, live: KubeObject | null): Run | Refusal {
  const name = renderedName(after);
  if (before !== null && renderedName(before) !== name)
    return { kind: live === null ? "job" : "kept", deletes: prunes(app, before) ? renderedName(before) : null };
  if (isRecreated(app, after, live)) return { kind: "job", deletes: name };
  if (live === null) return { kind: "job", deletes: null };
  // Git goes back to what the cluster has, as after a sync that failed.
  const images = (job: KubeObject) => findImages(job).join();
  if (before !== null && images(live) === images(after) && images(before) !== images(after))
    return { kind: "kept", deletes: null };
  return refuse(
    "unsupported-strategy",
    `The sync would fail: the commit also changes the pods of Job ${name}, and Kubernetes lets nobody change those.`,
    `In Git, ${recreateHint(app)}, or put the tag into its name.`,
  );
}
