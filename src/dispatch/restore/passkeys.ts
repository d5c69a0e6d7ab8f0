// Holds the passkeys of a restored store until the restore is accepted. Any of them may have been removed after the backup.

import type { Tx } from "../../core/ports/store.ts";
import type { Passkey } from "../../core/records/passkey.ts";

export async function holdPasskeys(tx: Tx): Promise<void> {
  for (const key of await tx.passkeys.all()) {
    if (key.removedAt === null) await tx.passkeys.put({ ...key, isHeld: true });
  }
}

/** With `removedAt`, the keys are removed instead. Returns them all. */
export async function releasePasskeys(tx: Tx, removedAt: number | null): Promise<readonly Passkey[]> {
  const keys = (await tx.passkeys.all()).filter((key) => key.removedAt === null);
  for (const { isHeld: _, ...key } of keys) await tx.passkeys.put({ ...key, removedAt });
  return keys;
}
