// Finds the tables and views that DO blocks may read. A block has no plan, so each of its words may be a name.

import type { SqlTable } from "../../core/sql/input.ts";
import type { SqlStatement } from "../../core/sql/statements.ts";
import { select } from "./inspect/catalog.ts";
import type { Session } from "./port.ts";

/** The views that a view reads count too. */
const namedQuery = `WITH RECURSIVE named (id) AS (
  SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p', 'v') AND relname = ANY ($1::name[]) AND nspname = ANY ($1::name[] || $2::name[])
  UNION SELECT refobjid FROM named JOIN pg_rewrite r ON ev_class = id AND ev_type = '1'
    JOIN pg_depend ON (classid, objid, refclassid) = (r.tableoid, r.oid, 'pg_class'::regclass))
SELECT format('%I.%I', nspname, relname) AS name, 'select' AS operation
FROM named JOIN pg_class c ON c.oid = id JOIN pg_namespace n ON n.oid = relnamespace`;

/** `path` is the login's `search_path`. The session needs `search_path = pg_catalog`. */
export async function findBlockReads(
  session: Session,
  blocks: readonly Pick<SqlStatement, "text">[],
  path: readonly string[],
): Promise<readonly SqlTable[]> {
  if (blocks.length === 0) return [];
  const words = blocks.flatMap(({ text }) => listWords(text));
  return select<SqlTable>(session, namedQuery, words, path);
}

/** Also those in strings, which the block may execute. */
function listWords(text: string): readonly string[] {
  const bare = text.toLowerCase().match(/[\p{L}\p{N}_]+/gu) ?? [];
  const quoted = text.match(/(?<=")[^"]{1,63}(?=")/g) ?? [];
  return [...bare, ...quoted];
}
