// Point 1: a card's promise is true now. One that is lost is taken off at once, and the requester is mentioned.

import { windowMs } from "../bot/deps.ts";
import {
  atOnceMs,
  type Burst,
  callsTo,
  cardAt,
  cardsOf,
  deadline,
  type Findings,
  overwriteOf,
  recreationAfter,
  type Written,
  words,
  writeOf,
  written,
} from "./burst.ts";

export function* checkPromises(burst: Burst): Findings {
  for (const release of written(burst, "release")) yield* checkUndoPromise(burst, release);
  for (const edit of written(burst, "timed")) {
    const last = cardsOf(burst, edit).at(-1);
    if (last?.text.includes("Returned and verified") && last.buttons.some(({ label }) => /undo/i.test(label)))
      yield ["the card offers the undo of a value that has returned", edit];
    const lost = overwriteOf(burst, edit) ?? writeOf(burst, edit, "return");
    if (lost === undefined) continue;
    // While pods have the value, their restart is still owed.
    const by = deadline(burst, Math.max(lost.at, burst.truth.lastRunAt(edit.field, edit.value)), atOnceMs);
    const isReturning = lost.role === "return" && burst.truth.harms.length > 0;
    if (by < burst.endedAt && !isReturning && words.promisesReturn.test(cardAt(burst, edit, by)))
      yield ["the card promises a return that can't happen", edit];
  }
}

/** When the card stopped promising the undo, if that was before the end of the window. */
export function withdrawnAt(burst: Burst, release: Written): number | undefined {
  const card = cardsOf(burst, release).find(({ at, text }) => at > release.writtenAt && !words.promisesUndo.test(text));
  return card !== undefined && card.at < release.writtenAt + windowMs ? card.at : undefined;
}

function* checkUndoPromise(burst: Burst, release: Written): Findings {
  const undo = writeOf(burst, release, "undo");
  const verified = cardsOf(burst, release).find(({ text }) => words.verified.test(text));
  const ends = [
    overwriteOf(burst, release)?.at,
    recreationAfter(burst, release)?.at,
    undo?.at,
    verified && verified.at + windowMs,
  ];
  const by = deadline(burst, Math.min(...ends.filter((at) => at !== undefined)), atOnceMs);
  if (by < burst.endedAt && words.promisesUndo.test(cardAt(burst, release, by)))
    yield ["the card promises an undo that can't happen", release];
  const at = withdrawnAt(burst, release);
  if (at === undefined || undo !== undefined) return;
  if (callsTo(burst, release, { from: at - 5_000, until: deadline(burst, at, atOnceMs) }).length === 0)
    yield ["an undo is lost, and its requester is not mentioned", release];
}
