// Gathers failing custom resources in a namespace or cluster for a diagnosis.
// Listing every kind would take hundreds of calls, so it reads those that warning events name.
import { textAt } from "../../../core/json/json.ts";
import { rolloutState } from "../../../kubernetes/argo-rollout.ts";
import { isCustomApi, isUnready } from "../custom.ts";
import { keyOf } from "../named.ts";
import { type Gathering, isFactKind } from "./gathering.ts";
import { gatherPodFacts } from "./of-pods.ts";
import { podsOf } from "./pods-of.ts";

const maxObjects = 10;

export async function gatherDegradedRollouts(
  gathering: Gathering,
  namespace: string | null,
  now: number,
): Promise<void> {
  const all = await gathering.list({ kind: "Rollout", namespace });
  const degraded = all.filter((one) => rolloutState(one).phase === "Degraded").slice(0, maxObjects);
  await Promise.all(degraded.map(async (one) => gatherPodFacts(gathering, await podsOf(gathering, one), now)));
}

export async function gatherWarnedResources(gathering: Gathering): Promise<void> {
  const named = gathering.all("Event").flatMap((event) => {
    const field = (name: string) => textAt(event, "involvedObject", name);
    const one = { kind: field("kind"), namespace: field("namespace"), name: field("name") };
    // Whoever writes an event chooses what it names.
    const isHere = one.namespace === textAt(event, "metadata", "namespace") && /^[a-z0-9][a-z0-9.-]*$/.test(one.name);
    const isWanted = isHere && isCustomApi(field("apiVersion")) && !isFactKind(one.kind);
    return isWanted ? [[keyOf(one), { ...one, apiVersion: field("apiVersion") }] as const] : [];
  });
  const some = [...new Map(named).values()].slice(0, maxObjects);
  const read = await Promise.all(some.map((one) => gathering.peek(one.apiVersion, one)));
  gathering.add(read.filter((one) => one !== null).filter(isUnready));
}
