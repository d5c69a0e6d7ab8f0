// Describes the bot's sync of an app as the verb `sync` would, so that the same rules, risks and windows apply to it.

import { patchChange } from "../../../changes/drafts/change.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { appTitle } from "../../../kubernetes/gitops/app.ts";
import { readDeployed } from "../../../kubernetes/live/deployed.ts";
import { checkRightsAtDestination } from "../../../kubernetes/live/destinations.ts";
import { type Live, requireCluster } from "../../../kubernetes/live/live.ts";
import { formatWindows, readWindows } from "../../../kubernetes/live/sync-windows.ts";

/** `clusters` have the role of `sync`. The operation is a placeholder for the one that is sent once the commit is known. */
export async function planBotSync(clusters: Clusters, app: Live, now: number): Promise<PreviewedChange | Refusal> {
  const cluster = requireCluster(clusters, app.ref.cluster);
  if (isRefusal(cluster)) return cluster;
  const lacking = await checkRightsAtDestination(clusters, app);
  if (lacking !== null) return lacking;
  const windows = await readWindows(cluster, app, { now, how: "readToWrite" });
  if (windows.allows === "none")
    return refuse(
      "sync-window",
      `${appTitle(app.object)} can't sync. ${formatWindows(windows)}`,
      `Try again when the window allows it. See: \`/ops apps ${fullName(app.ref)}\``,
    );
  const operation = { sync: {} };
  const patch = patchChange(app, { operation });
  const { operation: _, ...before } = patch.before ?? {};
  return { ...patch, before, after: { ...before, operation }, deploys: await readDeployed(clusters, app) };
}
