// Point 2: harm is never silent, and a fix that did not help is told at the first new failure.

import { windowMs } from "../bot/deps.ts";
import type { Harm } from "../truth.ts";
import {
  atOnceMs,
  type Burst,
  deadline,
  type Findings,
  harmsOf,
  noticeMs,
  recreationAfter,
  type Written,
  warningsTo,
  writeOf,
  written,
} from "./burst.ts";

export function* checkHarm(burst: Burst): Findings {
  for (const harm of harmsOf(burst)) {
    const span = { from: harm.from, until: deadline(burst, harm.from, noticeMs) };
    const watching = watchingChanges(burst, harm);
    if (harm.until < span.until || watching.length === 0) continue;
    // People who were warned of earlier harm that goes on know already.
    const from = Math.min(...harmsOf(burst).flatMap((one) => (one.until >= harm.from ? [one.from] : [])));
    const told = written(burst).filter((change) => warningsTo(burst, change, { ...span, from }).length > 0);
    if (told.length === 0) yield ["harm is silent", harm.cause];
    else if (
      watching.some((one) => one === harm.cause) &&
      from === harm.from &&
      !told.some((one) => one === harm.cause)
    )
      yield ["harm is not told to the one who caused it", harm.cause];
  }
  for (const fix of written(burst, "fix")) {
    const crash = burst.truth.crashes.find(({ podCreatedAt }) => podCreatedAt >= fix.writtenAt);
    if (crash && warningsTo(burst, fix, { from: crash.at, until: deadline(burst, crash.at, atOnceMs) }).length === 0)
      yield ["a fix that did not help is not told at the first new failure", fix];
  }
}

/** The bot's changes that restarted the app's pods before the harm began, and whose windows leave time to notice it. */
export function watchingChanges(burst: Burst, harm: Harm): readonly Written[] {
  const until = deadline(burst, harm.from, noticeMs);
  const restarts = burst.truth.writes.filter(
    ({ object, after, at }) =>
      object === burst.app.name && !("paused" in after) && at <= harm.from && until <= at + windowMs,
  );
  const hasEnded = (change: Written): boolean =>
    [recreationAfter(burst, change), writeOf(burst, change, "undo")].some((write) => write && write.at < until);
  return written(burst).filter(
    (change) => restarts.some(({ request }) => request === change.request) && !hasEnded(change),
  );
}
