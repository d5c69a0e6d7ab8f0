// Ends a write in batches: counts what still matches after the last one, or stores and offers the rest of stopped ones.

import type { Tx } from "../../../core/ports/store.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { type Batches, countOwnRows } from "../../../core/sql/batches.ts";
import type { MatchingRows } from "../../../core/sql/database-batches.ts";
import { leaseMs } from "../../../dispatch/api/execution.ts";
import { checkNotStopped } from "../../../dispatch/api/policy.ts";
import { transition } from "../../../dispatch/api/requests.ts";
import { findApprovedDatabase } from "../approved-database.ts";
import { formatCommitWarning } from "../write/render.ts";
import type { Write, WriteResult } from "../write/run.ts";
import { formatMatching } from "./matching.ts";
import { type BatchesResult, finished, withRestOffer } from "./render.ts";
import { saveRest } from "./rest.ts";

interface Finish {
  readonly notes: readonly string[];
  /** The answer to the last COMMIT was lost, so only the database has confirmed it. */
  readonly wasAnswerLost: boolean;
}

export async function finish(
  write: Write,
  done: Batches | null,
  { notes, wasAnswerLost }: Finish,
): Promise<WriteResult> {
  if (done === null) throw new Error(`${write.request.id} finished without a batch`);

  const matching = formatMatching(await countMatching(write, done), write.sql, countOwnRows(done));
  const mayLackStandby = wasAnswerLost && done.transaction.awaitsStandby === true;
  const caveats = [...(done.caveats ?? []), ...(mayLackStandby ? [formatCommitWarning(done.transaction)] : [])];

  const result = finished(write.sql, { ...done, caveats }, [matching.message, ...notes]);
  return { ...result, hasWarning: result.hasWarning === true || matching.isWarning };
}

async function countMatching({ deps, request, sql, step, watch }: Write, { last }: Batches): Promise<MatchingRows> {
  const database = findApprovedDatabase(deps, step.change);
  const plan = sql.batches?.plan;
  if (isRefusal(database) || plan === undefined) return { kind: "no-answer" };

  // The watch looks only every second, and after a crash it has not looked yet.
  const isStopped = request.execution?.stop !== undefined || (await checkNotStopped(deps, request)) !== null;
  if (isStopped) return { kind: "no-answer" };

  return database.batches.countMatching({ requestId: request.id, sql, plan, last, signal: watch.mustStop });
}

/**
 * Returns null after a takeover: the batches then go on, so nobody may be told that they stopped here.
 * The rest is stored under the lease, and a later holder that finds it runs no further batch.
 */
export async function settle(write: Write, { stop, ...result }: BatchesResult): Promise<WriteResult | null> {
  const { deps, request, step } = write;
  // The approved address, since a change of the database's entry may be what stopped them.
  const url = step.change.identity;
  const saved = stop === undefined || url === undefined ? null : { url, rest: stop.rest };

  const also = async (tx: Tx) => {
    if (saved !== null) await saveRest(tx, write, saved);
    return null;
  };
  const held = await transition(deps, request.id, { kind: "heartbeat", ...step.holder, leaseMs }, { also });
  if (isRefusal(held)) return null;

  return saved === null ? result : withRestOffer(result, write, stop);
}
