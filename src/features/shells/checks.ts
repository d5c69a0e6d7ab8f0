// The reasons to end a shell that each round looks for: first those that need no call, then those in the store.

import type { Shell } from "../../core/records/shell.ts";
import { readRecordedGrant } from "../../dispatch/api/grants.ts";
import { checkStillNotClosed } from "./closed.ts";
import { maxWrongTries } from "./code.ts";
import { endings, grantEnding, refusedEnding } from "./endings.ts";
import type { Round } from "./poll.ts";
import type { Ending, Session, StoredShell } from "./session.ts";

export function checkInMemory({ deps, service, bearer, holder, stored }: Session): Ending | null {
  const now = deps.clock.now();
  if (stored !== null && now >= (stored.grant.endsAt ?? 0)) return grantEnding(stored.grant, now);
  if (holder === null) return null;

  const blocked = deps.checkChangesAllowed();
  if (blocked !== null) return refusedEnding(blocked);
  if (service.accountOf(bearer.subject) !== holder.account.userId) return endings.signedOut;

  // From its code on, the grant bounds a shell. A token may last only minutes.
  if (stored === null) return now >= bearer.expiresAt ? endings.tokenExpired : null;

  const closed = checkStillNotClosed(deps, holder, stored.pod, stored.grant.role);
  return closed === null ? null : refusedEnding(closed);
}

/** Also takes note of a typed code and of an extension. Throws if the store can't be read. */
export async function checkInStore(session: Session, round: Round): Promise<Ending | null> {
  // A shell that is stored during the round is not among its reads.
  const { stored } = session;

  const halt = await round.halt();
  if (halt !== null) return { cause: "halted", why: halt };
  if (stored === null) return null;

  const ending = await checkGrant(session, stored, round);
  return ending ?? checkShell(session, await round.shell(stored.shell.id), round.startedAt);
}

/** A changed grant counts only if the audit log agrees. */
async function checkGrant({ deps }: Session, stored: StoredShell, round: Round): Promise<Ending | null> {
  const { grant: id, target, holder } = stored.shell;
  const grant = await round.grant(id);
  if (grant?.state === "active" && grant.revision === stored.grant.revision) return null;

  const held = await readRecordedGrant(deps, id, { ...target, userId: holder.userId });
  if (held === null) return grantEnding(grant ?? stored.grant, deps.clock.now());

  stored.grant = held.grant;
  return null;
}

function checkShell({ confirmation }: Session, shell: Shell | null, now: number): Ending | null {
  if (shell === null || now >= shell.leaseUntil) return endings.givenUp;
  if (shell.state === "confirmed") confirmation.resolve();

  const { code } = shell;
  if (code === undefined) return null;
  if (code.wrongTries >= maxWrongTries) return endings.codeMistyped;
  return now >= code.until ? endings.codeExpired : null;
}
