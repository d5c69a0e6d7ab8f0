// Finds the connections that NetworkPolicies allow now, and no longer after the plan: between workloads, and to DNS.

import { getOrCompute } from "../../core/async/memoize.ts";
import { at } from "../../core/kube/fields.ts";
import { type ObjectRef, resourceName } from "../../core/kube/kube.ts";
import type { Found } from "../affected/reader.ts";
import { workloadResources } from "../affected/workloads.ts";
import { findCalls, type Pairs } from "./connections/configured.ts";
import { type Cuts, findCuts } from "./connections/cuts.ts";
import { judgeDns } from "./connections/dns.ts";
import { policyResource, readLabels, readPolicies, spelledNamespaces } from "./connections/namespaces.ts";
import { readNeighbours } from "./connections/neighbours.ts";
import { isTightened, listLostPeers, type Peer, toWorkload, type Workload } from "./connections/parties.ts";
import { sayClosed, sayCuts, sayDns, sayGaps, type Viewer } from "./connections/sentences.ts";
import { differs, type Finding, touched, unknown, unlisted, type Write } from "./finding.ts";
import type { Surroundings } from "./surroundings.ts";

/** A namespace is checked once, for the first of its policies that changes. */
export async function checkConnections(around: Surroundings): Promise<readonly Finding[]> {
  const writes = around.writes.filter(
    (write) => resourceName(write.object) === policyResource && differs(write, "spec"),
  );
  const findings: Finding[] = [];
  for (const [write] of Map.groupBy(writes, ({ object }) => `${object.cluster}/${object.namespace}`).values())
    if (write !== undefined) findings.push(...(await checkNamespace(around, write)));
  return findings;
}

async function checkNamespace(around: Surroundings, write: Write): Promise<readonly Finding[]> {
  const home = write.object;
  const policies = await readPolicies(around, home);
  if (policies.gaps.length > 0)
    return [unknown(write, `The bot can't tell which connections in ${home.namespace} are cut.`)];

  const listed = await around.next(home, workloadResources);
  const unlabelled = listed.items.map((found) => toWorkload(found, policies, null));
  const lost = unlabelled.flatMap((one) => [...listLostPeers(one, "Ingress"), ...listLostPeers(one, "Egress")]);
  if (lost.length === 0) return unlisted(write, listed.gaps);

  const neighbours = await readNeighbours(around, home, { lost, own: unlabelled });
  const labelsOf = await readLabels(around, home, [policies, ...neighbours.all]);
  const own = unlabelled.map((one) => ({ ...one, namespaceLabels: labelsOf(one.namespace) }));
  const foreign = neighbours.all.flatMap((neighbour) =>
    neighbour.workloads.map((found) => toWorkload(found, neighbour, labelsOf(neighbour.namespace))),
  );
  const all = [...own, ...foreign];

  const judged = await judgePairs(around, home, [
    { callers: all, targets: own.filter((one) => isTightened(one, "Ingress")) },
    { callers: own.filter((one) => isTightened(one, "Egress")), targets: all },
  ]);
  const dns = await judgeDns(around, home, { all, labelsOf });

  const viewer = createViewer(around, home);
  const gaps = [...neighbours.gaps, ...judged.gaps];
  const callers = judged.cuts.filter(({ isConfigured }) => isConfigured).map(({ from }) => from);
  return [
    ...unlisted(write, listed.gaps),
    ...[...new Set([...callers, ...(dns.cut ?? [])])].map(({ found }) => touched(write, found)),
    ...sayDns(write, viewer, dns),
    ...sayCuts(write, viewer, judged.cuts),
    ...sayClosed(write, viewer, own),
    ...sayGaps(write, gaps, listKnownNamespaces(viewer, lost, gaps.length > 0 ? all : [])),
    ...listDoubts(judged, lost).map((doubt) => unknown(write, doubt)),
  ];
}

async function judgePairs(
  around: Surroundings,
  { cluster }: ObjectRef,
  all: readonly Pairs[],
): Promise<Cuts & { readonly gaps: readonly Found[] }> {
  const found = await Promise.all(all.map((pairs) => findCalls(around, cluster, pairs)));
  const calls = found.flatMap((one) => one.calls);
  return { ...findCuts(all, calls), gaps: found.flatMap(({ gaps }) => gaps) };
}

function createViewer(around: Surroundings, home: ObjectRef): Viewer {
  // Each answer is a decision of the policy.
  const answers = new Map<Workload, boolean>();
  return {
    home: home.namespace ?? "",
    isShown: (one) => getOrCompute(answers, one, () => around.isShown(one.found)),
  };
}

/** The requester knows a namespace from the changed policy, or from a workload that they may read. */
function listKnownNamespaces(viewer: Viewer, lost: readonly Peer[], all: readonly Workload[]): ReadonlySet<string> {
  const ofWorkloads = all.filter(viewer.isShown).map(({ namespace }) => namespace);
  return new Set([viewer.home, ...lost.flatMap(spelledNamespaces), ...ofWorkloads]);
}

function listDoubts({ isTooLarge, isUnsure }: Cuts, lost: readonly Peer[]): readonly string[] {
  const doubts: string[] = [];
  if (isTooLarge) doubts.push("There are too many workloads to compare, so only configured connections were checked.");
  if (isUnsure)
    doubts.push("More may be cut: that depends on the network plugin, or on namespace labels that were not read.");
  if (lost.some((peer) => peer === null || at(peer, "ipBlock") !== undefined))
    doubts.push("Connections with addresses outside the cluster may be cut. They were not checked.");
  return doubts;
}
