// Adds writes to a history: each one once, whoever reports it, and within the history's bounds.

import { fieldManager } from "../../core/kube/kube.ts";
import type { History, Write } from "../../core/records/workload-history.ts";
import { dayMs } from "../../core/time/duration.ts";
import { applyManager } from "../../kubernetes/field-managers.ts";
import { isControllerManager, isHelmManager } from "../../kubernetes/manager-names.ts";
import { isSameObject } from "./fields.ts";
import { differByStamps, matchReceipts, returnsToState } from "./receipts.ts";
import { roundingMs } from "./suspects.ts";

export const maxWrites = 100;
/** Longer than the longest time of a timed edit. */
export const historyRetentionMs = 8 * dayMs;

export function addWrites(history: History, found: readonly Write[]): History {
  const all = [...history.writes];
  for (const write of found) {
    const index = all.findIndex((other) => isSameWrite(other, write));
    const known = all[index];
    if (known === undefined) all.push(write);
    else all[index] = write.request === undefined ? joinReports(known, write) : { ...known, ...write };
  }
  all.sort((a, b) => a.at - b.at);
  const oldest = (all.at(-1)?.at ?? 0) - historyRetentionMs;
  const writes = withoutOwnWrites(all).filter(({ at }) => at >= oldest);
  const dropped = writes.at(-maxWrites - 1);
  const droppedUntil = dropped && Math.max(dropped.at, history.droppedUntil ?? 0);
  return { ...history, writes: writes.slice(-maxWrites), ...(droppedUntil && { droppedUntil }) };
}

/** Each replica has its own time for a write from outside, and the object has a third. */
function isSameWrite(a: Write, b: Write): boolean {
  if (a.request !== undefined || b.request !== undefined) return a.request?.id === b.request?.id;
  const isSameWriter =
    a.manager === b.manager || (a.manager === undefined && typeof b.manager === "string" && b.manager !== fieldManager);
  return (
    isSameObject(a.object, b.object) && isSameWriter && Math.abs(a.at - b.at) <= roundingMs && !differByStamps(a, b)
  );
}

const joinReports = (known: Write, next: Write): Write => ({
  ...(next.writtenAt !== undefined && { writtenAt: next.writtenAt }),
  ...known,
  ...(next.left && { left: next.left }),
  ...(next.addsReplicas && { addsReplicas: true }),
  ...(next.stamps && { stamps: [...new Set([...(known.stamps ?? []), ...next.stamps])] }),
  fields: [...new Set([...known.fields, ...next.fields])],
  effect: strongestEffect([known, next]),
});

/** One write may change several things, each with a report of its own. */
export function strongestEffect(reports: readonly Write[]): Write["effect"] {
  const harmful = ["template", "at-start", "at-once"] as const;
  return harmful.find((effect) => reports.some((report) => report.effect === effect)) ?? "none";
}

/** The watches also report what the bot's requests wrote. */
function withoutOwnWrites(writes: readonly Write[]): readonly Write[] {
  const own = new Set<Write>();
  for (const write of writes.filter(({ request }) => request !== undefined)) {
    const reports = writes.filter(
      (report) => !own.has(report) && mayBePartOf(report, write) && !returnsToState(report, write, writes),
    );
    // While a rollout hangs, a controller may also deploy somebody else's commit.
    const isFirst = (report: Write): boolean =>
      reports.find(({ object }) => isSameObject(object, report.object)) === report;
    const isExact = write.left !== undefined && write.request?.isIndirect === false;
    const isSure = (report: Write): boolean =>
      report.manager === fieldManager || matchReceipts(report, write) === "own";
    for (const report of reports) if (isSure(report) || isExact || isFirst(report)) own.add(report);
  }
  return writes.filter((write) => !own.has(write));
}

function mayBePartOf(report: Write, write: Write): boolean {
  const { at, manager, object, markedBy } = report;
  const match = matchReceipts(report, write);
  // Times can't always tell: a watch may report late, and after a restart the time is by the cluster's clock.
  if (match === "own" || (markedBy !== undefined && markedBy === write.request?.id)) return true;

  if (manager === undefined || at < write.at - roundingMs || at > (write.endedAt ?? at) + roundingMs) return false;
  if (write.request?.names?.includes(object.name) === false) return false;
  if (manager === fieldManager) return true;
  if (manager === null || (manager === applyManager && write.request?.isApply)) return match === "unknown";
  return write.request?.isIndirect === true && (isControllerManager(manager) || isHelmManager(manager));
}
