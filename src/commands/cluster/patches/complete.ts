// Adds to the plan of a patch what the verbs with the same effect would tell the policy and the approvers.

import { at, type Json, mapAt } from "../../../core/json/json.ts";
import { fullName, labelsOf } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { CompletedDraft, DryRunDraft } from "../../../core/ports/owner.ts";
import { findCommit } from "../../../core/records/git.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { allObjectChanges } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { readLive, requireCluster } from "../../../kubernetes/live/live.ts";
import { envRisks } from "../env/risks.ts";
import type { PatchArgs } from "./params.ts";
import { type Reach, readReach } from "./reach.ts";
import { listEnvChanges, sameEffects } from "./same-effect.ts";

/** Through Git or Helm, each object that changes counts. */
export async function addEffects(
  { draft, changes, clusters }: DryRunDraft & { readonly clusters: Clusters },
  { patch = "" }: PatchArgs,
  context: CommandContext,
): Promise<CompletedDraft | Refusal> {
  const all = findCommit(changes)?.objects ?? allObjectChanges(changes);
  const parts: Reach[] = [];
  for (const change of all.filter(({ operation }) => operation === "update")) {
    const cluster = requireCluster(clusters, change.object.cluster);
    if (isRefusal(cluster)) return cluster;
    const read = await readLive(clusters, change.object);
    const live = isRefusal(read) ? { ref: change.object, object: mapAt(change.before) } : read;
    const effects = sameEffects(change, patch);
    const reach = await readReach({ clusters, cluster, live, change, effects, all, context });
    if (isRefusal(reach)) return reach;
    const states = [change.before, change.after, isRefusal(read) ? null : read.object];
    const affected = effects.length === 0 ? [] : inEachState(change, states).map((one) => ({ ...one, effects }));
    parts.push({ affected, risks: envRisks(listEnvChanges(change), new Map(), fullName(change.object)) }, reach);
  }
  // The same `apply` would not have these risks, so they must not match a more lenient rule.
  const risks = parts
    .flatMap(({ risks = [] }) => risks)
    .filter(({ says }) => !draft.risks.some((known) => known.says === says));
  return {
    restarts: parts.flatMap(({ restarts = [] }) => restarts),
    draft: {
      ...draft,
      risks: [...draft.risks, ...risks.map((risk) => ({ ...risk, catalogued: true }))],
      affected: parts.flatMap(({ affected = [] }) => affected),
      alsoDecidedAs: [draft.alsoDecidedAs ?? [], parts.flatMap(({ runs = [] }) => runs)].flat(),
      highlights: [...(draft.highlights ?? []), ...parts.flatMap(({ highlights = [] }) => highlights)],
    },
  };
}

/** The object once for each set of labels. A null state could not be read. */
function inEachState({ object, after }: PreviewedChange, states: readonly Json[]) {
  const replicas = at(after, "spec", "replicas");
  const sets = states.map((state) => (state === null ? null : labelsOf(mapAt(state))));
  const distinct = new Map(sets.map((labels) => [JSON.stringify(labels), labels]));
  return [...distinct.values()].map((labels) => ({
    object,
    labels,
    ...(typeof replicas === "number" && { replicas }),
  }));
}
