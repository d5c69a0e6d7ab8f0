// Lays the content of a form out as pages. No character is left out.
import type { Piece, Span } from "./message.ts";

/** In characters. With every one of them escaped, the largest page is still within Slack's 250 kB. */
const [minPageSize, maxPageSize] = [6_000, 30_000];
/** Pages grow once there would be more than this. */
const preferredPages = 20;
/** A piece takes at most one of a form's 100 blocks, and the first page has more to show. */
const maxPieces = 40;
const maxPieceSize = 3_000;

/** The pieces must be unfolded, and redacted: a secret is not recognised once it is split. */
export function paginate(content: readonly Piece[]): readonly (readonly Piece[])[] {
  const pieces = content.flatMap(splitPiece);
  const total = pieces.reduce((sum, piece) => sum + pieceText(piece).length, 0);
  const laterSize = Math.min(maxPageSize, Math.max(minPageSize, total / preferredPages));
  const pages: Piece[][] = [];
  let room = 0;
  for (const piece of pieces) {
    const [last, size] = [pages.at(-1), pieceText(piece).length];
    if (last !== undefined && last.length < maxPieces && size <= room) last.push(piece);
    else room = pages.push([piece]) === 1 ? minPageSize : laterSize;
    room -= size;
  }
  return pages;
}

/** For measuring a piece, not for showing it. */
export function pieceText(piece: Piece): string {
  if (piece.kind === "code") return piece.text;
  return piece.kind === "text" || piece.kind === "small" ? piece.text.map(spanText).join("") : JSON.stringify(piece);
}

const spanText = (span: Span): string => (typeof span === "string" ? span : JSON.stringify(span));

/** In a script, a line break that is not there would change the meaning. */
const lineGoesOn: Piece = { kind: "small", text: ["The line goes on:"] };

function splitPiece(piece: Piece): readonly Piece[] {
  if (pieceText(piece).length <= maxPieceSize) return [piece];
  if (piece.kind === "code")
    return splitText(piece.text, "\n").flatMap((text, index, all) => {
      if (index === all.length - 1) return { ...piece, text };
      return text.endsWith("\n") ? { ...piece, text: text.slice(0, -1) } : [{ ...piece, text }, lineGoesOn];
    });
  if (piece.kind !== "text" && piece.kind !== "small") return [piece];
  return piece.text
    .flatMap((span): readonly Span[] =>
      typeof span === "string" ? splitText(span, span.includes("\n") ? "\n" : " ") : [span],
    )
    .map((span) => ({ ...piece, text: [span] }));
}

/** Cuts after a separator where there is one, and never inside a surrogate pair. */
function splitText(text: string, separator: string): readonly string[] {
  const chunks: string[] = [];
  for (let from = 0; from < text.length;) {
    const window = text.slice(from, from + maxPieceSize);
    const isLast = from + window.length === text.length;
    const length = isLast
      ? window.length
      : window.lastIndexOf(separator) + 1 || window.replace(/[\uD800-\uDBFF]$/, "").length;
    chunks.push(window.slice(0, length));
    from += length;
  }
  return chunks;
}
