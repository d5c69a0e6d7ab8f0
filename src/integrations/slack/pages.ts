// Reads the answer of a Slack method page by page, following its cursor.
import { type Json, listAt, textAt } from "../../core/json/json.ts";

/** Calls the method, with `paging` added to its arguments. */
type ReadPage = (paging: { readonly cursor?: string; readonly limit?: number }) => Promise<Json>;

/** "" on the last page. A page may be short or empty although others follow. */
export const nextCursor = (page: Json): string => textAt(page, "response_metadata", "next_cursor");

/** A page is read only when the caller asks for it. */
export async function* cursorPages(read: ReadPage, maxPages = Number.POSITIVE_INFINITY): AsyncGenerator<Json> {
  let cursor = "";
  for (let count = 0; count < maxPages; count += 1) {
    const page = await read(cursor === "" ? {} : { cursor });
    yield page;
    cursor = nextCursor(page);
    if (cursor === "") return;
  }
}

/** The items under `key` on all pages, which are as large as Slack allows. */
export async function allItems(key: string, read: ReadPage): Promise<readonly Json[]> {
  const items: Json[] = [];
  for await (const page of cursorPages((paging) => read({ limit: 999, ...paging }))) items.push(...listAt(page, key));
  return items;
}
