// Types for a person: their Slack account, their linked sign-in, their groups and their assurance level.

import type { DelegationId, GroupName, HumanId } from "./ids.ts";
import { asHumanId } from "./ids.ts";
import type { Agent } from "./records/agent.ts";

/** A Slack account's key. Names and e-mail addresses are for showing, never for deciding. */
export interface SlackAccount {
  readonly enterpriseId: string | null;
  readonly teamId: string;
  readonly userId: string;
}

/** A subject of the company's IdP; null until sign-in is linked. */
export interface Subject {
  readonly issuer: string;
  readonly subject: string;
}

/** Parses `https://id.example.com#1a2b`, the configuration's name for a sign-in. Returns null for anything else. */
export function parseSubject(text: string): Subject | null {
  const [issuer = "", ...rest] = text.split("#");
  const subject = rest.join("#");
  return issuer.startsWith("https://") && subject !== "" ? { issuer, subject } : null;
}

/** The data from a person's last sign-in at the company's IdP. It never holds a token. */
export interface Link extends Subject {
  /** Only the claims that the configuration maps to names in clusters and other systems. */
  readonly claims: Readonly<Record<string, string>>;
  /** Groups as the IdP names them. */
  readonly groups: readonly string[];
  readonly linkedAt: number;
  /** The last sign-in. */
  readonly seenAt: number;
  /** When claims and groups were last read with a refresh token. Absent: they are those of the sign-in. */
  readonly renewedAt?: number;
  /** `on`: a refresh token is stored. `refused`: the provider did not renew the groups, so they have expired. */
  readonly renewal?: "on" | "refused";
  /** The last sign-in that met the configured demands of a step-up; null when there was none. */
  readonly steppedUpAt: number | null;
}

/** How well the human behind an account is verified, weakest first. */
export const assurances = ["none", "directory", "linked", "linked-step-up"] as const;
export type Assurance = (typeof assurances)[number];

export interface Person {
  readonly human: HumanId;
  readonly account: SlackAccount;
  readonly subject: Subject | null;
  readonly assurance: Assurance;
  /** For display only. */
  readonly name: string;
  /** IANA zone of the person's Slack profile; "UTC" when unknown. */
  readonly zone: string;
  readonly groups: readonly GroupName[];
  /** The `groups` known only from Slack user groups, which Slack's admins can edit. Rules that need sign-in ignore them. */
  readonly weakGroups?: readonly GroupName[];
  /**
   * Groups that only an outdated sign-in confirms. They are not in `groups` and give no rights, but still allow a
   * denial.
   */
  readonly lapsedGroups?: readonly GroupName[];
  /**
   * IdP groups whose membership is unknown, because the sign-in is missing or outdated. Restricting rules treat the
   * person as a member.
   */
  readonly unknownGroups?: readonly GroupName[];
  /** While the sign-in is outdated, the `weakGroups` that a new sign-in may confirm. */
  readonly unconfirmedGroups?: readonly GroupName[];
  /** The schedules for which the person is on call. Absent if that was not looked up. */
  readonly onCall?: readonly string[];
  /** Schedules for which that is unknown, because their providers do not answer. */
  readonly unknownSchedules?: readonly string[];
  /** Groups that others have delegated to them, for approving only. Absent if there are none. */
  readonly lent?: readonly DelegatedRights[];
  /** Slack gave no answer, so its last one about the account and its groups stands in. That was this old. */
  readonly slackAnswerAgeMs?: number;
  /** Absent while the person has not signed in. */
  readonly link?: Link;
  /** The groups of `link`, and any claims that stand for groups, are too old to count. */
  readonly isLapsed?: boolean;
  /**
   * Other ids of this human, from accounts and subjects that were ever linked to one another. An ended link gives no
   * rights, but a person who requested under one id still can't approve under another.
   */
  readonly alsoKnownAs?: readonly HumanId[];
  /**
   * For a configured account: its user and groups in every cluster. It writes only in a step that it runs for a person.
   */
  readonly runsAs?: {
    readonly user: string;
    readonly groups: readonly string[];
    readonly isStep?: true;
    readonly run?: string | undefined;
    /** Slack ids. In clusters it reads only what one of these people may read too. */
    readonly readsFor?: readonly string[];
  };
  /** The agent that acts with this person's token. Absent if the person acts directly. */
  readonly agent?: Agent;
}

/** The fields of a person that records store. */
export interface PersonRef {
  readonly human: HumanId;
  readonly userId: string;
  readonly name: string;
  readonly agent?: Agent;
}

/** Returns one id for each human: the linked subject, or else the Slack account. */
export function humanIdOf(account: SlackAccount, subject: Subject | null): HumanId {
  if (subject !== null) return asHumanId(`oidc:${subject.issuer}#${subject.subject}`);
  return asHumanId(`slack:${account.enterpriseId ?? account.teamId}/${account.userId}`);
}

/** Whether a stored id belongs to this person, under any of their accounts. */
export function isHuman(person: Pick<Person, "human" | "alsoKnownAs">, human: HumanId): boolean {
  return person.human === human || person.alsoKnownAs?.includes(human) === true;
}

export function toPersonRef(person: Person): PersonRef {
  return { human: person.human, userId: person.account.userId, name: person.name, ...agentField(person) };
}

/** Returns the `agent` field, to spread into another object that stands for the same requester. */
export function agentField({ agent }: { readonly agent?: Agent }): { readonly agent?: Agent } {
  return agent === undefined ? {} : { agent };
}

/** Returns the `slackAnswerAgeMs` field, to spread into a record of what the person did. */
export function answerAgeField({ slackAnswerAgeMs }: Pick<Person, "slackAnswerAgeMs">): { slackAnswerAgeMs?: number } {
  return slackAnswerAgeMs === undefined ? {} : { slackAnswerAgeMs };
}

/** The rights that one delegation gives its delegate. They always follow the delegator's current rights. */
export interface DelegatedRights {
  readonly delegation: DelegationId;
  /** The delegator. The delegate can't use these rights to approve anything that the delegator requested or wrote. */
  readonly by: PersonRef;
  /** The delegator's other ids (`Person.alsoKnownAs`), under which they may have requested or voted before. */
  readonly alsoKnownAs?: readonly HumanId[];
  /** The delegator's current assurance level. */
  readonly assurance: Assurance;
  /** The delegated groups of which the delegator is a direct member now. */
  readonly groups: readonly GroupName[];
  /** The `groups` that don't count for rules that require sign-in. */
  readonly weakGroups: readonly GroupName[];
  /** Delegated groups that only an outdated sign-in confirms. They are not in `groups`, but still allow a denial. */
  readonly lapsedGroups?: readonly GroupName[];
  readonly until: number;
}
