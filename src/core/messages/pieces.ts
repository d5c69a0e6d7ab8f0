// Walks the pieces of a message, including those that are folded away and the buttons in a menu.
import type { Button, Piece } from "./message.ts";

type Details = Extract<Piece, { kind: "details" }>;
/** A piece that contains no other pieces. */
export type Leaf = Exclude<Piece, Details>;

export function listLeaves(pieces: readonly Piece[]): readonly Leaf[] {
  return pieces.flatMap((piece) => (piece.kind === "details" ? listLeaves(piece.parts) : [piece]));
}

/** Replaces each leaf, in the order of `listLeaves`. What was folded stays folded. */
export function mapLeaves(pieces: readonly Piece[], map: (leaf: Leaf) => readonly Piece[]): readonly Piece[] {
  return pieces.flatMap((piece) =>
    piece.kind === "details" ? [{ ...piece, parts: mapLeaves(piece.parts, map) }] : map(piece),
  );
}

/** Shows each title in bold, followed by its content, for surfaces that can't fold. */
export function unfoldPieces(pieces: readonly Piece[]): readonly Leaf[] {
  return pieces.flatMap((piece): readonly Leaf[] => {
    if (piece.kind !== "details") return [piece];
    const inner = unfoldPieces(piece.parts);
    return inner.length === 0 ? [] : [{ kind: "text", text: [{ kind: "bold", text: piece.title }] }, ...inner];
  });
}

/** The buttons of a row, then those in its menu. */
export function allButtons({ buttons, more = [] }: Extract<Piece, { kind: "buttons" }>): readonly Button[] {
  return [...buttons, ...more];
}

export function keepButtons(pieces: readonly Piece[], isKept: (button: Button) => boolean): readonly Piece[] {
  return mapLeaves(pieces, (leaf) => {
    if (leaf.kind !== "buttons") return [leaf];
    const [buttons, more] = [leaf.buttons.filter(isKept), (leaf.more ?? []).filter(isKept)];
    if (more.length > 0) return [{ kind: "buttons", buttons, more }];
    return buttons.length === 0 ? [] : [{ kind: "buttons", buttons }];
  });
}
