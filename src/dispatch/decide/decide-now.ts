// Asks the current policy, including the freezes that people set. All changes are decided this way.

import { asFreeze } from "../../approvals/freezes/manual-freezes.ts";
import { decidePolicy } from "../../approvals/policy/policy.ts";
import type { Decision, Policy, Question } from "../../core/policy/policy.ts";
import type { StoredFreeze } from "../../core/records/freezes.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { freezesOrRefusal } from "../emergencies/read-freezes.ts";
import type { AskedChange } from "../feature.ts";
import { firstResult } from "../hooks.ts";
import { withIncidents } from "./with-incidents.ts";

/** Only break-glass bypasses freezes, and only where the policy allows it. */
export interface FreezeOptions extends Pick<AskedChange, "changes"> {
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
  deps: Deps,
  question: Question,
  opts: FreezeOptions = {},
): Promise<Policy | Refusal> {
  if (opts.throughFreezes === true) return { ...deps.policy(), freezes: [] };
  if (question.verbKind !== "change" || question.places.length === 0) return deps.policy();
  const freezes = await freezesOrRefusal(deps);
  return isRefusal(freezes) ? freezes : withStoredFreezes(deps, freezes, { question, changes: opts.changes });
}

/** The result is only for this change. It keeps the policy's digest: a temporary freeze is not a policy change. */
export async function withStoredFreezes(deps: Deps, stored: readonly StoredFreeze[], change: AskedChange) {
  const narrow = (one: StoredFreeze) =>
    one.workload && firstResult(deps, ({ narrowFreeze }) => narrowFreeze?.(deps, one, change));
  const freezes = await Promise.all(stored.map((one) => narrow(one) ?? asFreeze(one)));
  const policy = deps.policy();
  return freezes.length === 0 ? policy : { ...policy, freezes: [...policy.freezes, ...freezes] };
}
