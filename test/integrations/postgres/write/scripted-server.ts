// A connector whose server answers the statements of a write by a script, in the shapes that PostgreSQL gives them.
import { refuse } from "../../../../src/core/refusal.ts";
import { namesQuery, relationsQuery } from "../../../../src/integrations/postgres/inspect/queries.ts";
import type { Connector, QueryResult, Session } from "../../../../src/integrations/postgres/port.ts";
import { shop } from "../../../commands/databases/shop.ts";

type Rows = QueryResult["rows"];

export const serverRun = {
  systemId: "7300000000000000001",
  timeline: "00000001",
  walPosition: "0/1A2B3C4",
  startedAt: "1767225600.5",
  statisticsResetAt: "1767225600.1",
};

/** The one table of the catalog. */
export const orders = {
  id: "16400",
  name: "public.orders",
  kind: "r",
  rowType: "16402",
  hasRowSecurity: false,
  children: [],
  generated: [],
  partitionKey: [],
  triggers: [],
  keys: [],
  rules: [],
  parts: [],
};

/** What the server shows. */
export interface ServerState {
  readonly isStandby: boolean;
  readonly freeConnections: number;
  readonly isolation: string;
  readonly trackCounts: string;
  readonly isSuperuser: string;
  readonly startedAt: string;
  readonly transactionId: string | null;
  readonly status: string | null;
  /** Oid, table, whether it is a catalog, and the rows inserted, updated and deleted. */
  readonly counts: Rows;
  /** Table, whether it is foreign, and whether the lock is exclusive. */
  readonly locks: Rows;
  /** null: it does not exist. */
  readonly table: object | null;
  /** What a second connection sees of it, if that differs. */
  readonly committedTable?: object;
}

const usual: ServerState = {
  isStandby: false,
  freeConnections: 1,
  isolation: "read committed",
  trackCounts: "on",
  isSuperuser: "off",
  startedAt: serverRun.startedAt,
  transactionId: "812",
  status: "committed",
  counts: [],
  locks: [],
  table: orders,
};

/** `onStatement` returns what a statement changes on the server, or throws its error. */
export function scriptedServer(
  initial: Partial<ServerState> = {},
  onStatement: (text: string) => Partial<ServerState> | undefined = () => undefined,
) {
  let state = { ...usual, ...initial };
  let connections = 0;
  /** Without their comments. */
  const sent: string[] = [];
  const open = (own: Partial<ServerState>): Session => ({
    version: 170_000,
    isStandby: state.isStandby,
    async query(commented) {
      const text = commented.replace(/^\/\* countersign \S+ \*\/ /, "");
      sent.push(text);
      state = { ...state, ...onStatement(text) };
      return { columns: [], rows: answer(text, { ...state, ...own }), tag: text.split(" ")[0] ?? "", cutBy: null };
    },
  });
  const connector: Connector = {
    entry: shop,
    check: async () => null,
    async withSession(_options, work) {
      if (connections >= state.freeConnections)
        return { ...refuse("busy", "No connection is free.", "Try again in a moment."), step: "busy" };
      connections += 1;
      const own = connections > 1 && state.committedTable !== undefined ? { table: state.committedTable } : {};
      return work(open(own)).finally(() => {
        connections -= 1;
      });
    },
  };
  return { connector, sent };
}

function answer(text: string, state: ServerState): Rows {
  const ofTable = (row: object | null): Rows => (state.table === null ? [] : [[JSON.stringify(row)]]);
  const byPart: readonly (readonly [string, Rows])[] = [
    [namesQuery, ofTable({ kind: "relation", id: orders.id, schema: "public", name: "orders" })],
    [relationsQuery, ofTable(state.table)],
    ["transaction_isolation", [["public", "on", '["pg_catalog","public"]', state.isolation]]],
    ["track_counts", [[state.trackCounts]]],
    ["is_superuser", [[state.isSuperuser]]],
    ["pg_postmaster_start_time", [[state.startedAt, serverRun.statisticsResetAt]]],
    ["pg_control_system", [[serverRun.systemId]]],
    ["pg_walfile_name", [[serverRun.timeline, serverRun.walPosition]]],
    ["pg_stat_get_xact_tuples", state.counts],
    ["NOT indisvalid", []],
    ["pg_locks", state.locks],
    ["pg_current_xact_id", [[state.transactionId]]],
    ["pg_xact_status", [[state.status]]],
  ];
  return byPart.find(([part]) => text.includes(part))?.[1] ?? [];
}
