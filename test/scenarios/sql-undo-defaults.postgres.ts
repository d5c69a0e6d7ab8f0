// Tests the undo of SQL with the entries, rules and grants that `init` writes, on the real PostgreSQL.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { parseEnv } from "node:util";
import { parse, parseAllDocuments, stringify } from "yaml";
import { runCli } from "../cli/capture.ts";
import { eventually } from "../faults/history/fleet.ts";
import { dumpRows } from "../integrations/postgres/undo/stage.ts";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { approve, idOf, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { currentText, hasEnded, readValue } from "../support/sql-writes.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const withTrigger = (table: string, when: string, body: string) => `
  CREATE FUNCTION on_${table}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ${body}; END $$;
  CREATE TRIGGER guard_${table} ${when} ON ${table} FOR EACH ROW EXECUTE FUNCTION on_${table}();`;
const table = (name: string, rows = 3, note = "'a'") => `CREATE TABLE ${name} (id int PRIMARY KEY, note text, pin text);
  INSERT INTO ${name} SELECT n, ${note} FROM generate_series(1, ${rows}) n;`;

const server = await startDatabaseServer({ after });
const shop = await createDatabase(
  server,
  "shop",
  `${["orders", "members", "tickets", "vault", "frozen", "refunds"].map((name) => table(name)).join("")}
  ${table("scans", 30, "repeat('x', 500000)")} ${table("crowd", 150)}
  CREATE FUNCTION new_code() RETURNS text LANGUAGE sql AS 'SELECT md5(random()::text)';
  CREATE TABLE coupons (code text PRIMARY KEY DEFAULT new_code()); INSERT INTO coupons VALUES ('a');
  ${withTrigger("members", "BEFORE INSERT", "IF NEW.note = '' THEN RAISE 'empty'; END IF; RETURN NEW")}
  ${withTrigger("crowd", "BEFORE INSERT", "IF NEW.note = '' THEN RAISE 'empty'; END IF; RETURN NEW")}
  ${withTrigger("tickets", "BEFORE INSERT", "RAISE 'heron %', NEW.note")}
  ${withTrigger("vault", "BEFORE DELETE", "RAISE 'heron %', OLD.note")}
  ${withTrigger("refunds", "BEFORE UPDATE", "IF OLD.note = 'sent' THEN RAISE 'heron'; END IF; RETURN NEW")}
  ${withTrigger("frozen", "BEFORE UPDATE", "RETURN OLD")}`,
);

const testEnv = await startTestEnv({ after }, { slack: { limits: "off" } });
const { slack, cluster, directory } = testEnv;
const folder = temporaryDirectory({ after });
const read = (name: string): string => readFileSync(join(folder, name), "utf8");

async function init(flags: string): Promise<string> {
  const variables = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken, SLACK_API_URL: slack.apiUrl };
  const words = ["init", "--no-input", "--config", join(folder, "countersign.yaml"), ...flags.split(/\s+/)];
  const { out, err } = await runCli(words, variables);
  assert.equal(err, "", out);
  return out;
}

await init(`--runs-on machine --policy one-approval --name production --jobs none --engineers ana --approvers ben,chloe
  --approvals-channel platform-approvals --kubeconfig ${join(directory, "kubeconfig")}`);
for (const object of parseAllDocuments(read("rbac-production.yaml"))) cluster.objects.put(object.toJS());
for (const name of ["shop", "older", "off"]) {
  const out = await init(`--overwrite --add database --name ${name} --url ${shop.entry.url} --ca-file ${server.caFile}
    --owner shop_app --hidden-columns ${name === "older" ? "orders.pin" : "refunds.pin"}`);
  await sql(shop.adminUrl, /^BEGIN;.*^COMMIT;/ms.exec(out)?.[0] ?? assert.fail(out));
}

const config = parse(read("countersign.yaml"));
const passwords = parseEnv(read("countersign.env"));
for (const { logins } of config.databases)
  for (const [kind, { user, passwordEnv }] of Object.entries(logins)) {
    writeFileSync(join(folder, passwordEnv), passwords[passwordEnv]);
    logins[kind] = { user, passwordFile: join(folder, passwordEnv) };
  }
config.databases[2].undo = false;
// The entry `older` has the rules of 0.4.0.
config.policy.rules = config.policy.rules.filter(({ name }) => name !== "db-older-undos");
const named = (name: string, text: string, more = {}) => ({
  name,
  description: name,
  databases: "older",
  sql: text,
  ...more,
});
config.namedQueries = [
  named("show", "SELECT * FROM orders WHERE id = {id}", { parameters: { id: { type: "integer" } } }),
  named("refund", "UPDATE refunds SET note = 'sent' WHERE id = 1", { kind: "write", maxRows: 1, databases: "shop" }),
  named("thin-out", "DELETE FROM crowd", { kind: "write", maxRows: 150, databases: "shop" }),
];
const approvals = { count: 1, from: "approvers" };
config.policy.rules.push({
  name: "named",
  when: { verbs: "sql", args: { query: ["show", "refund", "thin-out"] } },
  approvals,
  replaces: "db-shop-writes",
});
const { http, operations, dataDirectory } = parse(readFileSync(testEnv.configFile, "utf8"));
const limits = { commandsPerMinute: 1000, votesPerMinute: 1000 };
const written = { ...config, http, operations, dataDirectory, limits };
writeFileSync(testEnv.configFile, stringify(written, { aliasDuplicateObjects: false }));
await testEnv.startBot({ pace: noRateLimit });

const say = (text: string) => sendCommand(testEnv, ana, text);

async function run(command: string) {
  const card = await requestChange(testEnv, ana, command);
  const asked = messageText(card);
  await approve(testEnv, ben, card);
  await eventually("its end", () => hasEnded(currentText(testEnv, card)));
  return { id: idOf(card), asked, ended: currentText(testEnv, card) };
}

test("Guarantee (databases): After init, a write is undone as its card promised", async () => {
  const tables = ["orders", "members", "coupons"];
  const before = await dumpRows(shop, ...tables);
  for (const [database, text, promise] of [
    ["shop", "UPDATE orders SET note = NULL WHERE id = 1 OR id > 1", /Undo: +possible for 1d/],
    ["shop", "DELETE FROM members WHERE id = 1", /Undo: +may be possible for 1d.*trigger guard_members/],
    ["older", "DELETE FROM coupons WHERE code = 'a'", /Undo: +possible for 1d/],
  ] as const) {
    const { id, asked } = await run(`sql ${database} --max-rows 100 -- ${text}`);
    assert.match(asked, promise);
    assert.notEqual(await dumpRows(shop, ...tables), before);
    assert.match((await run(`undo ${id}`)).ended, /is done/);
    assert.equal(await dumpRows(shop, ...tables), before);
  }
});

test("Guarantee (databases): A card promises no undo that the rules would refuse", async () => {
  for (const [command, why] of [
    ["older --rows 1 -- DELETE FROM members WHERE id = 2", /db-older-writes.*trigger guard_members/],
    ["shop thin-out", /150 rows; rule db-shop-writes allows at most 100/],
  ] as const) {
    const { id, asked, ended } = await run(`sql ${command}`);
    assert.match(asked, /Undo: +not possible for the requester. The rules would refuse it/);
    assert.match(asked, why);
    assert.match(ended, /is done.*Its rows are saved/s);
    assert.match(await say(`undo ${id}`), /allows at most 100/);
  }
});

test("the rule for undos permits no other write that runs hidden code", async () => {
  assert.match(await say("sql shop --rows 1 -- INSERT INTO members VALUES (9)"), /can't all be counted/);
  assert.match(await say("sql shop --rows 1 -- UPDATE frozen SET note = 'b' WHERE id = 1"), /trigger guard_frozen/);
});

test("a failed undo names its trigger, and nothing that it raised", async () => {
  for (const [command, name] of [
    ["--rows 1 -- DELETE FROM tickets WHERE id = 1", "tickets"],
    ["--rows 1 -- INSERT INTO vault VALUES (9, 'b')", "vault"],
    // Its table has a hidden column.
    ["refund", "refunds"],
  ]) {
    const { id, asked } = await run(`sql shop ${command}`);
    assert.match(asked, /Undo: +may be possible/);
    const { ended } = await run(`undo ${id}`);
    assert.match(ended, new RegExp(`P0001.*stopped by public.on_${name}\\(\\) in trigger guard_${name}`));
    assert.doesNotMatch(ended, /heron/);
  }
});

test("a write whose rows can't be saved says so before the vote, and runs", async (t) => {
  const check = async (command: string, why: RegExp) => {
    const { asked, ended } = await run(`sql ${command}`);
    assert.match(asked, why);
    assert.match(ended, /is done/);
    assert.doesNotMatch(ended, /rows are saved/);
  };
  await check("off --rows 1 -- UPDATE orders SET note = 'c' WHERE id = 1", /not possible. It is turned off/);
  await check("older --rows 1 -- DELETE FROM orders WHERE id = 3", /not possible.*may not read public.orders.pin/);
  await sql(shop.adminUrl, "REVOKE INSERT ON members FROM countersign_older_write");
  await check("older --rows 1 -- DELETE FROM members WHERE id = 3", /not possible.*lacks INSERT/);

  await sql(shop.adminUrl, "ALTER ROLE countersign_shop_write CONNECTION LIMIT 1");
  t.after(() => sql(shop.adminUrl, "ALTER ROLE countersign_shop_write CONNECTION LIMIT -1"));
  await check("shop --rows 1 -- UPDATE orders SET note = 'd' WHERE id = 1", /not possible.*a second connection/);
});

test("a write that may be too large says so before the vote, runs, and is saved if it fits", async () => {
  const warned = /Undo: +may be possible.*above 8 MiB, it commits without an undo/;
  const copy = "sql shop --max-rows 30 -- INSERT INTO orders SELECT id + 100, note FROM scans";
  assert.match(messageText(await requestChange(testEnv, ana, copy)), warned);

  const small = await run("sql shop --max-rows 30 -- DELETE FROM scans WHERE id = 1");
  assert.match(small.asked, warned);
  assert.match((await run(`undo ${small.id}`)).ended, /is done/);

  // The first has too many bytes before the write, and the second only after it.
  for (const value of ["''", "repeat('y', 1000000)"]) {
    await sql(
      shop.appUrl,
      "INSERT INTO scans VALUES (31, (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 99999) n))",
    );
    const { id, asked, ended } = await run(`sql shop --max-rows 30 -- UPDATE scans SET note = ${value} WHERE id < 31`);
    assert.match(asked, warned);
    assert.match(ended, /it has no undo, since its rows were not saved/);
    assert.doesNotMatch(ended, /rows are saved/);
    assert.equal(await readValue(shop, `SELECT count(*) FROM scans WHERE note = ${value}`), "30");
    assert.match(await say(`undo ${id}`), /too large/);
    await sql(shop.appUrl, "DELETE FROM scans WHERE id = 31");
  }
});

test("a named query that reads a hidden column is for the admin to correct", async () => {
  const answer = await say("sql older show id=1");
  assert.match(answer, /Admin: correct the columns of show in namedQueries.*may read id and note/s);
  assert.doesNotMatch(answer, /\$1/);
});
