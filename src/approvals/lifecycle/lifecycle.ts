// The state machine of a request: one pure step per event, with all side effects returned as data.

import { isOver, type Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { breakGlass } from "./break-glass.ts";
import { call } from "./call.ts";
import { claim } from "./claim.ts";
import type { Applied, Effect, LifecycleContext, LifecycleEvent } from "./events.ts";
import {
  onAbandoned,
  onAlreadyDone,
  onEnded,
  onHandedOver,
  onHeartbeat,
  onOrphaned,
  onRecovered,
  onStepRecorded,
  onWaits,
  onWrittenAll,
} from "./execution.ts";
import { onDecidedAgain } from "./incident-powers.ts";
import { digestJob } from "./jobs.ts";
import { expireLooking, pruneLooking, startLooking, stopLooking } from "./looking.ts";
import { formatRequestEnd, requestDetailsHint } from "./messages.ts";
import { notifyLevel } from "./notify-approvers.ts";
import { cancel, onCalledOff, onGroupsLost, onPosted, onReplanned, onReposted, onTick, supersede } from "./progress.ts";
import { checkReadable } from "./unreadable.ts";
import { recount, vote, withdraw } from "./votes.ts";

/**
 * Pure: the same request, event and context give the same step. A refusal changes nothing; events that arrive twice are
 * refused the second time. Nothing leaves an end state.
 */
export function step(request: Request, event: LifecycleEvent, context: LifecycleContext): Applied | Refusal {
  if (isOver(request))
    return refuse(
      "request-over",
      `${request.id} has already ended: ${formatRequestEnd(request)}.`,
      requestDetailsHint(request),
    );
  const stepped = checkReadable(request, event) ?? applyEvent(request, event, context);
  if (isRefusal(stepped)) return stepped;
  const pruned = pruneLooking(request, stepped);
  const next = { ...pruned.request, revision: request.revision + 1 };
  const { effects } = pruned;
  return { request: next, effects: [...effects, ...digestEffects(request, next, { effects, now: context.now })] };
}

/** Updates the direct messages of the people who were asked to approve. */
function digestEffects(
  before: Request,
  next: Request,
  { effects, now }: { effects: readonly Effect[]; now: number },
): readonly Effect[] {
  const wasAsked = [before, next].some((request) => (request.asked?.userIds.length ?? 0) > 0);
  const isShown = effects.some((effect) => effect.kind === "card" || effect.kind === "ask");
  // These messages list only requests that wait for votes.
  const isPending = [before, next].some(({ state }) => state === "pending");
  return wasAsked && isShown && isPending ? [digestJob(next, now)] : [];
}

function applyEvent(request: Request, event: LifecycleEvent, context: LifecycleContext): Applied | Refusal {
  switch (event.kind) {
    case "posted":
      return onPosted(request, event, context);
    case "reposted":
      return onReposted(request, event);
    case "vote":
      return vote(request, event, context);
    case "withdraw":
      return withdraw(request, event, context);
    case "decided-again":
      return onDecidedAgain(request, event.decision, context);
    case "recount":
      return recount(request, context);
    case "tick":
      return onTick(request, context);
    case "groups-lost":
      return onGroupsLost(request, event, context);
    case "ring":
      return notifyLevel(request, event, context);
    case "call":
      return call(request, event, context);
    case "look":
      return startLooking(request, event, context);
    case "look-away":
      return stopLooking(request, event);
    case "look-over":
      return expireLooking(request, context);
    case "replanned":
      return onReplanned(request, event, context);
    case "break-glass":
      return breakGlass(request, event, context);
    case "claim":
      return claim(request, event, context);
    case "waits":
      return onWaits(request, event);
    case "abandoned":
      return onAbandoned(request, event, context);
    case "already-done":
      return onAlreadyDone(request, event, context);
    case "heartbeat":
      return onHeartbeat(request, event, context);
    case "step-recorded":
      return onStepRecorded(request, event, context);
    case "written-all":
      return onWrittenAll(request, event, context);
    case "ended":
      return onEnded(request, event, context);
    case "cancel":
      return cancel(request, event, context);
    case "called-off":
      return onCalledOff(request, event, context);
    case "supersede":
      return supersede(request, event, context);
    case "orphaned":
      return onOrphaned(request, event, context);
    case "handed-over":
      return onHandedOver(request, event, context);
    case "recovered":
      return onRecovered(request, event, context);
    default:
      return event satisfies never;
  }
}
