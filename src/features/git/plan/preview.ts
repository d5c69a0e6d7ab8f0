// Previews an app's changed objects in the cluster that it deploys to, if the person may see them.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { labelsOf } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { CommitChange } from "../../../core/records/git.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse, refuseForbidden } from "../../../core/refusal.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";
import { isRemote } from "../../../kubernetes/gitops/inventory.ts";
import { confirmDestinations } from "../../../kubernetes/live/destinations.ts";
import type { AppRender } from "../locate/wanted.ts";
import type { App } from "./apps.ts";
import { isSecret, type liveChange, type RenderedChange } from "./objects.ts";
import { previewWithLiveVariables } from "./secret-variables.ts";

/** People would not read more objects than this before they approve. */
const maxObjects = 100;

/** The apps of a commit that are in a hub: those that deploy to another cluster, and their parents there. */
export function findHubApps(apps: readonly App[]): Pick<CommitChange, "hubApps"> {
  const hubs = apps.filter(({ ref, cluster }) => ref.cluster !== cluster.name).map(({ ref }) => ref.cluster);
  const hubApps = apps
    .filter(({ ref }) => hubs.includes(ref.cluster))
    .map(({ ref, object }) => ({ object: ref, labels: labelsOf(object) }));
  return hubApps.length === 0 ? {} : { hubApps };
}

export function checkShowable({ title, isElsewhere }: App): Refusal | null {
  const hint = "The bot's admin can name a narrower place in the repository's `places`.";
  if (title === null) return refuseForbidden("The commit would change an app that you may not read.", hint);
  return isElsewhere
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
  const cluster = clusters.get(app.cluster.name);
  if (cluster === null || changed.length === 0) return [];
  if (changed.length > maxObjects)
    return refuse("over-limit", `${app.title} would change over ${maxObjects} objects.`, "Sync the app first.");
  if (isRemote(app.object) && (await confirmDestinations(clusters, app.ref.cluster, [app.object])).size === 0)
    return refuse(
      "unsupported-strategy",
      `The commit would change ${app.title}, and the bot found none of its objects in ${app.cluster.name}.`,
      "You need your rights there. If you have them, the bot's admin must check that cluster's `argoCd` in the configuration.",
    );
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
