// Keeps an app suspended after a rollback, whatever would end the suspension, until its source no longer has the bad release.

import type { RollbackHold, TemporaryChange } from "../../core/records/temporary-change.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { isSuspendable } from "../../kubernetes/gitops/app.ts";
import type { Deps } from "../deps.ts";
import { checkEveryMs, checkHold, type Suspended } from "./check-hold.ts";
import { tellPeople } from "./hold-notices.ts";
import { isUnsuspended } from "./record.ts";
import { findRollbacksUnder, listUnexamined, readRequests } from "./rollbacks.ts";
import { hasValue, readTemporaryTarget } from "./undo.ts";

/** Runs before each attempt to end a temporary change. In the result, `ending` is set only if the change may end. */
export async function reviewSuspension(deps: Deps, suspension: TemporaryChange): Promise<TemporaryChange | Refusal> {
  if (!needsReview(suspension, deps.clock.now())) return suspension;

  const target = await readTemporaryTarget(deps, suspension);
  if (isRefusal(target)) return target;
  const { live } = target;
  if (live === null || !hasValue(live, suspension, suspension.during)) return suspension;

  const clusters = deps.clusters.as({ kind: "person", ...suspension.as });
  const suspended = { suspension, app: { object: live, ref: suspension.object }, clusters };
  const examined = await listUnexamined(deps.store.requests, suspension);
  const known = await addRollbacks(deps, suspended, examined);
  const hold = known && (await checkHold(deps, suspended, known));

  return deps.store.transact(async (tx) => {
    const current = await tx.temporaryChanges.get(suspension.id);
    if (current?.outcome !== null) return suspension;

    const unexamined = (current.unexamined ?? []).filter((id) => !examined.includes(id));
    const held = hold === undefined ? current : await tellPeople(deps, tx, withHold(current, hold, deps.clock.now()));
    const next = { ...held, unexamined, ending: unexamined.length > 0 && hold !== undefined ? null : held.ending };
    await tx.temporaryChanges.put(next);
    // The next poll examines a rollback that began meanwhile.
    return unexamined.length > 0 ? { ...next, ending: null } : next;
  });
}

function needsReview(suspension: TemporaryChange, now: number): boolean {
  const { object, write, unexamined, hold, ending } = suspension;
  if (!isSuspendable(object.kind) || write === "none" || isUnsuspended(suspension)) return false;
  if (unexamined === undefined || unexamined.length > 0) return true;
  return hold !== undefined && (ending !== null || now >= hold.checkedAt + checkEveryMs);
}

async function addRollbacks(
  { store, clock }: Deps,
  { suspension, app, clusters }: Suspended,
  ids: RollbackHold["rollbacks"],
): Promise<RollbackHold | undefined> {
  const { hold } = suspension;
  if (ids.length === 0) return hold;

  const since = (await store.requests.get(suspension.id))?.execution?.startedAt ?? 0;
  const found = await findRollbacksUnder(clusters, app, { requests: await readRequests(store.requests, ids), since });
  if (found.length === 0) return hold;

  const rollbacks = [...new Set([...(hold?.rollbacks ?? []), ...found])];
  return { toldAt: clock.now(), reminders: 0, ...hold, rollbacks, checkedAt: 0, why: "", unfixed: undefined };
}

/** A suspension that somebody requested for a time lasts at least that long. */
function withHold(suspension: TemporaryChange, hold: RollbackHold, now: number): TemporaryChange {
  const { id, endsAt, ...rest } = suspension;
  const keepsTime = endsAt !== undefined && now < endsAt && !hold.rollbacks.includes(id);
  const held = { ...rest, id, ...(keepsTime && { endsAt }), write: "made", hold } as const;
  if (hold.why !== null || keepsTime) return { ...held, ending: null, isUndoing: false, trouble: null };

  return { ...held, ending: { at: now, why: "Its source no longer has the release that was rolled back." } };
}
