// Sends approved maintenance, once its caller has stored what the catalog says before it.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { MaintenanceEnd, MaintenanceJob } from "../../../core/sql/database-maintenance.ts";
import { type HiddenColumn, listHiddenColumns } from "../../../core/sql/hidden-columns.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { readScreen, screenMessages } from "../columns/messages.ts";
import { collectNotices } from "../notices.ts";
import type { Connector, Session } from "../port.ts";
import { toCause } from "../write/statements.ts";
import { requestComment } from "../write/transaction.ts";
import { prepare } from "./prepare.ts";
import { inTransaction, onPrimary, type Work } from "./session.ts";
import { applySettings } from "./settings.ts";

export function runMaintenance(connector: Connector, job: MaintenanceJob & Work): Promise<MaintenanceEnd | Refusal> {
  const { requestId, sql, signal, leave } = job;
  return onPrimary(connector, { requestId, signal, leave, withinMs: sql.timeoutMs + minuteMs }, async (session) => {
    const prepared = await prepare(session, job);
    if (isRefusal(prepared)) return prepared;
    if (prepared.way !== "alone")
      return refuse("plan-drifted", `The address of ${job.database} leads to a pooler now.`, "Request it again.");
    const { entry } = connector;
    const hidden = entry.hiddenColumns
      ? await inTransaction(session, job, (one) => readScreen(one.session, entry))
      : null;
    const screened = screenMessages(session, () => ({ hidden, statement: job.statement }));
    if (!prepared.isPooled) await applySettings(session, job);
    return (await job.beforeSend(prepared.start)) ?? send(screened, job, listHiddenColumns(connector.entry));
  });
}

async function send(
  session: Session,
  { requestId, statement, sql }: Work,
  hidden: readonly HiddenColumn[],
): Promise<MaintenanceEnd> {
  const { onNotice, read } = collectNotices();
  const prefix = requestComment(requestId);
  const cause = await session.query(prefix + statement.text, { withinMs: sql.timeoutMs, onNotice }).then(
    () => null,
    (error: unknown) => toCause(error, { ...statement, prefix, hidden }),
  );
  return { cause, notices: read() };
}
