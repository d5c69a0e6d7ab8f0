// Sets up databases that people reach through the bot, on a real server with TLS: logins, a standby, PgBouncer.
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import pg from "pg";
import type { Grants } from "../../src/cli/init/database-grants-sql.ts";
import { loginsSql } from "../../src/cli/init/database-sql.ts";
import { type LoginKind, loginKinds } from "../../src/core/config/databases.ts";
import type { Teardown } from "../support/test-env.ts";
import { sql } from "./fresh.ts";
import { startPgbouncer } from "./pgbouncer.ts";
import { dataIn, type Server, startServer } from "./server.ts";
import { type Standby, startStandby } from "./standby.ts";

export interface TestDatabase {
  readonly server: Server;
  /** Its entry of the section `databases`. The passwords are in files, so the bot needs no variable. */
  readonly entry: { readonly name: string; readonly url: string } & Readonly<Record<string, unknown>>;
  readonly users: Readonly<Record<LoginKind, string>>;
  /** By user. */
  readonly passwords: Readonly<Record<string, string>>;
  /** Of the superuser, and of the role that owns the tables. Both go to the server directly. */
  readonly adminUrl: string;
  readonly appUrl: string;
}

/** Start one for each file: it costs a second of CPU, and a database on it a tenth. A setting is `max_connections=20`. */
export async function startDatabaseServer(t: Teardown, settings: readonly string[] = []): Promise<Server> {
  const server = await startServer(process.env, { settings: ["fsync=off", ...settings] });
  t.after(() => server.stop());
  return server;
}

/** Has the logins that `init` prints. The owner `NAME_app` runs `tables`; the logins also get the tables that it creates later. */
export async function createDatabase(
  server: Server,
  name: string,
  tables = "",
  grants: Grants = {},
): Promise<TestDatabase> {
  const [owner, ownerPassword] = [`${name}_app`, randomBytes(12).toString("hex")];
  await sql(server.url, `CREATE ROLE ${owner} LOGIN PASSWORD '${ownerPassword}'`);
  await sql(server.url, `CREATE DATABASE ${name} OWNER ${owner}`);
  const adminUrl = server.url.replace(/postgres$/, name);
  const appUrl = `postgres://${owner}:${ownerPassword}@127.0.0.1:${server.port}/${name}`;
  const logins = loginKinds.map((kind) => {
    const [user, password] = [`${name}_${kind}`, randomBytes(12).toString("hex")];
    const passwordFile = join(server.place.directory, `${user}.password`);
    writeFileSync(passwordFile, `${password}\n`);
    return { kind, user, password, passwordFile, salt: randomBytes(16) };
  });
  await sql(adminUrl, loginsSql(logins, { database: name, schemas: ["public"], owner }, grants));
  if (tables !== "") await sql(appUrl, tables);
  const entry = {
    name,
    url: `postgres://127.0.0.1:${server.port}/${name}`,
    environment: "production",
    caFile: server.caFile,
    logins: Object.fromEntries(logins.map(({ kind, user, passwordFile }) => [kind, { user, passwordFile }])),
  };
  const users = { monitor: `${name}_monitor`, read: `${name}_read`, write: `${name}_write` };
  const passwords = Object.fromEntries(logins.map(({ user, password }) => [user, password]));
  return { server, entry, users, passwords, adminUrl, appUrl };
}

/** The same database, for a bot that connects to another port of loopback. */
export function atPort(database: TestDatabase, port: number | string): TestDatabase {
  return { ...database, entry: { ...database.entry, url: database.entry.url.replace(/:\d+\//, `:${port}/`) } };
}

/** In transaction mode, with TLS. A setting is `max_client_conn = 2`. */
export async function throughPgbouncer(
  t: Teardown,
  database: TestDatabase,
  { poolSize = 20, settings = [] as readonly string[] } = {},
): Promise<TestDatabase> {
  const data = dataIn(database.server.place);
  const tls = [
    "client_tls_sslmode = allow",
    `client_tls_cert_file = ${join(data, "server.crt")}`,
    `client_tls_key_file = ${join(data, "server.key")}`,
  ];
  const more = { passwords: database.passwords, settings: [...tls, ...settings] };
  return atPort(database, new URL(await startPgbouncer(t, database.adminUrl, "transaction", poolSize, more)).port);
}

/** Starts a streaming standby of the database's server. */
export async function onStandby(
  t: Teardown,
  database: TestDatabase,
): Promise<TestDatabase & { readonly server: Standby }> {
  const server = await startStandby(database.server);
  t.after(() => server.stop());
  const moved = (url: string) => url.replace(/:\d+\//, `:${server.port}/`);
  return {
    ...atPort(database, server.port),
    server,
    adminUrl: moved(database.adminUrl),
    appUrl: moved(database.appUrl),
  };
}

/** A session that stays open until the test ends, such as one that holds a lock. */
export async function openClient(t: Teardown, url: string): Promise<pg.Client> {
  const client = new pg.Client({ connectionString: url });
  client.on("error", () => undefined);
  await client.connect();
  t.after(() => client.end());
  return client;
}
