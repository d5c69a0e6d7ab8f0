// The job of a timed change. It comes again until the change is undone, and finds out from the store what is left to do.

import type { Job } from "../../core/ports/stored-jobs.ts";
import { steerCanary } from "../../features/canary/course.ts";
import { isAwaited } from "../../features/canary/follow.ts";
import type { Deps } from "../deps.ts";
import { followDrill, steerDrill } from "../../features/incidents/drills/course.ts";
import { endEarly } from "./record.ts";
import { undoTimed, watchTimed } from "./undo.ts";

const lookEveryMs = 3_000;

export async function advanceTimed(
  deps: Deps,
  { request: id }: Job,
): Promise<undefined | { readonly againAt: number }> {
  const { store, clock } = deps;
  const timed = await store.transact(async (tx) => {
    const stored = await tx.timed.get(id);
    if (stored === null || stored.ending !== null) return stored;
    if (clock.now() >= stored.endsAt) await endEarly(deps, tx, stored, "The time is over.");
    else await steerDrill(deps, tx, stored);
    return tx.timed.get(id);
  });
  if (timed === null) return undefined;
  const watch = timed.canary === undefined ? watchTimed : steerCanary;
  if (timed.outcome === null) await (timed.ending === null ? watch : undoTimed)(deps, timed);
  const now = await store.timed.get(id);
  if (now === null) return undefined;
  // It ended during this look, so the undo is due at once.
  if (timed.ending === null && now.ending !== null) return { againAt: clock.now() };
  const isFinished = (await followDrill(deps, now)) && !(await isAwaited(deps, now));
  if (!isFinished || now.outcome === null) return { againAt: clock.now() + lookEveryMs };
  await store.transact((tx) => tx.timed.remove(id));
  return undefined;
}
