// The job of a temporary change. It repeats until the change is undone, and reads what is left from the store.

import type { Job } from "../../core/ports/stored-jobs.ts";
import type { TemporaryChange } from "../../core/records/temporary-change.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { firstResult } from "../hooks.ts";
import { reviewSuspension } from "./hold.ts";
import { endEarly } from "./record.ts";
import { recordUndoProblem } from "./record-undo.ts";
import { undoTemporaryChange, watchTemporaryChange } from "./undo.ts";

const pollIntervalMs = 3_000;

export async function advanceTemporaryChange(
  deps: Deps,
  { request: id }: Job,
): Promise<undefined | { readonly againAt: number }> {
  const { store, clock } = deps;
  const temporary = await store.transact(async (tx) => {
    const stored = await tx.temporaryChanges.get(id);
    if (stored === null || stored.ending !== null) return stored;
    if (clock.now() >= (stored.endsAt ?? Infinity)) await endEarly(deps, tx, stored, "The time is over.");
    else for (const feature of deps.features) await feature.temporaryChanges?.onPoll?.(deps, tx, stored);
    return tx.temporaryChanges.get(id);
  });
  if (temporary === null) return undefined;
  if (temporary.outcome === null) await advance(deps, temporary);
  const latest = await store.temporaryChanges.get(id);
  if (latest === null) return undefined;
  if ((await isNeeded(deps, latest)) || latest.outcome === null) return { againAt: clock.now() + pollIntervalMs };
  await store.transact((tx) => tx.temporaryChanges.remove(id));
  return undefined;
}

async function advance(deps: Deps, stored: TemporaryChange): Promise<void> {
  const temporary = await reviewSuspension(deps, stored);
  if (!isRefusal(temporary)) return (temporary.ending === null ? watch : undoTemporaryChange)(deps, temporary);
  if (stored.ending !== null) await recordUndoProblem(deps, stored, temporary.message);
}

function watch(deps: Deps, temporary: TemporaryChange): Promise<void> {
  return (
    firstResult(deps, (feature) => feature.temporaryChanges?.watch?.(deps, temporary)) ??
    watchTemporaryChange(deps, temporary)
  );
}

async function isNeeded(deps: Deps, temporary: TemporaryChange): Promise<boolean> {
  let needed = false;
  for (const feature of deps.features) if (await feature.temporaryChanges?.afterPoll?.(deps, temporary)) needed = true;
  return needed;
}
