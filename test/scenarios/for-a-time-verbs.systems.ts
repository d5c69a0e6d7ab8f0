// Tests `for` with the verbs that set several fields: each field's own return, secrets, failed rollouts and who sees it.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { at, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { podSpecPath } from "../../src/core/records/edit.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { applyEdits } from "../../src/kubernetes/edits.ts";
import { messageText, oneApproval } from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { ownId, timedSteps } from "../support/for-a-time.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { errorsOf, shop } from "../support/scenario-steps.ts";
import { startTestEnv } from "../support/test-env.ts";
import { imageOf, imageTrouble, withRules } from "../support/undo-if-worse.ts";
import { makeBotAdmin } from "./ways/stage.ts";

const debugForAnHour = {
  name: "debug-for-an-hour",
  when: { verbs: "set env", sets: { LOG_LEVEL: "debug" }, for: { max: "1h" } },
  allow: true,
  replaces: "two-people",
};
const limits = "limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n";
const testEnv = await startTestEnv(
  { after },
  { imageTrouble, config: (text) => withRules(oneApproval(text), debugForAnHour) + limits },
);
const { objects } = testEnv.cluster;
const clock = new JumpClock();
const { say, start, run, soon, pass, heard } = timedSteps(testEnv, clock);
before(async () => {
  makeBotAdmin(testEnv);
  await testEnv.startBot({ clock, pace: noRateLimit });
});
after(() => assert.deepEqual(errorsOf(testEnv), []));

const containers = [...podSpecPath, "containers"];
const containersIn = (name: string) => listAt(objects.get(shop(name)), "spec", "template", "spec", "containers");
const variables = (name: string): string =>
  listAt(containersIn(name)[0], "env")
    .map((one) => `${textAt(one, "name")}=${textAt(one, "value")}`)
    .join(" ");

async function seed(name: string, env: Record<string, string>, edit = (object: JsonObject) => object): Promise<void> {
  objects.put(edit(deployment({ namespace: "shop", name, image: imageOf("v1"), replicas: 1, env })));
  await waitFor("its pod", () => numberAt(objects.get(shop(name)), 0, "status", "availableReplicas") === 1);
}

async function endNow(card: Parameters<typeof ownId>[0]): Promise<string> {
  await say(`cancel ${ownId(card)}`);
  return soon(card, /Returned and verified/);
}

test("a rule for LOG_LEVEL=debug for an hour needs nobody, for the change and for its return", async () => {
  await seed("level", { LOG_LEVEL: "info" });
  const card = await run("set env shop/level LOG_LEVEL=debug for 1h");
  assert.equal(card.channel, testEnv.slack.channel("#general")?.id);
  assert.match(await say("set env shop/level LOG_LEVEL=debug --dry-run"), /Keep:.*It would need/s);
  await pass(60 * minuteMs);
  await soon(card, /Returned and verified/);
  assert.equal(variables("level"), "LOG_LEVEL=info");
  assert.match(await say("rollback shop/level --dry-run"), /no release to roll back to/);
  assert.match(
    await say("rollback shop/level --to 2 --dry-run"),
    /LOG_LEVEL of level that was set only for a time by r-/,
  );
});

test("each field returns by itself: taken over, changed by somebody, or at its time", async () => {
  await seed("fields", { A: "0", C: "0", D: "0" });
  const first = await run("set env shop/fields A=1 B=1 D=1 for 1h");
  const second = await run("set env shop/fields B=2 C- for 2h");
  const path = [...containers, { name: "fields" }, "env", { name: "D" }, "value"];
  objects.put(applyEdits(objects.get(shop("fields")) ?? {}, [{ path, after: "9" }]));
  await endNow(first);
  await heard(/Somebody has changed D of fields since/);
  assert.equal(variables("fields"), "A=0 D=9 B=2");
  await endNow(second);
  assert.equal(variables("fields"), "A=0 D=9 C=0");
});

test("values that no single command spells return too, and so does an empty one", async () => {
  const sidecar = { name: "proxy", image: imageOf("v1") };
  const reference = { name: "MODE", valueFrom: { fieldRef: { apiVersion: "v1", fieldPath: "metadata.name" } } };
  await seed("mixed", { LEVEL: "info", NOTE: "x" }, (object) =>
    applyEdits(object, [{ path: [...containers, { name: "proxy" }], after: { ...sidecar, env: [reference] } }]),
  );
  const original = containersIn("mixed");
  const card = await run("set env shop/mixed LEVEL=debug MODE=fast NOTE= for 1h");
  await pass(2 * minuteMs);
  await endNow(card);
  assert.deepEqual(containersIn("mixed"), original);
});

test("Guarantee (secrets): A change for a time is refused if the bot would have to store a secret for its return", async () => {
  await seed("secret", { DB_PASSWORD: "hunter2-Zq81xx", URL: "postgres://app:s3cr3tZq81@db/app", A: "1", B: "$(A)" });
  for (const change of ["DB_PASSWORD-", "URL=none"]) {
    const answer = await say(`set env shop/secret ${change} for 1h`);
    assert.match(answer, /can't make this change for a time.*looks like a secret/);
    assert.doesNotMatch(answer, /Zq81/);
  }
  assert.match(await say("set env shop/secret A- for 1h"), /after a variable that uses it/);
});

test("Guarantee (execution): A timed change is returned although its rollout has not ended", async () => {
  objects.put(
    deployment({ namespace: "shop", name: "stuck", image: imageOf("missing"), replicas: 1, env: { A: "0" } }),
  );
  await start("set env shop/stuck A=1 for 1m");
  await waitFor("the change", () => variables("stuck") === "A=1");
  await pass(minuteMs);
  await heard(/Return of r-\w+: .*stuck/);
  await waitFor("the return", () => variables("stuck") === "A=0");
});

test("autoscale returns its bounds, and status of the workload shows it", async () => {
  const spec = () => mapAt(objects.get({ ...shop("payments"), kind: "HorizontalPodAutoscaler" }), "spec");
  const card = await run("autoscale shop/payments --min 4 for 6h");
  assert.match(messageText(card), /For 6h.*minimum from 4 to 3/s);
  assert.match(await say("status shop/payments"), /minimum from 3 to 4, for 6h/);
  assert.match(await say("scale shop/payments 7 for 1h"), /can't make this change for a time.*autoscale/s);
  await endNow(await run("autoscale shop/payments --min 5 --max 10 for 1h"));
  assert.deepEqual([at(spec(), "minReplicas"), at(spec(), "maxReplicas")], [3, 9]);
});

test("set resources returns a limit that it added, and one that the server spells differently", async () => {
  await seed("sized", { A: "0" });
  const original = containersIn("sized");
  const card = await run("set resources shop/sized --limits cpu=0.5,memory=0.25Gi for 1h");
  await pass(2 * minuteMs);
  await endNow(card);
  assert.deepEqual(containersIn("sized"), original);
});

test("the return of set config restarts its users again, and a new user needs new votes", async () => {
  const configMap = { kind: "ConfigMap", namespace: "shop", name: "tuning" };
  const data = { MODE: "slow", "app.yaml": `size: 1\n${"# padding\n".repeat(300)}` };
  objects.put({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "tuning", namespace: "shop" }, data });
  const asUser = (name: string) => (object: JsonObject) =>
    applyEdits(object, [{ path: [...containers, { name }, "envFrom"], after: [{ configMapRef: { name: "tuning" } }] }]);
  await seed("tuned", { A: "0" }, asUser("tuned"));
  const revision = () =>
    textAt(objects.get(shop("tuned")), "metadata", "annotations", "deployment.kubernetes.io/revision");
  await endNow(await run("set config shop/tuning MODE=fast app.yaml- for 1h"));
  assert.deepEqual([at(objects.get(configMap), "data"), revision()], [data, "3"]);

  const card = await run("set config shop/tuning MODE=fast for 1h");
  await seed("newcomer", { A: "0" }, asUser("newcomer"));
  await say(`cancel ${ownId(card)}`);
  const asking = await heard(new RegExp(`^Return of ${ownId(card)}.*waits to be approved`));
  assert.match(messageText(asking), /now also reaches \S+newcomer/);
  await run("set config shop/tuning MODE=fast");
  await soon(asking, /Cancelled.*for good/s);
});
