// Reads what an app would deploy from, as its controller last saw it. The controllers go on looking while it is suspended.

import { type Digest, digestOf } from "../../core/json/digest.ts";
import { mapAt, textAt } from "../../core/json/json.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isArgo } from "../gitops/app.ts";
import { comparedRevision } from "../gitops/argo-history.ts";
import { generatedChartName, sourceGroup, sourceName } from "../gitops/flux-source.ts";
import type { Live } from "./live.ts";
import { readIfPossible } from "./owners.ts";

/** It changes with the source's revision, and with the app's own settings, such as Helm values. null: it is not known. */
export async function readSourceState(clusters: Clusters, app: Live): Promise<Digest | null> {
  const revision = isArgo(app.object) ? comparedRevision(app.object) : await readFluxRevision(clusters, app);
  return revision === "" ? null : digestOf({ revision, spec: mapAt(app.object, "spec") });
}

async function readFluxRevision(clusters: Clusters, { object, ref }: Live): Promise<string> {
  const name = generatedChartName(object) ?? sourceName(object);
  const source = name && (await readIfPossible(clusters.get(ref.cluster), { ...name, group: sourceGroup }));
  return textAt(source?.object, "status", "artifact", "revision");
}
