// Moves the parts of a message into files one at a time, the largest first.
import type { Piece } from "../../../core/messages/message.ts";
import { renderParts } from "./blocks.ts";
import { canMove, type FileLocation, moveToFile } from "./move.ts";
import { blocksSize } from "./size.ts";

interface Room {
  readonly files: FileLocation;
  readonly bytes: number;
}

interface Layout extends ReturnType<typeof moveToFile> {
  readonly leaf: Piece;
  readonly index: number;
  /** As in `Move`. */
  readonly step: number;
  /** What decides the order of the moves. 0 if it can move no further. */
  readonly weight: number;
  /** It takes at least this much in any message. */
  readonly minBytes: number;
}

/** More than the block and the section around a text, which it may share with its neighbours. */
const wrapperBytes = 90;

/** Yields the layout of all leaves after each move, unless they surely take too much room. Only a moved leaf is measured again. */
export function* shrinkingLayouts(leaves: readonly Piece[], room: Room): Generator<readonly Layout[]> {
  const layouts = leaves.map((leaf, index) => layOut({ leaf, index, step: 0 }, room));
  let minBytes = layouts.reduce((sum, layout) => sum + layout.minBytes, 0);

  for (let largest = findLargest(layouts); largest !== null; largest = findLargest(layouts)) {
    const moved = layOut({ ...largest, step: largest.step + 1 }, room);
    layouts[largest.index] = moved;
    minBytes += moved.minBytes - largest.minBytes;
    if (minBytes <= room.bytes) yield layouts;
  }
}

function layOut({ leaf, index, step }: Pick<Layout, "leaf" | "index" | "step">, { files }: Room): Layout {
  const { parts, file } = moveToFile(leaf, index, { step, files });
  const weight = step < 2 && canMove(leaf) ? JSON.stringify(parts).length : 0;
  // Tables and steps are drawn in several ways, depending on the other parts.
  const texts = parts.filter(({ kind }) => kind === "text" || kind === "code");
  const minBytes = Math.max(0, blocksSize(renderParts(texts, "message")) - wrapperBytes * Math.max(1, texts.length));
  return { leaf, index, step, parts, file, weight, minBytes };
}

function findLargest(layouts: readonly Layout[]): Layout | null {
  let largest: Layout | null = null;
  for (const layout of layouts) if (layout.weight > (largest?.weight ?? 0)) largest = layout;
  return largest;
}
