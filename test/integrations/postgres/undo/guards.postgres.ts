// Tests on the real PostgreSQL when a write has no undo, and when a write or its undo rolls back.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createDatabase, openClient, startDatabaseServer, throughPgbouncer } from "../../../postgres/databases.ts";
import { sql } from "../../../postgres/fresh.ts";
import { isWaitingForLock, readValue, untilTrue } from "../../../support/sql-writes.ts";
import { dumpRows, openStage } from "./stage.ts";

const table = (name: string) =>
  `CREATE TABLE ${name} (id int PRIMARY KEY, n int, note text); INSERT INTO ${name} SELECT i, i, 'a' FROM generate_series(1, 5) i;`;
const withTrigger = (name: string, when: string, body: string) => `${table(name)}
  CREATE FUNCTION on_${name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ${body}; RETURN NEW; END $$;
  CREATE TRIGGER fires ${when} ON ${name} FOR EACH ROW EXECUTE FUNCTION on_${name}();`;

const server = await startDatabaseServer({ after });
const shop = await createDatabase(
  server,
  "shop",
  `${["orders", "ranks", "people", "tenants", "split", "kept", "grown"].map(table).join("")}
  CREATE TABLE log (n int); CREATE VIEW recent AS TABLE orders; CREATE UNIQUE INDEX ON ranks (n); ANALYZE ranks;
  CREATE TABLE items (id int PRIMARY KEY, of int REFERENCES orders ON DELETE CASCADE);
  CREATE TABLE tags (of int REFERENCES ranks ON DELETE CASCADE);
  REVOKE SELECT ON people FROM shop_write, shop_read; GRANT SELECT (id, n) ON people TO shop_write;
  GRANT SELECT (id) ON people TO shop_read; REVOKE DELETE ON kept FROM shop_write;
  ALTER TABLE tenants ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON tenants USING (note = current_setting('app.tenant'));
  ALTER TABLE split ENABLE ROW LEVEL SECURITY; CREATE POLICY blind ON split FOR UPDATE USING (true);
  CREATE FUNCTION logged() RETURNS int LANGUAGE sql AS 'INSERT INTO log VALUES (1) RETURNING n';
  CREATE FUNCTION quiet() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN logged(); END';
  ${withTrigger("audited", "AFTER INSERT", "INSERT INTO log VALUES (1)")}
  ${withTrigger("stamped", "BEFORE UPDATE", "IF NEW.n = 0 OR TG_OP = 'UPDATE' THEN NEW.note := md5(OLD.note); END IF")}
  ${withTrigger("rebuilt", "BEFORE UPDATE", "NEW := ROW(NEW.id, NEW.n, OLD.note || 'x')")}
  ${withTrigger("moved", "BEFORE UPDATE", "NEW := ROW(NEW.id + 10, NEW.n, NEW.note)")}`,
);
const stage = openStage(shop, { settings: { "app.tenant": "a" }, lockTimeoutMs: 60_000 });
const committed = { kind: "committed", returned: [] };

async function write(text: string, on = stage) {
  const { kind, cause, saved } = await on.write(text);
  assert.equal(kind, "committed", JSON.stringify(cause));
  return saved;
}

test("the forecast says why a write will have no undo", async () => {
  for (const [text, why] of [
    ["DELETE FROM log", /public.log has no key/],
    ["DELETE FROM ranks", /public.tags has no key/],
    ["UPDATE orders SET id = 9 WHERE id = 1", /may change the key public.orders.id/],
    ["UPDATE recent SET n = 1", /is a view/],
    ["DELETE FROM people", /may not read public.people.note/],
    ["UPDATE people SET note = ''", /may not read public.people.note/],
    ["INSERT INTO kept VALUES (9)", /lacks DELETE/],
    ["UPDATE split SET n = 1", /Row security/],
    ["DELETE FROM audited", /trigger fires on public.audited may change other rows/],
    ["UPDATE orders SET n = logged()", /Hidden code may change other rows: public.logged/],
    ["WITH gone AS (DELETE FROM items) DELETE FROM items", /inside WITH/],
    ["MERGE INTO orders USING log ON log.n = id WHEN MATCHED THEN DELETE", /MERGE/],
    ["LOCK orders; UPDATE orders SET n = 1", /Its lock/],
  ] as const)
    assert.match((await stage.forecast(text)).why ?? "possible", why, text);
});

test("Guarantee (databases): A write that was promised an undo commits only once all of its rows are saved", async () => {
  const before = await dumpRows(shop, "orders", "moved", "log");
  for (const [text, why, job] of [
    ["UPDATE orders SET n = quiet()", /changed rows that the bot can't find/, {}],
    ["UPDATE moved SET n = 0", /A key changed/, {}],
    ["UPDATE orders SET note = repeat('x', 2000000)", /more than 8 MiB.*--no-undo/, {}],
    ["UPDATE orders SET n = 0", /could not store them/, { saveRows: async () => false }],
  ] as const)
    assert.match((await stage.write(text, {}, job)).cause?.message ?? "committed", why, text);
  assert.equal(await dumpRows(shop, "orders", "moved", "log"), before);
});

test("Guarantee (databases): An undo rolls back if one of its rows has changed since, or if it would change another", async () => {
  for (const [text, since, why] of [
    ["UPDATE orders SET n = 0", "UPDATE orders SET note = 'b' WHERE id = 2", /1 row of public.orders changed again/],
    ["DELETE FROM orders WHERE id > 3", "INSERT INTO orders VALUES (5)", /changed again/],
    ["INSERT INTO orders VALUES (6), (7)", "DELETE FROM orders WHERE id = 6", /changed again/],
    ["INSERT INTO orders VALUES (8)", "INSERT INTO items VALUES (1, 8)", /too-many-rows/],
    ["INSERT INTO grown VALUES (8)", "ALTER TABLE grown ADD more int DEFAULT 1", /columns or the key of public.grown/],
    ["UPDATE rebuilt SET n = 0", "SELECT", /kept 5 rows of public.rebuilt from being restored/],
  ] as const) {
    const saved = await write(text);
    await sql(shop.appUrl, since);
    const before = await dumpRows(shop, "orders", "items", "grown", "rebuilt");
    assert.match(JSON.stringify(await stage.undo(saved)), why, text);
    assert.equal(await dumpRows(shop, "orders", "items", "grown", "rebuilt"), before);
  }
});

test("a change that commits while the bot waits for its row is saved by a write, and stops an undo", async (t) => {
  const holder = await openClient(t, shop.appUrl);
  const behind = async <T>(n: number, work: () => Promise<T>): Promise<T> => {
    await holder.query(`BEGIN; UPDATE orders SET n = ${n} WHERE id = 1`);
    const [result] = await Promise.all([work(), untilTrue(shop, isWaitingForLock).then(() => holder.query("COMMIT"))]);
    return result;
  };
  const saved = await behind(40, () => write("UPDATE orders SET n = n + 1 WHERE id = 1"));
  assert.deepEqual(saved[0].rows, [{ before: ["1", "40", "a"], after: ["1", "41", "a"] }]);
  assert.match((await behind(50, () => stage.undo(saved))).cause?.message, /changed again/);
});

test("a column that a trigger sets is named, and the others are restored", async () => {
  const text = "UPDATE stamped SET n = 0";
  assert.deepEqual((await stage.forecast(text)).tables[0].notRestored, ["note"]);
  assert.deepEqual(await stage.undo(await write(text)), committed);
  assert.equal(await readValue(shop, "SELECT sum(n) FROM stamped"), "15");
});

test("a statement returns its own rows, without the key that the bot adds", async () => {
  const { returned } = await stage.write("UPDATE kept SET n = 7 WHERE id = 1 RETURNING n -- end", {
    otherKinds: ["read"],
  });
  assert.deepEqual([returned[0].columns.length, returned[0].rows], [1, [["7"]]]);
});

test("behind PgBouncer it restores shifted unique values, a tenant's rows, and a partly readable table", async (t) => {
  const pooled = openStage(await throughPgbouncer(t, shop, { poolSize: 2 }), { settings: { "app.tenant": "a" } });
  const before = await dumpRows(shop, "ranks", "tenants", "people");
  const saved = await write("UPDATE ranks SET n = n - 1; DELETE FROM tenants; UPDATE people SET n = 0", pooled);
  assert.deepEqual(await (await pooled.database.undo()).listReadable(saved), [["id", "n", "note"], [], ["id"]]);
  assert.deepEqual(await pooled.undo(saved), committed);
  assert.equal(await dumpRows(shop, "ranks", "tenants", "people"), before);
});

test("a pool of one connection is found before the vote", async (t) => {
  for (const poolSize of [1, 2]) {
    const undo = await openStage(await throughPgbouncer(t, shop, { poolSize })).database.undo();
    const answers = await Promise.all([1, 2, 3, 4, 5].map(() => undo.hasSecondSession()));
    assert.deepEqual([...new Set(answers)], [poolSize > 1]);
  }
});

test("it saves and restores as many rows as its limit", async () => {
  await sql(shop.appUrl, "INSERT INTO orders SELECT generate_series(1001, 6000); CREATE INDEX ON items (of)");
  await sql(shop.appUrl, "INSERT INTO items SELECT id, id FROM orders WHERE id > 1000");
  const before = await dumpRows(shop, "orders", "items");
  assert.deepEqual(await stage.undo(await write("DELETE FROM orders WHERE id > 1000")), committed);
  assert.equal(await dumpRows(shop, "orders", "items"), before);
});
