// Reads what an app and the apps below it deploy.

import type { Deployed } from "../../core/kube/gitops-app.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { deployedBy, deployedThrough } from "../gitops/deployed.ts";
import { readChildren } from "./child-apps.ts";
import type { Live } from "./live.ts";

export async function readDeployed(clusters: Clusters, app: Live): Promise<readonly Deployed[]> {
  const children = await readChildren(clusters, app);
  return [...deployedBy(app.object, "listed", children.destinations), ...deployedThrough(children)];
}
