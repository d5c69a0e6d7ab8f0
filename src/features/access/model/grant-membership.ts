// Plans a temporary membership in an external system: the person is added, and removed when the grant ends.

import type { DraftParts } from "../../../changes/drafts/change.ts";
import type { Person } from "../../../core/person.ts";
import type { Member, Membership } from "../../../core/ports/access-targets.ts";
import type { Grant, HeldMembership, PlannedAccess, RoleConfig } from "../../../core/records/access.ts";
import { membershipChange } from "../../../core/records/membership.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { formatDuration, minuteMs } from "../../../core/time/duration.ts";
import { type GrantTerms, requestIdOfGrant, startText } from "./grant-draft.ts";
import { isSameMembership, type OverlappingGrants, refuseAlreadyHeld } from "./grant-overlap.ts";
import type { Grants } from "./port.ts";

export interface MembershipFacts {
  readonly kind: "membership";
  readonly role: RoleConfig;
  readonly target: { readonly name: string; readonly title: string };
  readonly of: string;
  readonly member: Member;
  readonly now: Membership;
  /** Grants that give the same membership for a time. */
  readonly running: readonly Grant[];
  readonly lasting: readonly Grant[];
  readonly grantee: Person;
  readonly notBefore: number | null;
}

const readBackWithinMs = 2 * minuteMs;

export async function observeMembership(
  grants: Grants,
  role: RoleConfig,
  recipient: { readonly grantee: Person; readonly notBefore: number | null; readonly held: OverlappingGrants },
): Promise<MembershipFacts | Refusal> {
  if (role.bound.kind !== "membership") throw new Error(`${role.name} is a role of a cluster`);
  const { target: name, name: of } = role.bound;
  const target = grants.targets.get(name);
  if (target === null)
    return refuse(
      "target-unreachable",
      `The system “${name}” of role ${role.name} is not configured.`,
      "The bot's admin must add it to the configuration.",
    );
  const member = await target.memberOf(recipient.grantee);
  if (isRefusal(member)) return member;
  const now = await target.observe(member, of);
  if (isRefusal(now)) return now;
  const isSame = ({ membership }: Grant) => isSameMembership(membership, { target: name, role: of, member });
  const { held, ...rest } = recipient;
  const [running, lasting] = [held.running.filter(isSame), held.lasting.filter(isSame)];
  return {
    kind: "membership",
    role,
    target: { name, title: target.title },
    of,
    member,
    now,
    running,
    lasting,
    ...rest,
  };
}

export function membershipDraft(facts: MembershipFacts, terms: GrantTerms): DraftParts | Refusal {
  const { role, target, of, member, now, running, lasting, grantee, notBefore } = facts;
  const message = `${grantee.name} is a member of ${of} on ${target.name} already`;
  const [longer] = lasting;
  if (now.isMember && longer !== undefined) return refuseAlreadyHeld(message, longer);
  // A membership that comes only from another grant, which ends earlier, is taken over by this grant.
  if (now.isMember && (running.length === 0 || now.otherwise !== ""))
    return refuse("already-so", `${message}.`, "No access is needed.");
  const { lengthMs, commandContext, beneficiary } = terms;
  const id = requestIdOfGrant(commandContext);
  const where = target.title;
  const held: HeldMembership = { target: target.name, role: of, member };
  const access: PlannedAccess = {
    kind: "grant",
    grant: id,
    role: role.name,
    beneficiary,
    credential: "membership",
    where,
    lengthMs,
    rules: [],
    gains: [`membership of ${of}`],
    probe: null,
  };
  return {
    title: `Grant ${beneficiary.name} ${role.name} in ${where} for ${formatDuration(lengthMs)}${startText(notBefore)}`,
    changes: [membershipChange(held, { before: false, after: true })],
    goals: [{ kind: "effect", change: 0 }],
    undo: { kind: "none", because: `it ends by itself. To end it earlier: \`/ops revoke ${id}\`` },
    notes: [
      `${role.title}. The time counts from when the access starts.`,
      "Only this bot ends it: the other system has no expiry of its own.",
    ],
    verifyWithinMs: readBackWithinMs,
    access,
    ...(notBefore === null ? {} : { notBefore }),
  };
}
