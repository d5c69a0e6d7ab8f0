// Refuses a new policy if too few people have the passkeys that it demands for changing it again.

import { findUnsignableApprovals, type KeyOwner } from "../../approvals/simulate/keys-for-policy.ts";
import type { Config } from "../../core/config/config.ts";
import { distinctBy } from "../../core/lists.ts";
import type { Person } from "../../core/person.ts";
import type { GroupConfig } from "../../core/policy/policy.ts";
import { isUsableAt } from "../../core/records/passkey.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { membership } from "../../identity/membership.ts";
import type { Deps } from "../deps.ts";
import { checkSamePerson } from "./requester.ts";

type KeyDeps = Pick<Deps, "store" | "people" | "clock" | "policy">;

/** `proposed` is null for a policy with errors, which can't come into force. */
export async function checkKeysForPolicy(deps: KeyDeps, proposed: Config | null): Promise<Refusal | null> {
  if (proposed === null) return null;
  const { web, policy } = proposed;
  const hasDemand = policy.rules.some(({ effect }) => effect.kind === "approvals" && effect.requirement.passkey);
  if (web === null || !hasDemand) return null;

  const people = await findOwners(deps, web.baseUrl);
  if (isRefusal(people)) return people;
  const owners = people.map((person) => withNewGroups(person, deps.policy().groups, policy.groups));
  const missing = findUnsignableApprovals(proposed, owners, deps.clock.now());
  if (missing === null) return null;

  return refuse(
    "unreachable-quorum",
    `Nobody could change this policy again. It demands passkeys for that, and too few people have one at ${web.baseUrl} for ${missing}.`,
    "First apply it without “passkey” in the rules for policy changes. Then each approver enrols a key: `/ops passkey add`",
  );
}

/** Each human once. A key counts only if its owner could use it today. */
async function findOwners({ store, people }: KeyDeps, origin: string): Promise<readonly Person[] | Refusal> {
  const owners: Person[] = [];
  for (const key of await store.passkeys.all()) {
    if (!isUsableAt(key, origin)) continue;

    const person = await people.person(key.owner.userId);
    if (isRefusal(person) && person.code === "identity-unknown") return person;
    if (!isRefusal(person) && checkSamePerson(key.owner, person) === null) owners.push(person);
  }
  return distinctBy(owners, ({ human }) => human);
}

/** Groups of an old sign-in count, since signing in again renews them. */
function withNewGroups(person: Person, inForce: readonly GroupConfig[], groups: readonly GroupConfig[]): KeyOwner {
  const { userId } = person.account;
  const userGroups = knownUserGroups(person, inForce);
  const direct = groups
    .filter(({ members, slackUserGroup }) => members.includes(userId) || userGroups.includes(slackUserGroup ?? ""))
    .map(({ name }) => name);

  const link = person.link ?? null;
  const all = membership({ groups, userId, direct, link, now: link?.seenAt ?? 0, groupMaxAgeMs: Infinity });
  return {
    userId,
    groups: all.map(({ group }) => group),
    weakGroups: all.filter(({ is }) => is === "weak").map(({ group }) => group),
  };
}

/** The Slack user groups that the person is surely in: those that alone put them into a group of the policy in force. */
function knownUserGroups({ groups, weakGroups = [] }: Person, inForce: readonly GroupConfig[]): readonly string[] {
  return inForce.flatMap(({ name, slackUserGroup, groups: inner = [] }) => {
    const isOnlySource = weakGroups.includes(name) && !inner.some((group) => groups.includes(group));
    return isOnlySource ? (slackUserGroup ?? []) : [];
  });
}
