// Saves what only the requester of a write may see: the rows that it returned, and the database's messages.

import type { Request } from "../../../core/records/request.ts";
import { findSql } from "../../../core/records/sql.ts";
import { maySeeMessages } from "../../../core/sql/notices.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { saveSqlOutput } from "../output/save.ts";
import type { WriteResult } from "./run.ts";

const narrow = "The write itself is complete. To see more, request a read.";

/** Never rejects, since the outcome must still be recorded. The result then says that the output is lost. */
export async function saveForRequester(deps: Deps, request: Request, found: WriteResult): Promise<WriteResult> {
  const { kind, message, hasWarning, returned = [], notices = [], serverText } = found;
  const sql = findSql(request.plan.changes);
  const error = sql !== null && maySeeMessages(sql) ? serverText : undefined;
  if (returned.length === 0 && notices.length === 0 && error === undefined) return found;
  try {
    const tables = returned.map((rows) => ({ ...rows, narrow }));
    const asJson = sql?.asJson;
    const result = { kind, message, ...(hasWarning !== undefined && { facts: { hasWarning } }) };
    await saveSqlOutput(deps, request, { result, summary: message, tables, notices, error, asJson });
    return found;
  } catch (thrown) {
    const fields = { request: request.id, error: thrown instanceof Error ? thrown : undefined };
    deps.log.warn("the output of a write was not saved", fields);
    return { kind, hasWarning, message: `${message} Its output could not be saved.` };
  }
}
