// Applies one event to a request, and stores the new state with all its effects in one durable transaction.

import type { Applied, Effect, LifecycleContext, LifecycleEvent } from "../../approvals/lifecycle/events.ts";
import type { Step } from "../../approvals/lifecycle/run-step.ts";
import { applyEvents } from "../../approvals/lifecycle/step-through.ts";
import type { RequestId } from "../../core/ids.ts";
import type { Tx } from "../../core/ports/store.ts";
import { prunedRefusal } from "../../core/records/pruned-refusal.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { lookUpVoters, type VoterLookup, voterUserIds } from "../decide/voters.ts";
import type { Deps } from "../deps.ts";
import { withRemovedKeys } from "../passkeys/removed-keys.ts";
import { haltFor, haltSetting } from "./on-hold.ts";
import { storeStep } from "./store-step.ts";

export interface TransitionOptions<E extends LifecycleEvent> {
  /** This user is looked up too, in addition to those who voted. */
  readonly byUserId?: string;
  /** The request as the caller has just read it. It only says whom to look up: the transaction reads it again. */
  readonly known?: Request;
  /** More work for the same transaction, after the transition. A refusal rolls the transaction back. */
  readonly also?: (tx: Tx, request: Request) => Promise<Refusal | null>;
  /** The key that `also` marks as seen, so that the store can look it up with the request. */
  readonly deliveryKey?: string;
  /** Further events for the same transaction, as far as they are not refused. None of them may count votes. */
  readonly followedBy?: readonly E[];
}

interface TransitionInput<E extends LifecycleEvent> {
  readonly step: Step<E>;
  readonly event: E;
  readonly options: TransitionOptions<E>;
}

/** Events that count votes look up the voters. Other events must not wait for the directory, or fail with it. */
const countingEvents: ReadonlySet<LifecycleEvent["kind"]> = new Set([
  ...(["posted", "vote", "withdraw", "claim", "look", "break-glass", "decided-again", "recount"] as const),
  "passkey-removed",
]);

/** Votes that arrive during the lookup cause another round. More rounds would mean more votes than people. */
const maxRounds = 20;

/**
 * Reads the request, steps it, stores it by compare-and-set, and writes its audit records, jobs and messages, all or nothing.
 * A refusal changes nothing. Nothing outside the store is touched: what follows happens through jobs and the outbox.
 */
export async function runTransition<E extends LifecycleEvent>(
  deps: Deps,
  id: RequestId,
  input: TransitionInput<E>,
): Promise<Request | Refusal> {
  const { event, options } = input;
  for (let round = 1; round <= maxRounds; round += 1) {
    const looked = countingEvents.has(event.kind) ? await readVoters(deps, id, options, round) : null;
    if (looked === "not-there") return missingRefusal(deps, id);
    // No vote is discounted because the directory was down for a moment.
    if (looked !== null && looked.unknown !== null) return looked.unknown;
    const stepped = await applyStep(deps, id, input, looked);
    if (stepped === "not-there") return missingRefusal(deps, id);
    if (stepped === "look-again") continue;
    if (isRefusal(stepped)) return stepped;
    if (stepped.effects.some((effect) => effect.kind === "card")) {
      const refreshed = deps.messages.refreshCard(deps, stepped.request, null);
      // The voter gets an answer from the record, and does not wait for the card's data about the others.
      if (options.byUserId === undefined) await refreshed;
      else
        refreshed.catch((error: unknown) => deps.log.warn("a card was not refreshed", { id, ...errorDetails(error) }));
    }
    deps.nudge();
    return stepped.request;
  }
  return { ...refuse("busy", `Too many votes on ${id} at once.`, "Try again in a moment."), isRetryable: true };
}

async function readVoters(
  { store, people }: Deps,
  id: RequestId,
  { byUserId, known }: TransitionOptions<LifecycleEvent>,
  round: number,
): Promise<VoterLookup | "not-there"> {
  const before = (round === 1 ? known : undefined) ?? (await store.requests.get(id));
  return before === null ? "not-there" : lookUpVoters(people, before, byUserId);
}

/** `looked` is null where no votes are counted. */
async function applyStep<E extends LifecycleEvent>(
  deps: Deps,
  id: RequestId,
  { step, event, options }: TransitionInput<E>,
  looked: VoterLookup | null,
): Promise<Applied | Refusal | "look-again" | "not-there"> {
  return deps.store.transact(
    async (tx) => {
      const request = await tx.requests.get(id);
      if (request === null) return "not-there";
      if (looked !== null && voterUserIds(request).some((userId) => !looked.userIds.has(userId))) return "look-again";
      const halt = await haltFor(tx, request.requester);
      const context: LifecycleContext = {
        now: deps.clock.now(),
        eligibilities: looked === null ? new Map() : await withRemovedKeys(tx, request, looked.eligibilities),
        halted: halt !== null,
        halt: haltSetting(halt),
      };
      const next = applyEvents(step, request, [event, ...(options.followedBy ?? [])], context);
      if (isRefusal(next)) return next;
      const refusal = (await options.also?.(tx, next.request)) ?? null;
      if (refusal !== null) return refusal;
      if (event.kind === "replanned" && next.request.version !== request.version)
        await tx.outbox.put(deps.messages.replacedCardOf(request, event.changed));
      await storeStep(deps, tx, { before: request, next: withLateDigestJob(next), now: context.now });
      return next;
    },
    { request: id, deliveryKey: options.deliveryKey, isUrgent: event.kind === "vote" },
  );
}

/** Whether the refresh of its card also updates the direct messages of those who were asked to approve. */
export const refreshesDigests = ({ state, asked }: Request): boolean =>
  (state === "pending" || state === "approved") && (asked?.userIds.length ?? 0) > 0;

/** Longer than the job queue's horizon, so that a job that is deleted in time is never queued. */
const digestFallbackMs = 10_000;

/** Delays the digest job if the card's refresh does its work. The job is then needed only if the process dies first. */
function withLateDigestJob({ request, effects }: Applied): Applied {
  if (!refreshesDigests(request) || !effects.some(({ kind }) => kind === "card")) return { request, effects };
  const delay = (effect: Effect): Effect =>
    effect.kind === "schedule" && effect.job === "digest"
      ? { ...effect, dueAt: effect.dueAt + digestFallbackMs }
      : effect;
  return { request, effects: effects.map(delay) };
}

function errorDetails(error: unknown): { readonly why: string } {
  return { why: errorMessage(error) };
}

async function missingRefusal(deps: Pick<Deps, "store">, id: RequestId): Promise<Refusal> {
  const left = await deps.store.requests.pruned(id);
  return left === null ? noSuchRequest(id) : prunedRefusal(left);
}

function noSuchRequest(id: RequestId): Refusal {
  return refuse("no-such-request", `There is no request ${id}.`, "Open requests: `/ops approvals`");
}
