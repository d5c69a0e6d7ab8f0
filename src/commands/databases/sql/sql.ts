// `sql`: runs approved statements in a database.
// Its planning is loaded at the first use, so `observe` returns the finished draft.

import { findDatabase } from "../../../core/ports/databases.ts";
import { sqlTraits, sqlVerb } from "../../../core/records/sql.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { defineChange } from "../../../core/verbs/action.ts";
import { optionalKeyValues } from "../../../core/verbs/key-values.ts";
import { onOff, optionalWord, parsedFlag, wholeNumber, word } from "../../../core/verbs/params.ts";
import { readDuration } from "../../../core/verbs/read-args.ts";
import { plainSpacesFlag } from "../../../core/verbs/script.ts";
import { readRequestId } from "../../requests/find-request.ts";
import { checkAgentNoUndo } from "./agent-no-undo.ts";
import { attachedSql, sqlScriptParam, statementParam } from "./text.ts";
import { undoParams } from "./undo/params.ts";

export const sql = defineChange({
  name: sqlVerb,
  ...sqlTraits,
  schema: 1,
  summary: "Run SQL in a database: a read, or a write with a bound on its rows",
  examples: [
    "sql orders -- SELECT status FROM orders WHERE id = 1042",
    "sql orders find-order id=17",
    "sql orders --max-rows 1 because it is stuck -- UPDATE orders SET status = 'paid' WHERE id = 1042",
    "sql orders --timeout 2m -- SELECT status, count(*) FROM orders GROUP BY status",
  ],
  params: {
    database: word({ usage: "DATABASE", summary: "its name in the configuration" }),
    query: optionalWord({ usage: "NAME", summary: "a query that the configuration names" }),
    values: optionalKeyValues({ usage: "KEY=VALUE", summary: "its parameters; a form asks for missing ones" }),
    script: sqlScriptParam,
    plainSpaces: plainSpacesFlag,
    statement: statementParam,
    maxRows: parsedFlag(
      { usage: "N", summary: "the most rows that a write may change in all tables, or that a read returns" },
      wholeNumber({ usage: "N", summary: "", min: 0, max: 999_999_999 }),
    ),
    rows: parsedFlag(
      { usage: "N", summary: "the exact number of rows that a write must change in all tables" },
      wholeNumber({ usage: "N", summary: "", min: 0, max: 999_999_999 }),
    ),
    batch: parsedFlag(
      { usage: "ROWS", summary: "commit one UPDATE or DELETE in batches of this size; --max-rows is their total" },
      wholeNumber({ usage: "ROWS", summary: "", min: 1, max: 100_000 }),
    ),
    continue: parsedFlag({ usage: "REQUEST", summary: "run the rest of these stopped batches" }, readRequestId),
    write: onOff("run a SELECT as a write, because a function in it changes rows"),
    asOwner: onOff("run all of it as the database's owner, if its entry allows that; it returns no rows"),
    loginView: onOff("let a write work on only the rows that row security shows to the bot's login"),
    json: onOff("send the rows as a file of JSON lines, with exact values"),
    timeout: parsedFlag({ usage: "DURATION", summary: "the time limit; the database's own if left out" }, readDuration),
    ...undoParams,
  },
  attachment: attachedSql,
  needs: ["systems", "policy", "checks", "clusters", "clock", "namedQueries", "savedWrites", "stoppedBatches"],
  observe: async (ports, args, context) => {
    const database = findDatabase(ports.systems, args.database);
    if (isRefusal(database)) return database;
    const notForAgents = checkAgentNoUndo(args, context);
    if (notForAgents !== null) return notForAgents;
    if (args.continue !== undefined)
      return (await import("./continue.ts")).planRest(ports, { database, id: args.continue, args }, context);
    const id = args.undo ?? args.savedRows;
    if (id !== undefined) return (await import("./undo/plan.ts")).planSavedRows(ports, { database, id, args }, context);
    const [{ chooseSql }, { observeSql }, { draftSql }, { withBatchPlan }, { withUndoForecast }] = await Promise.all([
      import("./named.ts"),
      import("./observe.ts"),
      import("./draft.ts"),
      import("./batches.ts"),
      import("./undo/forecast.ts"),
    ]);
    const wanted = await chooseSql(ports.namedQueries(), database, args);
    const facts = isRefusal(wanted) ? wanted : await observeSql(ports, { database, ...wanted }, context);
    const planned = isRefusal(facts) ? facts : await withBatchPlan(database, facts);
    if (isRefusal(planned)) return planned;
    const asked = { ...planned, ports, database, noUndo: args.noUndo };
    return withUndoForecast(draftSql(planned, context), asked, context);
  },
  decide: (draft) => draft,
  // An agent can't fill in a form, and the refusal names what is missing.
  form: async ({ namedQueries }, args, { person, reason }) =>
    person.agent === undefined ? (await import("./named.ts")).buildValuesForm(namedQueries(), args, reason) : null,
});
