// Restores the field of a temporary change. It asks no policy or directory, and no halt or freeze stops it.
// After a rollback, `hold.ts` decides first whether a suspension may end.

import { canonicalJson } from "../../core/json/digest.ts";
import { at, type Json, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { WriteOutcome } from "../../core/ports/cluster-writes.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { TemporaryChange, TemporaryChangeOutcome } from "../../core/records/temporary-change.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { routeSplit, splitPatch } from "../../kubernetes/routes.ts";
import type { Deps } from "../deps.ts";
import { writeDeadlineMs } from "../execute/context.ts";
import { fenceObject } from "../execute/unknown-outcome.ts";
import { isUnsuspended } from "./record.ts";
import { recordIntent, recordOutcome, recordUndoProblem } from "./record-undo.ts";

export interface LiveTarget {
  readonly cluster: Cluster;
  /** null if the object was deleted, even if it was created again. */
  readonly live: KubeObject | null;
}

export async function readTemporaryTarget(
  { clusters }: Deps,
  { as, object }: TemporaryChange,
): Promise<LiveTarget | Refusal> {
  const cluster = requireCluster(clusters.as({ kind: "person", ...as }), object.cluster);
  if (isRefusal(cluster)) return cluster;
  const live = await cluster.readToWrite(object);
  if (isRefusal(live)) return live;
  return { cluster, live: textAt(live, "metadata", "uid") === object.uid ? live : null };
}

export const hasValue = (live: KubeObject, { field, canary }: TemporaryChange, value: Json): boolean =>
  canonicalJson(canary === undefined ? (at(live, ...field) ?? null) : routeSplit(live, canary.to)) ===
  canonicalJson(value);

/** Returns null while the change is still in place. */
export function undoOutcome(temporary: TemporaryChange, live: KubeObject | null): TemporaryChangeOutcome | null {
  if (live === null) return "gone";
  if (hasValue(live, temporary, temporary.during)) return null;
  if (temporary.course?.next && hasValue(live, temporary, temporary.course.next)) return null;
  if (!hasValue(live, temporary, temporary.before)) return "changed";
  if (temporary.isUndoing) return "undone";
  return temporary.write === "made" ? "changed" : "never-made";
}

/** Runs before the end. Once somebody has changed the field, the bot leaves it alone, even if they set the same value again. */
export async function watchTemporaryChange(deps: Deps, temporary: TemporaryChange): Promise<void> {
  if (temporary.write !== "made") return;
  if (isUnsuspended(temporary)) return recordOutcome(deps, temporary, "changed");
  const target = await readTemporaryTarget(deps, temporary);
  const outcome = isRefusal(target) ? null : undoOutcome(temporary, target.live);
  if (outcome !== null) await recordOutcome(deps, temporary, outcome);
}

export async function undoTemporaryChange(deps: Deps, temporary: TemporaryChange): Promise<void> {
  const end = temporary.write === "none" && !temporary.isUndoing ? "never-made" : await restoreField(deps, temporary);
  await (typeof end === "string"
    ? recordOutcome(deps, temporary, end)
    : recordUndoProblem(deps, temporary, end.message));
}

/** A controller that writes the status in between makes a write stale. */
const maxRounds = 5;

/** Each write is guarded by the version that was just read, and the next round reads it back. */
async function restoreField(
  deps: Deps,
  stored: TemporaryChange,
): Promise<TemporaryChangeOutcome | Pick<Refusal, "message">> {
  let temporary = stored;
  for (let round = 1; round <= maxRounds; round += 1) {
    const target = await readTemporaryTarget(deps, temporary);
    if (isRefusal(target)) return target;
    const { cluster, live: fresh } = target;
    if (fresh === null) return "gone";
    const outcome = undoOutcome(temporary, fresh);
    if (outcome !== null && outcome !== "never-made") return outcome;
    if (outcome === null) temporary = await recordIntent(deps, temporary);
    // The change may still be in flight. Bumping the object's version makes it fail.
    const sent = await (outcome === null
      ? send(cluster, temporary, fresh)
      : fenceObject(cluster, { change: temporary, fresh, request: temporary }));
    if (sent.kind === "refused") return sent.refusal;
    if (sent.kind === "written" && outcome !== null) return outcome;
  }
  return { message: `The cluster did not confirm it after ${maxRounds} attempts.` };
}

function send(
  cluster: Cluster,
  { id, call, field, before, canary }: TemporaryChange,
  fresh: KubeObject,
): Promise<WriteOutcome> {
  const body =
    canary !== undefined
      ? splitPatch(fresh, canary.to, before)
      : field.reduceRight<Json>((inner, key) => ({ [key]: inner }), before);
  return cluster.write({ ...call, body }, { fresh, requestId: `undo-${id}`, deadlineMs: writeDeadlineMs });
}
