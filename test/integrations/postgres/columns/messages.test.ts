// Tests which of the server's errors and notices are kept from a requester, since they may quote hidden columns.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  namesHiddenRelation,
  readScreen,
  screenMessages,
  screenRead,
} from "../../../../src/integrations/postgres/columns/messages.ts";
import { QueryError } from "../../../../src/integrations/postgres/query-error.ts";
import { shop } from "../../../commands/databases/shop.ts";
import { scriptedConnector } from "../scripted-connector.ts";
import { assertRows, statement } from "../statements/read.ts";

const hidden = {
  columns: [{ name: "salary" }],
  names: ["users"],
  materializedColumns: ["pay"],
  functions: ["audit", 'a"b'],
};
const message = 'bad value: "90000"';
const redacted = "bad value: [redacted: value]";
const withheld = "[withheld: it may quote hidden columns]";

const update = "UPDATE users SET id = 1";
const index = "CREATE INDEX ON users (rate(salary))";
const block = "DO $$ BEGIN NULL; END $$";
const inFunction = (name) => `PL/pgSQL function ${name}() line 1 at RAISE`;

const failing = (error, running) => screenMessages(scriptedConnector([[/^/, error]]).session, () => running);

/** What is left of the error of a statement. The bot's own has no `text`. */
async function screen(text, { sqlState = "P0001", ...said } = {}) {
  const error = new QueryError("server", { sqlState, serverMessage: { message, ...said } });
  const session = failing(error, { hidden, statement: text && (await statement(text)) });
  const thrown = await session.query(text).catch((one) => one);
  assert.equal(thrown.sqlState, sqlState);
  return thrown.serverMessage();
}

const assertMessages = (error, rows) => assertRows(rows, async (text) => (await screen(text, error)).message);

test("an error is withheld if it comes from a function that gets hidden values", () =>
  assertRows(
    [
      ["audit", withheld],
      ['"a""b"', withheld],
      ["audit_teams", message],
      ["team_audit", message],
    ],
    async (name) => (await screen(update, { context: inFunction(name) })).message,
  ));

test("an error that was cut short is withheld, since its context may be lost", async () => {
  assert.deepEqual(await screen(update, { isCut: true, detail: "90000" }), { message: withheld, isWithheld: true });
  assert.deepEqual(await screen(update), { message });
});

test("the error of any function is withheld while the owner computes with such a table's columns", async () => {
  await assertMessages({ context: inFunction("rate") }, [
    [index, withheld],
    ["CREATE INDEX ON teams (rate(id))", message],
    ["ALTER TABLE users ADD n int DEFAULT rate(1)", message],
    ["UPDATE users SET id = rate(id)", message],
    ["CREATE TRIGGER t AFTER UPDATE ON users FOR EACH ROW WHEN (new.id > 0) EXECUTE FUNCTION rate()", message],
    [block, message],
  ]);
  await assertMessages({}, [[index, message]]);
});

test("a data error loses its value if the statement may work on a table with hidden columns", () =>
  assertMessages({ sqlState: "22P02" }, [
    [update, redacted],
    ["ALTER TABLE users ALTER salary TYPE int", redacted],
    [block, redacted],
    ["UPDATE teams SET id = 1", message],
  ]));

test("any other error loses its value only where an expression may have raised it", () =>
  assertMessages({ sqlState: "42P01" }, [
    [update, redacted],
    [index, redacted],
    ["REFRESH MATERIALIZED VIEW users", redacted],
    ["REFRESH MATERIALIZED VIEW teams", message],
    ["ANALYZE users", redacted],
    ["ALTER TABLE users DROP note, VALIDATE CONSTRAINT odd", redacted],
    ["ALTER TABLE users DROP note, ADD n int", message],
    ["ALTER TABLE users RENAME note TO n", message],
    ["DROP TABLE users", message],
    ["CALL tidy()", message],
  ]));

test("an error about the statement's text, a lock or the bot's own query keeps its words", async () => {
  await assertMessages({ sqlState: "22P02", position: "8" }, [[update, message]]);
  await assertMessages({ sqlState: "55P03" }, [[update, message]]);
  await assertMessages({ sqlState: "22P02" }, [[undefined, message]]);
});

test("a duplicate key is shown unless it has a hidden column or the whole row", () =>
  assertRows(
    [
      ["Key (id)=(1)", "Key (id)=(1)"],
      ["Key (salary)=(1)", "Key (salary)=([redacted: key])"],
      ["Key (rate(users.*))=(1)", "Key (rate(users.*))=([redacted: key])"],
    ],
    async (detail) => (await screen(update, { sqlState: "23505", detail })).detail,
  ));

test("a key with a materialized view's column is hidden only where the owner may fill its index", () =>
  assertRows(
    [
      ["REFRESH MATERIALIZED VIEW users", "Key (pay)=([redacted: key])"],
      [index, "Key (pay)=([redacted: key])"],
      ["CREATE UNIQUE INDEX ON teams (pay)", "Key (pay)=(1)"],
      [update, "Key (pay)=(1)"],
    ],
    async (text) => (await screen(text, { sqlState: "23505", detail: "Key (pay)=(1)" })).detail,
  ));

test("DDL and code that name no table may work on one with hidden columns", () =>
  assertRows(
    [
      ["ANALYZE", true],
      ["CALL tidy()", true],
      ["ANALYZE users", true],
      ["ANALYZE teams", false],
      ["SELECT 1", false],
    ],
    async (text) => namesHiddenRelation(await statement(text), hidden),
  ));

test("a timeout and a fault of the bot are passed on as they are", async () => {
  for (const error of [new QueryError("timeout"), new TypeError("a fault")])
    await assert.rejects(failing(error, { hidden }).query(update), (thrown) => thrown === error);
});

test("notices are withheld as errors are, and nobody has to listen to them", async () => {
  const level = { severity: "NOTICE", sqlState: "00000" };
  const raised = ["audit", "rate"].map((name) => ({ ...level, message, context: inFunction(name) }));
  const query = async (_text, { onNotice }) => {
    for (const notice of raised) onNotice?.(notice);
  };
  const session = screenMessages({ query }, () => ({ hidden }));

  const heard = [];
  await session.query(update, { onNotice: (notice) => heard.push(notice) });
  assert.deepEqual(heard, [{ ...level, message: withheld, isWithheld: true }, raised[1]]);
  await assert.doesNotReject(session.query(update));
});

test("without hidden columns, nothing is asked or withheld", async () => {
  const { session, wasSent } = scriptedConnector([]);
  assert.equal(await readScreen(session, shop), null);
  assert.equal(await screenRead(session, shop, "TABLE users"), session);
  assert.ok(!wasSent(/^/));

  const error = new QueryError("server", { serverMessage: { message, isCut: true } });
  await assert.rejects(failing(error, { hidden: null }).query(update), (thrown) => thrown === error);
});
