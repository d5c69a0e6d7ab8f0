// Replaces a file that Slack refuses: a card's diff moves into the approval form, other files are posted as text.

import type { Tx } from "../../core/ports/store.ts";
import { filesAsTextKey, type OutboxRow, postTo, type RefusedFile } from "../../core/records/outbox.ts";
import type { Deps } from "../deps.ts";
import { isFirst } from "../once.ts";
import { storeWithCard } from "../request/direct-cards.ts";

/** It runs before the card counts as posted, so no form opens without the diff. */
export async function replaceFile(deps: Deps, tx: Tx, row: OutboxRow, { name, asText }: RefusedFile): Promise<void> {
  const request = row.lane === "card" && row.request !== null ? await tx.requests.get(row.request) : null;
  if (request?.state === "planned" || request?.state === "pending") {
    if (request.diffInForm !== true)
      await storeWithCard(deps, tx, { ...request, diffInForm: true, revision: request.revision + 1 });
    return;
  }
  // Each update of a living message brings its files again.
  if (!(await isFirst(tx, `file:${row.key}:${name}`, deps.clock))) return;
  const { channelId, thread, ephemeralTo } = row.to;
  const to =
    ephemeralTo === undefined
      ? { channelId, thread: thread ?? { key: row.key } }
      : { channelId: ephemeralTo, thread: null };
  for (const said of asText) await tx.outbox.put({ ...postTo(channelId, filesAsTextKey(row.key), said), to });
}
