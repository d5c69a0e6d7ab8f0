// Puts the changes of a release into one list, and marks where a change must wait for earlier ones.

import { fullName } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import { memberKey } from "../../../core/records/applied-release.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import { counted } from "../../../core/text/plural.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { releaseDeletion } from "../releases/deletable.ts";
import type { Entry } from "./entry.ts";
import { inWriteOrder, stageOf } from "./order.ts";

/** `entries` are in the order of their writes. Deletions come last, once all else has succeeded. */
export function sequenceChanges(entries: readonly Entry[], deleted: readonly Live[]): readonly ObjectChange[] {
  const changes: ObjectChange[] = [];
  const lastIndex = new Map<string, number>();

  for (const entry of entries) {
    const stage = stageOf(entry);
    for (const [position, change] of entry.changes.entries()) {
      const needed =
        change.operation === "create" ? (entry.needs ?? []).flatMap((key) => lastIndex.get(key) ?? []) : [];
      lastIndex.set(memberKey(change.object), changes.length);
      changes.push({
        ...change,
        ...(needed.length > 0 && { dryRunAfter: Math.max(...needed) }),
        ...(stage === "before" && change.operation !== "delete" && { isAwaited: true }),
        ...(stage === "after" && position === 0 && changes.length > 0 && { awaitsAll: true }),
      });
    }
  }

  // An object is deleted before those that it needs.
  const [first, ...others] = inWriteOrder(deleted).toReversed().map(releaseDeletion);
  if (first === undefined) return changes;
  return [...changes, changes.length === 0 ? first : { ...first, awaitsAll: true }, ...others];
}

export function incompleteDryRunRisks(changes: readonly ObjectChange[]): readonly RiskFact[] {
  const waiting = changes.filter(({ dryRunAfter }) => dryRunAfter !== undefined);
  const [first] = waiting;
  if (first === undefined) return [];

  const what =
    waiting.length === 1 ? `${first.object.kind.kind} ${first.object.name}` : counted(waiting.length, "object");
  const says = `${what} can be dry-run only once an earlier part is written, so the diff lacks what the cluster adds. The bot stops if that alters a value or brings a new risk.`;
  return [{ kind: "incomplete-dry-run", level: "low", says, object: fullName(first.object) }];
}
