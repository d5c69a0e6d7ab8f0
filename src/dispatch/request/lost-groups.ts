// Requests that wait for a group which the policy has no more are ended with that reason: nobody could approve them.
import { lostGroups } from "../../approvals/lifecycle/lost-groups.ts";
import type { Digest } from "../../core/json/digest.ts";
import type { Deps } from "../deps.ts";
import { transition } from "./transition.ts";

const everyMs = 5_000;
/** What was approved may come back to waiting for its votes under the same policy: looked for once a minute. */
const everyRounds = 12;
/** More requests wait nowhere: each is open for hours at the most. */
const most = 5_000;

/** At the start, after each change of the policy, and every minute. */
export async function endWithoutGroups(deps: Deps, signal: AbortSignal): Promise<void> {
  let looked: Digest | null = null;
  for (let round = 0; !signal.aborted; round += 1) {
    const { digest } = deps.policy();
    try {
      if (digest !== looked || round % everyRounds === 0) await lookOver(deps, signal);
      looked = digest;
    } catch (error) {
      deps.log.warn("requests could not be held to the groups of the policy", {
        error: error instanceof Error ? error : undefined,
      });
    }
    await deps.clock.wait(everyMs, signal);
  }
}

async function lookOver(deps: Deps, signal: AbortSignal): Promise<void> {
  const known = new Set(deps.policy().groups.map(({ name }) => name));
  for (const request of await deps.store.requests.list({ states: ["planned", "pending"], limit: most })) {
    const lost = request.requirement === null ? [] : lostGroups(request.requirement.need, known);
    if (lost.length === 0 || signal.aborted) continue;
    const says = `the policy no longer has the group ${lost.join(" or ")}: request it again`;
    await transition(deps, request.id, { kind: "groups-lost", says });
  }
}
