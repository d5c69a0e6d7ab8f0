// Plays the demo's database story: a blocked query, reads, a write within its bound and one beyond it.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { tested } from "../../demo/database/library.ts";
import { databaseGreeting } from "../../demo/greeting.ts";
import { mergeConfig, signInAll } from "../../demo/say/prepare.ts";
import type { Message } from "../../demo/slack/records.ts";
import { startDemo } from "../../demo/start.ts";
import { freePort } from "../cluster/ports.ts";
import { silent } from "../store/samples.ts";
import { messageText, requestIn, saysOf, sendCommandUntilSettled } from "../support/chat.ts";
import { longPause } from "../support/pause.ts";
import { slackClock } from "../support/slack-clock.ts";
import { currentText, hasEnded } from "../support/sql-writes.ts";
import { actionIdOf, ana, ben, finn } from "../support/test-env.ts";

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

test("the demo's page names its suggestions, and the PGlite of package.json", () => {
  const page = read("demo/README.md");
  for (const { text } of databaseGreeting) assert.ok(page.includes(`\`${text}\``), text);
  assert.equal(JSON.parse(read("package.json")).devDependencies["@electric-sql/pglite"], tested.version);
  assert.ok(page.includes(`npm install @electric-sql/pglite@${tested.version}`));
});

test("the demo's database", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "countersign-demo-"));
  const addresses = { botPort: await freePort(), idpPort: await freePort() };
  const config = mergeConfig(directory, addresses, null, { hasDatabase: true }).text;
  writeFileSync(join(directory, "countersign.yaml"), config, { mode: 0o600 });
  await signInAll(join(directory, "data"), addresses, silent);
  const where = { directory, fresh: false, port: 0, kubeconfig: null, context: null };
  const warn = (text: string, fields?: object) => t.diagnostic(`${text} ${JSON.stringify(fields)}`);
  const demo = await startDemo({ ...where, isFast: true, slackClock, log: { ...silent, warn, error: warn } });
  t.after(async () => {
    await demo.stop();
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  });
  const { slack } = demo;
  await slack.waitForConnections(1, 60_000);
  const [blocked, named, select, update, remove] = databaseGreeting.map(({ text }) => text.replace("/ops ", ""));
  const type = (text = "") => sendCommandUntilSettled(demo, ana, text, /Still loading|Still waiting/);
  const findCard = (id: string): Promise<Message> => {
    const channel = slack.channel("#platform-approvals")?.id;
    return slack.waitForMessage((one) => one.channel === channel && saysOf(id, "waits to be approved")(one), 60_000);
  };
  /** Returns the card's text when the request has ended. */
  const approve = async (card: Message, approvers: readonly string[]): Promise<string> => {
    for (const user of approvers) {
      await slack.as(user).click(card, actionIdOf(card, "open-approve"));
      await slack.waitForModal(user);
      await slack.as(user).submit({});
    }
    await slack.waitUntil(() => hasEnded(currentText(demo, card)) || undefined, "the request's end", 60_000);
    return currentText(demo, card);
  };
  const run = async (text: string | undefined, approvers: readonly string[]): Promise<string> => {
    const id = requestIn(await type(text));
    return approve(await findCard(id), approvers);
  };
  const waitForRows = (pattern: RegExp) =>
    slack.waitUntil(
      () => slack.directMessages(ana).find((one) => pattern.test(messageText(one))),
      `${pattern}`,
      60_000,
    );
  /** On a busy machine PGlite's start takes longer than `db` waits. */
  const lookAtDatabase = async (): Promise<string> => {
    const first = await type(blocked);
    if (!/not all was seen/.test(first)) return first;
    while (!existsSync(join(directory, "database", `seeded-${tested.serverVersion}`))) await longPause();
    return type(blocked);
  };

  await t.test("is not started by the health check or by diagnose", async () => {
    await type("diagnose checkout");
    assert.ok(!existsSync(join(directory, "database")));
  });

  await t.test("names the blocker, and is healthy after its approved kill", async () => {
    assert.match(await lookAtDatabase(), /4711, idle in transaction for 1\dm.*Kill session 4711/s);
    assert.match(await run("db kill orders 4711 because it blocks shipping", [ben]), /Session 4711 has ended/);
    assert.match(await type(blocked), /shows no problem/);
  });

  await t.test("answers a read with a table", async () => {
    assert.match(await run(select, [ben]), /is done/);
    await waitForRows(/1042\W+pending.*1045\W+pending/s);
  });

  await t.test("commits an UPDATE within its bound, and rolls back a DELETE whose cascade exceeds it", async () => {
    assert.match(await run(update, [ben, finn]), /is done/);
    assert.match(await run(remove, [ben, finn]), /rolled back.*order_items|order_items.*rolled back/is);
  });

  await t.test("ends a statement that never would, and keeps what was committed", async () => {
    assert.match(await run("sql orders --timeout 1s -- SELECT pg_sleep(100000)", [ben]), /failed/);
    assert.match(await lookAtDatabase(), /shows no problem/);
    await type(named);
    await waitForRows(/1042\W+paid|status\W+paid/);
    const kept = "SELECT count(*) || ' items on ' || current_setting('server_version_num') AS kept FROM order_items";
    await run(`sql orders -- ${kept} WHERE order_id = 1043`, [ben]);
    await waitForRows(new RegExp(`3 items on ${tested.serverVersion}`));
  });
});
