// Asks a database where its hidden columns are and which grants show one, and writes the SQL that mends those grants.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { listHiddenColumns } from "../../../core/sql/hidden-columns.ts";
import { select } from "../inspect/catalog.ts";
import type { Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { exposureQuery } from "./exposure-query.ts";

/** It stays the same through a rename or a detach. */
interface ColumnId {
  readonly id: string;
  readonly number: number;
}

/** A relation in which a login can read what is hidden. */
export interface Exposure {
  /** `view-column`: somebody chose to grant a column of a view that may be computed from a hidden one. */
  readonly kind: "table" | "view" | "view-column";
  readonly relation: string;
  readonly login: string;
  /** Whether that login is the session's. */
  readonly isOwn: boolean;
  /** One for each column. No rename changes them. */
  readonly keys: readonly string[];
  readonly isPublic: boolean;
  readonly hasStatistics: boolean;
  /** Backfills and undos show keys. */
  readonly isInKey: boolean;
  /** The other columns that the login reads there, quoted. They include system columns: a backfill needs `xmin`. */
  readonly harmless: readonly string[];
}

export interface HiddenColumns {
  readonly columns: readonly (ColumnId & { readonly name: string; readonly relation: string })[];
  /** Those that use a hidden column or its statistics. */
  readonly views: readonly string[];
  /** The columns of the materialized ones. Each may hold hidden values under another name. */
  readonly materializedColumns: readonly string[];
  /** Of these tables and views and of their indexes, without schemas. */
  readonly names: readonly string[];
  /** The names of functions that get hidden values, whatever the login may read. */
  readonly functions: readonly string[];
  readonly exposures: readonly Exposure[];
  /** Columns that are computed from hidden ones, and don't count as hidden. */
  readonly generated: readonly (ColumnId & { readonly name: string; readonly isReadable: boolean })[];
}

type Answer = HiddenColumns & { readonly former: readonly ColumnId[] };

/** Beside the listed ones, it has the generated and the formerly listed columns that no login can read. */
export async function readHiddenColumns(session: Session, entry: DatabaseEntry): Promise<HiddenColumns> {
  const listed = await readListedColumns(session, entry);
  const more = [...listed.former, ...listed.generated.filter(({ isReadable }) => !isReadable)];
  return more.length === 0 ? listed : ask(session, entry, more);
}

export function readListedColumns(session: Session, entry: DatabaseEntry): Promise<Answer> {
  return ask(session, entry, []);
}

/** After DDL: what was hidden stays so under any name, and so does a column that is newly computed from it. */
export async function followHiddenColumns(
  session: Session,
  entry: DatabaseEntry,
  earlier: HiddenColumns,
): Promise<HiddenColumns> {
  const found = await ask(session, entry, earlier.columns);

  // A new partition has its table's generated columns, which go by name.
  const added = found.generated.filter(({ id, number, name }) =>
    earlier.generated.every((old) => old.name !== name && (old.id !== id || old.number !== number)),
  );
  return added.length === 0 ? found : ask(session, entry, [...found.columns, ...added]);
}

async function ask(session: Session, entry: DatabaseEntry, followed: readonly ColumnId[]): Promise<Answer> {
  const listed = JSON.stringify(listHiddenColumns(entry));
  const ids = JSON.stringify(followed.map(({ id, number }) => ({ id, number })));

  const [answer] = await select<Answer>(session, exposureQuery, [listed], [ids], listUsers(entry));
  if (answer === undefined) throw new QueryError("lost");
  return answer;
}

export const listUsers = ({ logins }: DatabaseEntry): readonly string[] =>
  [logins.read, logins.write].flatMap((login) => login?.user ?? []);

export type OpenGrant = Pick<Exposure, "relation" | "login" | "isPublic" | "harmless">;

/** Revoking a column does nothing under a grant on its table. */
export function formatMendingSql(exposures: readonly OpenGrant[]): string {
  const statements: string[] = [];
  for (const [relation, found] of Map.groupBy(exposures, (one) => one.relation)) {
    const everybody = found.some(({ isPublic }) => isPublic) ? ["PUBLIC"] : [];
    statements.push(`REVOKE SELECT ON ${relation} FROM ${[...listLogins(found), ...everybody].join(", ")};`);

    for (const [columns, readers] of Map.groupBy(found, ({ harmless }) => harmless.join(", ")))
      if (columns !== "")
        statements.push(`GRANT SELECT (${columns}) ON ${relation} TO ${listLogins(readers).join(", ")};`);
  }
  return statements.join(" ");
}

const listLogins = (exposures: readonly OpenGrant[]): readonly string[] => [
  ...new Set(exposures.map(({ login }) => login)),
];
