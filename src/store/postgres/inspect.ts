// Reads a PostgreSQL server's version and settings, and checks whether the bot can use it.

import { explainRefusal, type ServerFacts } from "./refusals.ts";
import { command, sendOne } from "./send.ts";
import { sharesConnections } from "./session.ts";
import { type PostgresOptions, withOwnConnection } from "./single-connection.ts";

export interface DatabaseInfo extends ServerFacts {
  /** Why it cannot be used, or null. */
  readonly refusal: string | null;
  /** If off, a crash of its machine loses committed data. */
  readonly fsync: boolean;
  /** The server's `synchronous_standby_names`: the standbys that must confirm a commit; "" for none. */
  readonly synchronousStandbys: string;
  readonly maxConnections: number;
  /** By how much this machine's time of day is ahead of the database's. */
  readonly aheadMs: number;
}

const factsQuery = command(`SELECT CAST(current_setting('server_version_num') AS INTEGER) AS version,
  pg_is_in_recovery()::text AS standby, current_setting('default_transaction_read_only') AS readonly,
  current_setting('server_encoding') AS encoding, current_setting('fsync') AS fsync,
  current_setting('synchronous_standby_names') AS standbys, current_setting('max_connections') AS connections,
  CAST(extract(epoch FROM clock_timestamp()) * 1000 AS BIGINT) AS now`);

/** Throws `StoreUnavailable` with a message for the admin if the database is unreachable. */
export async function inspectDatabase(
  options: Pick<PostgresOptions, "settings" | "name" | "local">,
): Promise<DatabaseInfo> {
  const { local, settings } = options;
  const { row, at, shares } = await withOwnConnection(options, async (client) => {
    const before = local.now();
    const { rows } = await sendOne(client, factsQuery);
    const at = (before + local.now()) / 2;
    return { row: rows[0], at, shares: await withOwnConnection(options, (other) => sharesConnections(client, other)) };
  });
  const facts = {
    version: Number(row?.version),
    isStandby: row?.standby === "true",
    isReadOnly: row?.readonly === "on",
    encoding: String(row?.encoding),
    sharesConnections: shares,
  };
  return {
    ...facts,
    refusal: explainRefusal(facts, settings.address),
    fsync: row?.fsync !== "off",
    synchronousStandbys: String(row?.standbys ?? ""),
    maxConnections: Number(row?.connections),
    aheadMs: at - Number(row?.now),
  };
}
