// Ends requests that wait for a group that the policy no longer has, since nobody could approve them.
// A request that counts anybody's approval is decided again, so that its card says who can approve.
import { lostGroups } from "../../approvals/lifecycle/lost-groups.ts";
import type { Digest } from "../../core/json/digest.ts";
import type { Deps } from "../deps.ts";
import { mayCountOutsiders, recheckIncidentPowers } from "./powers.ts";
import { transition } from "./transition.ts";

const pollMs = 5_000;
/** An approved request may return to waiting for votes under the same policy, so the check also runs once a minute. */
const roundsPerCheck = 12;
/** No installation has more waiting requests: each is open for hours at most. */
const maxRequests = 5_000;

/** Checks the requests at startup, after each change of the policy, and every minute. */
export async function watchForLostGroups(deps: Deps, signal: AbortSignal): Promise<void> {
  let lastDigest: Digest | null = null;
  for (let round = 0; !signal.aborted; round += 1) {
    const { digest } = deps.policy();
    try {
      if (digest !== lastDigest || round % roundsPerCheck === 0) await checkRequests(deps, signal);
      lastDigest = digest;
    } catch (error) {
      deps.log.warn("requests could not be held to the groups of the policy", {
        error: error instanceof Error ? error : undefined,
      });
    }
    await deps.clock.wait(pollMs, signal);
  }
}

async function checkRequests(deps: Deps, signal: AbortSignal): Promise<void> {
  const groups = new Set(deps.policy().groups.map(({ name }) => name));
  for (const request of await deps.store.requests.list({
    states: ["planned", "pending", "approved"],
    limit: maxRequests,
  })) {
    if (!signal.aborted && mayCountOutsiders(deps, request)) await recheckIncidentPowers(deps, request);
    if (request.state === "approved") continue;

    const lost = request.requirement === null ? [] : lostGroups(request.requirement.need, groups);
    if (lost.length === 0 || signal.aborted) continue;
    const message = `the policy no longer has the group ${lost.join(" or ")}: request it again`;
    await transition(deps, request.id, { kind: "groups-lost", message });
  }
}
