// Fits a message into Slack's limits by moving large parts into files. Risk facts and buttons always stay.
import type { KnownBlock } from "@slack/types";
import type { Attachment, Message, Part, Piece } from "../../../core/messages/message.ts";
import { keepButtons, listLeaves, mapLeaves } from "../../../core/messages/pieces.ts";
import { renderParts } from "./blocks.ts";
import { limits } from "./limits.ts";
import { countRows, limitListRows, maxListRows } from "./list.ts";
import { canMove, type FileLocation, moveToFile, partText } from "./move.ts";
import { type BlockContainer, olderBlocks } from "./older-blocks.ts";
import { blocksSize } from "./size.ts";
import { escapeMarkup } from "./text.ts";
import { visibleLine } from "./visible.ts";

export interface Fitted {
  /** Escaped, for the `text` argument. */
  readonly text: string;
  readonly blocks: readonly KnownBlock[];
  readonly attachments: readonly Attachment[];
  /** False if even the parts that can't move did not fit. Approving is then disabled. */
  readonly whole: boolean;
}

export interface RenderBudget {
  readonly place: BlockContainer;
  /** Where readers find the files. */
  readonly files: FileLocation;
  readonly blocks: number;
  readonly bytes: number;
}

export const messageBudget: RenderBudget = {
  place: "message",
  files: "thread",
  blocks: limits.blocksPerMessage,
  bytes: limits.blocksChars,
};

/** An answer that only the asker sees cannot hold files: they are sent to the asker directly. */
export const privateBudget: RenderBudget = { ...messageBudget, files: "direct" };

/** Pure: the same message always gives the same blocks and the same files. */
export function fit(message: Message, budget: RenderBudget): Fitted {
  for (let rows = Math.min(countRows(message.parts), maxListRows); rows > 0; rows -= 1) {
    const blocks = renderIfFits(limitListRows(message.parts, rows), budget);
    if (blocks !== null)
      return { text: fallbackText(message.summary), blocks, attachments: message.attachments, whole: true };
  }
  return fitParts({ ...message, parts: limitListRows(message.parts, 1) }, budget);
}

type WithoutLists = Omit<Message, "parts"> & { readonly parts: readonly Piece[] };

function fitParts(message: WithoutLists, budget: RenderBudget): Fitted {
  const states = listLeaves(message.parts).map((part) => ({ part, step: 0 }));
  for (;;) {
    const layouts = states.map(({ part, step }, index) => moveToFile(part, index, { step, files: budget.files }));
    const layoutIterator = layouts.values();
    const blocks = renderIfFits(
      mapLeaves(message.parts, () => layoutIterator.next().value?.parts ?? []),
      budget,
    );
    if (blocks !== null) {
      const files = layouts.flatMap(({ file }) => (file === null ? [] : [file]));
      return {
        text: fallbackText(message.summary),
        blocks,
        attachments: [...message.attachments, ...files],
        whole: true,
      };
    }
    const largest = largestMovable(states, layouts);
    if (largest === null) return fitByTruncating(message, budget);
    largest.step += 1;
  }
}

/** Returns null unless the older blocks fit, since Slack may refuse the newer ones. The newer ones are used if they fit too. */
function renderIfFits(parts: readonly Part[], budget: RenderBudget): readonly KnownBlock[] | null {
  const newer = renderParts(parts, budget.place);
  const older = olderBlocks(newer, budget.place);
  if (!fitsIn(older, budget)) return null;
  return older === newer || fitsIn(newer, budget) ? newer : older;
}

function fitsIn(blocks: readonly KnownBlock[], budget: RenderBudget): boolean {
  return blocks.length <= budget.blocks && blocksSize(blocks) <= budget.bytes;
}

interface PartState {
  readonly part: Piece;
  /** 0: the part stays whole. 1: some lines stay. 2: only a line that names the file stays. */
  step: number;
}

function largestMovable(
  states: readonly PartState[],
  layouts: readonly { readonly parts: readonly Part[] }[],
): PartState | null {
  let largest: PartState | null = null;
  let max = 0;
  for (const [index, entry] of states.entries()) {
    if (entry.step >= 2 || !canMove(entry.part)) continue;
    const size = JSON.stringify(layouts[index]?.parts ?? []).length;
    if (size > max) {
      max = size;
      largest = entry;
    }
  }
  return largest;
}

/** For more risk facts and fields than Slack can show: keeps the first, puts all in a file, and disables approving. */
function fitByTruncating(message: WithoutLists, budget: RenderBudget): Fitted {
  const file: Attachment = {
    name: "whole-message.txt",
    title: "The whole message",
    text: message.parts.map(partText).join("\n"),
  };
  const notice: Part = {
    kind: "text",
    icon: "stop",
    text: [
      `This is too long for Slack. The full text is in the file ${file.name}. It can't be approved from here: make the change smaller, or split it.`,
    ],
  };
  const fixedParts = listLeaves(keepButtons(message.parts, ({ action }) => action !== "open-approve")).filter(
    (part) => part.kind !== "line" && !canMove(part),
  );
  for (let count = fixedParts.length; count >= 0; count -= 1) {
    const buttons = fixedParts.slice(count).filter((part) => part.kind === "buttons");
    const blocks = renderIfFits([...fixedParts.slice(0, count), notice, ...buttons.slice(0, 3)], budget);
    if (blocks !== null) {
      const attachments = [...message.attachments, file];
      return { text: fallbackText(message.summary), blocks, attachments, whole: false };
    }
  }
  const attachments = [...message.attachments, file];
  return {
    text: fallbackText(message.summary),
    blocks: renderParts([notice], budget.place),
    attachments,
    whole: false,
  };
}

/**
 * The `text` argument for notifications and screen readers, escaped because Slack parses it. A summary that is too long
 * ends with a sign that it goes on: the blocks hold the whole.
 */
function fallbackText(summary: string): string {
  const line = visibleLine(summary);
  if (line === "") return "Countersign";
  const escaped = escapeMarkup(line);
  if (escaped.length <= limits.fallbackChars) return escaped;
  return `${escapeMarkup([...line].slice(0, 400).join(""))} … (see the message)`;
}
