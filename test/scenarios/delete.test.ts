// Tests `delete` of several objects, of any kind, and by force.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { PreviewedChange } from "../../src/core/records/object-change.ts";
import { showsDone } from "../../src/dispatch/execute/write-change.ts";
import { approve, cardOf, messageText, requestIn, waitForCardText } from "../support/chat.ts";
import { oneLead, startWithRules } from "../support/own-rules.ts";
import { holdDuring, isWriteTo } from "../support/scenario-steps.ts";
import { ben } from "../support/test-env.ts";

const { testEnv, clock, say } = await startWithRules([
  { name: "shop", when: { actions: "change", namespaces: "shop" }, approvals: oneLead },
  { name: "scratch", when: { verbs: "delete", args: { target: "*/scratch" } }, approvals: oneLead },
  { name: "force", when: { verbs: "delete", names: "stuck", risks: "forced-deletion" }, approvals: oneLead },
  { name: "kept", when: { verbs: "delete", names: "kept" }, deny: "It stays." },
]);
const { cluster } = testEnv;
const put = (name: string, metadata = {}) =>
  cluster.objects.put({ apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace: "shop", ...metadata } });
const locate = (name: string) => ({ kind: "ServiceAccount", namespace: "shop", name });
const existing = (...names: string[]) => names.filter((name) => cluster.objects.get(locate(name)));
const request = async (text: string) => cardOf(testEnv, requestIn(await say(text)));

test("Guarantee (approvals): A selector deletes only the objects that it selected for the approvers", async () => {
  for (const name of ["one", "two"]) put(name, { labels: { old: "yes" } });
  const card = await request("kubectl delete sa -l old=yes -n shop");
  assert.match(messageText(card), /Delete 2 serviceaccounts in shop.*This deletes 2 serviceaccounts.*\/one.*\/two/s);
  put("late", { labels: { old: "yes" } });
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /done and verified/);
  assert.deepEqual(existing("one", "two", "late"), ["late"]);
});

test("-A selects in every namespace, and each one's rules hold", async () => {
  for (const namespace of ["shop", "data"]) put("scratch", { namespace, labels: { wide: "yes" } });
  assert.match(await say("kubectl delete sa -A -l wide --dry-run"), /Delete 2 serviceaccounts/);
  put("guarded", { namespace: "data", labels: { wide: "yes" } });
  assert.match(await say("kubectl delete sa -A -l wide"), /may not use “delete” on \S+guarded/);
  assert.match(await say("delete sa/guarded -A"), /-A needs a selector/);
  assert.match(await say("delete sa -A -l wide -n shop"), /either -A or -n/);
});

test("it goes on when a later object has gone, or has a new version, after the first was deleted", async () => {
  for (const name of ["a", "b", "c"]) put(name);
  const card = await request("delete production:shop/serviceaccount/a shop/sa/b shop/sa/c");
  const meddled = holdDuring({ cluster, clock }, isWriteTo("b"), async () => {
    put("b", { annotations: { "countersign.dev/request": "r-another" } });
    cluster.objects.delete(locate("c"));
  });
  await approve(testEnv, ben, card);
  await meddled;
  assert.match(await waitForCardText(testEnv, card, /done and verified|failed/), /done and verified/);
  assert.deepEqual(existing("a", "b", "c"), []);
});

test("Guarantee (policy): Several objects are deleted together only if each could be deleted alone", async () => {
  for (const name of ["scratch", "other"]) put(name, { namespace: "data" });
  for (const name of ["free", "kept"]) put(name);
  assert.match(await say("delete serviceaccount scratch -n data"), /r-\w{7}/);
  assert.match(await say("delete serviceaccount scratch other -n data"), /may not use “delete” on \S+other/);
  assert.match(await say("delete sa free kept -n shop"), /It stays/);
});

test("Guarantee (policy): Only a rule that names the risk permits a forced deletion", async () => {
  const spec = { nodeName: "dead", containers: [{ name: "app", image: "app:v1" }] };
  for (const name of ["stuck", "fine"])
    cluster.objects.put({ apiVersion: "v1", kind: "Pod", metadata: { name, namespace: "shop" }, spec });
  assert.match(await say("delete pod fine -n shop --force"), /Only a rule with “risks: forced-deletion”/);
  const card = await request("kubectl delete pod stuck -n shop --grace-period=0 --force");
  assert.match(messageText(card), /Force-delete Pod stuck.*may still run/s);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /done and verified/);
});

test("--cascade=orphan keeps a workload's pods, and is refused for other kinds", async () => {
  const pods = () => cluster.objects.list("Pod", "shop").filter(({ metadata }) => metadata.name.startsWith("cart-"));
  const before = pods().length;
  const card = await request("kubectl delete sts/cart -n shop --cascade=orphan");
  assert.match(messageText(card), /Pods and other owned objects stay/);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /done and verified/);
  await testEnv.idle();
  assert.ok(before > 0);
  assert.equal(pods().filter(({ metadata }) => !metadata.deletionTimestamp).length, before);
  assert.match(await say("delete namespace/shop --cascade orphan"), /only for built-in workloads/);
});

test("after a crash, a pod that still has its grace period does not count as force-deleted", () => {
  const forced = { operation: "delete", object: { uid: "1" }, call: { body: { gracePeriodSeconds: 0 } } };
  const isDone = (deletionGracePeriodSeconds: number) => {
    const metadata = { uid: "1", deletionTimestamp: "2026-11-20T10:00:00Z", deletionGracePeriodSeconds };
    return showsDone(forced as unknown as PreviewedChange, { metadata }, "r-1");
  };
  assert.deepEqual([isDone(30), isDone(0)], [false, true]);
});

test("what is unclear or too much is refused", async () => {
  for (let n = 0; n <= 50; n += 1) put(`many-${n}`, { labels: { many: "yes" } });
  for (const [line, answer] of [
    ["delete sa -l many -n shop", /at most 50/],
    ["delete sa --all", /In which namespace/],
    ["delete sa --field-selector= -n shop", /selector is empty/],
    ["delete sa many-1 -l many -n shop", /takes no names/],
    ["delete sa -l many=no -n shop", /selects no sa/],
    ["delete sa many-1 missing -n shop", /missing/],
    ["delete sa many-1 -n shop --grace-period 0", /together with --force/],
  ] as const)
    assert.match(await say(line), answer);
});

test("the pods of an app's workload are deleted without a warning that the app reverts it", async () => {
  const card = await request("delete pods -l argocd.argoproj.io/instance=recommendations -n shop");
  assert.match(messageText(card), /Delete \d+ pods in shop/);
  assert.doesNotMatch(messageText(card), /owns it/);
});
