// Keeps the placeholders for Flux's secret variables out of a plan, and the variables' values out of a commit.

import { type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { DryRunDraft, OwnerInput } from "../../../core/ports/owner.ts";
import type { Edit } from "../../../core/records/edit.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { withLiveVariables } from "../../../kubernetes/gitops/live-variables.ts";
import { findPlaceholder } from "../../../kubernetes/gitops/placeholders.ts";
import { objectIdentity } from "../../../kubernetes/locate/compare.ts";
import { mergeValue } from "../../../kubernetes/three-way-merge.ts";
import { refuseSecretVariable } from "../locate/secret-variables.ts";
import type { App } from "./apps.ts";
import type { Checkout } from "./checkout.ts";
import type { DeployingApp } from "./find-app.ts";
import { isImage, wasDeployedFromGit } from "./new-to-git.ts";
import { isSecret, type liveChange, type RenderedChange, toObjectRef } from "./objects.ts";

/** Takes the live values or refuses, so that no read, dry run, card or rule gets a placeholder. */
export async function previewWithLiveVariables(
  { cluster, app }: { readonly cluster: Cluster; readonly app: Pick<App, "title"> },
  change: RenderedChange,
  preview: typeof liveChange,
): Promise<PreviewedChange | Refusal> {
  const { before, after } = change;
  if (findPlaceholder([before, after]) === null) return preview(cluster, change);
  const { kind, namespace, name } = objectIdentity(after);
  const inName = findPlaceholder([textAt(after, "apiVersion"), kind, namespace, name]);
  if (inName !== null)
    return refuseSecretVariable(app, inName, `the name or namespace of ${kind} ${name}, which would change`);
  const live = isSecret(after) ? null : await readObject(cluster, before ?? after);
  if (isRefusal(live)) return live;
  const fill = (object: KubeObject) => withLiveVariables(object, live ?? undefined, "keep placeholder");
  const filled = { ...change, before: before && fill(before), after: fill(after) };
  const refuseUnknown = (value: Json | undefined): Refusal | null => {
    const found = findPlaceholder(value);
    const what = `${kind} ${name}, which would change, and the cluster has no value in its place`;
    return found && refuseSecretVariable(app, found, what);
  };
  // Only an object that exists gets a dry run. Of a Secret, the preview keeps only the keys and the labels.
  const inDryRun = live && refuseUnknown(mergeValue(live, filled.before ?? undefined, filled.after));
  const previewed = inDryRun ?? (await preview(cluster, filled));
  return isRefusal(previewed) ? previewed : (refuseUnknown([previewed.before, previewed.after]) ?? previewed);
}

async function readObject(cluster: Cluster, object: KubeObject): Promise<KubeObject | null | Refusal> {
  const ref = await toObjectRef(cluster, object);
  return isRefusal(ref) ? ref : cluster.read(ref);
}

/**
 * A revision has the values that Flux filled in then. So a rollback may commit a value only if Git is known to have had it.
 * An approved request has passed this check, and its values are bound.
 */
export async function checkRestoredValues(
  input: OwnerInput & DeployingApp & { readonly decided: DryRunDraft },
  git: Checkout,
  edits: readonly Edit[],
): Promise<Refusal | null> {
  if (input.decided.draft.restores === undefined || input.commandContext.approved !== undefined) return null;
  const secrets = [input.app, input.parent]
    .flatMap((app) => listAt(app?.object, "spec", "postBuild", "substituteFrom"))
    .flatMap((entry) => (textAt(entry, "kind") === "Secret" ? [textAt(entry, "name")] : []));
  const written = edits.filter((edit) => edit.after !== undefined && !isImage(edit));
  if (secrets.length === 0 || written.length === 0 || (await wasDeployedFromGit(input, git, written))) return null;
  return refuse(
    "cannot-render",
    `The revision has values that no commit in the app's history has. They may come from Secret ${secrets.join(" or ")}, so the bot does not write them into Git.`,
    "Revert the release's commit in Git.",
  );
}
