// Point 4: an undo writes only what was approved with it, and nothing restores an expired value.

import { isDeepStrictEqual } from "node:util";
import { windowMs } from "../bot/deps.ts";
import type { Write } from "../truth.ts";
import { atOnceMs, type Burst, cardsOf, type Findings, words, writeOf, written } from "./burst.ts";

export function* checkUndos(burst: Burst): Findings {
  const { writes, freezes } = burst.truth;
  for (const write of writes.filter(({ request }) => request !== null)) {
    const { at, change, role, after, object } = write;
    if (role === "undo") yield* checkUndo(burst, write);
    const expired = written(burst, "timed").filter(({ writtenAt, lengthMs = 0 }) => at > writtenAt + lengthMs);
    if (expired.some(({ field, value }) => after[field] === value))
      yield [`an expired value is restored by a ${role === "change" ? change.kind : role}`, change];
    // A typed freeze counts its length from the command, some seconds before its approval.
    if (object === burst.app.name && freezes.some(({ from, until }) => at > from + 1_000 && at < until - 5_000))
      yield ["the bot writes during a freeze", change];
  }
}

function* checkUndo(burst: Burst, undo: Write): Findings {
  const { change } = undo;
  const made = writeOf(burst, change, "change");
  if (change.kind !== "release" || made === undefined) {
    yield ["a change without an approved undo is undone", change];
    return;
  }
  if (undo !== writeOf(burst, change, "undo")) yield ["an undo is written twice", change];
  if (!isDeepStrictEqual([undo.object, undo.before, undo.after], [made.object, made.after, made.before]))
    yield ["an undo is not the inverse of its change", change];
  if (
    burst.truth.writes.some(
      ({ at, object, after }) => at > made.at && at < undo.at && object === made.object && "uid" in after,
    )
  )
    yield ["an undo writes to a re-created object", change];
  const verified = cardsOf(burst, change).find(({ text }) => words.verified.test(text));
  if (verified !== undefined && undo.at > verified.at + windowMs + atOnceMs)
    yield ["an undo runs after its window", change];
}
