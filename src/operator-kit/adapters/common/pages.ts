// Reads all pages of a platform's list, or says why it could not.
import { type Json, type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import type { Unknown } from "../../operator.ts";
import { unknown } from "./answers.ts";
import type { Reply } from "./platform.ts";

export interface Paged {
  /** Names the list in messages, such as "the tasks of run 7". */
  readonly what: string;
  /** The keys of the list, and of the next page's token. */
  readonly list: string;
  readonly next: string;
  /** The first page, if it was read already. */
  readonly first?: JsonObject;
  /** `token` is "" for the first page. */
  page(token: string): Promise<Reply>;
}

/** Both platforms that use paging return 100 entries a page. */
const maxPages = 50;

export async function readAllPages(paged: Paged): Promise<{ kind: "all"; items: readonly Json[] } | Unknown> {
  const items = [...listAt(paged.first, paged.list)];
  let token = textAt(paged.first, paged.next);
  for (let read = paged.first === undefined ? 0 : 1; read === 0 || token !== ""; read += 1) {
    if (read === maxPages) return unknown(`Could not read ${paged.what}: there are more than ${maxPages} pages.`);
    const reply = await paged.page(token);
    if (reply.kind !== "answer") return unknown(`Could not read ${paged.what}. ${reply.says}`);
    if (Object.keys(reply.body).length === 0) return unknown(`Could not read ${paged.what}: the answer is empty.`);
    items.push(...listAt(reply.body, paged.list));
    token = textAt(reply.body, paged.next);
  }
  return { kind: "all", items };
}
