// Tests that a script is rolled back if its own DDL would open a hidden column.
import assert from "node:assert/strict";
import { test } from "node:test";
import { exposureQuery } from "../../../../src/integrations/postgres/columns/exposure-query.ts";
import { resetDatabase } from "../in-process.ts";
import { write } from "../write/in-process.ts";

const tables = `CREATE TABLE users (id int, salary int); CREATE TABLE teams (id int); CREATE TABLE plans (id int);
  GRANT SELECT (id) ON users TO writer; GRANT ALL ON teams TO writer`;
const grant = "GRANT SELECT ON users TO writer";

async function migrate(text, setUp = "", hiddenColumns = ["users.salary"]) {
  await resetDatabase(`${tables}; ${setUp}`);
  const { end, sent } = await write(text, { hiddenColumns });
  return { end, said: end.message ?? end, lookups: sent.filter((one) => one.includes(exposureQuery)).length };
}

test("a grant of a hidden column is rolled back, and commits with the SQL that the refusal offers", async () => {
  const { said } = await migrate(grant);
  assert.match(said, /^It would leave public.users, where the grants don't hide/);
  const mending = said.slice(said.indexOf("REVOKE"));
  assert.equal((await migrate(`${grant}; ${mending}`)).end, "committed");
});

test("a script can't read a hidden column between a grant and its revocation", async () => {
  const between = (text) => migrate(`${grant};\n${text};\nREVOKE SELECT ON users FROM writer`);
  const { said } = await between("INSERT INTO teams SELECT salary FROM users");
  assert.match(said, /^The statement at line 2 reads public.users/);
  assert.equal((await between("INSERT INTO teams VALUES (1)")).end, "committed");
});

test("a view's computed column may be read only if it was granted before the script", async () => {
  const view = "CREATE VIEW pay AS SELECT salary + 0 AS amount FROM users; GRANT SELECT (amount) ON pay TO writer";
  const read = "INSERT INTO teams SELECT amount FROM pay";
  assert.match((await migrate(`${view}; ${read}; DROP VIEW pay`)).said, /reads public.pay/);
  assert.equal((await migrate(`DROP TABLE plans; ${read}`, view)).end, "committed");
});

test("a grant that was there before does not stop other DDL", async () => {
  assert.equal((await migrate("DROP TABLE plans", grant)).end, "committed");
});

test("a hidden column may be renamed only while the grants hide it", async () => {
  const rename = "ALTER TABLE users RENAME salary TO pay";
  assert.match((await migrate(rename, grant)).said, /^“hiddenColumns” would cease to cover public.users/);
  assert.equal((await migrate(rename)).end, "committed");
});

test("of a table with hidden columns, the owner copies only what the login may read", async () => {
  const { said } = await migrate("CREATE TABLE copied AS SELECT salary FROM users");
  assert.equal(said, "The statement at line 1 copies columns that the writing login may not read.");
  assert.equal((await migrate("CREATE TABLE copied AS SELECT id FROM users")).end, "committed");
  assert.equal((await migrate("CREATE TABLE copied AS TABLE plans")).end, "committed");
});

test("a mistake in a copy is reported as the server's error", async () => {
  const { end } = await migrate("CREATE TABLE copied AS SELECT missing FROM users");
  assert.deepEqual([end.kind, end.sqlState], ["error", "42703"]);
});

test("while a write holds its locks, the grants are looked up no more often than needed", async () => {
  assert.equal((await migrate("DROP TABLE plans", "", [])).lookups, 0);
  assert.equal((await migrate("INSERT INTO teams VALUES (1)")).lookups, 1);
  assert.equal((await migrate("DROP TABLE plans; DROP TABLE teams")).lookups, 2);
});
