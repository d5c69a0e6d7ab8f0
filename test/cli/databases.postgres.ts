// Tests `init --add database`, and what `doctor` says of a database's logins, on the real PostgreSQL.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { checkDatabases } from "../../src/cli/doctor/databases.ts";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { configWithDatabases } from "../support/databases.ts";
import { onMachine, startInitEnv } from "./init-env.ts";

const server = await startDatabaseServer({ after });
const shop = await createDatabase(server, "shop", "CREATE TABLE orders (id serial, note text)");

async function doctorOn(entry: object): Promise<string> {
  const findings = await checkDatabases({ config: configWithDatabases(entry), secrets: {} });
  return findings.map(({ level, what, saw }) => `${level} ${what.split(" ")[0]}: ${saw}`).join("\n");
}

test("the SQL that init prints creates logins that doctor passes, and shows no password", async (t) => {
  const env = await startInitEnv(t);
  assert.equal((await env.init([...onMachine, "--allow-lockout"])).err, "");
  await sql(server.url, 'CREATE DATABASE "Big ""one""" OWNER shop_app');
  const [adminUrl, appUrl] = [shop.adminUrl, shop.appUrl].map((url) => url.replace(/shop$/, 'Big%20"one"'));
  await sql(appUrl ?? "", 'CREATE SCHEMA "Sales"; CREATE TABLE "Sales".early (id serial)');
  const url = `postgres://127.0.0.1:${server.port}/Big%20%22one%22`;
  const flags = ["--overwrite", "--add", "database", "--name", "big-one", "--url", url, "--ca-file", server.caFile];
  const more = [
    "--allow-lockout",
    "--schemas",
    "public, Sales",
    "--owner",
    "shop_app",
    "--workloads",
    "production:shop/cart",
  ];
  const { out, err } = await env.init([...flags, ...more]);
  assert.match(out, /Run the SQL above.*\n.*doctor --unapproved/, err);
  assert.doesNotMatch(out, /FAIL.*database/);
  assert.match(
    env.read("countersign.yaml"),
    /db-big-one-reads.*sql: read.*\n.*db-big-one-writes.*rows: 100.*approvers/,
  );
  assert.match(env.read("countersign.yaml"), /logins:\n +monitor: \{.*\}\n +read: /);
  const passwords = [...env.read("countersign.env").matchAll(/^DB_BIG_ONE_\w+_PASSWORD=(.{43})$/gm)];
  assert.equal(
    passwords.filter(([, password = ""]) => !`${out}${env.read("countersign.yaml")}`.includes(password)).length,
    3,
  );

  await sql(adminUrl ?? "", /^BEGIN;.*^COMMIT;/ms.exec(out)?.[0] ?? "");
  await sql(appUrl ?? "", "CREATE TABLE later (id serial)");
  const lines = (await env.cli(["doctor", "--unapproved"])).out
    .split("\n")
    .filter((line) => line.includes("database big-one"));
  assert.deepEqual(lines, [
    "ok    monitor login of database big-one: It sees all sessions, and can cancel those that are not a superuser's.",
    "ok    read login of database big-one: It can read 2 tables, and write to none.",
    "ok    write login of database big-one: It can write to 2 tables, and alter or drop none.",
  ]);
  const grants = ["--add", "database-grants", "--hidden-columns", '"Sales".early.id', "--ddl-owner", "shop_app"];
  const added = await env.init([...grants, "--allow-as-owner", "on", "--overwrite", "--allow-lockout"]);
  await sql(adminUrl ?? "", /^BEGIN;.*^COMMIT;/ms.exec(added.out)?.[0] ?? assert.fail(added.err));
  const { out: checked } = await env.cli(["doctor", "--unapproved"]);
  assert.match(checked, /read login.*refuses it the hidden.*does not inherit.*refuses it the hidden/s);
  assert.match(checked, /With --as-owner, scripts run as shop_app/);
  assert.match((await env.init(flags)).err, /There is a database of this name already/);
  const withPassword = await env.init(["--add", "database", "--name", "b", "--url", "postgres://me:hunter2@db.test/b"]);
  assert.match(withPassword.err, /without a user/);
  assert.doesNotMatch(withPassword.err, /hunter2/);
});

const definer = "CREATE FUNCTION wipe() RETURNS void LANGUAGE sql SECURITY DEFINER AS 'DELETE FROM orders'";

/** `other` is a role that the login can become by SET ROLE, and whose rights it does not inherit. */
const cases: readonly (readonly [
  login: "monitor" | "read" | "write",
  given: string,
  undo: string,
  expected: RegExp,
])[] = [
  ["read", "GRANT DELETE ON orders TO me", "", /^fail .* write to public\.orders/],
  ["read", "GRANT TRUNCATE ON orders TO other", "", /^fail .* write to public\.orders/],
  ["read", "GRANT UPDATE (note) ON orders TO me", "", /^fail .* write to public\.orders/],
  ["read", "GRANT INSERT ON orders TO PUBLIC", "REVOKE ALL ON orders FROM PUBLIC", /^fail .* write to public\.orders/],
  ["read", "CREATE VIEW v AS TABLE orders; GRANT UPDATE ON v TO me", "DROP VIEW v", /^fail .* write to public\.v/],
  [
    "read",
    "CREATE TABLE t (); ALTER TABLE t OWNER TO other; REVOKE ALL ON t FROM other",
    "",
    /^fail .* owner, table public\.t/,
  ],
  ["read", "GRANT USAGE ON orders_id_seq TO me", "", /^fail .* sequences public\.orders_id_seq/],
  ["read", "GRANT CREATE ON SCHEMA public TO me", "", /^fail .* create objects in schema public/],
  ["read", "GRANT CREATE ON DATABASE shop TO other", "", /^fail .* create schemas/],
  ["read", "GRANT pg_write_all_data TO other", "", /^fail .* use pg_write_all_data/],
  ["read", "GRANT pg_signal_backend TO me", "", /^fail .* use pg_signal_backend/],
  ["read", "GRANT EXECUTE ON FUNCTION pg_reload_conf TO me", "", /^fail .* EXECUTE on pg_reload_conf/],
  ["read", "GRANT pg_read_server_files TO me", "", /^fail .* by pg_read_server_files/],
  ["read", "GRANT EXECUTE ON FUNCTION lo_export TO me", "", /^fail .* by EXECUTE on lo_export/],
  ["read", "GRANT pg_read_all_data TO me", "", /^ok .*\nwarn .* password hashes/],
  ["read", definer, "DROP FUNCTION wipe", /^ok .*\nwarn .* SECURITY DEFINER .*: public\.wipe\(\)\.$/],
  ["read", `${definer}; REVOKE ALL ON FUNCTION wipe FROM PUBLIC`, "DROP FUNCTION wipe", /^ok [^\n]*$/],
  ["read", "CREATE EXTENSION dblink", "DROP EXTENSION dblink", /^ok .*\nwarn .* call dblink.*: dblink, /],
  ["read", "ALTER ROLE me SUPERUSER", "", /^fail .* is a superuser/],
  ["write", "ALTER ROLE other SUPERUSER", "", /^fail .* can become one: other/],
  ["write", "CREATE ROLE rds_superuser ROLE other", "DROP ROLE rds_superuser", /^fail .* one: rds_superuser/],
  ["write", "GRANT pg_execute_server_program TO other", "", /^fail .* by pg_execute_server_program/],
  ["write", "GRANT UPDATE (rolsuper) ON pg_authid TO me", "", /^fail .* by writes to pg_authid/],
  ["write", "GRANT ALTER SYSTEM ON PARAMETER archive_command TO me", "", /^fail .* ALTER SYSTEM on archive_command/],
  ["write", "GRANT shop_app TO me", "", /^ok .* write to 1 table, and alter or drop \d objects/],
  ["write", "", "", /^warn .* no table/],
  ["monitor", "ALTER ROLE me CREATEROLE", "", /^fail .* by CREATEROLE/],
  ["monitor", "ALTER ROLE other REPLICATION", "", /^fail .* by REPLICATION/],
  ["monitor", "GRANT pg_monitor TO other", "", /^warn .* does not see/],
];

test("Guarantee (policy): doctor fails where a database's reader can write, or a login can become a superuser", async () => {
  const { passwordFile } = (shop.entry.logins as Record<string, { passwordFile: string }>).read ?? {};
  const roles = `CREATE ROLE me LOGIN NOINHERIT PASSWORD '${shop.passwords[shop.users.read]}'; CREATE ROLE other ROLE me`;
  const wrong: string[] = [];
  for (const [login, given, undo, expected] of cases) {
    await sql(shop.adminUrl, `${roles}; ${given}`);
    const said = await doctorOn({ ...shop.entry, logins: { [login]: { user: "me", passwordFile } } });
    if (!expected.test(said)) wrong.push(`${given}: ${said}`);
    await sql(shop.adminUrl, `${undo}; DROP OWNED BY me, other; DROP ROLE me, other`);
  }
  assert.deepEqual(wrong, []);
});

test("doctor names a missing variable, a login that can't connect, and an environment of no cluster", async () => {
  const logins = { read: { user: "nobody", passwordEnv: "UNSET" } };
  assert.match(await doctorOn({ ...shop.entry, logins }), /^fail database: .*UNSET is not set/);
  const said = await doctorOn({ ...shop.entry, url: `${shop.entry.url}s`, environment: "prod" });
  assert.match(said, /^(fail \w+: Database shop does not exist on its server\.\n){3}warn .* environment prod\.$/);
});
