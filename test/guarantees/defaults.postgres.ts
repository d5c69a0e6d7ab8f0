// Plays every verb after init's default answers, and searches the store, a backup, the log and all that an outsider sees.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parseEnv } from "node:util";
import { gunzipSync } from "node:zlib";
import { openLog } from "../../src/cli/log.ts";
import { verbs } from "../../src/commands/index.ts";
import { runCli } from "../cli/capture.ts";
import { putRbac } from "../cli/init-env.ts";
import { createDatabase, startDatabaseServer } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { approve } from "../support/chat.ts";
import { declareIncident } from "../support/incidents.ts";
import { marker } from "../support/planted.ts";
import { plantDemo, plantLogs } from "../support/planted-demo.ts";
import { initFolder, listOf } from "../support/run-init.ts";
import { billingApp, billingLog, internalValues, ordersTable, secrets } from "../support/seeded-secrets.ts";
import { ana, ben, eve, startTestEnv } from "../support/test-env.ts";

const firstRun =
  "init --runs-on machine --policy one-approval --name production --with none --engineers ana --approvers ben,chloe --cluster-users ana=ana";

const closing = `sql orders --max-rows 1 because they asked -- UPDATE orders SET status = 'closed' WHERE email = '${internalValues.customer}'`;
const billingReads = ["logs", "events", "status", "describe", "diagnose", "history"].map((verb) => `${verb} billing`);

/** After these, other changes would be held or find no target. */
const lastVerbs = ["delete", "cordon", "drain", "freeze", "window open", "halt"];

async function start(t) {
  const server = await startDatabaseServer(t);
  const database = await createDatabase(server, "orders", ordersTable);
  const env = await startTestEnv(t);
  await plantDemo(env);
  for (const object of billingApp(1)) env.cluster.objects.put(object);

  const folder = initFolder(t, env, join(env.directory, "kubeconfig"));
  await folder.run(firstRun);
  putRbac(env.cluster, folder.rbac());
  const url = `postgres://127.0.0.1:${server.port}/orders`;
  const printed = await folder.run(
    `init --add database --name orders --url ${url} --ca-file ${server.caFile} --owner orders_app --hidden-columns public.orders.card`,
  );
  await sql(database.adminUrl, /^BEGIN;.*^COMMIT;/ms.exec(printed)[0]);

  const logged = [];
  const { botToken, appToken, apiUrl } = env.slack;
  const variables = parseEnv(folder.read("countersign.env"));
  const config = folder.readConfig();
  folder.writeConfig({ ...config, limits: { commandsPerMinute: 1000, votesPerMinute: 1000 } });
  await folder.restartBot({
    log: openLog("debug", (line) => logged.push(line)),
    secrets: { botToken, appToken, apiUrl, signingSecret: null, named: (name) => variables[name] },
  });
  return { env, logged, database };
}

/** Cards are edited, so each state counts. */
function watchAsOutsider({ slack }) {
  const seen = new Set();
  const see = (message) => {
    seen.add(JSON.stringify([message.text, message.blocks, message.attachments]));
    for (const id of message.files) seen.add(String(slack.file(id)?.content));
  };
  slack.listen(({ message }) => {
    const channel = message && slack.channel(message.channel);
    const isReadable = channel?.kind === "public" || channel?.members.includes(eve);
    if (isReadable && (message.ephemeralTo ?? eve) === eve) see(message);
  });
  return seen;
}

function player({ env }) {
  const { slack } = env;
  const voted = new Set();
  let lastAnswer = "";
  const cards = () => slack.messages("#approvals").filter(({ threadTs }) => threadTs === undefined);

  async function type(user, text, { channel = "#general", manifest } = {}) {
    const before = slack.ephemerals(user).length;
    const posted = () => slack.messages(channel).length;
    const postedBefore = posted();
    await slack.as(user).command(channel, "/ops", text);
    // The bot is idle while the database works.
    const isAnswered = () => slack.ephemerals(user).length > before || posted() > postedBefore;
    await slack.waitUntil(() => (isAnswered() ? true : slack.openModalOf(user)), `an answer to ${text}`, 60_000);
    await env.idle();
    const outcome = manifest && (await slack.as(user).submit({ manifest: JSON.stringify(listOf(...manifest)) }));
    await env.idle();
    const answer = JSON.stringify([slack.ephemerals(user).slice(before), outcome, slack.openModalOf(user)]);
    while (slack.modalsOf(user).length > 0) await slack.as(user).closeModal();
    return answer;
  }

  /** Approves what the command has requested, and returns its card. */
  async function play(text, options) {
    lastAnswer = await type(ana, text, options);
    const card = cards().find(({ ts, text }) => text.includes("waits to be approved") && !voted.has(ts));
    if (card === undefined) return null;
    voted.add(card.ts);
    await approve(env, ben, card);
    await env.idle();
    return () => cards().find(({ ts }) => ts === card.ts);
  }

  /** Returns the request's id. */
  async function complete(text, options) {
    const card = (await play(text, options)) ?? assert.fail(`${text}: ${lastAnswer}`);
    await slack.waitUntil(() => (/ is done/.test(card().text) ? true : undefined), `the end of ${text}`, 60_000);
    return /\((r-\w+)\)$/.exec(card().text)[1];
  }
  return { type, play, complete, cards };
}

function filesIn(directory) {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name), "latin1")]);
}

const findLeaks = (places, values) =>
  places.flatMap(([place, text]) =>
    values
      .flatMap((value) => [value, btoa(value).slice(0, -4)])
      .filter((value) => text.includes(value))
      .map((value) => `${place}: ${text.slice(Math.max(0, text.indexOf(value) - 120), text.indexOf(value) + 40)}`),
  );

test("Guarantee (secrets): After init's default answers, no planted secret is in the store, a backup, the log or a public channel", async (t) => {
  const started = await start(t);
  const { env, logged, database } = started;
  const { slack, cluster } = env;
  const seen = watchAsOutsider(env);
  const { type, play, complete, cards } = player(started);

  plantLogs(cluster, "shop");
  for (const { metadata } of cluster.objects.list("Pod", "shop").filter((pod) => pod.metadata.labels.app === "billing"))
    for (const line of billingLog) cluster.writeLog({ ...metadata, container: "app" }, line);

  // Everybody may join an incident's channel, and reads the answers there.
  const { room: channel } = await declareIncident(env, "billing is failing");
  for (const read of billingReads) await type(ana, read, { channel });
  const second = await complete("apply --conflicts take", { channel, manifest: billingApp(2) });
  await complete(`undo ${second}`, { channel });
  for (const change of ["restart billing", "set image billing app=registry.example/billing:v3", "rollback billing"])
    await complete(change, { channel });
  await complete("set env billing LEVEL=debug");
  await play("sql orders -- SELECT * FROM orders");
  await play("sql orders -- SELECT card_in_lower_case FROM orders");
  const closed = await complete(closing, { channel });
  await complete(`undo ${closed}`);
  await complete("delete shop/deployment/billing");
  await complete("delete shop/configmap/billing", { channel });

  const rank = ({ name, kind }) => (kind === "own" ? lastVerbs.length : lastVerbs.indexOf(name));
  for (const { name, examples } of [...verbs.values()].toSorted((a, b) => rank(a) - rank(b)))
    await play((examples[0] ?? name).replace(" --dry-run", "").replace("r-4k7m2qx", second).replace("inc-12", "inc-1"));

  const ids = cards().flatMap(({ text }) => /\((r-\w+)\)$/.exec(text)?.[1] ?? []);
  for (const text of [...ids.map((id) => `request ${id}`), "requests", "changes", "audit", "incident timeline inc-1"])
    seen.add(await type(eve, text));
  await slack.as(eve).openHome();
  seen.add(JSON.stringify(await slack.waitForHome(eve)));

  const backup = join(env.directory, "whole.backup");
  const { code, err } = await runCli(["backup", backup, "--config", env.configFile]);
  assert.equal(code, 0, err);
  const stored = [...filesIn(join(env.directory, "data")), ["backup", String(gunzipSync(readFileSync(backup)))]];
  const hidden = [marker, ...Object.values(secrets)];
  const inSlack = [...seen].map((text) => ["Slack", text]);
  const places = [...stored, ["log", logged.join("")], ...inSlack];
  assert.deepEqual([...findLeaks(places, hidden), ...findLeaks(inSlack, Object.values(internalValues))], []);

  // The search would pass on a bot that refuses everything, or in places that hold nothing.
  assert.ok(ids.length >= 20, `only ${ids.length} requests`);
  assert.match([...seen].join(), /ERROR login as billing with .* was refused/);
  for (const place of ["store.db", "backup"])
    assert.ok(
      stored.some(([name, text]) => name.startsWith(place) && text.includes(second)),
      place,
    );
  assert.match(JSON.stringify(cards()), new RegExp(internalValues.customer));
  assert.equal((await sql(database.adminUrl, "SELECT card FROM orders WHERE id = 1043"))[0].card, secrets.inColumn);
});
