// Says which writes of a release an undo can take back, from the writes alone.

import type { Cluster } from "../../../core/ports/clusters.ts";
import { isOfKind, memberKey, type SavedWrite } from "../../../core/records/applied-release.ts";
import type { Undo } from "../../../core/records/plan.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { findTags } from "../../../kubernetes/redact.ts";
import { judgeReversal } from "../../../kubernetes/reversal.ts";
import type { Written } from "../manifests/goals.ts";
import { holdsDataReason, mayHoldData } from "./deletable.ts";
import type { Kept } from "./in-use.ts";
import { formatObjects } from "./wording.ts";

/** Joins the writes of each object into one: a Job that was deleted and created again is an update. */
export function joinWrites(writes: readonly SavedWrite[]): readonly SavedWrite[] {
  const joined = new Map<string, SavedWrite>();
  for (const write of writes) {
    const key = memberKey(write.object);
    const first = joined.get(key);
    const operation = first?.operation === "create" ? "create" : "update";
    joined.set(key, first === undefined ? write : { ...first, ...write, operation, before: first.before });
  }
  return [...joined.values()];
}

/** Returns a clause that says why the write stays, or null. */
export function findObstacle(write: SavedWrite): string | null {
  const { object, operation } = write;
  if (operation === "create") return mayHoldData(object) ? holdsDataReason : null;
  if (isOfKind(object, "jobs.batch")) return "an undo runs no Job";
  if (isOfKind(object, "secrets")) return "the bot keeps no old values of a Secret";
  if (write.hasSecretCopy === true) return "its old fields hold the value of a Secret";
  if (operation === "delete") return isOfKind(object, "pods") ? "an undo starts no pod without a controller" : null;

  const reversal = judgeReversal(write);
  return reversal.kind === "refused" ? reversal.why : null;
}

/**
 * Returns the keys of those that lose their last copy of a value that a Secret of the same plan holds. The undo reads no
 * Secret, so its card would show that value. One that the object keeps, such as a container's name, is no secret of it.
 */
export function listSecretCopies({ hide }: Cluster, objects: readonly Written[]): readonly string[] {
  const sides = objects.map(({ live, after }) => [live, after].map((side) => side && normalizeObject(side)));
  const hidden = hide(sides.flat().map((side) => side ?? null));
  const tagsAt = (index: number): readonly string[] => findTags(JSON.stringify(hidden[index]));
  const losesCopy = (_: Written, index: number): boolean => {
    const kept = new Set(tagsAt(2 * index + 1));
    return tagsAt(2 * index).some((tag) => !kept.has(tag));
  };
  return objects.filter(losesCopy).map(({ ref }) => memberKey(ref));
}

export const jobsRemark = "What a Job did, such as a migration, is not taken back.";

export const runsJob = (writes: readonly SavedWrite[]): boolean =>
  writes.some(({ object, operation }) => operation !== "delete" && isOfKind(object, "jobs.batch"));

/** The undo needs approvals of its own, so it is no command that the bot may run by itself. */
export function describeUndo(release: string, planned: readonly SavedWrite[]): { undo: Undo; hasUndo: boolean } {
  const writes = joinWrites(planned);
  const kept = writes.flatMap((write): readonly Kept[] => {
    const why = findObstacle(write);
    return why === null ? [] : [{ ref: write.object, why }];
  });
  const jobs = runsJob(writes) ? [jobsRemark] : [];

  if (kept.length === writes.length) {
    const reasons = [...Map.groupBy(kept, ({ why }) => why)].map(
      ([why, some]) => `${formatObjects(some.map(({ ref }) => ref))} stays, as ${why}.`,
    );
    return { undo: { kind: "none", because: ["not possible.", ...reasons, ...jobs].join(" ") }, hasUndo: false };
  }

  const leaves = kept.length === 0 ? [] : [`It leaves ${formatObjects(kept.map(({ ref }) => ref))}.`];
  const because = [`one request takes this change of release ${release} back.`, ...leaves, ...jobs].join(" ");
  return { undo: { kind: "none", because }, hasUndo: true };
}
