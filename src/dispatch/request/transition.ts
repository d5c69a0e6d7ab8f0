// Applies one event to a request, and stores the new state with all its effects in one durable transaction.

import type { Applied, Effect, LifecycleContext, LifecycleEvent } from "../../approvals/lifecycle/events.ts";
import { applyEvents } from "../../approvals/lifecycle/step-through.ts";
import type { RequestId } from "../../core/ids.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import { prunedRefusal } from "../../core/records/pruned-refusal.ts";
import { isOver, type Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { scheduleCheck } from "../after-change/schedule.ts";
import { syncAutoUndo } from "../auto-undo/record.ts";
import { lookUpVoters, type VoterLookup, voterUserIds } from "../decide/voters.ts";
import type { Deps } from "../deps.ts";
import { onTransition } from "../hooks.ts";
import { lockKeys } from "../plan/lock-keys.ts";
import { recordAudit } from "../record-audit.ts";
import { stopSyncLater } from "../syncs/started.ts";
import { noteUnsuspend, syncTemporaryChange } from "../temporary/record.ts";
import { haltFor, haltSetting } from "./on-hold.ts";

export interface TransitionOptions {
  /** This user is looked up too, in addition to those who voted. */
  readonly byUserId?: string;
  /** The request as the caller has just read it. It only says whom to look up: the transaction reads it again. */
  readonly known?: Request;
  /** More work for the same transaction, after the transition. A refusal rolls the transaction back. */
  readonly also?: (tx: Tx, request: Request) => Promise<Refusal | null>;
  /** Further events for the same transaction, as far as they are not refused. None of them may count votes. */
  readonly followedBy?: readonly LifecycleEvent[];
}

/** Events that count votes look up the voters. Other events must not wait for the directory, or fail with it. */
const countingEvents: ReadonlySet<LifecycleEvent["kind"]> = new Set([
  ...(["posted", "vote", "withdraw", "claim", "look", "break-glass", "decided-again", "recount"] as const),
]);

/** Votes that arrive during the lookup cause another round. More rounds would mean more votes than people. */
const maxRounds = 20;

/**
 * Reads the request, steps it, stores it by compare-and-set, and writes its audit records, jobs and messages, all or nothing.
 * A refusal changes nothing. Nothing outside the store is touched: what follows happens through jobs and the outbox.
 */
export async function transition(
  deps: Deps,
  id: RequestId,
  event: LifecycleEvent,
  options: TransitionOptions = {},
): Promise<Request | Refusal> {
  for (let round = 1; round <= maxRounds; round += 1) {
    const looked = countingEvents.has(event.kind) ? await readVoters(deps, id, options, round) : null;
    if (looked === "not-there") return missingRefusal(deps, id);
    // No vote is discounted because the directory was down for a moment.
    if (looked !== null && looked.unknown !== null) return looked.unknown;
    const stepped = await applyStep(deps, id, { event, options, looked });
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
  return refuse("busy", `Too many votes on ${id} at once.`, "Try again in a moment.");
}

async function readVoters(
  { store, people }: Deps,
  id: RequestId,
  { byUserId, known }: TransitionOptions,
  round: number,
): Promise<VoterLookup | "not-there"> {
  const before = (round === 1 ? known : undefined) ?? (await store.requests.get(id));
  return before === null ? "not-there" : lookUpVoters(people, before, byUserId);
}

interface Step {
  readonly event: LifecycleEvent;
  readonly options: TransitionOptions;
  /** null where no votes are counted. */
  readonly looked: VoterLookup | null;
}

async function applyStep(
  deps: Deps,
  id: RequestId,
  { event, options, looked }: Step,
): Promise<Applied | Refusal | "look-again" | "not-there"> {
  return deps.store.transact(
    async (tx) => {
      const request = await tx.requests.get(id);
      if (request === null) return "not-there";
      if (looked !== null && voterUserIds(request).some((userId) => !looked.userIds.has(userId))) return "look-again";
      const halt = await haltFor(tx, request.requester);
      const context: LifecycleContext = {
        now: deps.clock.now(),
        eligibilities: looked?.eligibilities ?? new Map(),
        halted: halt !== null,
        halt: haltSetting(halt),
      };
      const next = applyEvents(request, [event, ...(options.followedBy ?? [])], context);
      if (isRefusal(next)) return next;
      const refusal = (await options.also?.(tx, next.request)) ?? null;
      if (refusal !== null) return refusal;
      if (event.kind === "replanned" && next.request.version !== request.version)
        await tx.outbox.put(deps.messages.replacedCardOf(request, event.changed));
      await storeStep(deps, tx, { before: request, next: withLateDigestJob(next), now: context.now });
      return next;
    },
    { request: id },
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

/** `before` must have been read in this transaction. */
export async function storeStep(deps: Deps, tx: Tx, step: { before: Request; next: Applied; now: number }) {
  const { request, effects } = step.next;
  if (!(await tx.requests.replace(request, step.before.revision)))
    throw new Error(`request ${request.id} changed within its own transaction`);
  await onTransition(deps, tx, request);
  await syncTemporaryChange(deps, tx, request);
  await noteUnsuspend(deps, tx, step.before, request);
  await stopSyncLater(tx, request, step.now);
  await scheduleCheck(tx, request, step.now);
  await writeEffects(deps, tx, request, effects);
  await syncAutoUndo(deps, tx, request);
  if (isOver(request)) await tx.jobs.drop(request.id, ["remind", "expire", "recover"]);
}

/** Writes the effects of a transition in their order: audit records, jobs, locks and messages. */
export async function writeEffects(deps: Deps, tx: Tx, request: Request, effects: readonly Effect[]): Promise<void> {
  const halted = effects.some(({ kind }) => kind === "card") ? await haltFor(tx, request.requester) : null;
  const withEnd = await withAccessEnd(tx, request);
  const records: AuditRecord[] = [];
  for (const effect of effects) {
    if (effect.kind === "audit") records.push(await recordAudit(deps, tx, effect.event));
    if (effect.kind === "free-locks") await tx.locks.free(request.id);
    if (effect.kind === "schedule")
      await tx.jobs.put({
        id: effect.id,
        kind: effect.job,
        request: request.id,
        dueAt: effect.dueAt,
        ...(effect.job === "execute" ? { targets: lockKeys(request.plan) } : {}),
      });
    for (const outgoing of deps.messages.messagesOf(deps, withEnd, { effect, halted })) await tx.outbox.put(outgoing);
  }
  if (effects.some(({ kind }) => kind === "card")) await deps.messages.closeAnnouncement(tx, request);
  for (const feature of deps.features) await feature.onRecorded?.(deps, tx, request, records);
}

/** The grant was activated or extended earlier in the same transaction. */
async function withAccessEnd(tx: Tx, request: Request): Promise<Request> {
  const { access } = request.plan;
  const grant = request.state === "done" && access !== undefined ? await tx.grants.get(access.grant) : null;
  return grant?.state === "active" && grant.endsAt !== null ? { ...request, accessUntil: grant.endsAt } : request;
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
