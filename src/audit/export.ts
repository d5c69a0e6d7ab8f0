// Exports the audit log as JSON Lines. Each line is a record's canonical JSON, exactly as hashed and proved.
import type { Store } from "../core/ports/store.ts";

const pageSize = 500;

/** Yields every record's line in order, full or pruned, without newlines. It reads up to the log's end at the last page. */
export async function* exportLines(store: Pick<Store, "audit">, from = 0): AsyncGenerator<string> {
  let afterSeq = from - 1;
  for (;;) {
    const stored = await store.audit.lines({ afterSeq, limit: pageSize });
    for (const { line } of stored) yield line;
    const last = stored.at(-1);
    if (last === undefined || stored.length < pageSize) return;
    afterSeq = last.seq;
  }
}
