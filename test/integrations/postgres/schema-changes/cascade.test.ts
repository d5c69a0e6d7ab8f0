// Tests that a script is rolled back if its CASCADE drops or empties more than its plan names.
import assert from "node:assert/strict";
import { test } from "node:test";
import { select } from "../../../../src/integrations/postgres/inspect/catalog.ts";
import { resetDatabase, session } from "../in-process.ts";
import { write } from "../write/in-process.ts";

const viewsQuery = `SELECT format('pg_class %s 0', oid) AS key, 'view' AS type, 'public.' || relname AS identity
  FROM pg_class WHERE relkind = 'v' AND relnamespace = 'public'::regnamespace`;

/** A second connection, to which the views of now stay dependents of the dropped table. */
async function fakeSecondSession() {
  const views = await select(session, viewsQuery);
  const toRows = (objects) => objects.map((one) => [JSON.stringify(one)]);

  async function answer(text, [keys] = []) {
    if (text.includes("*/ SELECT age(")) return [["1", "in progress"]];
    if (text.includes("RECURSIVE reached"))
      return toRows(views.map((view) => ({ ...view, how: keys.includes(view.key) ? "root" : "n" })));
    if (!text.includes("SELECT key FROM")) return [];

    const left = (await select(session, viewsQuery)).map(({ key }) => key);
    return toRows(views.filter(({ key }) => !left.includes(key)));
  }
  return { query: async (text, { values }) => ({ rows: await answer(text, values) }) };
}

const view = "CREATE VIEW recent AS TABLE orders";
const dropOrders = "DROP TABLE orders CASCADE";
const took = (...names) => ({ kind: "cascade", names });

/** The first `busy` tries for a second connection fail. */
async function drop(text, { setUp = view, plan = {}, busy = 0 } = {}) {
  await resetDatabase(`CREATE TABLE orders (id int); ${setUp}`);
  const second = await fakeSecondSession();
  let tries = 0;
  const connect = () => (tries++ < busy ? undefined : second);
  return (await write(text, { plan, connect })).end;
}

test("CASCADE may drop only what the plan names", async () => {
  assert.deepEqual(await drop(dropOrders), took("view public.recent"));
  assert.equal(await drop(dropOrders, { plan: { preview: { cascade: ["view public.recent"] } } }), "committed");
});

test("a plan without a preview lets CASCADE drop whatever it reaches", async () => {
  assert.equal(await drop(dropOrders, { plan: { preview: undefined } }), "committed");
});

test("a view that the script has dropped by name does not count as taken", async () => {
  const setUp = `${view}; CREATE VIEW late AS TABLE orders`;
  assert.deepEqual(await drop(`DROP VIEW recent; ${dropOrders}`, { setUp }), took("view public.late"));
});

test("a view that outlasts the statement does not count as taken", async () => {
  const setUp = `${view}; CREATE VIEW kept AS SELECT 1`;
  assert.deepEqual(await drop(dropOrders, { setUp }), took("view public.recent"));
});

test("a CASCADE that took anything is rolled back if no second connection can check it", async () => {
  for (const text of [dropOrders, `COMMENT ON TABLE orders IS 'old'; ${dropOrders}`])
    assert.match((await drop(text, { busy: 1 })).message, /^The bot could not check what CASCADE dropped/);
  assert.equal(await drop("DROP TABLE IF EXISTS missing, orders CASCADE", { setUp: "", busy: 1 }), "committed");
});

const atStartOfDrop = (body) => `RESET ROLE;
  CREATE FUNCTION on_drop() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN ${body}; END $$;
  CREATE EVENT TRIGGER on_drop ON ddl_command_start WHEN TAG IN ('DROP TABLE') EXECUTE FUNCTION on_drop()`;

test("a statement that drops nothing commits, whatever its notices say", async () => {
  const setUp = atStartOfDrop("RAISE NOTICE 'wird übersprungen'");
  assert.equal(await drop("DROP TABLE IF EXISTS missing CASCADE", { setUp }), "committed");
});

test("a CASCADE is rolled back if the bot can't look up what it starts from", async () => {
  const collation = `CREATE COLLATION plain FROM "C"`;
  const text = "DROP COLLATION plain CASCADE";
  assert.deepEqual(await drop(text, { setUp: `${collation}; ALTER TABLE orders ADD note text COLLATE plain` }), took());
  assert.equal(await drop(text, { setUp: collation }), "committed");
});

test("a CASCADE is rolled back if its name has come to mean another table", async () => {
  const setUp = `CREATE TABLE archive.orders (id int); CREATE VIEW archive.recent AS TABLE archive.orders;
    ${atStartOfDrop("SET LOCAL search_path = archive")}`;
  assert.deepEqual(await drop(dropOrders, { setUp }), took());
});

const emptyOrders = "TRUNCATE orders CASCADE";
const link = (table) => `ALTER TABLE ${table} ADD FOREIGN KEY (id) REFERENCES orders`;

async function empty(text, setUp = "") {
  await resetDatabase(`CREATE TABLE orders (id int PRIMARY KEY); CREATE TABLE items (id int);
    CREATE TABLE archive.orders (id int); GRANT ALL ON orders, items, archive.orders TO writer; ${setUp}`);
  return (await write(text)).end;
}

test("TRUNCATE may empty only the tables that the plan says it empties", async () => {
  const text = `INSERT INTO items VALUES (NULL); ${link("items")}; ${emptyOrders}`;
  assert.deepEqual(await empty(text), took("the rows of public.items"));
  assert.equal(await empty(text, link("items")), "committed");
});

test("a table of the same name in another schema does not pass for the typed one", async () => {
  assert.deepEqual(await empty(`${link("archive.orders")}; ${emptyOrders}`), took("the rows of archive.orders"));
});

test("a script may empty a table that it has renamed, and alter another", async () => {
  const text = "ALTER TABLE items ADD n int; ALTER TABLE orders RENAME TO former; TRUNCATE former CASCADE";
  assert.equal(await empty(text), "committed");
});

test("a block's CASCADE may empty no further table", async () => {
  const block = `DO $$ BEGIN ${emptyOrders}; END $$`;
  assert.deepEqual(await empty(block, link("items")), { kind: "block-cascade", names: ["the rows of public.items"] });
  assert.equal(await empty(block), "committed");
});
