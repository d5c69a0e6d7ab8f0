// Decides a read. Each PersistentVolume that it names is looked up, so that the rules of its claim's namespace hold too.

import { decidePolicy } from "../../approvals/policy/policy.ts";
import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import type { Decision, Place, Policy, Question } from "../../core/policy/policy.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import { claimsOf } from "../../kubernetes/volume-claims.ts";

const maxReads = 8;

const isNamedVolume = ({ kind, name }: Place): boolean => kind === "persistentvolume" && name !== "";

/** `clusters` act as the reader. A list of volumes counts as a read of every namespace already. */
export async function decideRead(policy: Policy, clusters: Clusters, question: Question): Promise<Decision> {
  const decision = decidePolicy(policy, question);
  if (decision.kind === "deny" || !question.places.some(isNamedVolume)) return decision;

  const withClaim = async (place: Place): Promise<Place> =>
    isNamedVolume(place) ? { ...place, ...(await readClaims(clusters, place)) } : place;
  return decidePolicy(policy, { ...question, places: await mapConcurrently(question.places, maxReads, withClaim) });
}

async function readClaims(clusters: Clusters, place: Place): Promise<Pick<Place, "claims">> {
  const unknown = { claims: [{ namespace: null, name: "" }] };
  const cluster = clusters.get(place.cluster);
  if (cluster === null) return unknown;

  const kind = await cluster.kindOf(place.kind);
  if (isRefusal(kind)) return unknown;
  const volume = await cluster.read({ cluster: cluster.info.name, kind, namespace: null, name: place.name });
  return isRefusal(volume) ? unknown : claimsOf([volume]);
}
