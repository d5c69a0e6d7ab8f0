// Finds the workload that `freeze` names, and the freeze that `unfreeze` names by its workload.

import { type ObjectRef, resourceName } from "../../../core/kube/kube.ts";
import type { Person } from "../../../core/person.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { formatFrozenWorkload, type StoredFreeze } from "../../../core/records/freezes.ts";
import { settingChanges } from "../../../core/records/plan.ts";
import { readStoredFreezes } from "../../../core/records/stored-freezes.ts";
import { isRefusal, type Refusal, refuse, withFixes, withWrongValue } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { requireCluster } from "../../../kubernetes/live/live.ts";
import { environmentsWithNamespace, type FreezeScopeArgs, readScope } from "./freeze-scope.ts";
import { readWorkloadName, type WorkloadName } from "./workload-name.ts";

export interface Frozen extends Pick<StoredFreeze, "scope" | "workload"> {
  /** For a workload: the scope that a freeze of its namespace would be typed with. */
  readonly namespacePath?: string;
}

type FindPorts = Pick<Ports, "clusters" | "freezes">;
type Found = Required<Pick<StoredFreeze, "scope" | "workload">>;

/** A word is a workload only if it is no environment, cluster or namespace. */
export async function readFrozen(
  ports: FindPorts & Pick<Ports, "catalogue">,
  args: FreezeScopeArgs,
  context: CommandContext,
): Promise<Frozen | Refusal> {
  const { clusters, catalogue, freezes } = ports;
  const [approved] = settingChanges(context.approved ?? []);
  const asPlaces = await readScope(clusters, catalogue, { ...args, otherEnvironments: freezes.databaseEnvironments() });
  // An approved freeze keeps its subject, whatever the word would mean by now.
  const found =
    approved === undefined
      ? isRefusal(asPlaces) && (await findWorkload(ports, args.places, context))
      : readStoredFreezes([approved.after])?.[0];
  if (isRefusal(found)) return found;
  if (!found || found.workload === undefined) return isRefusal(asPlaces) ? asPlaces : { scope: asPlaces };
  const { clusters: names, namespaces } = found.scope;
  const cluster = requireCluster(clusters, names[0] ?? "");
  if (isRefusal(cluster)) return cluster;
  const filters = await readScope(clusters, catalogue, { ...args, places: ["everything"] });
  if (isRefusal(filters)) return filters;
  const namespacePath = `${cluster.info.environment || cluster.info.name}/${namespaces[0]}`;
  return { scope: { ...filters, clusters: names, namespaces }, workload: found.workload, namespacePath };
}

async function findWorkload(
  ports: FindPorts,
  [word = "", ...others]: readonly string[],
  { person, isStep }: CommandContext,
): Promise<Found | Refusal | null> {
  // `production/payments` asks for a namespace. If there is none, a workload would be less than was meant.
  const [, place] = /^([^:/]+)[:/][^:/]+$/.exec(word) ?? [];
  if (ports.clusters.all().some(({ name, environment }) => name === place || environment === place)) return null;
  // A step must not begin to mean a workload when a namespace of that name is deleted.
  const readings = readWorkloadName(word, ports.clusters.all()).filter(({ hasKind }) => hasKind || !isStep);
  const hasKind = readings.some((reading) => reading.hasKind);
  if (readings.length === 0 || (await environmentsWithNamespace(ports.clusters, word)).length > 0) return null;
  const results = (await Promise.all(readings.map((reading) => search(ports, reading, person)))).flat();
  const named = results.flatMap((one) =>
    isRefusal(one) ? [] : [[formatFrozenWorkload(one.scope, one.workload), one] as const],
  );
  const found = new Map(named);
  if (found.size === 0 && !hasKind) return null;
  // Where a cluster does not answer, the only match may be the wrong one.
  const failed = results.find(isRefusal);
  if (failed !== undefined) return failed;
  const [only] = found.values();
  if (only === undefined)
    return withWrongValue(
      word,
      refuse("no-such-target", `Nothing was frozen: there is no workload “${word}”.`, "What runs: `/ops status`"),
    );
  if (others.length > 0)
    return refuse("bad-argument", "A freeze of a workload takes no other name.", "Set one freeze for each.");
  if (found.size === 1) return only;
  return withFixes(
    [...found.keys()].map((scope) => ({ scope })),
    withWrongValue(
      word,
      refuse("ambiguous-target", `Nothing was frozen: ${found.size} workloads are named “${word}”.`, ""),
    ),
  );
}

/** Returns only what the person may read, and the refusal of each cluster that could not be searched. */
async function search({ clusters, freezes }: FindPorts, query: WorkloadName, person: Person) {
  const { namespace, name, resources } = query;
  const results: (Found | Refusal)[] = [];
  for (const cluster of query.clusters.flatMap((one) => clusters.get(one) ?? []))
    for (const resource of resources) {
      const hits = await cluster.find({ name, ...(namespace && { namespace }) }, [resource]);
      if (isRefusal(hits) && !["cluster-forbids", "no-such-kind", "not-linked"].includes(hits.code)) results.push(hits);
      for (const found of isRefusal(hits) ? [] : hits.filter((hit) => hit.name === name).map(toFound))
        if (await freezes.maySee(person, found)) results.push(found);
    }
  return results;
}

const toFound = (object: ObjectRef): Found => ({
  scope: { environments: [], clusters: [object.cluster], namespaces: [object.namespace ?? ""], kinds: [], verbs: [] },
  workload: { resource: resourceName(object), name: object.name },
});

/** It reads no object, so the freeze of a deleted workload is found too. */
export async function findWorkloadFreeze(
  { clusters, freezes }: FindPorts,
  stored: readonly StoredFreeze[],
  { name: word, person }: { readonly name: string; readonly person: Person },
): Promise<StoredFreeze | Refusal | null> {
  const readings = readWorkloadName(word, clusters.all());
  const found: StoredFreeze[] = [];
  for (const freeze of stored)
    if (readings.some((reading) => isNamed(freeze, reading)) && (await freezes.maySee(person, freeze)))
      found.push(freeze);
  if (found.length < 2) return found[0] ?? null;
  const listed = found.map(({ name, scope, by }) => `${name} (on ${scope.clusters[0]}, by ${by.name})`);
  return withFixes(
    found.map(({ name }) => ({ name })),
    withWrongValue(
      word,
      refuse("ambiguous-target", `“${word}” has ${found.length} freezes: ${listed.join(", ")}.`, ""),
    ),
  );
}

const isNamed = ({ scope, workload }: StoredFreeze, { clusters, namespace, resources, name }: WorkloadName): boolean =>
  workload?.name === name &&
  resources.includes(workload.resource) &&
  scope.clusters.some((cluster) => clusters.includes(cluster)) &&
  (namespace === undefined || scope.namespaces.includes(namespace));
