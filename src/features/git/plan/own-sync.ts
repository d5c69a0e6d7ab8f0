// Describes the bot's sync of an app as the verb `sync` would, so that the same rules, risks and windows apply to it.

import { patchChange } from "../../../changes/drafts/change.ts";
import type { Deployed } from "../../../core/kube/gitops-app.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { appTitle } from "../../../kubernetes/gitops/app.ts";
import { deployedBy, deployedThrough } from "../../../kubernetes/gitops/deployed.ts";
import { readChildren } from "../../../kubernetes/live/child-apps.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { formatWindows, readWindows } from "../../../kubernetes/live/sync-windows.ts";

export const readDeployed = async (cluster: Cluster, app: Live): Promise<readonly Deployed[]> => [
  ...deployedBy(app.object),
  ...deployedThrough(await readChildren(cluster, app)),
];

/** `cluster` has the role of `sync`. The operation is a placeholder for the one that is sent once the commit is known. */
export async function planBotSync(cluster: Cluster, app: Live, now: number): Promise<PreviewedChange | Refusal> {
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
  return { ...patch, before, after: { ...before, operation }, deploys: await readDeployed(cluster, app) };
}
