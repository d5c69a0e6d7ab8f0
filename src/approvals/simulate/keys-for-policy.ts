// Finds out whether enough people have the passkeys that a policy demands for changing it.

import type { Config } from "../../core/config/config.ts";
import type { PolicyRequester, Requirement } from "../../core/policy/policy.ts";
import {
  decideApply,
  distinctByGroups,
  knownRequesters,
  matchingRequesters,
  missingApprovals,
  placeholderMembers,
  timesToTry,
} from "./who-could-act.ts";

type Settings = Pick<Config, "policy" | "identity" | "onCall">;

/** Somebody with a usable passkey, and their groups under this policy. */
export type KeyOwner = Pick<PolicyRequester, "userId" | "groups" | "weakGroups">;

/** One way to ask for `policy apply`. A null requirement needs no approval. */
interface Way {
  readonly who: PolicyRequester;
  readonly requirement: Requirement | null;
}

/** Returns the approvals that nobody could sign, or null if somebody could get a `policy apply` approved. */
export function findUnsignableApprovals(config: Settings, owners: readonly KeyOwner[], now: number): string | null {
  const people = listPeople(config, owners);
  const signers = new Set(owners.map(({ userId }) => userId));

  let unsignable: string | null = null;
  for (const { who, requirement } of listWays(config, { people, signers, now })) {
    const missing = requirement && missingApprovals(requirement, who, people, signers);
    if (missing === null) return null;
    if (requirement?.passkey === true) unsignable ??= missing;
  }
  return unsignable;
}

/** Slack's user groups are assumed to have enough members, as the provider's groups are. Only real people have keys. */
function listPeople(config: Settings, owners: readonly KeyOwner[]): readonly PolicyRequester[] {
  const ofSlack = config.policy.groups.filter(({ slackUserGroup }) => slackUserGroup !== null);
  const members = new Map(
    ofSlack.map(({ name, members }) => [name, [...members, ...placeholderMembers(config, `Slack's ${name}`)]]),
  );
  const known = knownRequesters(config, members);

  const people = new Map(known.map((who) => [who.userId, who]));
  for (const owner of owners) {
    const who = people.get(owner.userId) ?? known[0];
    if (who !== undefined) people.set(owner.userId, { ...who, ...owner });
  }
  return [...people.values()];
}

interface Askers {
  readonly people: readonly PolicyRequester[];
  readonly signers: ReadonlySet<string>;
  readonly now: number;
}

function listWays(config: Settings, { people, signers, now }: Askers): readonly Way[] {
  const { rules } = config.policy;
  // A requester's own key does not count, so it matters who asks.
  const askers = distinctByGroups(people, [...signers, ...rules.flatMap(({ match }) => match.subjects ?? [])]);
  const ways = askers.flatMap((who) =>
    timesToTry(config, now).flatMap((at): readonly Way[] => {
      const decision = decideApply(config, who, at);
      if (decision.kind === "deny") return [];
      return [{ who, requirement: decision.kind === "approvals" ? decision.requirement : null }];
    }),
  );
  if (ways.length > 0) return ways;

  // A rule that names the verb may match with a reason, on a day or in an incident that is not tried here.
  return rules.flatMap(({ match, effect }) => {
    if (effect.kind !== "approvals" || !match.verbs.includes("policy apply")) return [];
    const matching = askers.filter((who) => matchingRequesters(match, [who]).length > 0);
    return matching.map((who) => ({ who, requirement: effect.requirement }));
  });
}
