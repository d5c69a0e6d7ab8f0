// Asks a database where its grants differ from `hiddenColumns`.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { listHiddenColumns } from "../../../core/sql/hidden-columns.ts";
import { select } from "../inspect/catalog.ts";
import type { Session } from "../port.ts";
import { type ColumnLeak, leaksQuery } from "./queries.ts";

/** For the session's login. It needs `search_path = pg_catalog`. */
export async function findLeaks(session: Session, entry: DatabaseEntry): Promise<readonly ColumnLeak[]> {
  const listed = listHiddenColumns(entry);
  return listed.length === 0 ? [] : select<ColumnLeak>(session, leaksQuery, [JSON.stringify(listed)]);
}
