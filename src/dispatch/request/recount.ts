// Counts the votes of waiting requests again and updates their cards: when expired groups are fresh, or a halt ends.
import type { Job } from "../../core/ports/store.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { transition } from "./transition.ts";

const retryDelayMs = 30_000;

export async function recount(deps: Deps, job: Job): Promise<undefined | { readonly againAt: number }> {
  const counted = await transition(deps, job.request, { kind: "recount" });
  if (!isRefusal(counted)) return undefined;
  if (counted.code === "identity-unknown") return { againAt: deps.clock.now() + retryDelayMs };
  const request = await deps.store.requests.get(job.request);
  if (request !== null) await deps.messages.refreshCard(deps, request, null);
  deps.nudge();
  return undefined;
}
