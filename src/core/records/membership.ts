// Converts a membership in another system between its effect form and the form that is stored and hashed.

import { at, textAt } from "../json/json.ts";
import type { HeldMembership } from "./access.ts";
import type { Change, EffectChange, Goal, Plan } from "./plan.ts";

const membershipEffect = "membership";

/** Whether the person is a member before and after the change. */
export interface MembershipTransition {
  readonly before: boolean;
  readonly after: boolean;
}

export function membershipChange(
  { target, role, member }: HeldMembership,
  { before, after }: MembershipTransition,
): EffectChange {
  const { id, name } = member;
  return {
    kind: "effect",
    system: target,
    effect: membershipEffect,
    on: role,
    input: { member: { id, name }, isMember: after },
    before,
  };
}

/** Returns null if the change is not a membership. */
export function findMembership(change: Change): (HeldMembership & MembershipTransition) | null {
  if (change.kind !== "effect" || change.effect !== membershipEffect) return null;
  const { system: target, on: role, input } = change;
  const member = { id: textAt(input, "member", "id"), name: textAt(input, "member", "name") };
  return { target, role, member, before: change.before === true, after: at(input, "isMember") === true };
}

/** A membership change as it appears in files, machine-readable records and digests. */
interface NamedMembership extends HeldMembership, MembershipTransition {
  readonly kind: "membership";
}

interface MembershipGoal extends HeldMembership {
  readonly kind: "membership";
  readonly isMember: boolean;
}

export interface StoredPlan extends Omit<Plan, "changes" | "goals"> {
  readonly changes: readonly (Plan["changes"][number] | NamedMembership)[];
  readonly goals: readonly (Goal | MembershipGoal)[];
}

function namedMembership(change: Change): NamedMembership | null {
  const found = findMembership(change);
  return found === null ? null : { kind: "membership", ...found };
}

export function namedGoal(goal: Goal, changes: readonly Change[]): MembershipGoal | null {
  const change = goal.kind === "effect" ? changes[goal.change] : undefined;
  const found = change === undefined ? null : findMembership(change);
  if (found === null) return null;
  const { target, role, member, after } = found;
  return { kind: "membership", target, role, member, isMember: after };
}

export function toStoredPlan(plan: Plan): StoredPlan {
  const goals = plan.goals.map((goal) => namedGoal(goal, plan.changes) ?? goal);
  return { ...plan, changes: plan.changes.map((change) => namedMembership(change) ?? change), goals };
}

export function fromStoredPlan(plan: StoredPlan): Plan {
  const changes = plan.changes.map((change) =>
    change.kind === "membership" ? membershipChange(change, change) : change,
  );
  const changeIndexOf = (goal: MembershipGoal): number =>
    plan.changes.findIndex(
      (change) =>
        change.kind === "membership" &&
        change.target === goal.target &&
        change.role === goal.role &&
        change.member.id === goal.member.id,
    );
  const goals = plan.goals.map(
    (goal): Goal => (goal.kind === "membership" ? { kind: "effect", change: changeIndexOf(goal) } : goal),
  );
  return { ...plan, changes, goals };
}
