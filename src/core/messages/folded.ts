// Folds the lesser parts of an answer away.
import type { Piece } from "./message.ts";

/** Nothing if there are no parts. Without `isFolded` they are returned as they are, as when the answer has nothing else. */
export function folded(title: string, parts: readonly Piece[], isFolded = true): readonly Piece[] {
  return isFolded && parts.length > 0 ? [{ kind: "details", title, parts }] : parts;
}
