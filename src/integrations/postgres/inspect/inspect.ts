// Asks a database whether it would take SQL from a login.

import type { InspectionRequest, SqlInspection } from "../../../core/ports/sql-inspection.ts";
import { listTableUses, toSqlTable } from "../../../core/records/sql-uses.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { Connector } from "../port.ts";

export function inspect(connector: Connector, request: InspectionRequest): Promise<SqlInspection | Refusal> {
  const { login, statements } = request;
  return connector.withSession({ login, withinMs: 10_000 }, async ({ isStandby }) => {
    if (isStandby && login === "write")
      return refuse(
        "target-refuses",
        `Database ${connector.entry.name} is a standby, so it takes no write.`,
        "Admin: its url must lead to the primary.",
      );
    const tables = listTableUses(statements).map(toSqlTable);
    return { tables, effects: [], hiddenCode: [], definitions: "", estimate: null };
  });
}
