// Plans the two uses of a write's saved rows: its undo, which is a write, and seeing them, which is a read.
// Their plans hold the first request, tables, counts and a keyed digest, and no value.

import { formatViewInTitle } from "../../../../changes/display/sql-session.ts";
import { draft } from "../../../../changes/drafts/change.ts";
import { sqlChange, sqlRisks } from "../../../../changes/drafts/database.ts";
import { retypePart } from "../../../../core/hint.ts";
import type { RequestId } from "../../../../core/ids.ts";
import type { Database } from "../../../../core/ports/databases.ts";
import type { Ports } from "../../../../core/ports/index.ts";
import type { Draft } from "../../../../core/records/plan.ts";
import { findSql, type SqlInput } from "../../../../core/records/sql.ts";
import { isRefusal, type Refusal, refuse } from "../../../../core/refusal.ts";
import { minuteMs } from "../../../../core/time/duration.ts";
import type { CommandContext } from "../../../../core/verbs/context.ts";
import type { SavedWrite } from "../../../../features/databases/model/port.ts";
import { draftSql } from "../draft.ts";
import { chooseLimits } from "../limits.ts";
import { formatTriggerColumns } from "./limits.ts";
import { observeUndo } from "./observe.ts";
import { formatSavedRead, formatUndo } from "./render.ts";

type PlanPorts = Parameters<typeof observeUndo>[0] & Pick<Ports, "savedWrites">;

interface Asked {
  readonly database: Database;
  readonly id: RequestId;
  readonly args: {
    readonly undo: RequestId | undefined;
    readonly timeout: number | undefined;
    readonly maxRows: number | undefined;
    readonly loginView?: boolean;
  };
}

type Found = Asked & { readonly saved: SavedWrite };

export async function planSavedRows(ports: PlanPorts, asked: Asked, context: CommandContext): Promise<Draft | Refusal> {
  const saved = checkArgs(asked) ?? (await ports.savedWrites(asked.id, asked.database.entry, context));
  if (isRefusal(saved)) return saved;
  const found = { ...asked, saved };
  return asked.args.undo === undefined ? planRead(found, context) : planUndo(ports, found, context);
}

/** With the name of a query beside it, a rule for that query would decide it. */
function checkArgs({ database, id, args }: Asked): Refusal | null {
  const [flag, ...taken] =
    args.undo === undefined ? ["--saved-rows", "savedRows", "maxRows"] : ["--undo", "undo", "timeout", "loginView"];
  const given = Object.entries<unknown>(args).filter(([, value]) => value !== undefined && value !== false);
  if (given.every(([key]) => key === "database" || taken.includes(key))) return null;
  const message = `${flag} takes no SQL, no named query, and no flag but ${args.undo === undefined ? "--max-rows" : "--timeout and --login-view"}.`;
  return refuse("bad-argument", message, retypePart(`sql ${database.entry.name} ${flag} ${id}`));
}

async function planUndo(
  ports: PlanPorts,
  { database, id, args, saved }: Found,
  context: CommandContext,
): Promise<Draft | Refusal> {
  const { undoneBy, digest, sql: first } = saved;
  if (undoneBy !== null)
    return refuse("no-history", `${id} was already undone by ${undoneBy}.`, `See \`/ops request ${undoneBy}\``);

  const observed = await observeUndo(
    ports,
    { database, saved, timeoutMs: args.timeout, loginView: args.loginView },
    context,
  );
  if (isRefusal(observed)) return observed;

  const drafted = draftSql(observed.facts, context);
  const planned = findSql(drafted.changes);
  if (planned === null) throw new Error("the plan of an undo has no SQL");
  const { database: name, values: _, ...sql } = planned;
  // The rows are compared as text, which depends on the zone in which they were saved.
  const input = {
    ...sql,
    ...(first.timeZone && { timeZone: first.timeZone }),
    text: formatUndo(saved),
    savedRows: { request: id, digest },
  };
  return {
    ...drafted,
    title: `Undo ${id} in database ${name}${formatViewInTitle(input)}`,
    changes: [sqlChange(database.entry, input, context.requestId ?? "")],
    risks: sqlRisks(input),
    highlights: [
      `If what it restores has changed since ${id}, it is rolled back.`,
      ...(observed.isUnchecked ? ["The bot could not check the rows beforehand."] : []),
      ...formatTriggerColumns(observed.tables),
    ],
    undo: { kind: "none", because: "not possible, an undo saves no rows. Request the first write again instead." },
  };
}

function planRead({ database: { entry }, id, args, saved }: Found, { requestId }: CommandContext): Draft | Refusal {
  if (!saved.isOwn)
    return refuse(
      "not-yours",
      `Only the requester of ${id} can see its saved rows.`,
      "If that is you, sign in as you did then: `/ops login`",
    );
  if (entry.logins.read === undefined)
    return refuse(
      "sql-refused",
      `Database ${entry.name} has no login to read.`,
      "Its grants decide which saved values are shown.",
    );
  const images = saved.tables.flatMap(({ rows }) => rows.flatMap(({ before, after }) => [before, after]));
  const { maxRows = Math.min(images.filter((row) => row !== null).length, entry.limits.read.maxRows) } = args;
  const limits = chooseLimits(entry, ["read"], { maxRows, timeoutMs: undefined });
  if (isRefusal(limits)) return limits;
  const input: SqlInput = {
    format: 2,
    text: formatSavedRead(saved),
    kind: "read",
    ...limits,
    countable: true,
    tables: saved.tables.map(({ name }) => ({ name, operation: "select" })),
    savedRows: { request: id, digest: saved.digest },
  };
  return draft({
    title: `Read the saved rows of ${id} in database ${entry.name}`,
    changes: [sqlChange(entry, input, requestId ?? "")],
    goals: [{ kind: "effect", change: 0 }],
    undo: { kind: "none", because: "not needed. It changes nothing." },
    risks: sqlRisks(input),
    verifyWithinMs: input.timeoutMs + entry.connectTimeoutMs + minuteMs,
  });
}
