// Claims outbox rows for the process that sends them. Claims that wait for the same transaction share one statement.

import { sql } from "kysely";
import type { OutboxClaim, OutboxReads } from "../core/ports/store.ts";
import type { Transaction, Writes } from "./backend.ts";
import { padToPowerOfTwo, toStatement } from "./dialect.ts";
import type { OutboxOptions } from "./outbox-marks.ts";

interface Claim {
  readonly ids: readonly number[];
  readonly until: number;
}

export function outboxClaims(writer: Writes, options: OutboxOptions): OutboxReads["claim"] {
  let openBatch: { readonly wanted: Claim[]; readonly answers: Promise<readonly OutboxClaim[]> } | null = null;
  const begin = (): NonNullable<typeof openBatch> => {
    const wanted: Claim[] = [];
    const close = (): void => {
      if (openBatch?.wanted === wanted) openBatch = null;
    };
    const claimAll = async (transaction: Transaction): Promise<readonly OutboxClaim[]> => {
      close();
      if (await claimUnclaimed(transaction, wanted, options.holder)) return wanted.map(() => "claimed");
      const answers: OutboxClaim[] = [];
      for (const claim of wanted) answers.push(await claimRows(transaction, claim, options));
      return answers;
    };
    // The work is deferred, so that `openBatch` is set before the writer runs it.
    const answers = Promise.resolve().then(() => writer.transact(claimAll));
    return { wanted, answers: answers.finally(close) };
  };
  return async (ids, until) => {
    if (ids.length === 0) return "claimed";
    openBatch ??= begin();
    const index = openBatch.wanted.push({ ids: [...new Set(ids)], until }) - 1;
    return (await openBatch.answers)[index] ?? "refused";
  };
}

/** Handles the usual case: all rows exist, and no other process has claimed any. Otherwise this claims none. */
async function claimUnclaimed({ database }: Transaction, wanted: readonly Claim[], holder: string): Promise<boolean> {
  const ids = [...new Set(wanted.flatMap((claim) => claim.ids))];
  const list = sql.join(padToPowerOfTwo(ids));
  const until = Math.max(...wanted.map((claim) => claim.until));
  const { numAffectedRows } = await sql`
    UPDATE outbox SET claimed_by = ${holder}, claimed_until = ${until} WHERE id IN (${list}) AND ${ids.length} = (
      SELECT COUNT(*) FROM outbox WHERE id IN (${list}) AND dropped IS NULL AND (claimed_until = 0 OR claimed_by = ${holder})
    )`.execute(database);
  return Number(numAffectedRows) === ids.length;
}

/** One statement counts and one updates, under the write lock, so nothing comes in between. */
async function claimRows(
  transaction: Transaction,
  { ids, until }: Claim,
  { holder, exclusive, now }: OutboxOptions,
): Promise<OutboxClaim> {
  const rows = await transaction.database
    .selectFrom("outbox")
    .select(["claimed_by", "claimed_until"])
    .where("id", "in", padToPowerOfTwo(ids))
    .where("dropped", "is", null)
    .execute();
  const free = rows.filter((row) => exclusive || row.claimed_until <= now() || row.claimed_by === holder);
  if (free.length !== ids.length) return "refused";
  const update = transaction.database
    .updateTable("outbox")
    .set({ claimed_by: holder, claimed_until: until })
    .where("id", "in", padToPowerOfTwo(ids));
  transaction.later(toStatement(update.compile(), ids.length));
  return free.some((row) => row.claimed_until > 0 && row.claimed_by !== holder) ? "taken-over" : "claimed";
}
