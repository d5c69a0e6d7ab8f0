// Plans `--continue`: the statement of stopped batches, for the range of keys that they have left.
// The plan holds the stopped request and a keyed digest, and no key.

import { formatViewInTitle } from "../../../changes/display/sql-session.ts";
import { retypePart } from "../../../core/hint.ts";
import type { RequestId } from "../../../core/ids.ts";
import type { Database } from "../../../core/ports/databases.ts";
import type { Ports } from "../../../core/ports/index.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../../core/refusal.ts";
import type { BatchPlan } from "../../../core/sql/batch-plan.ts";
import { refuseFiltered } from "../../../core/sql/row-security.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { StoppedBatches } from "../../../features/databases/model/port.ts";
import { withBatchPlan } from "./batches.ts";
import { draftSql } from "./draft.ts";
import { observeSql } from "./observe.ts";
import { withUndoForecast } from "./undo/forecast.ts";

type PlanPorts = Parameters<typeof observeSql>[0] & Pick<Ports, "stoppedBatches">;

interface Asked {
  readonly database: Database;
  readonly id: RequestId;
  readonly args: Readonly<Record<"maxRows" | "batch" | "timeout", number | undefined>> & {
    readonly loginView?: boolean;
  };
}

const takenArgs = ["database", "continue", "maxRows", "batch", "timeout", "loginView"];

export async function planRest(ports: PlanPorts, asked: Asked, context: CommandContext): Promise<Draft | Refusal> {
  const { database, id } = asked;
  const stopped = checkArgs(asked) ?? (await ports.stoppedBatches(id, database.entry, context));
  if (isRefusal(stopped)) return stopped;

  const observed = await observeSql(ports, toWanted(asked, stopped), context);
  const facts = isRefusal(observed) ? observed : await withBatchPlan(database, observed);
  if (isRefusal(facts)) return facts.cause === "row-security" ? offerLoginView(facts) : facts;

  const { batches } = facts.input;
  if (batches === undefined) throw new Error("the plan of a rest has no batches");
  if (batches.plan !== undefined && keyOf(batches.plan) !== keyOf(stopped.batches.plan))
    return refuse(
      "no-history",
      `The table or its key has changed since ${id}.`,
      "Write a WHERE that skips the finished rows.",
    );

  // The rest must compute times as the finished rows did.
  const { timeZone } = stopped.sql;
  const continues = { request: id, digest: stopped.digest };
  const input = { ...facts.input, ...(timeZone && { timeZone }), batches: { ...batches, continues } };
  const title = `Continue ${id} in database ${database.entry.name}${formatViewInTitle(input)}`;
  const draft = { ...draftSql({ ...facts, input }, context), title };
  return withUndoForecast(draft, { ...facts, ports, database, noUndo: false }, context);
}

/** The rest keeps the text and the role of its batches, so that is the only way on. */
const offerLoginView = ({ message }: Refusal): Refusal => withFixes([{ loginView: "" }], refuseFiltered(message));

/** With the name of a query beside it, a rule for that query would decide it. */
function checkArgs({ database, id, args }: Asked): Refusal | null {
  const given = Object.entries<unknown>(args).filter(([, value]) => value !== undefined && value !== false);
  if (given.every(([key]) => takenArgs.includes(key))) return null;

  const message =
    "--continue takes no SQL, no named query, and no flag but --max-rows, --batch, --timeout and --login-view.";
  return refuse("bad-argument", message, retypePart(`sql ${database.entry.name} --continue ${id}`));
}

function toWanted(
  { database, args }: Asked,
  { sql, batches, total }: StoppedBatches,
): Parameters<typeof observeSql>[1] {
  return {
    database,
    source: { text: sql.text },
    maxRows: args.maxRows ?? (sql.maxRows ?? 0) - total,
    batch: args.batch ?? batches.size,
    timeoutMs: args.timeout ?? sql.timeoutMs,
    isLong: true,
    asOwner: sql.asOwner,
    loginView: sql.loginView ?? args.loginView,
  };
}

const keyOf = (plan: BatchPlan | undefined): string => JSON.stringify([plan?.table, plan?.key]);
