// Tests that a grant's token lasts as long as the grant, stays encrypted until fetched, and is fetched once.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { approve, idOf, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import {
  bindingOf,
  clusterName,
  type GrantsEnv,
  grantAndApprove,
  mayReadPods,
  startGrantsEnv,
} from "../support/grants.ts";
import { advanceTime, holdDuring, isWriteTo, rateLimitRefillMs, withFastTime } from "../support/scenario-steps.ts";
import { storeFilesWithToken, tokenPattern } from "../support/stored-tokens.ts";
import { ana, ben, chloe, dev, eve, writesOf } from "../support/test-env.ts";

const hour = 3_600_000;
const devMay = ({ testEnv }: GrantsEnv) => mayReadPods(testEnv.cluster, clusterName(dev));

async function isGone({ testEnv }: GrantsEnv, id: string): Promise<void> {
  await testEnv.slack.waitUntil(
    () => (bindingOf(testEnv.cluster, id) === undefined ? true : undefined),
    `${id} gone`,
    10_000,
  );
}

test("Guarantee (access): A kubeconfig is handed over only once, only to its owner, and stops working when the access ends", async (t) => {
  const here = await startGrantsEnv(t);
  const { testEnv } = here;
  const id = await grantAndApprove(here, `grant <@${dev}> read-logs on shop for 1h --as token because of an alarm`);
  const account = `system:serviceaccount:monitoring:countersign-grant-${id}`;
  assert.equal(await mayReadPods(testEnv.cluster, account), true);
  assert.equal(await devMay(here), false, "their own credentials gain nothing");
  const bens = await here.mint(id, ben);
  assert.match(String("message" in bens && bens.message), /it belongs to/);
  const [one, two] = await Promise.all([here.mint(id, dev), here.mint(id, dev)]);
  const given = [one, two].filter((each) => "kubeconfig" in each);
  assert.equal(given.length, 1, "asked twice at once, it is handed over once");
  const [made] = given;
  assert.ok(made !== undefined && "kubeconfig" in made);
  const token = /"token": "([^"]+)"/.exec(made.kubeconfig)?.[1] ?? "";
  const pods = () =>
    fetch(`${testEnv.cluster.url}/api/v1/namespaces/shop/pods`, { headers: { authorization: `Bearer ${token}` } });
  assert.equal((await pods()).status, 200);
  const grant = (await testEnv.slack.waitUntil(() => bindingOf(testEnv.cluster, id), "its binding")).metadata;
  const started = Date.parse(grant.creationTimestamp ?? "");
  assert.ok(
    made.expiresAt <= started + hour && made.expiresAt > started + hour - 10_000,
    `${made.expiresAt - started}`,
  );
  assert.match(JSON.stringify(await here.mint(id, dev)), /already-handed-over/);
  await sendCommand(testEnv, dev, `done ${id}`);
  await isGone(here, id);
  assert.equal((await pods()).status, 401, "the token ended with the Secret that it is bound to");
  assert.equal(
    testEnv.cluster.objects.get({ kind: "ServiceAccount", namespace: "monitoring", name: `countersign-grant-${id}` }),
    undefined,
  );
  await testEnv.stopBot();
  const records = JSON.stringify(await testEnv.records());
  assert.ok(records.includes("grant.handed-over") && !records.includes(token), "recorded, without the token");
  assert.deepEqual(
    testEnv.faults.filter((line) => line.includes(token)),
    [],
  );
});

test("a ten-minute token is fetched as long as it lasts; until then it waits sealed, and no store, log or record holds it", async (t) => {
  const here = await startGrantsEnv(t);
  const { testEnv, clock } = here;
  const id = await grantAndApprove(here, "grant me read-logs on shop for 10m --as token because of an alarm");
  assert.deepEqual(storeFilesWithToken(testEnv.directory), []);
  await advanceTime(here, 9 * 60_000);
  const made = await here.mint(id, ana);
  assert.ok("kubeconfig" in made, JSON.stringify(made));
  assert.match(made.kubeconfig, /"token": "eyJ/);
  assert.deepEqual(storeFilesWithToken(testEnv.directory), []);
  await sendCommand(testEnv, ana, `done ${id}`);
  await isGone(here, id);
  clock.jump(rateLimitRefillMs);
  await testEnv.stopBot();
  const ours = (await testEnv.records()).filter(({ request }) => request === id);
  const makes = ours.filter(({ details }) => String(details.object).endsWith("/token")).map(({ code }) => code);
  assert.deepEqual(makes, ["write.intended", "write.done"], "recorded before it was made, and after");
  assert.doesNotMatch(JSON.stringify(await testEnv.records()), tokenPattern);
  assert.deepEqual(
    testEnv.faults.filter((line) => line.includes("eyJ")),
    [],
  );
});

test("what ends unfetched is fetched by nobody, and its token is erased at once", async (t) => {
  const here = await startGrantsEnv(t);
  const { testEnv } = here;
  const id = await grantAndApprove(here, "grant me read-logs on shop for 30m --as token because of an alarm");
  await sendCommand(testEnv, ana, `revoke ${id}`);
  assert.match(JSON.stringify(await here.mint(id, ana)), /"grant-over"/);
  assert.equal(tokensIn(testEnv), 0);
});

test("where no token can be made nothing is given, and what was made by then is taken back", async (t) => {
  const here = await startGrantsEnv(t);
  const { testEnv, clock } = here;
  const card = await requestChange(testEnv, ana, "grant me read-logs on shop for 30m --as token because of an alarm");
  testEnv.cluster.failNext({ method: "POST", path: /\/token$/ }, { status: 500 });
  await approve(testEnv, ben, card);
  clock.jump(rateLimitRefillMs);
  await approve(testEnv, chloe, card);
  const failed = await withFastTime(clock, waitForCardText(testEnv, card, /failed/));
  assert.match(failed, /No token was made: Cluster production is unreachable/);
  const account = { kind: "ServiceAccount", namespace: "monitoring", name: `countersign-grant-${idOf(card)}` };
  await testEnv.slack.waitUntil(
    () => (testEnv.cluster.objects.get(account) === undefined ? true : undefined),
    "it is gone",
  );
  assert.equal(bindingOf(testEnv.cluster, idOf(card)), undefined);
  assert.equal(tokensIn(testEnv), 0);
});

test("a freeze that comes right before the token is asked for stops it, and what was made by then is taken back", async (t) => {
  const rule =
    "    - { name: freeze-at-once, when: { verbs: freeze, groups: engineers }, allow: true, replaces: two-people }\n";
  const here = await startGrantsEnv(t, (text) =>
    text.replace("    - name: halt-at-once", `${rule}    - name: halt-at-once`),
  );
  const { testEnv, clock } = here;
  const card = await requestChange(testEnv, ana, "grant me read-logs on shop for 30m --as token because of an alarm");
  await approve(testEnv, ben, card);
  clock.jump(rateLimitRefillMs);
  const secret = `/secrets/countersign-grant-${idOf(card)}`;
  let isMade = false;
  const isAnchorRead = (entry: RequestEntry): boolean => {
    isMade ||= isWriteTo("secrets")(entry);
    return isMade && entry.method === "GET" && entry.path.endsWith(secret);
  };
  const frozen = holdDuring({ cluster: testEnv.cluster, clock }, isAnchorRead, async () => {
    await sendCommand(testEnv, eve, "freeze production/shop because something is wrong");
    await testEnv.idle();
  });
  await approve(testEnv, chloe, card);
  assert.match(
    await waitForCardText(testEnv, card, /failed/),
    /No token was made: Changes there are frozen \(fz-.*something is wrong/,
  );
  await frozen;
  assert.deepEqual(
    writesOf(testEnv.cluster).filter(({ path }) => path.endsWith("/token")),
    [],
  );
  assert.equal(bindingOf(testEnv.cluster, idOf(card)), undefined);
});

test("an extension of a token takes ten minutes at least, and makes another one that is fetched once", async (t) => {
  const here = await startGrantsEnv(t);
  const { testEnv, clock } = here;
  const id = await grantAndApprove(here, `grant me read-logs on shop for 30m --as token because of an alarm`);
  assert.ok("kubeconfig" in (await here.mint(id, ana)));
  assert.match(
    await sendCommand(testEnv, ana, `extend ${id} for 9m because of more`),
    /makes no token for less than 10m/,
  );
  const card = await requestChange(testEnv, ana, `extend ${id} for 1h because it takes longer`);
  await approve(testEnv, ben, card);
  clock.jump(rateLimitRefillMs);
  await approve(testEnv, chloe, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  const longer = await here.mint(id, ana);
  assert.ok("kubeconfig" in longer && longer.expiresAt > Date.now() + 80 * 60_000);
  assert.match(JSON.stringify(await here.mint(id, ana)), /already-handed-over/);
});

function tokensIn({ directory }: GrantsEnv["testEnv"]): number {
  const file =
    readdirSync(directory, { recursive: true })
      .map(String)
      .find((name) => name.endsWith("store.db")) ?? "";
  const database = new DatabaseSync(join(directory, file), { readOnly: true });
  const row = database.prepare("SELECT COUNT(*) AS many FROM grant_tokens").get();
  database.close();
  return Number(row?.many);
}
