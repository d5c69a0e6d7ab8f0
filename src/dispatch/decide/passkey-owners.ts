// Looks up who has a passkey, where a rule demands one.

import type { Candidate } from "../../approvals/quorum/eligible.ts";
import type { WebConfig } from "../../core/config/config.ts";
import type { HumanId } from "../../core/ids.ts";
import type { Requirement } from "../../core/policy/policy.ts";
import type { People } from "../../core/ports/people.ts";
import type { Store } from "../../core/ports/store.ts";
import { isUsableAt } from "../../core/records/passkey.ts";
import { isRefusal } from "../../core/refusal.ts";

export function withPasskeyOwners(people: People, store: Pick<Store, "passkeys">, web: WebConfig | null): People {
  if (web === null) return people;
  return {
    ...people,
    async passkeyOwners() {
      const keys = await store.passkeys.all();
      return keys.filter((key) => isUsableAt(key, web.baseUrl)).map(({ owner }) => owner);
    },
  };
}

/** Returns a test of a Slack user id. It is false for everybody where no passkey is demanded. */
export async function whoLacksPasskey(
  people: People,
  requirement: Requirement | null,
): Promise<(userId: string) => boolean> {
  if (requirement?.passkey !== true) return () => false;

  const owners = (await people.passkeyOwners?.()) ?? [];
  return (userId) => !owners.some((owner) => owner.userId === userId);
}

/** The owners under their present ids, which change when they link an account. Empty where no passkey is demanded. */
export async function findPasskeyOwners(people: People, requirement: Requirement | null): Promise<readonly HumanId[]> {
  if (requirement?.passkey !== true) return [];

  const owners = (await people.passkeyOwners?.()) ?? [];
  const found = await Promise.all(owners.map(({ userId }) => people.person(userId)));
  return found.flatMap((person) => (isRefusal(person) ? [] : person.human));
}

export async function markMissingPasskeys(
  people: People,
  requirement: Requirement,
  candidates: readonly Candidate[],
): Promise<readonly Candidate[]> {
  const lacksPasskey = await whoLacksPasskey(people, requirement);
  return candidates.map((one) => (lacksPasskey(one.person.userId) ? { ...one, lacksPasskey: true } : one));
}
