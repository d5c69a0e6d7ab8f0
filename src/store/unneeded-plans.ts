// Erases the encrypted plans of ended requests once nothing needs their hidden values. The redacted plans stay.
import { toBatches } from "../core/lists.ts";
import type { Request } from "../core/records/request.ts";
import { endStates } from "../core/records/request-states.ts";
import { activeRunStates } from "../core/records/run.ts";
import { hasRedactedText } from "../core/secrets/secret-tag.ts";
import { dayMs } from "../core/time/duration.ts";
import type { Transaction, Writes } from "./backend.ts";
import { type Database, toStatement } from "./dialect.ts";
import { needsInput } from "./plan-columns.ts";

/** For this long, later commands compare their values with a plan's, as a commit does after a rollback. */
const comparedForMs = dayMs;
const pageSize = 50;

interface Source {
  readonly database: Database;
  readonly writer: Writes;
}

export async function eraseUnneededPlans({ database, writer }: Source, now: number): Promise<number> {
  const before = now - comparedForMs;
  const rows = await unusedRequests(database, before).select("id").execute();

  let erased = 0;
  for (const page of toBatches(rows, pageSize)) {
    const ids = page.map(({ id }) => id);
    erased += await writer.transact((transaction) => erasePage(transaction, ids, before));
  }
  return erased;
}

/** A job stands for whatever is still to come: a check with its undo, the end of saved rows, a clean-up in Git. */
function unusedRequests(database: Database, before: number) {
  return database
    .selectFrom("requests")
    .where("secret", "is not", null)
    .where("created_at", "<", before)
    .where("state", "in", [...endStates])
    .where("id", "not in", (eb) => eb.selectFrom("jobs").select("request"))
    .where("id", "not in", (eb) => eb.selectFrom("grants").select("id").where("state", "<>", "ended"))
    .where("id", "not in", (eb) => eb.selectFrom("runs").select("request").where("state", "in", activeRunStates))
    .where("id", "not in", (eb) => eb.selectFrom("schedules").select("id").where("next_at", "is not", null));
}

async function erasePage(transaction: Transaction, ids: readonly string[], before: number): Promise<number> {
  const { database } = transaction;
  const rows = await unusedRequests(database, before)
    .select(["id", "revision", "body"])
    .where("id", "in", ids)
    .execute();
  // A suspension also names the rollbacks that it keeps in place.
  const timed = await database
    .selectFrom("timed_edits")
    .select("body")
    .unionAll(database.selectFrom("timed_changes").select("body"))
    .execute();

  const unneeded = rows.filter(
    (row) =>
      !timed.some(({ body }) => body.includes(`"${row.id}"`)) && !isNeeded(JSON.parse(row.body) as Request, before),
  );
  for (const { id, revision, body } of unneeded) {
    transaction.later(
      toStatement(database.updateTable("requests").set({ secret: null }).where("id", "=", id).compile()),
    );
    transaction.rows.set("requests", id, { revision, body, secret: null });
  }
  return unneeded.length;
}

/** An undo that takes its values from the request, or spells a hidden one, is offered for as long as the request is kept. */
function isNeeded(request: Request, before: number): boolean {
  const { id, plan, endedAt, execution } = request;
  if (needsInput(request) || (endedAt ?? 0) >= before) return true;
  if (plan.undo.kind === "none" || execution === null) return false;

  const { args } = plan.undo.invocation;
  return args.undo === id || args.from === `request/${id}` || hasRedactedText(args);
}
