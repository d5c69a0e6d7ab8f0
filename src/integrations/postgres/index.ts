// Defines PostgreSQL as an outside system. Each entry of the section `databases` is one of its servers.

import { type DatabaseEntry, databaseSystem, loginKinds } from "../../core/config/databases.ts";
import type { Database } from "../../core/ports/databases.ts";
import type { DatabaseSystem } from "../system/database.ts";
import type { ConfiguredServer } from "../system/define.ts";
import { createBatches } from "./batch/index.ts";
import { openConnector } from "./connector.ts";
import { createMonitor, openStopEffect } from "./monitor/index.ts";
import type { Connector } from "./port.ts";
import type { DatabaseSettings } from "./server.ts";
import { sqlParser } from "./statements/index.ts";

/** Each member loads its code by `import()`, so that a bot without databases loads none of it. */
function createDatabase(connector: Connector): Database {
  return {
    entry: connector.entry,
    check: (login) => connector.check(login),
    write: async (job) => (await import("./write/run.ts")).runWrite(connector, job),
    findTransaction: async (...asked) => (await import("./write/outcome.ts")).findTransaction(connector, ...asked),
    batches: createBatches(connector),
    monitor: createMonitor(connector),
    maintenance: async () => (await import("./maintenance/index.ts")).createMaintenance(connector),
    undo: async () => (await import("./undo/port.ts")).createUndo(connector),
    readStatements: sqlParser.readStatements,
    inspect: async (request) => (await import("./inspect/inspect.ts")).inspect(connector, request),
    checkWritePlan: async (input) => (await import("./read/write-plan.ts")).checkWritePlan(connector, input),
    read: async (order) => (await import("./read/run.ts")).runRead(connector, order),
  };
}

export const postgres: DatabaseSystem = {
  name: databaseSystem,
  title: "PostgreSQL",
  verbs: [],
  configured: ({ databases, database }) => databases.map((entry) => toServer(entry, database.urlEnv)),
  openDatabase({ settings, ownSecrets }: ConfiguredServer<DatabaseSettings>, lookUpSecret) {
    const { connector, ...rest } = openConnector(settings, lookUpSecret, ownSecrets);
    return { ...rest, port: connector, database: createDatabase(connector) };
  },
  // One login is enough to see that it answers. `doctor` tries them all.
  examine: (connector: Connector) =>
    connector.check(loginKinds.find((kind) => connector.entry.logins[kind] !== undefined) ?? "monitor"),
  effects: (connector: Connector) => ({ open: (change, key) => openStopEffect(connector, change, key) }),
};

function toServer(entry: DatabaseEntry, storeUrlEnv: string): ConfiguredServer<DatabaseSettings> {
  return {
    name: entry.name,
    title: `Database ${entry.name}`,
    called: `database ${entry.name}`,
    url: entry.url,
    tokenEnv: null,
    caFile: entry.caFile ?? null,
    privateAddresses: true,
    clusters: [...new Set(entry.workloads.map(({ cluster }) => cluster))],
    settings: { entry, storeUrlEnv },
  };
}
