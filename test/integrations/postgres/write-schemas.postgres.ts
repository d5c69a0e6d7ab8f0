// Tests writes on the real PostgreSQL where the schema has triggers or changes meanwhile, and where code changes the session.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createDatabase, openClient, startDatabaseServer, throughPgbouncer } from "../../postgres/databases.ts";
import { sql } from "../../postgres/fresh.ts";
import { hasNoTransaction, isWaitingForLock, readValue, untilTrue, writeTo } from "../../support/sql-writes.ts";

const trigger = (name: string, body: string) =>
  `CREATE OR REPLACE FUNCTION ${name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ${body} END $$;`;
const touch = trigger("touch", "NEW.updated_at = now(); RETURN NEW;");
const server = await startDatabaseServer({ after });
const shop = await createDatabase(
  server,
  "shop",
  `CREATE TABLE orders (id int PRIMARY KEY, n int DEFAULT 0, price int, updated_at timestamptz);
  CREATE TABLE notes (id int PRIMARY KEY);
  CREATE TABLE first (n int);
  CREATE TABLE second (n int);
  INSERT INTO orders VALUES (1);
  ${touch}
  ${trigger("nothing", "RETURN NULL;")}
  ${trigger("defer_more", "SET CONSTRAINTS ALL DEFERRED; INSERT INTO second VALUES (1); RETURN NULL;")}
  ${trigger("tell", "RAISE 'synchronous_commit is %', current_setting('synchronous_commit');")}
  CREATE TRIGGER touch BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION touch();
  CREATE TRIGGER priced AFTER UPDATE OF price ON orders FOR EACH ROW EXECUTE FUNCTION nothing();
  CREATE CONSTRAINT TRIGGER first AFTER INSERT ON first INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION defer_more();
  CREATE CONSTRAINT TRIGGER second AFTER INSERT ON second INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION tell();`,
);
const bump = "UPDATE orders SET n = n + 1 WHERE id = 1";
const block = { kind: "ddl", maxRows: null, countable: false } as const;

for (const isolation of ["read committed", "repeatable read"])
  test(`under ${isolation}`, async (t) => {
    await sql(shop.adminUrl, `ALTER ROLE shop_write SET default_transaction_isolation = '${isolation}'`);
    t.after(() => sql(shop.adminUrl, "ALTER ROLE shop_write RESET default_transaction_isolation"));
    const migration = await openClient(t, shop.appUrl);
    /** The migration commits after the plan, while the write waits for its lock. */
    const during = async (ddl: string, text: string, undo: string) => {
      await migration.query(`BEGIN; LOCK orders, notes; ${ddl}`);
      const ended = writeTo(shop, text, { lockTimeoutMs: 60_000 });
      await untilTrue(shop, isWaitingForLock);
      await migration.query("COMMIT");
      const { kind, cause } = await ended;
      await migration.query(undo);
      assert.deepEqual([kind, cause?.kind], ["rolled-back", "schema-changed"], JSON.stringify(cause));
      return cause.added;
    };

    await t.test("a trigger that sets updated_at, or that is on another column, lets an UPDATE commit", async () => {
      const end = await writeTo(shop, bump);
      assert.equal(end.kind, "committed", JSON.stringify(end));
      assert.equal(await readValue(shop, "SELECT updated_at IS NOT NULL FROM orders"), "true");
    });

    await t.test("a new trigger rolls back, also beside code that was approved", async () => {
      const create = "CREATE TRIGGER drops BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION nothing()";
      const added = await during(create, "UPDATE orders SET price = 1", "DROP TRIGGER drops ON orders");
      assert.deepEqual(added, ["Trigger drops on public.orders runs"]);
    });

    await t.test("so does a new body of a trigger's function", async () => {
      const body = trigger("touch", "NEW.price = 0; RETURN NEW;");
      assert.deepEqual(await during(body, bump, touch), ["Trigger touch on public.orders runs"]);
    });

    await t.test("so does a new cascade", async () => {
      const create = "CREATE TABLE replies (note int REFERENCES notes ON DELETE CASCADE)";
      assert.match((await during(create, "DELETE FROM notes", "DROP TABLE replies")).join(), /Cascade.*replies/);
    });
  });

test("code can't make the commit asynchronous", async () => {
  const text = "DO $$ BEGIN SET LOCAL synchronous_commit = off; INSERT INTO first VALUES (1); END $$";
  const { cause } = await writeTo(shop, text, block);
  assert.match(cause.serverText, /synchronous_commit is (on|local)/);
});

test("behind PgBouncer, the next write inherits nothing from code", async (t) => {
  const pooled = await throughPgbouncer(t, shop, { poolSize: 1 });
  await sql(shop.adminUrl, "GRANT TEMPORARY ON DATABASE shop TO shop_write");
  const text = `DO $$ BEGIN CREATE TEMP TABLE orders AS SELECT 1 AS id, 0 AS n; PERFORM pg_advisory_lock(7);
    SET search_path = pg_catalog; END $$`;
  const hasNoLock = "NOT EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory')";
  assert.equal((await writeTo(pooled, text, block)).kind, "committed");
  assert.equal(await readValue(shop, `SELECT ${hasNoLock}`), "true");
  const { changed } = await writeTo(pooled, bump);
  assert.equal(changed?.tables[0].table, "public.orders");
  assert.equal((await writeTo(pooled, text, { ...block, beforeCommit: async () => "No." })).kind, "rolled-back");
  assert.equal((await writeTo(pooled, `${text}; SELECT 1 / 0`, block)).kind, "rolled-back");
  await untilTrue(shop, `${hasNoLock} AND ${hasNoTransaction}`);
});
