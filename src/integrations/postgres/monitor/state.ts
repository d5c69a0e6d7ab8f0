// Reads the facts by which a database is judged in an outage.

import type { ConnectFailure } from "../../../core/ports/databases.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type {
  Activity,
  DatabaseState,
  IdAge,
  PreparedTransaction,
  ServerSettings,
} from "../../../core/sql/database-state.ts";
import type { Connector } from "../port.ts";
import { type Catalog, msSince, withCatalog } from "./catalog.ts";
import { readInvalidIndexes } from "./indexes.ts";
import { noteBusyPool } from "./pooler.ts";
import { readReplay, readReplicas, readSlots } from "./replication.ts";
import { readSequences } from "./sequences.ts";
import { noActivity, readActivity } from "./sessions.ts";

export function readState(connector: Connector, signal?: AbortSignal): Promise<DatabaseState | ConnectFailure> {
  return withCatalog(connector, signal, async (catalog) => {
    const activity = (await readActivity(catalog)) ?? noActivity;
    await noteBusyPool(catalog, activity.sessions);
    return {
      version: catalog.version,
      isStandby: catalog.isStandby,
      ...activity,
      queryGroups: await activity.groupQueries(),
      settings: await readSettings(catalog),
      prepared: await readPrepared(catalog),
      replicas: await readReplicas(catalog),
      replay: await readReplay(catalog),
      slots: await readSlots(catalog),
      idAges: await readIdAges(catalog),
      roleLimits: await readRoleLimits(catalog),
      invalidIndexes: await readInvalidIndexes(catalog),
      // Last, since it keeps locks until the transaction ends.
      sequences: await readSequences(catalog),
      unseen: catalog.unseen,
    };
  });
}

export function readSessions(connector: Connector, pid: number): Promise<Activity | Refusal> {
  return withCatalog(connector, undefined, async (catalog) => {
    const activity = await readActivity(catalog, pid);
    if (activity !== null) return { ...activity, unseen: catalog.unseen };
    return refuse("target-unreachable", catalog.unseen.join(" "), `See why: \`/ops db ${connector.entry.name}\``);
  });
}

/** `reserved_connections` came with version 16. */
const settingsQuery = `
SELECT current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    - coalesce(current_setting('reserved_connections', true)::int, 0) AS max_connections,
  datconnlimit, setting = 'on' AS is_read_only, source IN ('user', 'database user', 'client', 'session') AS is_own_setting,
  current_setting('synchronous_standby_names') AS standby_names,
  current_setting('synchronous_commit') NOT IN ('off', 'local') AS commits_wait
FROM pg_database, pg_settings WHERE datname = current_database() AND name = 'default_transaction_read_only'`;

async function readSettings(catalog: Catalog): Promise<ServerSettings | null> {
  const [row] = (await catalog.read("the server's limits and settings", settingsQuery)) ?? [];
  if (row === undefined) return null;
  const isOwnSetting = row.flag("is_own_setting");
  if (isOwnSetting && !catalog.isStandby)
    catalog.unseen.push("The bot's login has its own default_transaction_read_only, which hides the database's.");
  return {
    maxConnections: row.number("max_connections"),
    databaseLimit: row.number("datconnlimit") < 0 ? null : row.number("datconnlimit"),
    isReadOnly: row.flag("is_read_only") && !isOwnSetting,
    synchronousStandbys: countSynchronous(row.text("standby_names") ?? ""),
    commitsWaitForStandby: row.flag("commits_wait"),
  };
}

/** The setting is `[FIRST | ANY] N (names)`, or only names. */
function countSynchronous(names: string): number {
  return names.trim() === "" ? 0 : Number(/^\s*(?:first|any)?\s*(\d+)\s*\(/i.exec(names)?.[1] ?? 1);
}

/** Its `gid` is a value from a query, and is not read. Its locks have no pid, and share a virtual transaction id. */
const preparedQuery = `
WITH locks AS MATERIALIZED (SELECT * FROM pg_locks WHERE pid IS NULL OR NOT granted)
SELECT transaction, owner, ${msSince("prepared")} AS age_ms, EXISTS (
  SELECT FROM locks own JOIN locks held USING (virtualtransaction) JOIN locks wanted
    ON (wanted.locktype, wanted.relation, wanted.transactionid, wanted.classid, wanted.objid)
      IS NOT DISTINCT FROM (held.locktype, held.relation, held.transactionid, held.classid, held.objid)
  WHERE own.pid IS NULL AND own.transactionid = transaction AND NOT wanted.granted) AS is_blocking
FROM pg_prepared_xacts WHERE database = current_database() ORDER BY prepared LIMIT 100`;

async function readPrepared(catalog: Catalog): Promise<readonly PreparedTransaction[] | null> {
  const rows = await catalog.read("the prepared transactions", preparedQuery);
  return (
    rows?.map((row) => ({
      xid: row.name("transaction"),
      user: row.name("owner"),
      ageMs: row.number("age_ms"),
      isBlocking: row.flag("is_blocking"),
    })) ?? null
  );
}

/** The oldest database stops the whole server. One whose DROP was interrupted has the limit -2, and does not count. */
const idAgesQuery = `
SELECT DISTINCT ON (kind) kind, datname, age FROM pg_database,
  LATERAL (VALUES ('transaction', age(datfrozenxid)), ('multixact', mxid_age(datminmxid))) AS ages (kind, age)
WHERE datconnlimit <> -2 ORDER BY kind DESC, age DESC, datname <> current_database()`;

async function readIdAges(catalog: Catalog): Promise<readonly IdAge[] | null> {
  const rows = await catalog.read("the age of transaction ids", idAgesQuery);
  return (
    rows?.map((row) => ({
      kind: row.text("kind") === "multixact" ? "multixact" : "transaction",
      database: row.name("datname"),
      age: row.number("age"),
    })) ?? null
  );
}

async function readRoleLimits(catalog: Catalog): Promise<DatabaseState["roleLimits"]> {
  const rows = await catalog.read(
    "the roles' connection limits",
    "SELECT rolname, rolconnlimit FROM pg_roles WHERE rolconnlimit > 0 AND NOT rolsuper AND rolname <> session_user",
  );
  return rows?.map((row) => ({ user: row.name("rolname"), limit: row.number("rolconnlimit") })) ?? null;
}
