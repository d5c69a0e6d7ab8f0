// Tests that no command about a node tells of the pods that the policy keeps from the requester.
import assert from "node:assert/strict";
import { test } from "node:test";
import { namespace } from "../../demo/cluster/seed/workload.ts";
import { recordedQuestion } from "../../src/approvals/simulate/recorded-question.ts";
import { object } from "../dispatch/affected/objects.ts";
import { approve, idOf, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { fastClock } from "../support/fast-clock.ts";
import { pause } from "../support/pause.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withPolicy } from "../support/shared-test-env.ts";
import { ana, ben, chloe, dev, startTestEnv, withStore } from "../support/test-env.ts";

const policy = `policy:
  rules:
    - { name: reads, when: { actions: [read, own] }, allow: true }
    - { name: changes, when: { actions: change, subjects: [${ana}, ${chloe}] }, approvals: { count: 1, from: payments-leads } }
    - { name: forced, when: { verbs: drain, subjects: ${ana}, risks: forced-deletion }, allow: true }
    - { name: nodes, when: { actions: change, subjects: ${dev}, kinds: node }, allow: true }
    - { name: unseen, when: { actions: read, namespaces: "merger*" }, deny: Not for you. }
    - { name: kept, when: { verbs: delete, subjects: ${chloe}, labels: { kept: "yes" } }, deny: It stays. }
`;

const rbac = "rbac.authorization.k8s.io";
const everything = object(`${rbac}/v1`, "ClusterRoleBinding", "everything", {
  roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "cluster-admin" },
  subjects: [{ apiGroup: rbac, kind: "Group", name: "system:authenticated" }],
});

const labels = { app: "merger-books", kept: "yes" };

function pod(name: string, volumes = []) {
  const made = object("v1", "Pod", name, {
    spec: { nodeName: "spare", containers: [{ name: "app", image: "app:1" }], volumes },
  });
  return { ...made, metadata: { ...made.metadata, labels: name.startsWith("merger") ? labels : {} } };
}

const budget = (minAvailable: number) =>
  object("policy/v1", "PodDisruptionBudget", "merger/merger-budget", {
    spec: { minAvailable, selector: { matchLabels: { app: labels.app } } },
  });

/** With the text around each. The pattern of a rule is no name. */
const findLeaks = (text: string) => text.match(/.{0,150}merger(?!\*).{0,50}/gs) ?? [];

test("Guarantee (policy): A command about a node names no pod or namespace that the requester may not read", async (t) => {
  const testEnv = await startTestEnv(t, { config: withPolicy(policy) });
  const { objects } = testEnv.cluster;
  const books = pod("merger/merger-books", [{ name: "merger-drafts", emptyDir: {} }]);
  for (const one of [everything, namespace("merger", {}), object("v1", "Node", "spare"), books, pod("shop/open")])
    objects.put(one);
  objects.put(budget(1));
  while (objects.list("Pod", "merger")[0]?.status?.phase !== "Running") await pause();

  await testEnv.startBot({ clock: fastClock(4), pace: noRateLimit });
  const drain = "drain spare --force --delete-emptydir-data";

  async function expectAnswer(user: string, text: string, wanted: RegExp): Promise<void> {
    const answer = await sendCommand(testEnv, user, text);
    assert.match(answer, wanted, text);
    assert.deepEqual(findLeaks(answer), [], text);
  }

  await t.test("in refusals and dry runs", async () => {
    await expectAnswer(ana, "drain spare", /emptyDir data: 1 that the requester may not read.*shop\/open and 1 more/s);
    await expectAnswer(dev, drain, /You may not use “drain” on /);
    await expectAnswer(ana, `${drain} --grace-period 0 --dry-run`, /Pod \(hidden\) gets no grace period/);
    for (const text of [drain, "delete node spare", "taint node spare disk=bad:NoExecute"]) {
      await expectAnswer(chloe, text, /It stays/);
      await expectAnswer(ana, `${text} --dry-run`, /2 pods/);
    }
  });

  await t.test("on the card of a drain and in its result, and the pod is evicted", async () => {
    const card = await requestChange(testEnv, ana, drain);
    objects.put(pod("merger/merger-late"));
    objects.edit({ kind: "Pod", namespace: "merger", name: "merger-late" }, { metadata: { labels: { app: "late" } } });
    await expectAnswer(ana, `why ${idOf(card)}`, /changes/);
    await expectAnswer(ana, `request ${idOf(card)}`, /hidden/);
    await approve(testEnv, ben, card);

    const shown = () => JSON.stringify(testEnv.slack.messages(card.channel));
    await testEnv.slack.waitUntil(() => /aiting to evict \(hidden\)/.test(shown()) || undefined, "the budget", 60_000);
    assert.deepEqual(findLeaks(shown()), []);

    objects.put(budget(0));
    const result = await waitForCardText(testEnv, card, /is done/);
    assert.match(result, /2 pods are gone.*not evicted: 1 that the requester may not read/);
    assert.deepEqual(findLeaks(shown()), []);
    assert.deepEqual(
      objects.list("Pod", "merger").map(({ metadata }) => metadata.name),
      ["merger-late"],
    );
  });

  await t.test("in the result of a drain that stops at such a pod", async () => {
    testEnv.cluster.failNext({ path: /merger-late\/eviction$/, isDryRun: false }, { status: 403 });
    const card = await requestChange(testEnv, ana, drain);
    await approve(testEnv, ben, card);

    assert.match(await waitForCardText(testEnv, card, /failed/), /Stopped at \S*\(hidden\)/);
    assert.deepEqual(findLeaks(JSON.stringify(testEnv.slack.messages(card.channel))), []);
  });

  await t.test("in the audit record of a deleted or tainted node", async () => {
    const ids = [];
    for (const text of ["delete node spare", "taint node spare disk=bad:NoExecute"])
      ids.push(idOf(await requestChange(testEnv, ana, text)));

    await testEnv.stopBot();
    await withStore(testEnv.directory, async (store) => {
      for (const id of ids) {
        const { affects } = (await store.requests.get(id)).plan;
        const recorded = JSON.stringify(recordedQuestion({ affects }));
        assert.match(recorded, /"kind":"pod"/);
        assert.doesNotMatch(recorded, /merger/);
      }
    });
  });
});
