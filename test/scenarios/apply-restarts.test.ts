// Tests that the users of a manifest's changed ConfigMaps and Secrets are restarted, and count for the policy.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, before, test } from "node:test";
import { digestOf } from "../../src/core/json/digest.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { applySteps, hasEnded, secret } from "../support/applied.ts";
import { messageText } from "../support/chat.ts";
import { byEnv, byEnvFrom, configMap, user } from "../support/config-maps.ts";
import { ownId, timedSteps } from "../support/for-a-time.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { oneLead, withRules } from "../support/own-rules.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { errorsOf, faultOnce, isWriteTo, shop, writesFor } from "../support/scenario-steps.ts";
import { startTestEnv, withStore } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";
import { makeBotAdmin } from "./ways/stage.ts";

const rules = withRules([
  { name: "manifests", when: { verbs: ["apply", "freeze", "unfreeze"] }, approvals: oneLead },
  { name: "restarts", when: { verbs: "restart", names: "app-*" }, approvals: oneLead },
  { name: "vault", when: { verbs: "restart", names: "app-vault" }, deny: "The vault stays up." },
]);
const config = (text: string) => `${rules(text)}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;
const testEnv = await startTestEnv({ after }, { config });
const { cluster } = testEnv;
const clock = new JumpClock();
const { run } = timedSteps(testEnv, clock);
const { send, start } = applySteps(testEnv);
const startBot = () => testEnv.startBot({ clock, pace: noRateLimit });
before(async () => {
  makeBotAdmin(testEnv);
  await startBot();
});
after(() => assert.deepEqual(errorsOf(testEnv), []));

const [old, next] = [{ MODE: "old" }, { MODE: "new" }];
const readsAll = (configMaps: readonly string[], secrets: readonly string[] = []) => ({
  container: {
    envFrom: [
      ...configMaps.map((name) => ({ configMapRef: { name } })),
      ...secrets.map((name) => ({ secretRef: { name } })),
    ],
  },
});

/** Applies them, so that the bot owns their fields. */
async function seed(sources: readonly JsonObject[], users: readonly JsonObject[]): Promise<void> {
  assert.match((await apply([...sources, ...users])).result, /Done and verified/);
}

async function apply(objects: readonly JsonObject[], flags = "") {
  const card = await start(objects, flags);
  const result = await cardSaying(testEnv, card, hasEnded);
  return { card, before: messageText(card), result, restarted: restartedBy(card) };
}

const restartedBy = (card): readonly string[] =>
  writesFor(cluster, ownId(card))
    .filter(({ done, path, query }) => done && path.includes("/deployments/") && !query.has("force"))
    .filter(({ query }) => query.get("fieldManager") === "countersign")
    .map(({ path }) => path.split("/").at(-1));

test("Guarantee (execution): The users of a manifest's changed ConfigMaps and Secrets are restarted once, unless they roll out anyway", async () => {
  const both = readsAll(["one", "two"], ["login"]);
  const rolling = (image: string) => user("app-rolls", { container: { ...both.container, image } });
  await seed(
    [configMap("one", { ...old, KEPT: "a" }), configMap("two", old), secret("login", { word: "maple-11" })],
    [user("app-all", both), user("app-other", byEnv("one", "KEPT")), rolling("registry.example/web:v1")],
  );

  const changed = [
    configMap("one", { ...next, KEPT: "a" }),
    configMap("two", next),
    secret("login", { word: "birch-22" }),
  ];
  const { before, result, restarted } = await apply([...changed, rolling("registry.example/web:v2")]);
  assert.match(
    before,
    /values in ConfigMap one, ConfigMap two and Secret login\..* restarts Deployment app-all \(envFrom\)\./,
  );
  assert.deepEqual(restarted, ["app-all"]);
  assert.match(result, /Done and verified.*have the new values\. Rolled out with them: Deployment app-all\./s);
});

test("a workload of the manifest that keeps its template is restarted", async () => {
  const scaled = (replicas: number) => user("app-scaled", byEnvFrom("scaled"), { spec: { replicas } });
  await seed([configMap("scaled", old)], [scaled(1)]);
  const { result, restarted } = await apply([configMap("scaled", next), scaled(2)]);
  assert.match(result, /Done and verified/);
  assert.deepEqual(restarted, ["app-scaled"]);
});

test("--no-restart leaves the users, and the card says that they keep the old values", async () => {
  await seed([configMap("quiet", old)], [user("worker", byEnvFrom("quiet"))]);
  const { before, result, restarted } = await apply([configMap("quiet", next)], "--no-restart");
  assert.match(before, /Not restarted, and so with the old values: Deployment worker/);
  assert.match(result, /Still with the old values: Deployment worker/);
  assert.deepEqual(restarted, []);
});

test("Guarantee (policy): A manifest restarts only what a rule lets its requester restart", async () => {
  assert.match(await send([configMap("quiet", old)]), /restart.*worker/s);
  assert.equal(cluster.objects.get({ kind: "ConfigMap", namespace: "shop", name: "quiet" }).data.MODE, "new");

  await seed([secret("vault", { word: "cedar-33" })], [user("app-vault", readsAll([], ["vault"]))]);
  assert.match(await send([secret("vault", { word: "aspen-44" })]), /The vault stays up/);
});

test("a freeze of restarts, and a missing right to restart, stop the manifest before its first write", async () => {
  await seed([configMap("calm", old)], [user("app-calm", byEnvFrom("calm"))]);
  await run("freeze production/shop --verbs restart --name sale because of the sale");
  assert.match(await send([configMap("calm", next)]), /frozen/);
  await run("unfreeze sale because it is over");

  faultOnce(cluster, ({ path, query }) => path.endsWith("/app-calm") && query.has("dryRun"), { status: 403 });
  assert.match(
    await send([configMap("calm", next)]),
    /app-calm uses the changed values, and can't be restarted.*--no-restart/s,
  );
});

test("no restart brings values that somebody has put into a later ConfigMap", async () => {
  await seed([configMap("left", old), configMap("right", old)], [user("app-pair", readsAll(["left", "right"]))]);
  const isCheck = ({ method, path }) => method === "GET" && path.endsWith("/configmaps/left");
  faultOnce(cluster, isWriteTo("right"), { slowMs: 1 }, () =>
    faultOnce(cluster, isCheck, { slowMs: 1 }, () => cluster.objects.put(configMap("right", { MODE: "theirs" }))),
  );
  const { result, restarted } = await apply([configMap("left", next), configMap("right", next)]);
  assert.match(result, /Failed.*Not restarted: Deployment app-pair/s);
  assert.deepEqual(restarted, []);
});

test("a Secret that the bot may not read back still restarts its users, and no record has its value or a hash", async () => {
  const word = "willow-55";
  await seed([secret("blind", { word: "larch-66" })], [user("app-blind", readsAll([], ["blind"]))]);
  let isWritten = false;
  faultOnce(cluster, isWriteTo("blind"), { slowMs: 1 }, () => {
    isWritten = true;
  });
  const isRead = ({ method, path }) => isWritten && method === "GET" && path.endsWith("/secrets/blind");
  faultOnce(cluster, isRead, { status: 403, times: 100 });

  const { card, result, restarted } = await apply([secret("blind", { word })]);
  isWritten = false;
  assert.match(result, /Done and verified.*Rolled out with them: Deployment app-blind/s);
  assert.deepEqual(restarted, ["app-blind"]);

  await testEnv.stopBot();
  const stored = await withStore(testEnv.directory, ({ requests }) => requests.get(ownId(card)));
  await startBot();
  const seen = JSON.stringify([stored.plan.goals, stored.execution, result, cluster.objects.get(shop("app-blind"))]);
  for (const value of [word, Buffer.from(word).toString("base64")])
    for (const trace of [value, digestOf([value]), createHash("sha256").update(value).digest("hex")])
      assert.ok(!seen.includes(trace), trace);
});

test("Reloader's users are left to it, also for a Secret", async () => {
  const annotations = { "secret.reloader.stakater.com/auto": "true" };
  await seed(
    [secret("watched", { word: "alder-77" })],
    [user("app-watched", readsAll([], ["watched"]), { annotations })],
  );
  const card = await start([secret("watched", { word: "hazel-88" })]);
  assert.match(messageText(card), /Reloader restarts Deployment app-watched/);

  await cardSaying(testEnv, card, /being checked/);
  const template = { metadata: { annotations: { "reloader.stakater.com/last-reloaded-from": "watched" } } };
  await testEnv.idle();
  assert.doesNotMatch(await cardSaying(testEnv, card, /r-/), /verified/);
  cluster.objects.edit(shop("app-watched"), { spec: { template } }, "Reloader");
  assert.match(await cardSaying(testEnv, card, hasEnded), /Done and verified.*Rolled out with them/s);
  assert.deepEqual(restartedBy(card), []);
});
