// Writes in batches in one database. Their code is loaded at the first use.

import type { DatabaseBatches } from "../../../core/sql/database-batches.ts";
import type { Connector } from "../port.ts";

export function createBatches(connector: Connector): DatabaseBatches {
  return {
    plan: async (statement, reached, planned = {}) =>
      (await import("./plan.ts")).planBatches(connector, statement, { reached, planned }),
    run: async (job) => (await import("./run.ts")).runBatches(connector, job),
    countMatching: async (job) => (await import("./count-matching.ts")).countMatching(connector, job),
    readStandbys: async (signal) => (await import("./standbys.ts")).readStandbys(connector, signal),
  };
}
