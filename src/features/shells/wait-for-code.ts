// Stores a shell as waiting, shows its code in the terminal, and waits until the holder has typed it.

import { newShellId } from "../../core/ids.ts";
import { type Person, toPersonRef } from "../../core/person.ts";
import type { Shell } from "../../core/records/shell.ts";
import { makeCode } from "./code.ts";
import { leaseMs, removeAbandoned } from "./leases.ts";
import { codeNotice } from "./notices.ts";
import type { Session, StoredShell } from "./session.ts";
import type { GrantedPod } from "./wait-for-grant.ts";

/** Returns null if the session ends first. Only this connection knows the shell as its own, so the code opens no other. */
export async function waitForCode(session: Session, holder: Person, granted: GrantedPod): Promise<StoredShell | null> {
  const { deps, service } = session;
  const { pod, held } = granted;
  const { agent: _, ...person } = holder;
  const id = newShellId(deps.random);
  const code = makeCode(deps, id);
  const now = deps.clock.now();

  const shell: Shell = {
    id,
    state: "waiting",
    grant: held.grant.id,
    holder: toPersonRef(person),
    clusterUser: held.clusterUser,
    target: pod.target,
    createdAt: now,
    code: code.stored,
    leaseUntil: now + leaseMs,
    openedAt: null,
    end: null,
  };
  await deps.store.transact(async (tx) => {
    await removeAbandoned(tx, now);
    if ((await tx.shells.get(id)) !== null) throw new Error("the id of a new shell is taken");
    await tx.shells.put(shell);
  });

  session.stored = { shell, pod, grant: held.grant };
  service.poll.leased.set(id, shell.holder.userId);
  session.say(codeNotice(session, pod.target, code.text), "code");

  await Promise.race([session.confirmation.promise, session.ended]);
  return session.isOver() ? null : session.stored;
}
