// Reads a Kubernetes list page by page, following its `continue` token.
import { type Json, textAt } from "../../core/json/json.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";

/** "" on the last page. */
export const continueToken = (page: Json): string => textAt(page, "metadata", "continue");

/**
 * `read` adds `from` to its query. A page is read only when the caller asks for it, and a refusal is the last thing
 * yielded.
 */
export async function* listPages<Page extends Json | Refusal>(
  read: (from: Readonly<Record<string, string>>) => Promise<Page>,
  maxPages = Number.POSITIVE_INFINITY,
): AsyncGenerator<Page> {
  let token = "";
  for (let count = 0; count < maxPages; count += 1) {
    const page = await read(token === "" ? {} : { continue: token });
    yield page;
    const body: Json | Refusal = page;
    token = isRefusal(body) ? "" : continueToken(body);
    if (token === "") return;
  }
}
