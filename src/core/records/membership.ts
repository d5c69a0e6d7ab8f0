// Describes a membership in another system as an effect, and as the goal that is stored and hashed.

import { at, textAt } from "../json/json.ts";
import type { HeldMembership } from "./access.ts";
import type { Change, EffectChange, Goal } from "./plan.ts";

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

export interface MembershipGoal extends HeldMembership {
  readonly kind: "membership";
  readonly isMember: boolean;
}

export function toMembershipGoal(goal: Goal, changes: readonly Change[]): MembershipGoal | null {
  const change = goal.kind === "effect" ? changes[goal.change] : undefined;
  const found = change === undefined ? null : findMembership(change);
  if (found === null) return null;
  const { target, role, member, after } = found;
  return { kind: "membership", target, role, member, isMember: after };
}
