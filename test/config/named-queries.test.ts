// Tests named queries without a database: their entries, their values, and what rules and simulations know of them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { parse as parseYaml } from "yaml";
import { loadContext } from "../../src/app/load-context.ts";
import { commandNameProblems } from "../../src/approvals/lint/runs-text.ts";
import { checkNamedQueries } from "../../src/cli/doctor/named-queries.ts";
import { buildSimulatedQuestion, casesContext } from "../../src/cli/policy-question.ts";
import { chooseSql } from "../../src/commands/databases/sql/named.ts";
import { findBrokenQueries } from "../../src/commands/databases/sql/named-check.ts";
import { verbs } from "../../src/commands/index.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import { toNamedQuery } from "../../src/config/sections/named/queries.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { ownValues } from "../../src/core/sql/bound-values.ts";
import { sqlParser } from "../../src/integrations/postgres/statements/index.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { configText } from "../cli/config.ts";
import { readSection } from "../docs/headings.ts";
import { configWithDatabases } from "../support/databases.ts";

const page = readSection("docs/use/sql.md#named-queries");
const { namedQueries: documented } = parseYaml(/```yaml\n(.*?)```/s.exec(page)?.[1] ?? "");
const logins = { read: { user: "reader" }, write: { user: "writer" } };
const orders = { name: "orders", url: "postgres://localhost/orders", environment: "production", tls: false, logins };
const replica = { ...orders, name: "replica", logins: { read: logins.read } };

function load(entries: readonly object[]) {
  const clusters = "  - { name: production, environment: production, kubeconfig: /nowhere/kubeconfig }";
  const text = configText({ dataDirectory: "/nowhere/data", checkpoints: "/nowhere/checkpoints", clusters });
  const sections = `databases: ${JSON.stringify([orders, replica])}\nnamedQueries: ${JSON.stringify(entries)}`;
  return loadConfig(`${text}\n${sections}\n`, "c.yaml", loadContext);
}

const entry = (more: object) => ({ name: "q", description: "A query", databases: ["orders"], ...more });
const byToken = entry({ name: "by-token", sql: "SELECT {password}", parameters: { password: { type: "string" } } });
const config = load(documented);
assert.ok(!isConfigErrors(config), isConfigErrors(config) ? renderConfigErrors(config) : "");

async function choose(line: string, queries = config.namedQueries) {
  const parsed = parse(line, verbs);
  if (isRefusal(parsed)) return parsed;
  const params = Object.entries(parsed.action.params);
  const args = Object.fromEntries(params.map(([key, { read }]) => [key, read(parsed.typed[key])]));
  const database = { ...sqlParser, entry: config.databases.find(({ name }) => name === args.database) };
  return chooseSql(queries, database, args);
}

test("Guarantee (approvals): A value of a named query is bound, and never enters its text", async () => {
  const why = "'); DROP TABLE orders; -- {id} $1";
  const { source, ...limits } = await choose(`sql orders Hold-Order why="${why}" id=017 because — it is late`);
  assert.deepEqual(
    [source?.text, source?.parameters, source?.values, limits],
    [
      "UPDATE orders SET status = 'held' WHERE id = $1;\nINSERT INTO notes (note) VALUES ($2);",
      ["id", "why"],
      ["17", why],
      { maxRows: 2, timeoutMs: 10_000, write: true, json: false, asOwner: undefined, loginView: undefined },
    ],
  );
  assert.deepEqual(ownValues([2], ["17", why, "x"]), [undefined, why]);
});

test("what is typed can't change an entry, and each mistake says what would be right", async () => {
  for (const [line, answer] of [
    ["orders hold-order id=1 why=x --max-rows 3", /fixes the limits.*--max-rows/],
    ["orders find-order id=1 --timeout 1m", /fixes the limits.*--timeout/],
    ["orders find-order id=1 -- SELECT 1", /can't go with SQL/],
    ["orders find-order id=x", /must be a whole number/],
    ["orders find-order", /needs a value for id/],
    ["orders find-order 17", /If find-order is a named query.*`\/ops sql orders find-order`/],
    ["orders find id=1", /no named query “find”\. `\/ops sql orders find-order id=ID` Shows one order\nAll/],
    ["replica find-order id=1", /not for database replica\. It is for orders/],
    ["orders", /find-order id=ID.*hold-order id=ID why=WHY/s],
  ] as const) {
    const { message, hint } = await choose(`sql ${line}`);
    assert.match(`${message} ${hint}`, answer, line);
  }
  const { message, hint } = await choose("sql orders by-token password=hunter2-x9", load([byToken]).namedQueries);
  assert.match(`${message} ${hint}`, /^(?!.*hunter2).*credential/s);
});

test("the configuration refuses what it can see without the parser", () => {
  const cases = [
    [{ sql: "SELECT {a}" }, /no parameter “a”/],
    [{ sql: "SELECT 1", parameters: { b: { type: "string" } } }, /has no \{b\}/],
    [{ sql: "DELETE FROM t", kind: "write" }, /needs “maxRows”/],
    [{ sql: "SELECT\u200b 1" }, /zero-width/],
  ] as const;
  const own = renderConfigErrors(load(cases.map(([more], at) => entry({ ...more, name: `q${at}` }))));
  for (const [, problem] of cases) assert.match(own, problem);
  const wide = { sql: "DELETE FROM t", kind: "write", maxRows: 10_001, timeout: "6m", databases: ["replica", "ordrs"] };
  const others = renderConfigErrors(load([entry(wide)]));
  for (const problem of [/no login to write/, /at most 10000 rows/, /at most 5m/, /did you mean “orders”/])
    assert.match(others, problem);
});

test("doctor names each entry whose SQL could not run", async () => {
  const a = { a: { type: "string" } };
  for (const [more, why] of [
    [{ sql: "SELECT 1 FORM t" }, /Syntax error/],
    [{ sql: "SET ROLE admin" }, /is refused/],
    [{ sql: "DELETE FROM t" }, /kind read, but its SQL has the kind write/],
    [{ sql: "SELECT 1; SELECT 2" }, /parser accepts/],
    [{ sql: "SELECT {a} WHERE b LIKE '{a}%'", parameters: a }, /\{a\} is inside quotes/],
    [{ sql: "SELECT {a}, $1", parameters: a }, /It has \$1/],
    [{ sql: "ALTER TABLE t ALTER b SET DEFAULT {a}", kind: "ddl", parameters: a }, /binds no value in ALTER/],
    [{ sql: "DO $$ BEGIN END $$", kind: "ddl" }, /needs “maxRows”/],
    [{ sql: "SELECT {a}, {a}, '{{a}}', '{1}'", parameters: a }, /parser accepts/],
  ] as const) {
    const namedQueries = [toNamedQuery(entry({ kind: "read", parameters: {}, ...more }))];
    assert.match(JSON.stringify(await checkNamedQueries({ config: { ...config, namedQueries } })), why, more.sql);
  }
  const unused = { readStatements: () => assert.fail("the parser was called") };
  assert.deepEqual(await findBrokenQueries({ ...config, namedQueries: [] }, unused), []);
});

test("asOwner needs the database's key, and that needs an owner", () => {
  const errors = load([entry({ sql: "DO $$ BEGIN END $$", kind: "ddl", maxRows: 0, asOwner: true })]);
  assert.match(renderConfigErrors(errors), /does not have “allowAsOwner: true”/);
  assert.throws(() => configWithDatabases({ ...orders, allowAsOwner: true }), /It needs “owner”/);
});

test("the version follows what runs, and not the description or the databases", () => {
  const version = (more: object) => toNamedQuery(entry({ sql: "SELECT 1", parameters: {}, ...more })).version;
  assert.equal(version({ description: "Other", databases: ["replica"] }), version({}));
  for (const more of [{ sql: "SELECT 2" }, { maxRows: 1 }, { timeoutMs: 1 }, { asOwner: true }, { loginView: true }])
    assert.notEqual(version(more), version({}));
});

test("a simulation takes the kind and the bound from the entry, and the lint knows the names", () => {
  const given = (query: string) => ({
    verb: "sql",
    args: { database: "orders", query },
    who: {},
    places: [],
    risks: [],
    dryRun: false,
    now: 0,
  });
  const facts = ["find-order", "hold-order"].map((name) => buildSimulatedQuestion(config, given(name)).places[0]?.sql);
  assert.deepEqual(facts, [
    { kind: "read", rows: 10_000 },
    { kind: "write", rows: 2 },
  ]);
  assert.deepEqual(casesContext(config).check(given("find-order")), []);
  assert.match(casesContext(config).check(given("nope"))[0]?.message ?? "", /no named query “nope”/);
  const match = { verbs: ["sql"], args: { query: ["find-*", "fnd"] } };
  const problems = commandNameProblems(match, [], { namedQueries: ["find-order"] });
  assert.deepEqual(
    problems.map(({ message }) => message),
    ["There is no named query “fnd”"],
  );
});
