// Tests `backup` and `restore` on a real PostgreSQL, and between it and SQLite.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { type TestContext, test } from "node:test";
import { freshDatabase, serverUrl, sql, storeAt } from "../../postgres/fresh.ts";
import { releases } from "../../released/releases.ts";
import { testSavedBackups } from "../../released/saved-backup.ts";
import { entriesOf, restoredOf, testMove, testStore } from "./contract.ts";
import { copyKeys, type Installation, installation, unpackDemo } from "./installation.ts";
import { testLost } from "./lost.ts";

const at = (t: TestContext, url: string): Installation =>
  installation(t, { url, open: (directory) => storeAt(t, url, { directory }), rows: (text) => sql(url, text) });
const onPostgres = async (t: TestContext) => at(t, await freshDatabase(t));
const onSqlite = async (t: TestContext) => installation(t);

testStore("PostgreSQL", onPostgres);
testLost("PostgreSQL", onPostgres);
testMove("SQLite to PostgreSQL", onSqlite, onPostgres);
testMove("PostgreSQL to SQLite", onPostgres, onSqlite);
testSavedBackups("PostgreSQL", onPostgres);

test("a restore is refused while a replica holds a lease, and keeps the old tables in a schema", async (t) => {
  const here = await onPostgres(t);
  await here.live(2);
  const file = await here.backUp();
  await here.live(3);
  await here.rows("CREATE TABLE of_others AS SELECT 1 AS one");
  await here.rows(`INSERT INTO leases VALUES ('outbox', 'replica', ${Date.now() + 3_600_000})`);
  assert.match((await here.run("restore", file)).err, /A bot is running on the database /);
  assert.equal(await restoredOf(here), null);
  await here.rows(`UPDATE leases SET until = ${Date.now() - 1_000}`);
  const schema = /is kept as the schema (\w+)/.exec(await here.ok("restore", file))?.[1];
  assert.equal((await here.rows(`SELECT seq FROM ${schema}.audit`)).length, 5);
  assert.equal(await entriesOf(here), 2);
  assert.deepEqual(await here.rows("SELECT * FROM of_others"), [{ one: 1 }]);
});

test("a user who may not create schemas gets copies of the old tables", async (t) => {
  const url = new URL(await freshDatabase(t));
  const user = `cs_${randomBytes(6).toString("hex")}`;
  await sql(url.href, `CREATE ROLE ${user} LOGIN PASSWORD '${user}'; GRANT CREATE ON SCHEMA public TO ${user}`);
  [url.username, url.password] = [user, user];
  t.after(() => sql(serverUrl(), `DROP ROLE ${user}`));
  const here = at(t, url.href);
  await here.live(2);
  const file = await here.backUp();
  await here.live(3);
  const prefix = /is kept as the tables (\w+)\*/.exec(await here.ok("restore", file))?.[1];
  assert.equal((await here.rows(`SELECT seq FROM ${prefix}audit`)).length, 5);
  assert.match(await here.ok("accept"), /\(the tables replaced_.*Grants: none.*ends with #4/s);
  assert.equal(await entriesOf(here), 2);
});

test("tables of a newer version, or of another program, are not replaced", async (t) => {
  const [here, other] = [await onPostgres(t), await onPostgres(t)];
  await here.live(2);
  const file = await here.backUp();
  await here.rows("INSERT INTO migrations VALUES ('9999-tomorrow', 0)");
  await other.rows("CREATE TABLE jobs (title TEXT)");
  for (const one of [here, other])
    assert.match((await one.run("restore", file)).err, /tables of a newer version of Countersign, or of another/);
});

for (const release of releases)
  test(`${release.name}: its store goes into PostgreSQL and out again in its own version`, async (t) => {
    const [old, here, back] = [installation(t), await onPostgres(t), installation(t)];
    unpackDemo(release, old);
    copyKeys(old, here);
    await here.ok("restore", await old.backUp());
    await back.ok("restore", await here.backUp());
    for (const text of ["SELECT name FROM migrations ORDER BY name", "SELECT * FROM requests ORDER BY id"])
      assert.deepEqual(await back.rows(text), await old.rows(text));
    await (await here.open()).close();
    assert.match(await here.ok("audit", "verify"), new RegExp(`${await entriesOf(old)} entries are intact`));
  });
