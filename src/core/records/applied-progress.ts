// Says how far the request of an applied release has come, and what it must wait for before it goes on.

import { kindTitle } from "../kube/kube.ts";
import { formatList } from "../text/format-list.ts";
import type { ObjectChange } from "./object-change.ts";
import { objectChanges } from "./plan.ts";
import type { Plan } from "./types/plan.ts";
import type { Request, StepRecord } from "./types/request.ts";

const maxNamed = 4;

/** `changed` counts too: the cluster stored something, if not what was approved. */
export const hasLanded = ({ state }: Pick<StepRecord, "state">): boolean =>
  state === "written" || state === "found-done" || state === "changed";

/** Its call may have been sent, and no result is recorded. */
export const isInDoubt = ({ state }: Pick<StepRecord, "state">): boolean => state === "intended" || state === "unknown";

/** The first change of an object whose call got no answer, and is not looked up yet. */
export function findUnansweredCall({ plan, execution }: Request): StepRecord | undefined {
  return execution?.steps.find(({ state, index }) => state === "unknown" && plan.changes[index]?.kind === "object");
}

/** Whether a running request has met a fault that may pass, and has written nothing since. */
export const isHeld = ({ state, execution }: Request): boolean =>
  state === "executing" && execution?.hold !== undefined;

/** A held request can be ended unless it has recorded the intent of its next call. */
export const isHeldBetweenCalls = (request: Request): boolean =>
  isHeld(request) && request.execution?.steps.some(({ state }) => state === "intended") === false;

/** Whether earlier changes must succeed before the change at `index` is sent. The plan's length stands for its end. */
export function waitsBefore({ changes }: Pick<Plan, "changes">, index: number): boolean {
  const [previous, next] = [changes[index - 1], changes[index]];
  if (previous?.kind !== "object") return false;
  return previous.isAwaited === true || (next?.kind === "object" && next.awaitsAll === true);
}

/** No call is under way then, so the request can be ended. */
export function isBetweenWrites({ state, plan, execution }: Request): boolean {
  if (state !== "executing" || execution === null) return false;
  return execution.steps.every(hasLanded) && waitsBefore(plan, execution.steps.length);
}

/** Whether a request of a release has written some of its changes, or may have, and not all. */
export function isPartlyWritten({ plan, execution }: Request): boolean {
  if (plan.applied === undefined || plan.changes.length < 2) return false;
  const steps = execution?.steps ?? [];
  const mayHaveWritten = steps.some((step) => hasLanded(step) || toOutcome(step.state) === "unknown");
  return mayHaveWritten && steps.filter(hasLanded).length < plan.changes.length;
}

/** Adds what was and wasn't written to the reason why a request has stopped. */
export function withWrittenObjects(request: Request, reason: string): string {
  if (!isPartlyWritten(request)) return reason;

  const states = new Map(request.execution?.steps.map((step) => [step.index, step.state]));
  const groups = Map.groupBy(objectChanges(request.plan.changes), (_, index) => toOutcome(states.get(index)));
  const counts = outcomes.flatMap((outcome) => {
    const names = (groups.get(outcome) ?? []).map(formatChange);
    return names.length === 0 ? [] : [`${names.length} ${outcome} (${formatList(names, maxNamed)})`];
  });
  return `${reason.trim().replace(/[\w)`]$/, "$&.")} ${counts.join(", ")}.`;
}

/** A Job that is replaced has two changes. */
const formatChange = ({ object, operation }: ObjectChange): string =>
  `${operation === "delete" ? "deletion of " : ""}${kindTitle(object.kind)} ${object.name}`;

const outcomes = ["written", "failed", "unknown", "not sent"] as const;

function toOutcome(state: StepRecord["state"] | undefined): (typeof outcomes)[number] {
  if (state === undefined || state === "not-started") return "not sent";
  if (hasLanded({ state })) return "written";
  return state === "refused" ? "failed" : "unknown";
}
