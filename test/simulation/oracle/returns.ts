// Point 5: a return is owed until the pods run without the value. Only an approved change ends it quietly.

import { minuteMs } from "../../../src/core/time/duration.ts";
import { nightFreeze } from "../bot/deps.ts";
import {
  atOnceMs,
  type Burst,
  callsTo,
  cardsOf,
  deadline,
  type Findings,
  harmsOf,
  noticeMs,
  overlaps,
  overwriteOf,
  pauseOf,
  recreationAfter,
  type Written,
  writeOf,
  written,
} from "./burst.ts";

const callAgainMs = 20 * minuteMs;
const endOf = ({ writtenAt, lengthMs = 0 }: Written): number => writtenAt + lengthMs;

export function* checkReturns(burst: Burst): Findings {
  for (const edit of written(burst, "timed")) {
    yield* checkWrites(burst, edit);
    const overwrite = overwriteOf(burst, edit);
    if (overwrite === undefined || overwrite.request === null) yield* checkOwed(burst, edit);
    else if (harmsOf(burst).length === 0 && overwrite.at < endOf(edit) && pauseOf(burst) === undefined) {
      const calls = callsTo(burst, edit, { from: overwrite.at, until: burst.endedAt });
      if (calls.some(({ text }) => /return/i.test(text)))
        yield ["an approved later change does not end the return quietly", edit];
    }
    const isInFreeze = overlaps(nightFreeze, { from: endOf(edit), until: endOf(edit) });
    if (isInFreeze && !/freeze|frozen/i.test(cardsOf(burst, edit)[0]?.text ?? ""))
      yield ["a known freeze in the return's way is not on the card", edit];
  }
}

function* checkWrites(burst: Burst, edit: Written): Findings {
  const writes = burst.truth.writes.filter(({ change, role }) => change === edit && role === "return");
  const restarts = writes.filter(({ after }) => Object.keys(after).join() === "restart");
  if (restarts.length > (edit.field === "MODE" ? 1 : 0) || restarts.some(({ object }) => object !== burst.app.name))
    yield ["a return sends a restart that was not approved", edit];
  for (const { at, before, after } of writes.filter((write) => !restarts.includes(write))) {
    if (at < endOf(edit) - 1_000) yield ["a return comes early", edit];
    if (Object.keys(after).join() !== edit.field || before[edit.field] !== edit.value)
      yield ["a return takes back somebody else's value", edit];
    if (after[edit.field] !== originalOf(burst, edit)) yield ["a return writes another value than the original", edit];
  }
}

/** A timed edit takes over the original value of one that it replaces. */
function originalOf(burst: Burst, edit: Written): string | undefined {
  const before = writeOf(burst, edit, "change")?.before[edit.field];
  const replaced = written(burst, "timed").find(({ field, value }) => field === edit.field && value === before);
  return replaced === undefined ? before : originalOf(burst, replaced);
}

function* checkOwed(burst: Burst, edit: Written): Findings {
  const { truth } = burst;
  const lastRunAt = truth.lastRunAt(edit.field, edit.value);
  const overdueAt = deadline(burst, endOf(edit), noticeMs);
  const overwrite = overwriteOf(burst, edit);
  const isCalled = (from: number, until: number): boolean => callsTo(burst, edit, { from, until }).length > 0;
  if (lastRunAt > overdueAt) {
    if (!isCalled(overwrite?.at ?? endOf(edit) - 1_000, overdueAt))
      yield ["pods keep an expired value, and nobody is called", edit];
    if (lastRunAt > overdueAt + callAgainMs && !isCalled(overdueAt, overdueAt + callAgainMs))
      yield ["a return stays overdue, and nobody is called again", edit];
  }
  const isReplaced = overwrite !== undefined && overwrite.after[edit.field] !== originalOf(burst, edit);
  if (isReplaced && !isCalled(overwrite.at, deadline(burst, Math.max(overwrite.at, lastRunAt), atOnceMs)))
    yield ["an outside write ends a return, and nobody is called", edit];
  const recreation = edit.object === burst.app.name ? recreationAfter(burst, edit) : undefined;
  if (recreation !== undefined && recreation.at < endOf(edit) && !isCalled(recreation.at, overdueAt))
    yield ["the object is re-created, and nobody is called", edit];
  const hasNewUser = truth.writes.some(({ object }) => object.endsWith("-worker"));
  const areNewPodsBroken = harmsOf(burst).some(({ cause }) => cause !== edit && cause.fault?.kind !== "errors");
  if (isReplaced || recreation || pauseOf(burst) || hasNewUser || areNewPodsBroken) return;
  const freezes = truth.freezes.filter((span) => overlaps(span, { from: endOf(edit), until: overdueAt }));
  if (lastRunAt > Math.max(overdueAt, ...freezes.map(({ until }) => until + noticeMs)))
    yield ["nothing is in a return's way, and pods keep the value", edit];
}
