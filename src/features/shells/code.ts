// Makes the code that a terminal shows, and takes it from the holder on any replica.

import { createHash } from "node:crypto";
import { newTypedCode, parseTypedCode } from "../../core/ids.ts";
import type { Person } from "../../core/person.ts";
import { type Tx, unlimited } from "../../core/ports/store.ts";
import type { Shell } from "../../core/records/shell.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { appendAudit } from "../../dispatch/api/audit.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { startEvent } from "./events.ts";

type StoredCode = NonNullable<Shell["code"]>;

export const codeValidForMs = 5 * minuteMs;
export const maxWrongTries = 5;

const hashCode = (shellId: string, code: string | null): string =>
  createHash("sha256").update(`${shellId} ${code}`).digest("hex");

export function makeCode({ random, clock }: Deps, shellId: string): { text: string; stored: StoredCode } {
  const text = newTypedCode(random);
  const sha256 = hashCode(shellId, parseTypedCode(text));
  return { text, stored: { sha256, until: clock.now() + codeValidForMs, wrongTries: 0 } };
}

/** A wrong code counts against each of the person's waiting shells. */
export async function confirmCode(deps: Deps, person: Person, typed: string): Promise<Shell | Refusal> {
  const found = await deps.store.transact(async (tx) => {
    const waiting = await listWaiting(tx, person, deps.clock.now());
    const match = waiting.find(({ shell, code }) => code.sha256 === hashCode(shell.id, typed));

    if (match === undefined) {
      for (const { shell, code } of waiting)
        await tx.shells.put({ ...shell, code: { ...code, wrongTries: code.wrongTries + 1 } });
      return null;
    }

    const confirmed: Shell = { ...match.shell, state: "confirmed" };
    await tx.shells.put(confirmed);
    await appendAudit(tx, startEvent("shell.confirmed", confirmed, { actor: person }), deps.channels.audit);
    return confirmed;
  });

  deps.nudge();
  return (
    found ??
    refuse(
      "no-such-shell",
      "No terminal of yours waits for that code.",
      "Compare it with your terminal. A code works once, for five minutes, and not after five wrong ones. Your access: `/ops grants`",
    )
  );
}

async function listWaiting(tx: Tx, { account, human }: Person, now: number) {
  const stored = await tx.shells.list({ states: ["waiting"], holder: account.userId, limit: unlimited });

  return stored.flatMap(({ code, ...shell }) => {
    if (code === undefined || shell.holder.human !== human) return [];

    const isValid = now < code.until && now < shell.leaseUntil && code.wrongTries < maxWrongTries;
    return isValid ? [{ shell, code }] : [];
  });
}
