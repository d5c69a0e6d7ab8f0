// Implements the port for maintenance.

import { isRefusal } from "../../../core/refusal.ts";
import type { DatabaseMaintenance } from "../../../core/sql/database-maintenance.ts";
import type { Connector } from "../port.ts";
import { readRelations } from "./catalog.ts";
import { checkOptionalIndexes } from "./optional-indexes.ts";
import { prepare } from "./prepare.ts";
import { findRunning } from "./progress.ts";
import { compareCatalog } from "./result.ts";
import { runMaintenance } from "./run.ts";
import { ask, inTransaction, readWork } from "./session.ts";

export function createMaintenance(connector: Connector): DatabaseMaintenance {
  return {
    async check(order) {
      const work = await readWork(connector, order);
      const prepared = await ask(connector, order.requestId, (session) => prepare(session, work));
      return isRefusal(prepared) ? prepared : prepared.way;
    },
    checkOptionalIndexes: (order, statements) =>
      ask(connector, order.requestId, (session) =>
        inTransaction(session, order, (transaction) =>
          checkOptionalIndexes(transaction, { ...order, database: connector.entry.name }, statements),
        ),
      ),
    run: async (job) => runMaintenance(connector, { ...job, ...(await readWork(connector, job)) }),
    find: (requestId, action) => ask(connector, requestId, (session) => findRunning(session, requestId, action)),
    async readResult(order, start) {
      const { requestId } = order;
      const { maintenance } = await readWork(connector, order);
      const relations = await ask(connector, requestId, (session) =>
        inTransaction(session, { requestId }, (transaction) => readRelations(transaction, maintenance, start)),
      );
      return isRefusal(relations) ? relations : compareCatalog(maintenance, start, relations);
    },
  };
}
