// Previews an app's changed objects in the cluster that it deploys to, if the person may see them.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";
import { isRemote } from "../../../kubernetes/gitops/inventory.ts";
import type { AppRender } from "../locate/wanted.ts";
import type { App } from "./apps.ts";
import { isSecret, type liveChange, type RenderedChange } from "./objects.ts";
import { previewWithLiveVariables } from "./secret-variables.ts";

/** People would not read more objects than this before they approve. */
const maxObjects = 100;

export function checkShowable({ title, object }: App): Refusal | null {
  const hint = "The bot's admin can name a narrower place in the repository's `places`.";
  if (title === null) return refuse("cluster-forbids", "The commit would change an app that you may not read.", hint);
  return isRemote(object)
    ? refuse("unsupported-strategy", `The commit would change ${title}, which deploys to another cluster.`, hint)
    : null;
}

/** Hides the values of the app's Secrets wherever these objects repeat them. */
export async function previewChanges(
  clusters: Clusters,
  { app, all }: AppRender & { readonly app: App },
  changed: readonly RenderedChange[],
  preview: typeof liveChange,
): Promise<readonly PreviewedChange[] | Refusal> {
  const cluster = clusters.get(app.ref.cluster);
  if (cluster === null || changed.length === 0) return [];
  if (changed.length > maxObjects)
    return refuse("over-limit", `${app.title} would change over ${maxObjects} objects.`, "Sync the app first.");
  const found = await mapConcurrently(changed, 8, (change) =>
    previewWithLiveVariables({ cluster, app }, change, preview),
  );
  const refusal = found.find(isRefusal);
  if (refusal !== undefined) return refusal;
  const secrets = [...all, ...changed.flatMap(({ before, after }) => [before ?? {}, after])].filter(isSecret);
  return found
    .filter(
      (change): change is PreviewedChange =>
        !isRefusal(change) && fieldDifferences(change.before, change.after).length > 0,
    )
    .map((change) => {
      const [before = null, after = null] = cluster.hide([change.before, change.after, ...secrets]);
      return { ...change, shown: { before, after } };
    });
}
