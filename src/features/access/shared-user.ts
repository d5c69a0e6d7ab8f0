// Finds who else has the cluster user of a grant. They get the access too, so they must not approve it.

import { readClaim } from "../../core/kube/link-claim.ts";
import { humanIdOf, type Person, type PersonRef, toPersonRef } from "../../core/person.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";

export async function findOthersWithUser(
  deps: Deps,
  { account }: Person,
  { cluster, user }: { readonly cluster: string; readonly user: string },
): Promise<readonly PersonRef[] | Refusal> {
  const entries = Object.entries(deps.inForce().access.clusterUsers ?? {});
  const mapped = entries.flatMap(([userId, name]) => (name === user ? [userId] : []));
  if (mapped.length === 0) return [];
  const userIds = new Set([...mapped, ...(await listSignedInAs(deps, cluster, user))]);
  userIds.delete(account.userId);
  const others: PersonRef[] = [];
  for (const userId of [...userIds].sort()) {
    const person = await deps.people.person(userId);
    if (!isRefusal(person)) others.push(toPersonRef(person));
    else if (person.code === "identity-unknown") return person;
    // A guest or a deactivated account may still have the credentials, and may become a member while the request waits.
    else others.push({ human: humanIdOf({ ...account, userId }, null), userId, name: userId });
  }
  return others;
}

/** Ended links count too: signing out of the bot takes away no credentials for the cluster. */
async function listSignedInAs({ config, store }: Deps, cluster: string, user: string): Promise<readonly string[]> {
  const mapping = config.clusters.find(({ name }) => name === cluster)?.impersonation?.user;
  if (mapping === undefined) return [];
  return (await store.links.all())
    .filter(({ link }) => `${mapping.prefix}${readClaim(link, mapping.claim)}` === user)
    .map(({ account }) => account.userId);
}
