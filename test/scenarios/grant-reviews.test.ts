// Tests what a grant asks the cluster about its holder's rights, for the card and again before the write.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, idOf, messageText, requestChange, saysOf, waitForCardText } from "../support/chat.ts";
import { bindingOf, clusterName, startGrantsEnv } from "../support/grants.ts";
import { rateLimitRefillMs } from "../support/scenario-steps.ts";
import { ana, ben, chloe, dev } from "../support/test-env.ts";

const rbac = "rbac.authorization.k8s.io";
const resources = Array.from({ length: 30 }, (_, index) => `reports${index}`);
const rules = [{ apiGroups: ["acme.example"], resources, verbs: ["get", "list", "watch"] }];

function letDevRead({ objects }, held) {
  const metadata = { name: "reports-of-dev", namespace: "shop" };
  objects.put({ apiVersion: `${rbac}/v1`, kind: "Role", metadata, rules: [{ ...rules[0], resources: held }] });
  objects.put({
    apiVersion: `${rbac}/v1`,
    kind: "RoleBinding",
    metadata,
    roleRef: { apiGroup: rbac, kind: "Role", name: metadata.name },
    subjects: [{ apiGroup: rbac, kind: "User", name: clusterName(dev) }],
  });
}

function putRole({ objects }, rules) {
  objects.put({ apiVersion: `${rbac}/v1`, kind: "ClusterRole", metadata: { name: "reports" }, rules });
}

async function requestGrant(t, held = []) {
  const here = await startGrantsEnv(t, (text) => text.replace("clusterRole: edit", "clusterRole: reports"));
  const { testEnv, clock } = here;
  const { cluster } = testEnv;
  putRole(cluster, rules);
  if (held.length > 0) letDevRead(cluster, held);
  const card = await requestChange(testEnv, ana, `grant <@${dev}> editor on shop for 30m because of a report`);

  const isReview = ({ path, body }) => path.endsWith("/subjectaccessreviews") && body.includes('acme.example",');
  async function approveIt() {
    for (const voter of [ben, chloe]) {
      await approve(testEnv, voter, card);
      await testEnv.idle();
      clock.jump(rateLimitRefillMs);
    }
  }
  return { testEnv, card, approveIt, reviews: () => cluster.requests().filter(isReview).length };
}

test("each right is reviewed for the card, and only the first ones again before the write", async (t) => {
  const { testEnv, card, approveIt, reviews } = await requestGrant(t);
  const forCard = reviews();
  assert.ok(forCard >= 90, `${forCard} reviews`);

  await approveIt();
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.ok(reviews() - forCard < 30, `${reviews() - forCard} more reviews`);
});

for (const [held, isWritten] of [
  [resources.slice(0, -1), true],
  [resources, false],
]) {
  test(`a grant whose holder got ${held.length} of its 30 resources meanwhile is ${isWritten ? "" : "not "}written`, async (t) => {
    const { testEnv, card, approveIt } = await requestGrant(t);
    letDevRead(testEnv.cluster, held);

    await approveIt();
    const text = await waitForCardText(testEnv, card, /is done|failed|superseded/);
    assert.match(text, isWritten ? /is done and verified/ : /can already do everything/);
    assert.equal(bindingOf(testEnv.cluster, idOf(card)) !== undefined, isWritten);
  });
}

test("a plan that needs new votes lists what its holder would gain by then", async (t) => {
  const { testEnv, card, approveIt } = await requestGrant(t, resources.slice(0, -1));
  letDevRead(testEnv.cluster, ["reports29"]);
  // The same rights in another order make another digest.
  putRole(testEnv.cluster, [{ ...rules[0], verbs: rules[0].verbs.toReversed() }]);

  await approveIt();
  const isNewCard = (one) => one.ts !== card.ts && saysOf(idOf(card), "waits to be approved")(one);
  const text = messageText(await testEnv.card(isNewCard));
  assert.match(text, /reports0 /);
  assert.doesNotMatch(text, /reports29 /);
});
