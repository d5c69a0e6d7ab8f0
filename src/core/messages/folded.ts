// Folds the less important parts of an answer.
import type { Piece } from "./message.ts";

/**
 * Returns nothing if there are no parts. Without `isFolded` it returns the parts unchanged, for an answer that has
 * nothing else.
 */
export function foldParts(title: string, parts: readonly Piece[], isFolded = true): readonly Piece[] {
  return isFolded && parts.length > 0 ? [{ kind: "details", title, parts }] : parts;
}
