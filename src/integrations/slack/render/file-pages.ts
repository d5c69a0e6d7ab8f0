// Lays files out as pages of a modal, within Slack's limits. No character is left out.
import type { KnownBlock } from "@slack/types";
import type { Attachment } from "../../../core/messages/message.ts";
import { renderParts } from "./blocks.ts";
import { limits } from "./limits.ts";
import { blocksSize } from "./size.ts";
import { viewBudget } from "./views.ts";

type Page = readonly KnownBlock[];

/** If one page is not enough, `first` gets its own page. A vote that lengthens it then moves no line to a page already read. */
export function filePages(first: Page, files: readonly Attachment[]): readonly Page[] {
  const blocks = files.flatMap(({ name, title, text }) => [
    ...renderParts([{ kind: "text", text: [{ kind: "bold", text: name }, ` ${title}`] }], "modal"),
    ...splitChunks(text).flatMap((chunk) => renderParts([{ kind: "code", text: chunk }], "modal")),
  ]);
  const all = [...first, ...blocks];
  return all.length <= viewBudget.blocks && blocksSize(all) <= viewBudget.bytes ? [all] : [first, ...paginate(blocks)];
}

function paginate(blocks: Page): readonly Page[] {
  const pages: KnownBlock[][] = [];
  let bytes = 0;
  for (const block of blocks) {
    const size = blocksSize([block]);
    const last = pages.at(-1);
    const fits = last !== undefined && last.length < viewBudget.blocks && bytes + size <= viewBudget.bytes;
    if (fits) last.push(block);
    else pages.push([block]);
    bytes = fits ? bytes + size : size;
  }
  return pages;
}

/** Cut after a line where there is one, and never inside a surrogate pair. */
function splitChunks(text: string): readonly string[] {
  const chunks: string[] = [];
  for (let from = 0; from < text.length; ) {
    const window = text.slice(from, from + limits.textChars);
    const isLast = from + window.length === text.length;
    const length = isLast
      ? window.length
      : window.lastIndexOf("\n") + 1 || window.replace(/[\uD800-\uDBFF]$/, "").length;
    chunks.push(window.slice(0, length).replace(/\n$/, ""));
    from += length;
  }
  return chunks;
}
