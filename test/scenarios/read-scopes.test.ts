// Tests that the policy is asked about exactly what a read accesses, and that facts not yet read restrict.
import assert from "node:assert/strict";
import { test } from "node:test";
import { messageText, sendCommand } from "../support/chat.ts";
import { sharedTestEnv, withPolicy } from "../support/shared-test-env.ts";
import { ana } from "../support/test-env.ts";

const policy = `policy:
  rules:
    - name: shop-reads
      when: { actions: read, namespaces: shop }
      allow: true
    - name: scaling
      when: { verbs: scale }
      approvals: { count: 1, from: [payments-leads, platform] }
    - name: payments-stays
      when: { verbs: [scale, logs], labels: { team: payments } }
      deny: Payments is left alone.
`;

const testEnv = await sharedTestEnv({ config: withPolicy(policy) });
await testEnv.startBot();

test("who may read one namespace reads it", async () => {
  assert.match(await sendCommand(testEnv, ana, "get pods -n shop"), /cart-0/);
  assert.match(await sendCommand(testEnv, ana, "top pods -n shop"), /MEMORY/);
});

const wider = [
  "get pods -n shop -A",
  "get nodes -n shop",
  "get ns -n shop",
  "top pods -n shop -A",
  "top nodes -n shop",
];
for (const text of [...wider, "get pods -A", "top nodes"])
  test(`${text} is a read of the whole cluster`, async () => {
    testEnv.cluster.forgetRequests();
    assert.match(await sendCommand(testEnv, ana, text), /You may not use “(get|top)” on production/);
    const read = testEnv.cluster.requests().filter(({ path }) => /metrics.k8s.io/.test(path));
    assert.deepEqual(read, []);
  });

const manifest = (namespace: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: one, namespace: ${namespace}}\ndata: {value: first}\n`;
const role = "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: view}\nrules: []\n";

async function diff(text: string): Promise<string> {
  const { slack } = testEnv;
  while (slack.modalsOf(ana).length > 0) await slack.as(ana).closeModal();
  await slack.as(ana).command("#general", "/ops", "diff -n shop");
  await slack.waitForModal(ana);
  const outcome = await slack.as(ana).submit({ manifest: text });
  const shown = (): string => {
    const open = slack.openModalOf(ana)?.view.blocks;
    return JSON.stringify(outcome) + (Array.isArray(open) ? messageText({ text: "", blocks: open }) : "");
  };
  return slack.waitUntil(
    () => (/In progress|takes a little longer/.test(shown()) ? undefined : shown()),
    "an answer",
    10_000,
  );
}

test("diff is asked about where its manifest's objects are, not where -n points", async () => {
  assert.match(await diff(manifest("shop")), /configmap\/one/);
  assert.match(await diff(manifest("data")), /You may not use “diff” on production:data\/configmap\/one/);
  assert.match(await diff(role), /You may not use “diff” on production:clusterrole/);
});

test("a rule about labels holds for what only scales the object, whose Scale has none", async () => {
  assert.match(await sendCommand(testEnv, ana, "scale shop/payments 5"), /Payments is left alone\..*payments-stays/s);
  assert.match(await sendCommand(testEnv, ana, "scale shop/cart 2"), /r-[0-9a-z]{7}/);
});

test("a denial by a label holds for a read of one object, as for one of its namespace", async () => {
  assert.match(await sendCommand(testEnv, ana, "logs shop/payments"), /Payments is left alone\./);
});
