// Writes the SQL that creates a database's logins, with the least rights that the bot needs.

import { createHmac, hash, pbkdf2Sync } from "node:crypto";
import type { LoginKind } from "../../core/config/databases.ts";
import { quoteName } from "../../core/sql/quote-name.ts";
import { type Grants, grantsSql } from "./database-grants-sql.ts";

export interface NewLogin {
  readonly kind: LoginKind;
  readonly user: string;
  /** In ASCII, so that SASLprep leaves it as it is. */
  readonly password: string;
  readonly salt: Buffer;
}

export interface LoginScope {
  readonly database: string;
  readonly schemas: readonly string[];
  /** The role that creates the tables. Empty: the one that runs this SQL. */
  readonly owner: string;
}

export function loginsSql(logins: readonly NewLogin[], scope: LoginScope, more: Grants = {}): string {
  const byKind = Object.fromEntries(logins.map((login) => [login.kind, login]));
  const sections = logins.map((login) => [
    `CREATE ROLE ${login.user} LOGIN PASSWORD '${scramVerifier(login)}';`,
    `GRANT CONNECT ON DATABASE ${quoteName(scope.database)} TO ${login.user};`,
    ...grants(login, scope),
  ]);
  const oldDefault = [
    "-- Before PostgreSQL 15, everybody may create objects in the schema public, and doctor fails for that.",
    "-- Grant CREATE to the roles that need it, and then run: REVOKE CREATE ON SCHEMA public FROM PUBLIC;",
  ];
  return [
    ["-- This creates the bot's logins. Run it in the database, as its admin.", "BEGIN;"],
    ...sections,
    ...grantsSql({ ...more, logins: byKind }).map((section) => [section]),
    [...oldDefault, "COMMIT;"],
  ]
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

/** The role pg_read_all_data is not used, because it covers password hashes and the server's other databases. */
function grants({ kind, user }: NewLogin, { schemas, owner }: LoginScope): readonly string[] {
  const where = `SCHEMA ${schemas.map(quoteName).join(", ")}`;
  const grantAll = (rights: string, objects: string) => [
    `GRANT ${rights} ON ALL ${objects} IN ${where} TO ${user};`,
    `ALTER DEFAULT PRIVILEGES ${owner === "" ? "" : `FOR ROLE ${quoteName(owner)} `}IN ${where} GRANT ${rights} ON ${objects} TO ${user};`,
  ];
  if (kind === "monitor")
    return [`GRANT pg_monitor, pg_signal_backend TO ${user};`, ...grantAll("SELECT", "SEQUENCES")];
  const usage = `GRANT USAGE ON ${where} TO ${user};`;
  if (kind === "read") return [usage, ...grantAll("SELECT", "TABLES"), ...grantAll("SELECT", "SEQUENCES")];
  return [usage, ...grantAll("SELECT, INSERT, UPDATE, DELETE", "TABLES"), ...grantAll("USAGE, SELECT", "SEQUENCES")];
}

/** What PostgreSQL stores of a password (RFC 5803). With it, neither the terminal nor the server's log gets the password. */
function scramVerifier({ password, salt }: NewLogin): string {
  const iterations = 4096;
  const salted = pbkdf2Sync(password, salt, iterations, 32, "sha256");
  const key = (name: string): Buffer => createHmac("sha256", salted).update(name).digest();
  const keys = `${hash("sha256", key("Client Key"), "base64")}:${key("Server Key").toString("base64")}`;
  return `SCRAM-SHA-256$${iterations}:${salt.toString("base64")}$${keys}`;
}
