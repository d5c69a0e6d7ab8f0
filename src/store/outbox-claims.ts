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
      return claimEach(transaction, wanted, options);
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
  const ids = idsOf(wanted);
  const list = sql.join(padToPowerOfTwo(ids));
  const until = latestEnd(wanted);
  const { numAffectedRows } = await sql`
    UPDATE outbox SET claimed_by = ${holder}, claimed_until = ${until} WHERE id IN (${list}) AND ${ids.length} = (
      SELECT COUNT(*) FROM outbox WHERE id IN (${list}) AND dropped IS NULL AND (claimed_until = 0 OR claimed_by = ${holder})
    )`.execute(database);
  return Number(numAffectedRows) === ids.length;
}

/** One statement reads and one updates, under the write lock, so nothing comes in between. */
async function claimEach(
  transaction: Transaction,
  wanted: readonly Claim[],
  { holder, exclusive, now }: OutboxOptions,
): Promise<readonly OutboxClaim[]> {
  const rows = await transaction.database
    .selectFrom("outbox")
    .select(["id", "claimed_by", "claimed_until"])
    .where("id", "in", padToPowerOfTwo(idsOf(wanted)))
    .where("dropped", "is", null)
    .execute();
  const isFree = (row: (typeof rows)[number]): boolean =>
    exclusive || row.claimed_until <= now() || row.claimed_by === holder;
  const free = new Map(rows.filter(isFree).map((row) => [row.id, row]));

  const answers = wanted.map(({ ids }): OutboxClaim => {
    const own = ids.flatMap((id) => free.get(id) ?? []);
    if (own.length !== ids.length) return "refused";
    return own.some((row) => row.claimed_until > 0 && row.claimed_by !== holder) ? "taken-over" : "claimed";
  });
  const granted = wanted.filter((_, index) => answers[index] !== "refused");
  if (granted.length === 0) return answers;

  const ids = idsOf(granted);
  const update = transaction.database
    .updateTable("outbox")
    .set({ claimed_by: holder, claimed_until: latestEnd(granted) })
    .where("id", "in", padToPowerOfTwo(ids));
  transaction.later(toStatement(update.compile(), ids.length));
  return answers;
}

const idsOf = (claims: readonly Claim[]): readonly number[] => [...new Set(claims.flatMap(({ ids }) => ids))];
const latestEnd = (claims: readonly Claim[]): number => Math.max(...claims.map(({ until }) => until));
