// Splits long MCP answers into pages.
import { continuationMark } from "./data.ts";

/**
 * Claude Code warns above 10,000 tokens and refuses above 25,000. Logs take two bytes or more for a token, hashes and base64 about
 * one and a half, and no text takes less than one.
 */
export const pageBytes = 14_000;

/** These pages add up to 2.8 MB, more than any agent reads. */
export const maxAnswerPages = 200;

/** Keeps the items in order. Each page has at most `bytes`, or a single item. */
export function packIntoPages<T>(
  items: readonly T[],
  bytes: number,
  sizeOf: (item: T) => number,
): readonly (readonly T[])[] {
  let page: T[] = [];
  const pages = [page];
  let used = 0;
  for (const item of items) {
    const size = sizeOf(item);
    if (page.length > 0 && used + size > bytes) {
      page = [];
      pages.push(page);
      used = 0;
    }
    page.push(item);
    used += size;
  }
  return pages;
}

/** Splits the text into pieces of at most `bytes`, without cutting a character. */
export function splitByBytes(text: string, bytes: number): readonly string[] {
  if (Buffer.byteLength(text) <= bytes) return [text];
  const all = Buffer.from(text);
  const cut: string[] = [];
  for (let from = 0; from < all.length;) {
    let to = Math.min(from + bytes, all.length);
    // In UTF-8 the later bytes of a character are 10xxxxxx.
    while (((all[to] ?? 0) & 0xc0) === 0x80) to -= 1;
    cut.push(all.toString("utf8", from, to));
    from = to;
  }
  return cut;
}

/** Room for the bot's own sentences around the block. */
const reservedBytes = 800;

export function pagesOfLines(lines: readonly string[]): readonly (readonly string[])[] {
  const room = pageBytes - reservedBytes;
  const fitting = lines.flatMap((line) =>
    splitByBytes(line, room - continuationMark.length - 1).map((piece, index) =>
      index === 0 ? piece : `${continuationMark}${piece}`,
    ),
  );
  return packIntoPages(fitting, room, (line) => Buffer.byteLength(line) + 1);
}

export interface PagePosition {
  /** Counted from 1. */
  readonly page: number;
  readonly pages: number;
  /** It is null on the last page that is kept. */
  readonly nextCursor: string | null;
}

/** The bot's sentence under a page. An answer of one page has none. */
export function pageNotice({ page, pages, nextCursor }: PagePosition, tool: string): readonly string[] {
  if (pages === 1) return [];
  const which = `Page ${page} of ${pages}.`;
  if (nextCursor !== null) return [`${which} For the next page, call ${tool} with cursor "${nextCursor}".`];
  return [
    page === pages ? which : `${which} Only ${maxAnswerPages} pages are kept. To see the rest, ask for less at once.`,
  ];
}
