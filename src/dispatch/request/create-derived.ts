// Decides and stores a request that follows from another one: its next stage, its undo or its return.

import type { Decision, Question } from "../../core/policy/policy.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { decideNow } from "../decide/decide-now.ts";
import { refuseDenied } from "../decide/denied.ts";
import { originOfRequest, withIncidents } from "../decide/with-incidents.ts";
import type { Deps } from "../deps.ts";
import { buildQuestion } from "../plan/question.ts";
import { createRequest } from "./create.ts";
import type { Creation, NewRequest } from "./new-request.ts";

interface DerivedRequest
  extends Pick<NewRequest, "invoked" | "plan" | "commandContext" | "digestKey" | "deliveryKey" | "admits" | "undoes"> {
  /** Replaces the policy's plain decision, for a request that was approved with its original. */
  readonly decide?: (question: Question) => Promise<Decision | Refusal>;
}

/** The new request has the reason, authors, thread and incident of the original. */
export async function createDerivedRequest(deps: Deps, original: Request, input: DerivedRequest): Promise<Creation> {
  const { reason, authors, askedIn, incident } = original;
  const decided = await decideDerivedRequest(deps, original, input);
  return isRefusal(decided)
    ? decided
    : createRequest(deps, { ...input, ...decided, reason, authors, askedIn, incident });
}

export async function decideDerivedRequest(
  deps: Deps,
  original: Request,
  input: Pick<DerivedRequest, "invoked" | "plan" | "commandContext" | "decide">,
): Promise<Pick<NewRequest, "question" | "decision"> | Refusal> {
  const { decide = (question) => decideNow(deps, question) } = input;
  const { reason } = original;
  const { person, requestedAt: now } = input.commandContext;
  const base = await buildQuestion(deps, input.invoked, input.plan, { person, now, dryRun: false, reason });
  const question = await withIncidents(deps, base, originOfRequest(original));
  if (isRefusal(question)) return question;
  const decision = await decide(question);
  if (isRefusal(decision)) return decision;
  if (decision.kind === "deny") return refuseDenied(decision, { verb: input.invoked.action.name });
  return { question, decision };
}
