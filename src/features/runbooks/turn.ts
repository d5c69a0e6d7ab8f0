// The context and result types that all kinds of runbook step share, and how a step handles a refusal.

import type { Message } from "../../core/messages/message.ts";
import type { Person, PersonRef } from "../../core/person.ts";
import type { ApprovedStep, ProcedureChange } from "../../core/records/procedure.ts";
import type { Request } from "../../core/records/request.ts";
import type { Run, StepResult, Turn } from "../../core/records/run.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { RefusalCode } from "../../core/refusal-codes.ts";
import { ownValues } from "../../core/runbooks/fill.ts";
import { durationText } from "../../core/verbs/params.ts";
import { requesterOf } from "../../dispatch/decide/requester.ts";
import { isPassing } from "../../dispatch/execute/execute.ts";
import type { Handling } from "../../dispatch/handling.ts";
import { deadlineOf } from "./course.ts";

export interface AtTurn {
  readonly handling: Handling;
  /** The request in which the runbook was approved. */
  readonly approved: Request;
  readonly procedure: ProcedureChange;
  readonly run: Run;
  readonly step: ApprovedStep;
  readonly now: number;
}

/** The same in each step. A schedule asks for each of its runs when that begins. */
export function valuesAt({ run, approved, procedure }: AtTurn): Readonly<Record<string, string>> {
  return ownValues(run.id, procedure.repeat === null ? approved.createdAt : run.startedAt);
}

export type Ended = Omit<StepResult, "position" | "name" | "role">;

export type Move =
  /** Nothing is to be done until then, unless a person or the step's request says so. */
  | {
      readonly kind: "wait";
      readonly until: number;
      readonly turn?: Partial<Turn>;
      readonly takeover?: NonNullable<Run["takeover"]>;
    }
  /** `answer` goes into the run's thread. */
  | { readonly kind: "end"; readonly result: Ended; readonly answer?: Message }
  /** Something was stored: the run is read again. */
  | { readonly kind: "again" };

export const stepDone = (says: string): Move => ({ kind: "end", result: { outcome: "done", says } });
export const stepFailed = (says: string): Move => ({ kind: "end", result: { outcome: "failed", says } });

/** Somebody stopped the run, and this step is no part of cleaning up. */
export const isCalledOff = ({ run, step }: AtTurn): boolean => run.trouble !== null && step.role === "step";

const retryMs = 5_000;

/** A transient refusal is retried until the step's deadline. A `finally` step retries for as long as it takes. */
export function afterRefusal(at: AtTurn, refusal: Refusal): Move {
  const { run, step, now } = at;
  const says = refusal.message;
  if (step.role !== "step" && aboutThePerson.has(refusal.code)) return awaitTakeover(at, refusal);
  if (!isPassing(refusal) && refusal.code !== "target-unreachable") return stepFailed(says);
  // A gate may never open.
  const deadline =
    step.role === "finally" && isPassing(refusal) && refusal.code !== "gate-closed"
      ? undefined
      : deadlineOf(step, run.turn.since + step.timeoutMs);
  if (deadline !== undefined && now >= deadline.at)
    return stepFailed(`It could not start within ${durationText(step.timeoutMs)}. ${says}`);
  return { kind: "wait", until: now + retryMs, turn: { says, deadline } };
}

/** Refusals that somebody else might not get. */
const aboutThePerson: ReadonlySet<RefusalCode> = new Set([
  "not-a-member",
  "not-linked",
  "denied-by-policy",
  "no-rule",
  "over-limit",
  "unreachable-quorum",
] as const);
const takeoverMs = 7 * 86_400_000;
/** The step goes on by itself when the person gets their rights back. */
const recheckMs = 30_000;

/** A service must not stay down because its requester has left. */
function awaitTakeover(at: AtTurn, { message }: Refusal): Move {
  const { run, now } = at;
  const takeover = run.takeover ?? { until: now + takeoverMs, by: null };
  const refused = `The bot can't do this for ${requesterAt(at).name}: ${message}`;
  if (now >= takeover.until) return stepFailed(`${refused} Nobody took it over.`);
  const says = `${refused} Somebody else must take it over.`;
  const deadline = deadlineOf(at.step, takeover.until);
  return { kind: "wait", until: now + recheckMs, turn: { says, deadline, needsTakeover: true }, takeover };
}

type OfRun = Pick<AtTurn, "approved"> & Partial<Pick<AtTurn, "run">>;

/** Whom the run acts for now. */
export const requesterAt = ({ approved, run }: OfRun): PersonRef => run?.takeover?.by ?? approved.requester;

export function personAtTurn(at: OfRun & Pick<AtTurn, "handling" | "procedure">): Promise<Person | Refusal> {
  return requesterOf(at.handling.deps, { requester: requesterAt(at), under: at.procedure });
}
