// Adds to the plan of a patch what `set config` and `scale` find around their objects.

import { mapAt, numberAt, textAt } from "../../../core/json/json.ts";
import { fullName, resourceName } from "../../../core/kube/kube.ts";
import type { AffectedWorkload } from "../../../core/policy/edited.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { Cluster, Clusters } from "../../../core/ports/clusters.ts";
import type { CompletedDraft, DryRunDraft } from "../../../core/ports/owner.ts";
import { findCommit } from "../../../core/records/git.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { allObjectChanges, type Invocation } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { formatList } from "../../../core/text/format-list.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { changedKeys } from "../../../kubernetes/changed-keys.ts";
import { listPodOwners } from "../../../kubernetes/config-maps/pod-owners.ts";
import { type Live, readLive, requireCluster } from "../../../kubernetes/live/live.ts";
import { readNeighbours } from "../../../kubernetes/live/neighbours.ts";
import { ownershipFacts } from "../../../kubernetes/ownership.ts";
import { planRestarts, restarts } from "../config/restarts.ts";
import { type FoundUser, findUsers } from "../config/users.ts";
import type { PatchArgs } from "./params.ts";

interface Part {
  readonly affected?: readonly AffectedWorkload[];
  readonly risks?: readonly RiskFact[];
  readonly highlights?: readonly string[];
  readonly restarts?: readonly PreviewedChange[];
  readonly runs?: readonly Invocation[];
}

interface Patched {
  readonly clusters: Clusters;
  readonly cluster: Cluster;
  readonly live: Live;
  readonly change: PreviewedChange;
  /** All changes of the plan. */
  readonly all: readonly PreviewedChange[];
  readonly context: CommandContext;
}

/** Through Git or Helm, each object that changes counts. */
export async function completePatch(
  { draft, changes, clusters }: DryRunDraft & { readonly clusters: Clusters },
  _args: PatchArgs,
  context: CommandContext,
): Promise<CompletedDraft | Refusal> {
  const all = findCommit(changes)?.objects ?? allObjectChanges(changes);
  const parts: Part[] = [];
  for (const change of all.filter(({ operation }) => operation === "update")) {
    const cluster = requireCluster(clusters, change.object.cluster);
    if (isRefusal(cluster)) return cluster;

    const read = await readLive(clusters, change.object);
    const live = isRefusal(read) ? { ref: change.object, object: mapAt(change.before) } : read;
    const patched = { clusters, cluster, live, change, all, context };
    const part = await (resourceName(live.ref) === "configmaps" ? findConfigUsers(patched) : findScalingRisks(patched));
    if (isRefusal(part)) return part;
    parts.push(part);
  }

  // The same `apply` may lack these risks, so they must not match a more lenient rule.
  const risks = parts
    .flatMap(({ risks = [] }) => risks)
    .filter(({ says }) => !draft.risks.some((known) => known.says === says))
    .map((risk) => ({ ...risk, catalogued: true }));
  return {
    restarts: parts.flatMap(({ restarts = [] }) => restarts),
    draft: {
      ...draft,
      risks: [...draft.risks, ...risks],
      affected: parts.flatMap(({ affected = [] }) => affected),
      alsoDecidedAs: [draft.alsoDecidedAs ?? [], parts.flatMap(({ runs = [] }) => runs)].flat(),
      highlights: [...(draft.highlights ?? []), ...parts.flatMap(({ highlights = [] }) => highlights)],
    },
  };
}

async function findScalingRisks({ cluster, live, change: { before, after } }: Patched): Promise<Part | Refusal> {
  if (numberAt(before, -1, "spec", "replicas") === numberAt(after, -1, "spec", "replicas")) return {};

  const neighbours = await readNeighbours(cluster, live.ref.namespace);
  if (isRefusal(neighbours)) return neighbours;

  const risks = ownershipFacts(live.object, fullName(live.ref), neighbours);
  return { risks: risks.filter(({ kind }) => kind === "autoscaler-owns" || kind === "pdb-blocks") };
}

/** As for `set config`, a rule must permit the patch for each user. */
async function findConfigUsers(patched: Patched): Promise<Part | Refusal> {
  const { cluster, live, change, all, context } = patched;
  const keys = ["data", "binaryData"].flatMap((part) =>
    changedKeys(mapAt(change.before, part), mapAt(change.after, part)),
  );
  if (keys.length === 0) return {};

  const owners = await listPodOwners(cluster, live.ref.namespace);
  if (isRefusal(owners)) return owners;

  const users = findUsers(owners, {
    configMap: { ...live, object: mapAt(change.after) },
    keys,
    isRenamed: textAt(change.after, "metadata", "name") !== live.ref.name,
    byOwner: all,
    restart: "none",
  });
  const planned = await planRestarts(patched, users, context);
  if (isRefusal(planned)) return planned;

  const staying = users.filter((user) => !restarts(user));
  const highlights = [
    ...formatUsers("Restarted with it", users.filter(restarts)),
    ...formatUsers("Uses it, and is not restarted", staying),
  ];
  return { ...planned, restarts: planned.changes, highlights };
}

function formatUsers(start: string, users: readonly FoundUser[]): readonly string[] {
  const names = users.map(({ ref }) => ref.name);
  return names.length === 0 ? [] : [`${start}: ${formatList(names, 5)}.`];
}
