// Tests approved writes with the whole bot on the real PostgreSQL: their results, and what stops them before COMMIT.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { eventually } from "../faults/history/fleet.ts";
import { atPort, createDatabase, openClient, startDatabaseServer } from "../postgres/databases.ts";
import { startProxy } from "../postgres/proxy.ts";
import { approve, idOf, messageText, requestChange, requestIn, sendCommand, waitForCardText } from "../support/chat.ts";
import { declareIncident, waitForPost } from "../support/incidents.ts";
import { noRateLimit } from "../support/runbooks.ts";
import {
  currentText,
  hasEnded,
  hasNoTransaction,
  isWaitingForLock,
  readValue,
  untilTrue,
  withoutTls,
  withWrites,
} from "../support/sql-writes.ts";
import { ana, ben, chloe, startTestEnv } from "../support/test-env.ts";

const server = await startDatabaseServer({ after });
const shop = await createDatabase(
  server,
  "shop",
  `CREATE TABLE orders (id int PRIMARY KEY, n int NOT NULL DEFAULT 0, email text UNIQUE, updated_at timestamptz);
  CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.updated_at = now(); RETURN NEW; END $$;
  CREATE TRIGGER touch BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION touch();
  CREATE TABLE items (order_id int REFERENCES orders ON DELETE CASCADE);
  INSERT INTO orders SELECT id, 0, 'heron' || id FROM generate_series(1, 3) id;
  INSERT INTO items SELECT 1 FROM generate_series(1, 1000)`,
);
const bump = "sql shop --max-rows 1 -- UPDATE orders SET n = n + 1 WHERE id = 2";
const runs = async () => Number(await readValue(shop, "SELECT n FROM orders WHERE id = 2"));
const untilOlderThan = (age: string) =>
  untilTrue(
    shop,
    `EXISTS (SELECT FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND now() - xact_start > '${age}')`,
  );

test("approved writes", async (t) => {
  const proxy = await startProxy(t, shop.adminUrl);
  const config = withWrites(withoutTls(atPort(shop, new URL(proxy.url).port)));
  const testEnv = await startTestEnv(t, { config, slack: { limits: "off" } });
  const { slack, configFile } = testEnv;
  await testEnv.startBot({ pace: noRateLimit });
  const holder = await openClient(t, shop.appUrl);
  const say = (text: string) => sendCommand(testEnv, ana, text);
  const directMessage = (wanted: RegExp) =>
    slack.waitUntil(() => slack.directMessages(ana).find((one) => wanted.test(messageText(one))), `${wanted}`, 60_000);
  const start = async (command: string, approver = ben) => {
    const card = await requestChange(testEnv, ana, command);
    await approve(testEnv, approver, card);
    return card;
  };
  const end = async (card) => {
    await eventually("its end", () => hasEnded(currentText(testEnv, card)));
    return currentText(testEnv, card);
  };
  /** Does something while the transaction waits for a row. With `frees`, the transaction then goes on to its commit. */
  const during = async (meanwhile: (card) => Promise<unknown>, frees?: "frees", approver = ben) => {
    const before = await runs();
    await holder.query("BEGIN; SELECT FROM orders WHERE id = 2 FOR UPDATE");
    try {
      const card = await start(bump, approver);
      await untilTrue(shop, isWaitingForLock).catch(() => assert.fail(currentText(testEnv, card)));
      await meanwhile(card);
      if (frees) await holder.query("ROLLBACK");
      const text = await end(card);
      await untilTrue(shop, hasNoTransaction);
      return { text, added: (await runs()) - before };
    } finally {
      await holder.query("ROLLBACK");
    }
  };
  let committed = "";

  await t.test("the channel gets the counts, and the requester the returned rows", async () => {
    const card = await start(`${bump} RETURNING email`);
    committed = idOf(card);
    assert.match(await end(card), /is done.*Committed after .*It changed 1 row in public\.orders \(1 updated\)/s);
    await directMessage(/heron2/);
    assert.equal(await runs(), 1);
    assert.equal(await readValue(shop, "SELECT count(updated_at) FROM orders"), "1", "its plain trigger has run");
  });

  await t.test("more rows than approved are rolled back, and named by table", async () => {
    const text = await end(await start("sql shop --max-rows 3 -- DELETE FROM orders WHERE id = 1"));
    assert.match(
      text,
      /Rolled back.*At most 3 rows may change, but it changed 1,001 rows in public\.items \(1,000 del/,
    );
    assert.equal(await readValue(shop, "SELECT count(*) FROM items"), "1000");
  });

  await t.test("the channel gets an error's name, and the requester its message", async () => {
    const text = await end(
      await start("sql shop --max-rows 1 -- INSERT INTO orders SELECT 9, 0, max(email) FROM orders"),
    );
    assert.match(text, /Rolled back.*unique_violation.*Sequences that it moved stay moved/);
    await directMessage(/Key \(email\)=\(heron3\)/);
  });

  await t.test("after a lost COMMIT or a lost answer the database is asked, and nothing runs again", async () => {
    proxy.cutAt("*/ COMMIT", "before");
    assert.match(await end(await start(bump)), /Rolled back.*connection to the database was lost/);
    proxy.cutAt("*/ COMMIT", "after");
    assert.match(await end(await start(bump)), /is done.*the database confirms transaction \d+\. It changed 1 row/s);
    assert.equal(await runs(), 2);
  });

  await t.test("a transaction that outlasts a lease keeps its request", async () => {
    const { text, added } = await during(() => untilOlderThan("11s"), "frees");
    assert.deepEqual([/Committed after \d/.test(text), added], [true, 1], text);
  });

  await t.test("a cancel rolls back, and says so", async () => {
    const { text, added } = await during(async (card) => {
      await eventually("its button", () => currentText(testEnv, card).includes("Cancel and roll back"));
      assert.match(await say(`cancel ${idOf(card)}`), /Nothing is committed/);
    });
    assert.deepEqual([/cancelled.*Nothing is committed/s.test(text), added], [true, 0], text);
  });

  await t.test("a halt that begins during the transaction rolls it back", async () => {
    const { text, added } = await during(() => say("halt because something is wrong"));
    await say("unhalt because all is well");
    await testEnv.idle();
    assert.deepEqual([/Rolled back.*halted/.test(text), added], [true, 0], text);
  });

  await t.test("a private incident's write is not shown outside its channel", async () => {
    const { room } = await declareIncident(testEnv, "a key has leaked --private");
    // Gathering its evidence would compete with the deadline for connecting.
    await testEnv.idle();
    await slack.as(ana).command(room, "/ops", "sql shop --max-rows 1 -- UPDATE orders SET email = 'ibis' WHERE id = 1");
    const answer = await waitForPost(testEnv, room, /r-\w+ waits/).catch(() =>
      assert.fail(messageText(slack.ephemerals(ana).at(-1))),
    );
    const id = requestIn(answer.text);
    const findCard = () =>
      slack.directMessages(ben).find((one) => one.text.includes(id) && messageText(one).includes("Cancel"));
    const card = await slack.waitUntil(findCard, "its card", 60_000);
    await testEnv.idle();
    await approve(testEnv, ben, card);
    await waitForPost(testEnv, room, /Committed after/);
    await testEnv.idle();
    for (const channel of ["#general", "#platform-approvals", "#countersign-audit"]) {
      const shown = slack.messages(channel).map(messageText);
      const leaks = shown.filter((text) => /ibis/.test(text) || (text.includes(id) && /orders/.test(text)));
      assert.deepEqual(leaks, [], channel);
    }
  });

  await t.test("an approval that no longer counts at the commit rolls back", async () => {
    const removeChloe = async () => {
      slack.setUsergroup("S0PAYLEAD", { users: [ben] });
      // The directory's answer at the start is used for five seconds.
      await untilOlderThan("6s");
    };
    const { text, added } = await during(removeChloe, "frees", chloe);
    assert.deepEqual([/Rolled back.*approvals no longer count/.test(text), added], [true, 0], text);
  });

  await t.test("a configuration that is accepted during the transaction holds at the commit", async () => {
    const { text, added } = await during(async () => {
      writeFileSync(
        configFile,
        readFileSync(configFile, "utf8").replace("timeout: 3m", "timeout: 1m\n        maxTimeout: 2m"),
      );
      await waitForCardText(testEnv, await start("policy apply because writes take too long"), /is done/);
    }, "frees");
    assert.deepEqual([/Rolled back.*has lower limits now/.test(text), added], [true, 0], text);
  });

  await t.test("a freeze that begins during the transaction rolls it back", async () => {
    const { text, added } = await during(() => say("freeze production for 1h because of the sale"));
    assert.deepEqual([/Rolled back.*frozen/.test(text), added], [true, 0], text);
  });

  await testEnv.stopBot();
  const records = await testEnv.records();
  const writes = records.filter(({ request, code }) => request === committed && code.startsWith("write."));
  assert.deepEqual(
    writes.map(({ code, details }) => [code, typeof details.statement, /^\d+$/.test(details.transaction?.id)]),
    [
      ["write.intended", "string", false],
      ["write.intended", "undefined", true],
      ["write.done", "undefined", false],
    ],
  );
  const channels = ["#general", "#platform-approvals", "#countersign-audit"].map((name) => slack.messages(name));
  assert.doesNotMatch(JSON.stringify([channels, records, testEnv.faults]), /heron/);
  assert.deepEqual(testEnv.faults, []);
});
