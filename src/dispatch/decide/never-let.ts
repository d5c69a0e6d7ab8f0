// Whom no rule lets use a verb anywhere is told so before anything is looked for.
import { mayBeAskedFor, mayEver } from "../../approvals/policy/may-ever.ts";
import { decidePolicy } from "../../approvals/policy/policy.ts";
import { accountCannot } from "../../core/account.ts";
import type { Person } from "../../core/person.ts";
import { askerOf } from "../../core/policy/policy.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import type { Deps } from "../deps.ts";
import { denied } from "./denied.ts";

/**
 * null where a rule could let them, now or once they have signed in. Else neither names that are alike, nor what an object already
 * is, nor a plan is theirs to see, though the bot could see it.
 */
export function whyNeverLet(
  { policy: inForce, clock }: Pick<Deps, "policy" | "clock">,
  { name: verb, kind: verbKind, system }: Pick<AnyAction, "name" | "kind" | "system">,
  person: Person,
): Refusal | null {
  if (person.runsAs !== undefined && verbKind !== "read") return accountCannot(person.name);
  const policy = inForce();
  const { groups, unknownGroups = [] } = person;
  const atBest: Person = { ...person, assurance: "linked-step-up", groups: [...groups, ...unknownGroups] };
  if (mayEver(policy, verb, verbKind, atBest, system) || mayBeAskedFor(policy, verb, verbKind, atBest)) return null;
  const about = { args: {}, places: [], risks: [], dryRun: false, now: clock.now() };
  const decision = decidePolicy(policy, { ...about, verb, verbKind, who: askerOf(person) });
  return decision.kind === "deny" ? denied(decision, { verb, agent: person.agent?.client }) : null;
}
