// Finds out whether the people in the groups could ask for what the rules allow, and give the approvals.

import { asHumanId, type GroupName } from "../../core/ids.ts";
import { distinctBy } from "../../core/lists.ts";
import { parseSubject } from "../../core/person.ts";
import { withParentGroups } from "../../core/policy/groups.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Decision, Need, Policy, PolicyRequester, Requirement, Rule } from "../../core/policy/policy.ts";
import { hourMs } from "../../core/time/duration.ts";
import { requiresSignIn } from "../policy/match-who.ts";
import { decidePolicy } from "../policy/policy.ts";
import { meetsAssurance, verifiedGroups } from "../quorum/assurance.ts";
import { withPlaceholderVoters } from "../quorum/feasibility.ts";
import { formatMissingApprovals } from "../quorum/format-need.ts";
import { demandsTwoProofs, insistsOnSignIn, modesOpenTo } from "../quorum/passkeys.ts";
import { solveNeed } from "../quorum/quorum.ts";
import { listVoteModes, votesIn } from "../quorum/vote-conditions.ts";

/** The parts of the configuration that say who may act. */
export interface Settings {
  readonly policy: Policy;
  readonly identity: { readonly provider: { readonly issuer: string } } | null;
  readonly onCall: { readonly schedules: readonly { readonly name: string }[] };
}

/**
 * The Slack member ids of the active people in each group, by its name: its `members` and those of its Slack user group.
 * A group that is absent has the `members` of the configuration.
 */
export type GroupMembers = ReadonlyMap<string, readonly string[]>;

/** Stands for members of the workspace who are in no group. */
const outsider = "somebody in no group";

/** Assumes that everybody is signed in if sign-in is configured, and that every IdP group has enough members. */
export function knownRequesters(
  { policy, identity, onCall }: Settings,
  members: GroupMembers,
): readonly PolicyRequester[] {
  const verifiedGroupsByUser = new Map<string, GroupName[]>([[outsider, []]]);
  const groupsByUser = new Map<string, GroupName[]>([[outsider, []]]);
  const join = (target: typeof groupsByUser, who: string, group: GroupName) =>
    target.set(who, [...(target.get(who) ?? []), group]);
  for (const { name, members: listed, idpGroups = [] } of policy.groups) {
    const unknown = idpGroups.length === 0 ? [] : placeholderMembers({ policy }, name);
    for (const who of [...(members.get(name) ?? listed), ...unknown]) {
      join(groupsByUser, who, name);
      if (listed.includes(who) || unknown.includes(who)) join(verifiedGroupsByUser, who, name);
    }
  }
  for (const who of policy.rules.flatMap(({ match }) => match.subjects ?? []))
    groupsByUser.set(who, groupsByUser.get(who) ?? []);
  return [...groupsByUser].map(([userId, ownGroups]) => {
    const [groups, verified] = [
      withParentGroups(policy.groups, ownGroups),
      withParentGroups(policy.groups, verifiedGroupsByUser.get(userId) ?? []),
    ];
    return {
      userId,
      groups,
      weakGroups: groups.filter((group) => !verified.includes(group)),
      assurance: identity === null ? "directory" : "linked-step-up",
      subject:
        identity === null ? null : parseSubject(userId) === null ? `${identity.provider.issuer}#${userId}` : userId,
      onCall: onCall.schedules.map(({ name }) => name),
    };
  });
}

/** Enough people for any rule, for a group whose members are not known. */
export function placeholderMembers({ policy }: Pick<Settings, "policy">, group: string): readonly string[] {
  const length = 1 + Math.max(0, ...policy.rules.map(countRequiredVotes)) * 2;
  return Array.from({ length }, (_, at) => `member ${at} of ${group}`);
}

function countRequiredVotes({ effect }: Rule): number {
  return effect.kind === "approvals" ? votesIn(effect.requirement.need).reduce((sum, { count }) => sum + count, 0) : 0;
}

/** Returns one person for each set of groups, because the others would get the same decision. */
export function matchingRequesters(match: Match, people: readonly PolicyRequester[]): readonly PolicyRequester[] {
  const { groups, subjects = [] } = match;
  return distinctByGroups(
    people.filter((who) => {
      if (requiresSignIn(match) && who.subject === null) return false;
      const ownGroups = requiresSignIn(match)
        ? who.groups.filter((group) => !who.weakGroups?.includes(group))
        : who.groups;
      if (groups.length > 0 && !groups.some((group) => ownGroups.includes(group))) return false;
      return subjects.length === 0 || subjects.includes(who.userId);
    }),
  );
}

export function distinctByGroups(
  people: readonly PolicyRequester[],
  namedUsers: readonly string[] = [],
): readonly PolicyRequester[] {
  const key = ({ groups, weakGroups, userId }: PolicyRequester) =>
    JSON.stringify([groups, weakGroups, namedUsers.includes(userId) ? userId : ""]);
  return distinctBy(people, key);
}

/**
 * Returns the approvals that would still be missing if everybody but the requester approved, or null. `signers` are the
 * user ids with a passkey. Default: everybody.
 */
export function missingApprovals(
  requirement: Requirement,
  requester: PolicyRequester,
  people: readonly PolicyRequester[],
  signers?: ReadonlySet<string>,
): string | null {
  const others = people.filter(({ userId }) => userId !== requester.userId);
  const byHuman = new Map(others.map((who) => [asHumanId(who.userId), who]));
  const voters = withPlaceholderVoters(
    requirement.need,
    [...byHuman].map(([human, { groups }]) => ({ human, groups })),
  );
  // All people have the same assurance here.
  const modes = listVoteModes(requirement).filter(
    ({ asked }) => meetsAssurance(asked, requester.assurance) && !demandsTwoProofs(asked),
  );
  const countedVoters = voters.flatMap(({ human, groups }) => {
    const ways = modesOpenTo({ lacksPasskey: signers?.has(human) === false }, modes);
    if (ways.length === 0) return [];
    const eligibility = { groups, weakGroups: byHuman.get(human)?.weakGroups ?? [] };
    return { human, groups: ways.flatMap(({ asked, as }) => as(verifiedGroups(asked, eligibility))) };
  });
  const { met, missing } = solveNeed(withOneProofEach(requirement), countedVoters);
  return met ? null : formatMissingApprovals(missing);
}

/**
 * A vote has one proof, so nobody meets both a rule for passkeys and a rule for sign-ins. Where both apply, each person
 * is counted for one rule only. With a third rule that may ask for more people than are needed, but never for fewer.
 */
function withOneProofEach(requirement: Requirement): Need {
  const { need } = requirement;
  const conditions = listVoteModes(requirement).map(({ asked }) => asked);
  const mixesProofs = conditions.some(({ passkey }) => passkey === true) && conditions.some(insistsOnSignIn);
  return mixesProofs && need.kind === "each" ? { kind: "all", of: need.of } : need;
}

/** Returns why nobody could get a `policy apply` approved, in a sentence, or null if somebody could. */
export function checkPolicyCanChange(config: Settings, members: GroupMembers, now: number): string | null {
  const people = knownRequesters(config, members);
  const namedUsers = config.policy.rules.flatMap(({ match }) => match.subjects ?? []);
  const reasons: string[] = [];
  let denial = "";
  for (const who of distinctByGroups(people, namedUsers))
    for (const at of timesToTry(config, now)) {
      const decision = decideApply(config, who, at);
      if (decision.kind === "allow") return null;
      if (decision.kind === "deny") {
        if (decision.code === "no-rule" && hasUntriedConditions(config)) return null;
        if (decision.code !== "no-rule") denial = decision.reason;
        continue;
      }
      const missing = missingApprovals(decision.requirement, who, people);
      if (missing === null) return null;
      reasons.push(`Whoever asks for “policy apply”, too few people are left for ${missing}.`);
    }
  return reasons[0] ?? (denial === "" ? "No rule lets anybody ask for “policy apply”." : denial);
}

/** The times to try: each hour of a week if any rule has hours, else only now. */
export function timesToTry({ policy }: Settings, now: number): readonly number[] {
  const hasHours = policy.rules.some(({ match }) => (match.hours ?? match.outside) !== undefined);
  return Array.from({ length: hasHours ? 7 * 24 : 1 }, (_, hour) => now + hour * hourMs);
}

export function decideApply({ policy }: Settings, who: PolicyRequester, now: number): Decision {
  const verb = "policy apply";
  const risks = ["policy-change"] as const;
  return decidePolicy(policy, {
    verb,
    typed: verb,
    verbKind: "change",
    args: {},
    who,
    places: [],
    risks,
    dryRun: false,
    now,
  });
}

/** A rule that names the verb may match with a reason, on a day or in an incident that is not tried here. */
function hasUntriedConditions({ policy }: Settings): boolean {
  return policy.rules.some(
    ({ effect, match }) =>
      effect.kind === "approvals" &&
      match.verbs.includes("policy apply") &&
      (match.if ?? match.incident ?? match.calendars ?? match.outsideCalendars) !== undefined,
  );
}
