// Renews the leases of this replica's shells, and removes the shells that never opened.

import { type Tx, unlimited } from "../../core/ports/store.ts";

export const leaseMs = 20_000;

/** A lease that has passed stays so: another replica may be closing that shell. */
export async function renewLeases(tx: Tx, ids: readonly string[], now: number): Promise<void> {
  for (const id of ids) {
    const shell = await tx.shells.get(id);
    if (shell !== null && shell.state !== "ended" && now < shell.leaseUntil)
      await tx.shells.put({ ...shell, leaseUntil: now + leaseMs });
  }
}

export async function removeIfUnopened(tx: Tx, id: string): Promise<void> {
  const state = (await tx.shells.get(id))?.state;
  if (state === "waiting" || state === "confirmed") await tx.shells.remove(id);
}

/** Their replicas have died. Nobody can confirm or open them, so they can wait for the next shell. */
export async function removeAbandoned(tx: Tx, now: number): Promise<void> {
  for (const { id, leaseUntil } of await tx.shells.list({ states: ["waiting", "confirmed"], limit: unlimited }))
    if (leaseUntil <= now) await tx.shells.remove(id);
}
