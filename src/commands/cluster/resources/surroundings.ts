// Reads what may refuse or replace a workload's new requests and limits. What can't be read in time stays unchecked.

import { withTimeout } from "../../../core/async/timeout.ts";
import { textAt } from "../../../core/json/json.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { createLister } from "../../../kubernetes/live/list.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { slimPod } from "../../../kubernetes/live/slim-pod.ts";
import { mayGet, type Readers } from "../edits/quotas.ts";

/** The objects, or why they are not known. */
export type Listing = readonly Live[] | string;

export interface Surroundings {
  readonly verticalAutoscalers: Listing;
  readonly quotas: Listing;
  readonly limitRanges: Listing;
  /** These two are empty unless a pod requests more than before, and the plan is for a card. */
  readonly nodes: Listing;
  readonly pods: Listing;
}

const timeoutMs = 3_000;
/** Each page holds 500 objects. */
const maxPages = 10;
const notAllowed = "the requester lacks the right";

export async function readSurroundings(
  readers: Readers & Pick<Ports, "clock">,
  { namespace }: ObjectRef,
  needs: { readonly nodes: boolean },
): Promise<Surroundings> {
  const inTime = (listing: Promise<Listing>): Promise<Listing> =>
    withTimeout(readers.clock, timeoutMs, listing, () => "the cluster did not answer in time");
  const shown = (resource: string, place: string | null) => inTime(listToShow(readers, resource, place));
  const [verticalAutoscalers, quotas, limitRanges, nodes, pods] = await Promise.all([
    inTime(listAll(readers.cluster, "verticalpodautoscalers.autoscaling.k8s.io", namespace)),
    shown("resourcequotas", namespace),
    shown("limitranges", namespace),
    needs.nodes ? shown("nodes", null) : [],
    needs.nodes ? shown("pods", null) : [],
  ]);
  return { verticalAutoscalers, quotas, limitRanges, nodes, pods };
}

/** Their figures go on the card, so the policy must allow `get`. No write depends on them, so a recent list will do. */
async function listToShow(readers: Readers, resource: string, namespace: string | null): Promise<Listing> {
  const { cluster } = readers;
  if (!mayGet(readers, resource, namespace)) return notAllowed;
  // Otherwise the lister would try each namespace, and a part of the pods says nothing about a node.
  if ((await cluster.mayRead({ verb: "list", group: "", resource, namespace })) === false) return notAllowed;
  return listAll({ ...cluster, list: cluster.shared.list }, `${resource}.`, namespace);
}

async function listAll(cluster: Cluster, resource: string, namespace: string | null): Promise<Listing> {
  const isPods = resource === "pods.";
  const list = await createLister(cluster, namespace, { maxPages, keep: isPods ? slimPod : (object) => object });
  if (isRefusal(list)) return "the cluster did not answer";
  const { items, gaps } = await list(resource);
  if (gaps.length > 0) return items.length > 0 ? "there is too much to read" : "the cluster refused the read";
  return items.filter(({ object }) => !isPods || !["Succeeded", "Failed"].includes(textAt(object, "status", "phase")));
}
