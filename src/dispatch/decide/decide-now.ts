// Asks the current policy, including the freezes that people set. All changes are decided this way.

import { withFreezes } from "../../approvals/freezes/manual-freezes.ts";
import { decidePolicy } from "../../approvals/policy/policy.ts";
import type { Decision, Policy, Question } from "../../core/policy/policy.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { freezesOrRefusal } from "../emergencies/read-freezes.ts";
import { withIncidents } from "./with-incidents.ts";

/** Only break-glass bypasses freezes, and only where the policy allows it. */
export interface FreezeOptions {
  readonly throughFreezes?: boolean;
}

/** Refuses with `freezes-unknown` if the freezes can't be read. They are read only if a freeze could apply. */
export async function decideNow(deps: Deps, question: Question, opts: FreezeOptions = {}): Promise<Decision | Refusal> {
  const full = question.incidents === undefined ? await withIncidents(deps, question) : question;
  if (isRefusal(full)) return full;
  const policy = await policyWithFreezes(deps, question, opts);
  return isRefusal(policy) ? policy : decidePolicy(policy, full);
}

export async function policyWithFreezes(
  deps: Pick<Deps, "policy" | "freezesNow" | "clock" | "log">,
  question: Pick<Question, "verbKind" | "places">,
  opts: FreezeOptions = {},
): Promise<Policy | Refusal> {
  if (opts.throughFreezes === true) return { ...deps.policy(), freezes: [] };
  if (question.verbKind !== "change" || question.places.length === 0) return deps.policy();
  const freezes = await freezesOrRefusal(deps);
  return isRefusal(freezes) ? freezes : withFreezes(deps.policy(), freezes);
}
