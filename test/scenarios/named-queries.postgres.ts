// Tests named queries with the whole bot on the real PostgreSQL: typed, in forms, by agents, in runbooks, and after a change.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import { DEMO_ACCOUNT } from "../../demo/runbooks.ts";
import { verbs } from "../../src/commands/index.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { parseStepCommand } from "../../src/language/parse/step-command.ts";
import { readSection } from "../docs/headings.ts";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { sharedAgentTestEnv } from "../support/agents.ts";
import {
  approve,
  cardOf,
  idOf,
  messageText,
  requestChange,
  requestIn,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { fieldsOf, openFormOf, submitForm } from "../support/forms.ts";
import { callTool, textOf } from "../support/mcp.ts";
import { waitForRunText } from "../support/runbooks.ts";
import { errorsOf, nextCard } from "../support/scenario-steps.ts";
import { readValue } from "../support/sql-writes.ts";
import { ana, ben } from "../support/test-env.ts";

const tables = `CREATE TABLE orders AS SELECT id, 'new' AS status, 'tangerine' AS note FROM generate_series(1, 20) id;
  CREATE TABLE prices (id int PRIMARY KEY, n int); INSERT INTO prices SELECT id, 0 FROM generate_series(1, 12) id;
  CREATE TABLE notes (note text); ANALYZE`;
const database = await createDatabase(await startDatabaseServer({ after }), "orders", tables);
const page = readSection("docs/use/sql.md#named-queries");
const { namedQueries } = parse(/```yaml\n(.*?)```/s.exec(page)?.[1] ?? "");
const rehearsal = "BEGIN; DELETE FROM orders WHERE id = 20; ROLLBACK";
namedQueries.push({
  name: "try",
  description: "Tries",
  databases: "orders",
  kind: "write",
  maxRows: 1,
  sql: rehearsal,
});
const approvals = { count: 1, from: "payments-leads" };
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "approved", when: { verbs: ["policy apply", "run runbook"] }, approvals },
  { name: "runs", when: { verbs: "run runbook", databases: "orders" }, approvals },
  { name: "find", when: { verbs: "sql", args: { query: "find-order" } }, allow: true },
  { name: "try", when: { verbs: "sql", args: { query: "try" } }, approvals },
  { name: "hold", when: { verbs: "sql", args: { query: "hold-order" } }, limits: { rows: 2 }, approvals },
  { name: "long", when: { sql: "write", risks: "batches" }, approvals },
];
const steps = [
  { name: "find", command: "sql orders find-order id={{id}}" },
  { name: "hold", command: "sql orders hold-order id={{id}} why=run" },
];
const runbook = { title: "Hold", version: 1, account: "runbooks", parameters: { id: { type: "integer" } } };
const sections = {
  databases: [database.entry],
  namedQueries,
  policy: { rules },
  limits: { commandsPerMinute: 1000, votesPerMinute: 1000 },
  accounts: [{ name: "runbooks", title: "Runbooks", user: DEMO_ACCOUNT }],
  runbooks: [
    { ...runbook, name: "hold", steps },
    { ...runbook, name: "try", parameters: {}, steps: [{ name: "try", command: "sql orders try" }] },
  ],
};
const testEnv = await sharedAgentTestEnv({
  config: (text) => stringify({ ...parse(text), ...sections }, { aliasDuplicateObjects: false, lineWidth: 0 }),
});
const { slack } = testEnv;
const say = (text: string, user = ana) => sendCommand(testEnv, user, text);
const ask = (text: string) => requestChange(testEnv, ana, text);
const statusOf = (id: number) => readValue(database, `SELECT status FROM orders WHERE id = ${id}`);

const editConfig = (from: string, to: string) =>
  writeFileSync(testEnv.configFile, readFileSync(testEnv.configFile, "utf8").replaceAll(from, to));

async function changeConfig(from: string, to: string): Promise<void> {
  editConfig(from, to);
  const card = await ask("policy apply because of the query");
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done/);
}

test("a rule allows a read by its name, and no free SQL", async () => {
  const id = requestIn(await say("sql orders find-order id=17"));
  const card = await slack.waitForMessage(
    ({ text }) => text.endsWith(`(${id})`) && /is done|failed/.test(text),
    60_000,
  );
  assert.match(messageText(card), /Read 1 row/);
  assert.match(await say(`output ${id}`), /id\n17\nstatus\nnew\nnote\ntangerine/);
  assert.doesNotMatch(await say("sql orders -- SELECT 1"), /\br-[a-z0-9]{7}\b/);
  assert.match(await say("help sql"), /find-order id=ID.*Shows one order/s);
  assert.match(await say("can-i sql orders --name hold-order"), /Yes, after approval/);
  assert.match(await say("can-i sql orders --name hold"), /no named query “hold”/);
});

test("each statement of a write gets its own values, whatever they hold", async () => {
  const why = "it's'); DELETE FROM orders; -- \\ $1";
  const card = await ask(`sql orders hold-order id=1 why="${why}"`);
  assert.match(messageText(card), /WHERE id = \$1.*\$1 \(id\) = "1"\n\$2 \(why\) = "it's'\); DELETE/s);
  assert.match(messageText(card), /Estimate: about 2 rows/);
  await approve(testEnv, ben, card);
  assert.match(await waitForCardText(testEnv, card, /is done|failed/), /is done/);
  assert.deepEqual([await statusOf(1), await readValue(database, "SELECT note FROM notes")], ["held", why]);
});

test("a form offers the database's queries, and then asks for each value", async () => {
  await openFormOf(slack, ana, "sql orders");
  assert.match(String(fieldsOf(slack, ana).query?.options), /find-order \/ Shows one order,hold-order/);
  await submitForm(slack, ana, { query: "hold-order" });
  assert.deepEqual(Object.keys(fieldsOf(slack, ana)), ["id=", "why=", "reason"]);
  await submitForm(slack, ana, { "id=": "2", "why=": "O'Brien; -- formed" });
  await slack.waitForMessage((one) => messageText(one).includes(`(why) = "O'Brien; -- formed"`), 20_000);
});

test("an agent proposes a named query, and gets none of its rows", async () => {
  const agent = { url: testEnv.mcpUrl, token: testEnv.tokenFor(ana) };
  const propose = async (command: string) =>
    textOf(await callTool(agent, "propose_change", { command, reason: "late" }));
  assert.doesNotMatch(await propose("sql orders -- SELECT 1"), /\br-[a-z0-9]{7}\b/);
  assert.match(await propose("sql orders find-order"), /needs a value for id/);
  const card = await cardOf(testEnv, requestIn(await propose("sql orders find-order id=3")));
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done/);
  const answer = textOf(await callTool(agent, "output", { request: idOf(card) }));
  assert.doesNotMatch(answer, /tangerine/);
  assert.match(answer, /rule/i);
  assert.match(await say(`output ${idOf(card)}`), /tangerine/);
});

test("an agent can't propose a write without its undo", async () => {
  const agent = { url: testEnv.mcpUrl, token: testEnv.tokenFor(ana) };
  const command = "sql orders hold-order id=3 why=late --no-undo";
  assert.match(textOf(await callTool(agent, "propose_change", { command, reason: "late" })), /can't give up the undo/);
});

test("only a person can request the rest of stopped batches", async () => {
  const card = await ask("sql orders --batch 3 --max-rows 4 -- UPDATE prices SET n = n + 1");
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /failed/);
  const rest = `sql orders --continue ${idOf(card)} --max-rows 20`;

  const agent = { url: testEnv.mcpUrl, token: testEnv.tokenFor(ana) };
  const propose = async (command: string) =>
    textOf(await callTool(agent, "propose_change", { command, reason: "late" }));
  assert.match(await propose(rest), /denied-by-policy.*only with a name from the configuration/s);
  assert.match(await propose(rest.replace("orders", "orders hold-order")), /--continue takes no SQL, no named query/);

  const step = parseStepCommand(rest, verbs);
  assert.match(isRefusal(step) ? step.message : "", /takes only a name from the configuration/);

  assert.match(messageText(await ask(rest)), /only for the keys that/);
});

test("a query that ends in ROLLBACK becomes no request, whoever asks", async () => {
  const agent = { url: testEnv.mcpUrl, token: testEnv.tokenFor(ana) };
  const proposed = textOf(await callTool(agent, "propose_change", { command: "sql orders try", reason: "late" }));
  for (const answer of [proposed, await say("sql orders try"), await say("run try")])
    assert.match(answer, /ends in ROLLBACK, so none of it runs/);
});

test("a run's card shows the SQL, its approval covers the steps, and only its starter sees the rows", async () => {
  const card = await ask("run hold id=4");
  assert.match(messageText(card), /UPDATE orders SET status = 'held'.*\$1 \(id\) = "4"/s);
  await approve(testEnv, ben, card);
  await waitForRunText(testEnv, idOf(card), /is done/);
  assert.equal(await statusOf(4), "held");
  assert.match(await say(`runs ${idOf(card)}`), /tangerine/);
  assert.doesNotMatch(await say(`runs ${idOf(card)}`, ben), /tangerine/);
});

test("Guarantee (approvals): A changed named query runs neither for a waiting request nor for a run that was requested before", async () => {
  const [waiting, run] = [await ask("sql orders hold-order id=5 why=x"), await ask("run hold id=6")];
  editConfig("UPDATE orders", "UPDAT orders");
  assert.match(await say("policy apply because of a typo"), /named query hold-order can't run.*Syntax error/s);
  await changeConfig("UPDAT orders SET status = 'held'", "UPDATE orders SET status = 'lost'");
  await approve(testEnv, ben, run);
  assert.match(messageText(await nextCard(testEnv, run)), /'lost'/);
  await approve(testEnv, ben, waiting);
  const again = await nextCard(testEnv, waiting);
  assert.match(messageText(again), /'lost'/);
  const told = await slack.waitForMessage(({ text }) => text.startsWith(`The plan of ${idOf(waiting)} changed`));
  assert.match(messageText(told), /orders text: UPDATE orders SET status = 'lost' WHERE id = \$1;\\nINSERT/);
  await changeConfig("hold-order", "keep-order");
  await approve(testEnv, ben, again);
  assert.match(
    await waitForCardText(testEnv, again, /failed|superseded|cancelled|denied/),
    /no named query “hold-order”/,
  );
  assert.deepEqual([await statusOf(5), await statusOf(6), errorsOf(testEnv)], ["new", "new", []]);
});
