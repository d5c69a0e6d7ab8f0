// Runs the approved read of a write's saved rows. It shows no more than the reading login could select.

import type { Database } from "../../../core/ports/databases.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { ReadOrder } from "../../../core/sql/database-reads.ts";
import type { SavedRowsRef } from "../../../core/sql/input.ts";
import type { PresentTables } from "../../../core/sql/saved-rows.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { visible } from "../../../core/text/visible.ts";
import type { RedactedOutput } from "../../../dispatch/api/output.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { toPresentTables } from "../model/saved-tables.ts";
import { redactSqlOutput } from "../output/save.ts";
import { readApprovedRows, readWrittenSql } from "./find.ts";
import { toResults } from "./results.ts";

const maxNames = 10;

interface ShownRows {
  readonly output: RedactedOutput;
  /** For the channel. */
  readonly outcome: {
    readonly kind: "reached";
    readonly message: string;
    readonly facts: { readonly hasWarning: false };
  };
}

export async function showSavedRows(
  deps: Deps,
  database: Database,
  { ref, order }: { readonly ref: SavedRowsRef; readonly order: ReadOrder },
): Promise<ShownRows | Refusal> {
  const saved = await readApprovedRows(deps, ref, database.entry);
  if (isRefusal(saved)) return saved;

  const undo = await database.undo();
  const first = await readWrittenSql(deps, saved.request);
  const present = await toPresentTables(database, saved.tables, { text: first?.text, login: "read" });
  if (isRefusal(present)) return present;

  const readable = await undo.listReadable(present.tables);
  if (isRefusal(readable)) return readable;

  const canBeUndone = saved.undoneBy === null && first !== null;
  const blockers = (canBeUndone ? await undo.findBlockers(present.tables, first) : null) ?? [];
  const tables = toResults(present.tables, readable, { entry: database.entry, maxRows: order.maxRows, blockers });
  const output = await redactSqlOutput(
    { result: {}, tables, maxBytes: order.maxBytes },
    deps.ownSecretValues?.() ?? [],
  );
  const shown = tables.length === 0 ? "No saved row can be shown." : "Only the requester gets the saved rows.";
  const message = [shown, ...formatLeftOut(present, readable)].join(" ");
  return (
    (await order.checkBeforeSend()) ?? { output, outcome: { kind: "reached", message, facts: { hasWarning: false } } }
  );
}

function formatLeftOut(
  { tables, missing }: PresentTables,
  readable: readonly (readonly string[])[],
): readonly string[] {
  const leftOut = tables.flatMap((table, at) => {
    const names = readable[at] ?? [];
    if (names.length === 0) return table.name;
    return table.columns.flatMap(({ name }) => (names.includes(name) ? [] : `${table.name}.${name}`));
  });
  const hidden = leftOut.filter((name) => !missing.includes(name));

  const say = (why: string, names: readonly string[]) =>
    names.length === 0 ? [] : [`${why}: ${visible(formatList(names, maxNames))}.`];
  return [
    ...say("Hidden by the configuration, grants or row security", hidden),
    ...say("Left out, since the bot does not find it any more and so can't tell who may read it", missing),
  ];
}
