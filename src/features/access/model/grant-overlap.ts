// Access that somebody has for a time already, when they are given more: it counts as held only where it lasts as long.

import { utc } from "../../../changes/grants/grant-time.ts";
import { parseRequestId, type RequestId } from "../../../core/ids.ts";
import type { Person } from "../../../core/person.ts";
import { type Grant, type HeldMembership, leastGrantMs } from "../../../core/records/access.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { Asking } from "../../../core/verbs/context.ts";
import type { Grants } from "./port.ts";

/** More than somebody ever holds at a time. */
const most = 200;

export interface HeldForATime {
  readonly running: readonly Grant[];
  /** Those of them that last as long as what is asked for, or all but a minute. */
  readonly lasting: readonly Grant[];
}

/**
 * Nothing lasts long enough beside what is approved already: that is given as it was countersigned, since by then another grant may
 * have been extended, or be revoked a minute later.
 */
export async function heldForATime(
  grants: Grants,
  grantee: Person,
  asked: { readonly asking: Asking; readonly notBefore: number | null; readonly lengthMs: number },
): Promise<HeldForATime> {
  const { asking, notBefore, lengthMs } = asked;
  const { userId } = grantee.account;
  const running = await grants.list({ states: ["active", "ending"], beneficiaryUserId: userId, limit: most });
  const isApproved = asking.requestId !== undefined && (await grants.get(asking.requestId)) !== null;
  const endsAt = (notBefore ?? asking.requestedAt) + lengthMs;
  const lasts = (grant: Grant) => grant.state === "active" && (grant.endsAt ?? 0) + leastGrantMs > endsAt;
  return { running, lasting: isApproved ? [] : running.filter(lasts) };
}

/** The grant whose binding the cluster names as its reason to say yes, or null where it is none of ours. */
export function grantNamedIn(reason: string): RequestId | null {
  return parseRequestId(/\bcountersign-grant-(r-[0-9a-z]{7})\b/.exec(reason)?.[1] ?? "");
}

/** Of this role at this place, used with the holder's own credentials. */
export function isOwnRights(grant: Grant, of: Pick<Grant, "role" | "where">): boolean {
  return grant.role === of.role && grant.where === of.where && grant.credential === "binding";
}

export function isSameMembership(a: HeldMembership | undefined, b: HeldMembership | undefined): boolean {
  return (
    a !== undefined && b !== undefined && a.target === b.target && a.role === b.role && a.member.id === b.member.id
  );
}

/** `says` is what they have, without its full stop. */
export function heldUntil(says: string, grant: Grant): Refusal {
  return refuse(
    "already-so",
    `${says}, until ${utc(grant.endsAt ?? 0)} by ${grant.id}.`,
    `For more time: \`/ops extend ${grant.id} for 1h because REASON\``,
  );
}
