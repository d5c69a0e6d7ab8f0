// Builds the tables of a `get`, one for each kind, for Slack and as kubectl prints them.

import { mapAt, textAt } from "../../../core/json/json.ts";
import type { Part } from "../../../core/messages/message.ts";
import { phoneTable, type Table } from "../../../core/messages/phone-table.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { alignColumns } from "../../../kubernetes/print/columns.ts";
import { sortedEntries } from "../../../kubernetes/print/values.ts";
import { podLines, tableLayout } from "../workloads/table-layout.ts";
import type { Item } from "./collect.ts";
import { type GetArgs, isWide } from "./params.ts";
import { kindPrefix, type Wanted } from "./wanted.ts";

type Column = readonly [header: string, cell: (item: Item) => string];

export function buildTables(items: readonly Item[], wanted: readonly Wanted[], args: GetArgs): readonly Table[] {
  const kinds = [...new Set(wanted.map(({ kind }) => kindPrefix(kind)))];
  const byKind = Map.groupBy(items, ({ kind }) => kindPrefix(kind));
  return kinds.flatMap((prefix): readonly Table[] => {
    const rows = byKind.get(prefix);
    if (rows?.[0] === undefined) return [];
    const columns = chooseColumns(rows[0], args, kinds.length > 1 ? prefix : "");
    const cells = (item: Item) => columns.map(([, cell]) => cell(item));
    return [{ kind: "table", columns: columns.map(([header]) => header), rows: rows.map(cells) }];
  });
}

function chooseColumns({ columns, kind }: Item, args: GetArgs, prefix: string): readonly Column[] {
  const namespace: Column = ["NAMESPACE", (item) => item.namespace ?? ""];
  const served = columns.map(
    ({ name }, at): Column => [name.toUpperCase(), ({ cells }) => `${name === "Name" ? prefix : ""}${cells[at] ?? ""}`],
  );
  const label = (key: string): Column => [
    key.replace(/.*\//, "").toUpperCase(),
    ({ object }) => textAt(object, "metadata", "labels", key),
  ];
  return [
    ...(kind.namespaced && (args.namespace === undefined || args.allNamespaces) ? [namespace] : []),
    ...served.filter((_, at) => isWide(args) || columns[at]?.priority === 0),
    ...(args.labelColumns ?? []).map(label),
    ...(args.showLabels ? [["LABELS", formatLabels] as const] : []),
  ];
}

function formatLabels({ object }: Item): string {
  const pairs = sortedEntries(mapAt(object, "metadata", "labels")).map(([key, value]) => `${key}=${value}`);
  return pairs.join(",") || "<none>";
}

/** Without -A, kubectl prints no namespace. It then comes last, so that the other columns keep their numbers. */
export function tableLines(
  { columns, rows }: Pick<Table, "columns" | "rows">,
  { allNamespaces, noHeaders }: Pick<GetArgs, "allNamespaces" | "noHeaders">,
): readonly string[] {
  const moved = columns[0] === "NAMESPACE" && !allNamespaces ? 1 : 0;
  const all = noHeaders ? rows : [columns, ...rows];
  return alignColumns(
    all.map((row) => [...row.slice(moved), ...row.slice(0, moved)].map((cell) => cell.replaceAll("\n", " "))),
  );
}

/** Rows with a problem come first, unless an order was asked for. */
export function tableParts(table: Table, args: GetArgs, context: CommandContext): readonly Part[] {
  if (context.isForProgram) return [{ kind: "table", columns: table.columns, rows: table.rows }];
  const layout = tableLayout(table.columns);
  if (args.sortBy !== undefined) return [phoneTable(table, { ...layout, isProblem: () => false })];
  return [...(context.isFiltered ? [] : podLines(table.columns, table.rows)), phoneTable(table, layout)];
}
