// Plans the suspension that comes before a rollback in the cluster, with the rights and the rules of `suspend`.

import { mergePatch, patchChange } from "../../changes/drafts/change.ts";
import { at, type Json, mapAt } from "../../core/json/json.ts";
import { exactName } from "../../core/kube/kube.ts";
import { roleForVerb } from "../../core/kube/role.ts";
import type { Person } from "../../core/person.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Invocation } from "../../core/records/plan.ts";
import type { PlannedEnd } from "../../core/records/temporary-change.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { hourMs } from "../../core/time/duration.ts";
import { appTitle } from "../../kubernetes/gitops/app.ts";
import { readDeployed } from "../../kubernetes/live/deployed.ts";
import { checkRightsAtDestination } from "../../kubernetes/live/destinations.ts";
import { type Live, requireCluster } from "../../kubernetes/live/live.ts";
import { asSuspend, firstToSuspend, readSuspension, suspendCommand } from "../../kubernetes/live/suspension.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";

export interface PlannedSuspension {
  readonly change: PreviewedChange;
  readonly end: PlannedEnd;
  readonly alsoDecidedAs: readonly Invocation[];
}

export async function planAppSuspension(
  given: Clusters,
  app: Live,
  person: Person,
): Promise<PlannedSuspension | Refusal> {
  const clusters = asSuspend(given, person);
  const cluster = requireCluster(clusters, app.ref.cluster);
  if (isRefusal(cluster)) return cluster;

  const first = await firstToSuspend(clusters, app);
  if (first !== app)
    return refuse(
      "owner-reverts",
      `${appTitle(first.object)} would end the suspension of ${app.ref.name} within seconds.`,
      `Type \`/ops ${suspendCommand(first, hourMs)}\` and then repeat your command.`,
    );

  const method = await readSuspension(clusters, app);
  const patch = patchChange(
    app,
    mapAt(method.field.reduceRight<Json>((inner, key) => ({ [key]: inner }), method.during)),
  );
  const call = { ...patch.call, contentType: mergePatch };
  const after =
    (await checkRightsAtDestination(clusters, app)) ?? (await cluster.mayWrite(call)) ?? (await cluster.preview(call));
  if (isRefusal(after)) return after;

  const deploys = await readDeployed(clusters, app);
  return {
    change: { ...patch, call, role: roleForVerb("suspend"), deploys, after: after && normalizeObject(after) },
    end: { ...method, before: at(app.object, ...method.field) ?? null },
    alsoDecidedAs: [
      { verb: "suspend", args: { target: exactName(app.ref) } },
      { verb: "apply", args: { cluster: app.ref.cluster } },
    ],
  };
}
