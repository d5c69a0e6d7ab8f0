// A table as an undo has saved it, and a session whose catalog describes it.
import type { ChangedTable } from "../../../../src/core/sql/saved-rows.ts";
import { scriptedConnector } from "../scripted-connector.ts";

/** Numbered in order. Null is a dropped column, and `words` is generated. */
const columnsNamed = (names: readonly (string | null)[]) =>
  names.flatMap((name, at) =>
    name === null ? [] : { name, number: at + 1, type: "text", typeOid: 25, isGenerated: name === "words" },
  );

const savedNames = ["id", "state", "updated_at", "words"];

/** A trigger sets `updated_at`. */
export const savedOrders: ChangedTable = {
  name: "public.orders",
  id: "16400",
  columns: columnsNamed(savedNames),
  key: ["id"],
  notRestored: ["updated_at"],
  setColumns: ["state"],
  rows: [],
};

interface Present {
  readonly name?: string;
  readonly id?: string;
  readonly columns?: readonly (string | null)[];
}

/** Without an argument, the table is as it was saved. */
export function catalogWith({ columns = savedNames, ...differences }: Present = {}) {
  const table = {
    name: savedOrders.name,
    id: savedOrders.id,
    key: savedOrders.key,
    isPlain: true,
    members: [
      { schema: "public", name: "orders" },
      { schema: "archive", name: "orders_2020" },
    ],
    columns: columnsNamed(columns).map((column) => ({ ...column, canSelect: true })),
    triggers: [{ type: 19, language: "c", source: "moddatetime", arguments: "updated_at\\000" }],
    ...differences,
  };
  return scriptedConnector([
    [/is_superuser/, { rows: [["off"]] }],
    [/FROM pg_class/, { rows: [[JSON.stringify(table)]] }],
  ]).session;
}
