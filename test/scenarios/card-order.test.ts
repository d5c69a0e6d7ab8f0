// Tests what leads a card, its form and a dry run, and what is red on them.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { cardOf, foldedText, messageText, openText, requestIn } from "../support/chat.ts";
import { oneLead, startWithRules } from "../support/own-rules.ts";

const { testEnv, say } = await startWithRules([
  { name: "all", when: { actions: "change" }, approvals: oneLead },
  { name: "force", when: { verbs: "delete", risks: "forced-deletion" }, approvals: oneLead },
]);
const { objects } = testEnv.cluster;

const red = /🔴|red_circle/;
const dryRun = (command: string) => say(`${command} --dry-run`);
const typo = `patch service/cart -n shop -p '{"spec":{"selector":{"app.kubernetes.io/name":"kart"}}}'`;

function putPod(name: string, phase: string): void {
  const metadata = { name, namespace: "shop", labels: { batch: phase } };
  const restartPolicy = phase === "Running" ? "Always" : "Never";
  const spec = { restartPolicy, containers: [{ name: "main", image: "busybox:1.37" }] };
  objects.put({ apiVersion: "v1", kind: "Pod", metadata, spec, status: { phase } });
}

function putApp(name: string, metadata: JsonObject): void {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "nginx:1.27" }] } };
  objects.put({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace: "shop", labels: { "argocd.argoproj.io/instance": name }, ...metadata },
    spec: { replicas: 1, selector: { matchLabels: labels }, template },
  });
}

test("the harm comes before the reason, which is shortened and folded whole", async () => {
  const reason = `${"it is long and ".repeat(30)}ends here`;
  const id = requestIn(await say(`${typo} because ${reason}`));
  const card = await cardOf(testEnv, id);

  assert.match(openText(card), /would select 0 pods.*it is long.* …”.*kart/s);
  assert.doesNotMatch(openText(card), /ends here/);
  assert.ok(foldedText(card).includes(reason));
  assert.match(await say(`request ${id}`), /would select 0 pods.*it is long.*ends here/s);
});

test("a short reason is not repeated, and a minor risk follows it", async () => {
  const card = await cardOf(testEnv, requestIn(await say("restart payments because it leaks")));
  assert.match(openText(card), /it leaks.*Every pod of/s);
  assert.doesNotMatch(messageText(card), /whole reason/);
});

test("a dry run says what breaks before what it would need", async () => {
  assert.match(await dryRun(typo), /would select 0 pods.*It would need/s);
});

test("finished pods are not red, and each is named once", async () => {
  for (const name of ["done-a", "done-b", "done-c", "done-d"]) putPod(name, "Succeeded");
  const answer = await dryRun("delete pods -l batch=Succeeded -n shop");

  assert.match(answer, /This deletes 4 pods\. They have finished/);
  assert.doesNotMatch(answer, red);
  assert.equal(answer.match(/done-d(?! \(uid)/g)?.length, 1);
});

test("a pod is red unless its controller replaces it while others serve", async () => {
  assert.doesNotMatch(await dryRun("delete pod/cart-1 -n shop"), red);

  putPod("lonely", "Running");
  for (const targets of ["pod/lonely", "pod cart-0 cart-1 cart-2", "pod/cart-1 --force", "pod/cart-1 sts/cart"]) {
    const answer = await dryRun(`delete ${targets} -n shop`);
    assert.match(answer, red);
    assert.doesNotMatch(answer, /deleted, and its controller|deleted\. Their controllers/);
  }
});

test("a restart is not said to be reverted, unless the app sets its time too", async () => {
  putApp("plain", {});
  const answer = await dryRun("restart shop/plain");
  assert.match(answer, /A GitOps app owns it.*changes nothing that is in Git/s);
  assert.doesNotMatch(answer, red);
  assert.match(await dryRun("set env shop/plain MODE=fast"), /will revert/);

  const stamp = { metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": "2020-01-01T00:00:00Z" } } };
  const applied = JSON.stringify({ spec: { template: stamp } });
  putApp("stamped", { annotations: { "kubectl.kubernetes.io/last-applied-configuration": applied } });
  assert.match(await dryRun("restart shop/stamped"), /will revert/);
});
