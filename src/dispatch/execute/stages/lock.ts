// The first stage of an execution: locks the targets of an approved request whose time has come.

import { unreadableRequestRefusal } from "../../../approvals/lifecycle/unreadable.ts";
import type { RequestId } from "../../../core/ids.ts";
import type { Tx } from "../../../core/ports/store.ts";
import type { Request } from "../../../core/records/request.ts";
import { runsDuringHalt } from "../../../core/records/runs-during-halt.ts";
import type { Deps } from "../../deps.ts";
import { versionMismatch } from "../../known-version.ts";
import { lockKeys } from "../../plan/lock-keys.ts";
import { currentHaltText } from "../../request/on-hold.ts";
import type { JobOutcome } from "../context.ts";

type LockOutcome =
  | JobOutcome
  | { readonly kind: "locked"; readonly request: Request }
  /** It has taken no lock. */
  | { readonly kind: "waits"; readonly request: Request; readonly message: string };

/** Locks only an approved request, because an ended one would never free its locks. */
export function lockTargets(deps: Deps, id: RequestId): Promise<LockOutcome> {
  return deps.store.transact(async (tx): Promise<LockOutcome> => {
    const request = await tx.requests.get(id);
    if (request?.state !== "approved") return { kind: "done" };

    const { notBefore } = request.plan;
    if (notBefore !== undefined && deps.clock.now() < notBefore) return { kind: "later", at: notBefore };

    const message = await reasonToWait(deps, tx, request);
    if (message !== null) return { kind: "waits", request, message };

    const other = await tx.locks.take(lockKeys(request.plan), id);
    if (other === null) return { kind: "locked", request };
    return { kind: "waits", request, message: `waiting for ${other}, which is changing the same target` };
  });
}

async function reasonToWait(deps: Deps, tx: Tx, request: Request): Promise<string | null> {
  if (request.isUnreadable === true) return unreadableRequestRefusal(request).message;
  const unknown = versionMismatch(deps, request);
  if (unknown !== null) return unknown;
  const locked = deps.checkChangesAllowed();
  if (locked !== null) return locked.message;
  return runsDuringHalt(request) ? null : currentHaltText({ store: tx }, request.requester);
}
