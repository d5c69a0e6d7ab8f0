// What a vote needs from the store and the configuration where passkeys are involved.

import type { Person } from "../../core/person.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { PasskeyProof } from "../../core/records/passkey.ts";
import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse, withHint } from "../../core/refusal.ts";
import { whoLacksPasskey } from "../decide/passkey-owners.ts";
import type { Deps } from "../deps.ts";

export async function lacksDemandedPasskey({ people }: Deps, request: Request, voter: Person): Promise<boolean> {
  const lacksPasskey = await whoLacksPasskey(people, request.requirement);
  return lacksPasskey(voter.account.userId);
}

/** Call it in the vote's transaction. A signature behind its key's removal would make the audit log fail to verify. */
export async function checkKeyNotRemoved(tx: Tx, proof: PasskeyProof | undefined): Promise<Refusal | null> {
  if (proof === undefined) return null;

  const key = await tx.passkeys.get(proof.key);
  if (key?.removedAt === null) return null;
  return refuse("passkey-refused", "This passkey was removed, so your vote does not count.", "Use another one.");
}

/** Leads a voter who lacks the demanded signature to the page. */
export function withPageLink({ config }: Pick<Deps, "config">, { id }: Request, refusal: Refusal): Refusal {
  if (refusal.code !== "passkey-required" || config.web === null) return refusal;
  return withHint(
    `Approve it at ${config.web.baseUrl}/web/requests/${id} with your passkey. If you have none, type: \`/ops passkey add\``,
    refusal,
  );
}
