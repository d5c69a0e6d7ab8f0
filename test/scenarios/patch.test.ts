// Tests `patch` in the running bot: which rules permit it, and the removal of a finalizer.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, cardOf, messageText, requestIn, waitForCardText } from "../support/chat.ts";
import { oneLead, startWithRules } from "../support/own-rules.ts";
import { ben } from "../support/test-env.ts";

const { testEnv, say } = await startWithRules([
  { name: "shop", when: { actions: "change", namespaces: "shop" }, approvals: oneLead },
  { name: "manifests", when: { verbs: "apply", namespaces: "data" }, approvals: oneLead },
  { name: "teams", when: { verbs: "patch", sets: { "metadata.labels.team": "*" } }, approvals: oneLead },
  { name: "stuck", when: { verbs: "patch", names: "stuck", risks: "finalizer-removal" }, approvals: oneLead },
  { name: "gold", when: { verbs: "set config", labels: { tier: "gold" } }, deny: "Gold stays." },
]);
const { objects } = testEnv.cluster;
const put = (name: string, metadata = {}) =>
  objects.put({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "shop", ...metadata } });

test("Guarantee (policy): A rule that lists only apply permits no patch, and one with sets only those fields", async () => {
  put("plain", { namespace: "data" });
  assert.match(await say("label cm plain -n data tier=web"), /may not use “patch”/);
  assert.match(await say("label cm plain -n data team=web tier=web"), /may not use “patch”/);
  assert.match(await say("label cm plain -n data team=web"), /r-\w{7}/);
});

test("a patch neither drops nor gains a label to pass another verb's rule", async () => {
  put("gold", { labels: { tier: "gold" } });
  put("tin");
  for (const [name, tier] of [
    ["gold", null],
    ["tin", "gold"],
  ]) {
    const patch = JSON.stringify({ metadata: { labels: { tier } }, data: { filter: "a | grep b # c" } });
    assert.match(await say(`patch cm/${name} -p '${patch}'`), /counts as “set config”.*Gold stays/);
  }
});

test("Guarantee (policy): Only a rule that names the risk permits the removal of a finalizer", async () => {
  for (const name of ["stuck", "held"]) put(name, { finalizers: ["example.com/hold"] });
  const stuck = { kind: "ConfigMap", namespace: "shop", name: "stuck" };
  objects.delete(stuck);
  const command = /\/ops (patch .*')/.exec(await say("delete cm/stuck"))?.[1] ?? assert.fail("no hint");
  assert.match(await say(command.replace("stuck", "held")), /Only a rule with “risks: finalizer-removal”/);
  const card = await cardOf(testEnv, requestIn(await say(command)));
  assert.match(messageText(card), /loses the finalizer example.com\/hold/);
  await approve(testEnv, ben, card);
  assert.match(await waitForCardText(testEnv, card, /done and verified|failed/), /done and verified/);
  assert.ok(!objects.get(stuck));
});
