// Decides whether a Slack account and a signed-in subject may be linked, and which existing links end.
import type { Link, SlackAccount } from "../core/person.ts";
import type { Authentication } from "../core/ports/identity-provider.ts";
import type { AccountLink } from "../core/records/sign-in.ts";
import { type Refusal, refuse } from "../core/refusal.ts";

export interface LinkFacts {
  /** The id to use if a new link is created. */
  readonly id: string;
  readonly account: SlackAccount;
  readonly proven: Authentication;
  /** The account's link that has not ended. */
  readonly ofAccount: AccountLink | null;
  /** The subject's link that has not ended. */
  readonly ofSubject: AccountLink | null;
  /** The account's link to a provider other than the configured one. It gives no rights and is replaced. */
  readonly outdated: AccountLink | null;
  /** Whether the account of `ofSubject` is a full, active member now. "unknown" if Slack does not answer. */
  readonly otherAccount: "active" | "gone" | "unknown";
  readonly now: number;
}

export interface LinkInput {
  /**
   * `refresh`: the same account and subject signed in again, which updates claims and groups. `relink`: the subject's person
   * has a new Slack account, and the old one is inactive.
   */
  readonly kind: "link" | "refresh" | "relink";
  readonly made: AccountLink;
  /** The links that the new link ends, in the form in which they must be stored. */
  readonly ends: readonly AccountLink[];
}

/** Allows one active Slack account per subject, and one subject per account. Fails closed while Slack does not answer. */
export function decideLink(facts: LinkFacts): LinkInput | Refusal {
  const { account, proven, ofAccount, ofSubject, outdated, now } = facts;
  if (ofAccount !== null) {
    const { link } = ofAccount;
    if (link.issuer === proven.issuer && link.subject === proven.subject)
      return { kind: "refresh", made: refreshLink(ofAccount, buildLink(proven, now)), ends: [] };
    return refuse(
      "linked-elsewhere",
      `You signed in as ${proven.name} (${proven.subject}), but your Slack account is linked to ${link.subject}.`,
      "Sign in with the linked account. To link the other one instead, type in Slack `/ops logout`, then `/ops login`",
    );
  }
  const made = { id: facts.id, account, link: buildLink(proven, now), endedAt: null, revision: 1 };
  const ends = outdated === null ? [] : [endLink(outdated, now)];
  if (ofSubject === null) return { kind: "link", made, ends };
  if (facts.otherAccount === "gone") return { kind: "relink", made, ends: [...ends, endLink(ofSubject, now)] };
  if (facts.otherAccount === "unknown")
    return refuse(
      "identity-unknown",
      `${proven.name} is linked to Slack account ${ofSubject.account.userId}, and Slack did not say whether that account is still active.`,
      "Try again in a minute. Type in Slack: `/ops login`",
    );
  return refuse(
    "linked-elsewhere",
    `${proven.name} is already linked to Slack account ${ofSubject.account.userId}, which is active.`,
    `Type \`/ops logout\` from that account, or ask an admin to type \`/ops unlink @USER\`. If that account is not yours, tell your security team.`,
  );
}

export function endLink(link: AccountLink, now: number): AccountLink {
  return { ...link, endedAt: now, revision: link.revision + 1 };
}

/** Updates a link after a later sign-in of the same subject. It keeps `linkedAt` and the last step-up. */
function refreshLink(before: AccountLink, fresh: Link): AccountLink {
  const { linkedAt, steppedUpAt } = before.link;
  return { ...before, link: { ...fresh, linkedAt, steppedUpAt }, revision: before.revision + 1 };
}

function buildLink({ issuer, subject, claims, groups, refreshToken }: Authentication, now: number): Link {
  const link = { issuer, subject, claims, groups, linkedAt: now, seenAt: now, steppedUpAt: null };
  return refreshToken === undefined ? link : { ...link, renewal: "on" };
}
