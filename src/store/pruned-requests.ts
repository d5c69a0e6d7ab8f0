// Finds the requests that are old enough to prune, and replaces each with a stub.
import type { RequestId } from "../core/ids.ts";
import type { OldRequest, PrunedRequest, PrunedRequestReads } from "../core/ports/pruning.ts";
import { endStates } from "../core/records/request-states.ts";
import type { Transaction } from "./backend.ts";
import { type Database, toStatement } from "./dialect.ts";

/** The `state` column of a stub. No request has this state. */
const prunedState = "pruned";

export function prunedRequestReads(database: Database): PrunedRequestReads {
  return {
    async pruned(id) {
      const row = await database.selectFrom("requests").select("pruned").where("id", "=", id).executeTakeFirst();
      return row === undefined || row.pruned === null ? null : (JSON.parse(row.pruned) as PrunedRequest);
    },
    async unpruned(ids) {
      if (ids.length === 0) return new Set();
      const rows = await database
        .selectFrom("requests")
        .select("id")
        .where("id", "in", ids)
        .where("pruned", "is", null)
        .execute();
      return new Set(rows.map(({ id }) => id as RequestId));
    },
    over: ({ createdBefore, after, limit }) => listPrunable(database, { createdBefore, after, limit }),
  };
}

/** Skips requests that are still in use: by a grant that has not ended, an open review, a job or a token. */
async function listPrunable(
  database: Database,
  filter: Parameters<PrunedRequestReads["over"]>[0],
): Promise<readonly OldRequest[]> {
  let query = database
    .selectFrom("requests")
    .select(["id", "created_at", "body"])
    .where("state", "in", [...endStates])
    .where("created_at", "<", filter.createdBefore)
    .where("id", "not in", (eb) => eb.selectFrom("grants").select("id").where("state", "<>", "ended"))
    .where("id", "not in", (eb) => eb.selectFrom("reviews").select("request").where("state", "=", "open"))
    .where("id", "not in", (eb) => eb.selectFrom("jobs").select("request"))
    .where("id", "not in", (eb) => eb.selectFrom("grant_tokens").select("request"));
  const { after } = filter;
  if (after !== null)
    query = query.where(({ eb, or, and }) =>
      or([
        eb("created_at", ">", after.createdAt),
        and([eb("created_at", "=", after.createdAt), eb("id", ">", after.id)]),
      ]),
    );
  const rows = await query.orderBy("created_at").orderBy("id").limit(filter.limit).execute();
  return rows.map(({ id, created_at, body }) => ({ id: id as RequestId, createdAt: created_at, body }));
}

/** Also deletes its grant, reviews, runs, schedule and saved writes. The revision goes up, so a concurrent writer notices. */
export function pruneRequest(transaction: Transaction, stub: PrunedRequest): void {
  const { database } = transaction;
  const change = database
    .updateTable("requests")
    .set({
      state: prunedState,
      requester: "",
      card_channel: "",
      card_ts: null,
      asked_channel: "",
      asked_ts: null,
      body: "",
      secret: null,
      pruned: JSON.stringify(stub),
    })
    .set(({ eb }) => ({ revision: eb("revision", "+", 1) }))
    .where("id", "=", stub.id)
    .where("pruned", "is", null);
  transaction.rows.set("requests", stub.id, null);
  transaction.later(
    toStatement(change.compile()),
    toStatement(database.deleteFrom("request_objects").where("request_id", "=", stub.id).compile()),
    toStatement(database.deleteFrom("release_requests").where("request", "=", stub.id).compile()),
    toStatement(database.deleteFrom("runs").where("request", "=", stub.id).compile()),
    toStatement(database.deleteFrom("run_steps").where("request", "=", stub.id).compile()),
    toStatement(database.deleteFrom("schedules").where("id", "=", stub.id).compile()),
    toStatement(database.deleteFrom("grants").where("id", "=", stub.id).where("state", "=", "ended").compile()),
    toStatement(database.deleteFrom("reviews").where("request", "=", stub.id).where("state", "<>", "open").compile()),
  );
}
