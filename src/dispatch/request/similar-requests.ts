// Lists the requests that may change the same thing as a given one.

import { fullName } from "../../core/kube/kube.ts";
import type { RequestReads } from "../../core/ports/store.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { touchedObjects } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import type { RequestState } from "../../core/records/request-states.ts";

export const waitingStates: readonly RequestState[] = ["planned", "pending"];

const maxCompared = 50;

/** The newest other requests that may change the same thing. New objects can have their request's id in their name. */
export async function listSimilarRequests(
  requests: Pick<RequestReads, "list">,
  { id, plan }: Request,
  states: readonly RequestState[],
): Promise<readonly Request[]> {
  const object = releaseIn(plan.changes) ? undefined : touchedObjects(plan.changes).find(({ uid }) => uid !== "");
  const found = await requests.list({ states, limit: maxCompared, ...(object && { object: fullName(object) }) });
  return found.filter((other) => other.id !== id);
}
