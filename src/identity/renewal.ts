// Decides when a link's groups are renewed with its refresh token, and what the link is afterwards.
// A missing groups claim makes the groups expire. Reading it as “no groups” would free the person from restrictions.
import type { Link } from "../core/person.ts";
import type { AccountLink } from "../core/records/sign-in.ts";

export interface RenewalSettings {
  readonly issuer: string;
  readonly groupMaxAgeMs: number;
  readonly renewGroupsForMs: number;
}

/** Returns why the bot itself discards a refresh token, or null. `settings` is null while renewal is switched off. */
export function reasonToStop(link: Link, settings: RenewalSettings | null, now: number): string | null {
  if (settings === null) return "Renewal was switched off.";
  if (link.issuer !== settings.issuer) return "The identity provider was changed.";
  return now - link.seenAt >= settings.renewGroupsForMs ? "The sign-in is older than identity.renewGroupsFor." : null;
}

/** Renewal is due at half of the groups' lifetime, so that the provider can be down for the other half. */
export function isRenewalDue(
  { seenAt, renewedAt = seenAt }: Link,
  { groupMaxAgeMs }: RenewalSettings,
  now: number,
): boolean {
  return now - renewedAt >= groupMaxAgeMs / 2 || (renewedAt > now && seenAt <= now);
}

/** Keeps the times of the sign-in and of the last step-up, because a renewal proves nothing new about the person. */
export function renewedLink(
  before: AccountLink,
  { claims, groups }: Pick<Link, "claims" | "groups">,
  now: number,
): AccountLink {
  return { ...before, link: { ...before.link, claims, groups, renewedAt: now }, revision: before.revision + 1 };
}

/** `refused` makes the groups expire at once. After `stopped`, they expire at the usual time. */
export function withoutRenewal(before: AccountLink, reason: "refused" | "stopped"): AccountLink {
  const { renewal: _, ...link } = before.link;
  return { ...before, link: reason === "refused" ? { ...link, renewal: reason } : link, revision: before.revision + 1 };
}

export function hasChanged(before: Link, after: Link): boolean {
  const facts = ({ groups, claims }: Link): string =>
    JSON.stringify([groups.toSorted(), Object.entries(claims).toSorted()]);
  return facts(before) !== facts(after);
}
