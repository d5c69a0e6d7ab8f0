// Moves what is stored under a cluster's name to its new name, and records what follows and what ends.
// It compares stored state, so it does not matter how the change was accepted, or where a process died.
import { asClusterName } from "../../core/ids.ts";
import { canonicalJson } from "../../core/json/digest.ts";
import { type Json, mapAt } from "../../core/json/json.ts";
import type { Store } from "../../core/ports/store.ts";
import { parseIdentities, type ReplacedCluster } from "../../core/records/cluster-identity.ts";
import type { KnownCluster } from "../../core/records/known-clusters.ts";
import { configuredClusters, parseKnownClusters } from "../../core/records/stored-clusters.ts";
import { readStoredFreezes } from "../../core/records/stored-freezes.ts";
import { appendAudit } from "../append-audit.ts";
import { plainEvent } from "../audit-events.ts";
import type { Deps } from "../deps.ts";
import { type ClusterChange, compareClusters } from "./compare.ts";
import { type Description, describeChange } from "./describe.ts";
import { listClusterRecords, renameRecords } from "./records.ts";

type DescribedChange = ClusterChange & Description;

/** Uses the stored policy, so that a replica which has not restarted yet moves nothing back. */
async function readState({ settings }: Pick<Store, "settings">) {
  const identities = parseIdentities(await settings.get("cluster-identities"));
  const source = mapAt(await settings.get("policy"), "source");
  const known = parseKnownClusters(await settings.get("known-clusters"));
  const accepted = configuredClusters(source, identities);
  const freezes = readStoredFreezes(await settings.get("freezes")) ?? [];
  // An earlier version stored no list, and its first start on this one may bring a new name.
  const earlier = new Set([...identities.keys(), ...freezes.flatMap(({ scope }) => scope.clusters)]);
  const removed = [...earlier]
    .filter((name) => !accepted.some((cluster) => cluster.name === name))
    .map((name): KnownCluster => ({ name, environment: "", uid: identities.get(name)?.uid ?? "" }));
  return { identities, source, freezes, known, accepted, before: known.length > 0 ? known : [...accepted, ...removed] };
}

type State = Awaited<ReturnType<typeof readState>>;

/** Call it at the start, and before a cluster is used under a name that was just accepted. Idempotent. */
export async function followRenames(deps: Deps): Promise<void> {
  const state = await readState(deps.store);
  const changes = compareClusters(state.before, state.accepted);
  const described = await describeAll(deps, changes, state);
  const next = nextKnownClusters(state, described, deps.clock.now());
  if (state.accepted.length === 0 || canonicalJson(next) === canonicalJson(state.known)) return;
  const names = new Map(
    changes.flatMap((change) => (change.kind === "renamed" ? [[change.from.name, change.to.name]] : [])),
  );
  const keyOf = ({ known, accepted, freezes }: State) => JSON.stringify([known, accepted, freezes]);
  const isStored = await deps.store.transact(async (tx) => {
    if (keyOf(await readState(tx)) !== keyOf(state)) return false;
    for (const change of described) await appendAudit(tx, buildEvent(change), deps.channels.audit);
    if (names.size > 0) await renameRecords(deps, tx, (name) => asClusterName(names.get(name) ?? name));
    await tx.settings.set("known-clusters", next);
    return true;
  });
  if (!isStored) return followRenames(deps);
  for (const { from, message } of described)
    deps.log.warn("a cluster has changed", { cluster: from.name, says: message });
  if (names.size > 0) for (const feature of deps.features) feature.clusterRecords?.afterRename?.(deps);
  if (described.length > 0) deps.nudge();
}

/** Previews the effect of `policy apply` with this source and these accepted clusters. */
export async function previewClusterChanges(
  deps: Deps,
  source: Json,
  replaced: readonly ReplacedCluster[],
): Promise<readonly Description[]> {
  const state = await readState(deps.store);
  const after = configuredClusters(source, state.identities).map((configured) => ({
    ...configured,
    uid: replaced.find(({ cluster }) => cluster === configured.name)?.answered ?? configured.uid,
  }));
  return describeAll(deps, compareClusters(state.before, after), { ...state, source });
}

async function describeAll(
  deps: Deps,
  changes: readonly ClusterChange[],
  state: Pick<State, "freezes"> & { readonly source: Json },
): Promise<readonly DescribedChange[]> {
  const freezes = state.freezes.filter(({ until }) => until > deps.clock.now());
  const described: DescribedChange[] = [];
  for (const change of changes) {
    const records = await listClusterRecords(deps, change.from.name);
    const description = describeChange(change, { freezes, records, source: state.source });
    if (description !== null) described.push({ ...change, ...description });
  }
  return described;
}

/** A removed cluster stays in the list until it answers under some name. */
function nextKnownClusters(
  { before, accepted }: State,
  described: readonly DescribedChange[],
  at: number,
): readonly KnownCluster[] {
  const isRenamed = (name: string) => described.some(({ kind, from }) => kind === "renamed" && from.name === name);
  const removed = before
    .filter(({ name }) => !accepted.some((cluster) => cluster.name === name) && !isRenamed(name))
    .map((cluster): KnownCluster => ({ ...cluster, isRemoved: true }));
  return [...accepted, ...removed].map((cluster) => {
    const changed = described.filter(
      (change) => (change.kind === "removed" ? change.from : change.to).name === cluster.name,
    );
    const level = changed.some(({ hasLoss }) => hasLoss) ? "warn" : "ok";
    const earlier = before.find(({ name, isRemoved }) => name === cluster.name && isRemoved === cluster.isRemoved);
    if (changed.length > 0)
      return { ...cluster, change: { at, level, says: changed.map(({ message }) => message).join(" ") } };
    return earlier?.change === undefined ? cluster : { ...cluster, change: earlier.change };
  });
}

function buildEvent(change: DescribedChange) {
  const { kind, from, message, freezes } = change;
  const name = change.kind === "removed" ? null : change.to.name;
  return plainEvent("cluster.changed", {
    actor: null,
    details: { cluster: from.name, kind, name, freezes, says: message },
  });
}
