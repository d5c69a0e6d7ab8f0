// Point 6: “verified” means that it runs, and “No change” is never said of numbers that differ.

import { type Burst, cardsOf, type Findings, harmsOf, noticeMs, type Written, words, written } from "./burst.ts";

/** A program that ends sooner than this after its start never ran. */
const shortestRunMs = 5_000;

export function* checkVerified(burst: Burst): Findings {
  for (const change of written(burst)) {
    const cards = cardsOf(burst, change);
    const verified = cards.find(({ text }) => words.verified.test(text));
    if (verified !== undefined && neverRan(burst, change)) yield ["a change that never ran is verified", change];
    const returned = cards.find(({ text }) => words.returnVerified.test(text));
    if (change.kind === "timed" && returned && burst.truth.lastRunAt(change.field, change.value) > returned.at)
      yield ["a return is verified while pods have the value", change];
    const same = cards.find(({ text }) => text.includes("No change"));
    if (same === undefined) continue;
    if (hasDifferentShares(same.text)) yield ["“No change” stands beside numbers that differ", change];
    if (
      harmsOf(burst).some(({ from, until }) => from > change.writtenAt && from < same.at - noticeMs && until >= same.at)
    )
      yield ["“No change” is said during harm that began after the change", change];
  }
}

function neverRan(burst: Burst, change: Written): boolean {
  const { fault } = change;
  if (!harmsOf(burst).some(({ cause }) => cause === change)) return false;
  return fault?.kind === "missing image" || (fault?.kind === "crash" && fault.delayMs + fault.runMs < shortestRunMs);
}

/** Half a point matters if it triples the share, and five points always do. */
function hasDifferentShares(card: string): boolean {
  const shares = [...(/No change.*/.exec(card)?.[0].matchAll(/([\d.]+)\s%/g) ?? [])].map(([, share]) => Number(share));
  const low = Math.min(...shares);
  const high = Math.max(...shares);
  return high - low >= 5 || (high - low >= 0.5 && high >= 3 * low);
}
