// Tests `checks bypass` in the whole bot: as the person, under the policy, with the rights that `countersign rbac` prints.
import assert from "node:assert/strict";
import { test } from "node:test";
import { leftoverRights } from "../../../demo/cluster/seed/leftover-rights.ts";
import { requestAndComplete, sendCommand } from "../../support/chat.ts";
import { startLinkedTestEnv } from "../../support/linked.ts";
import { noRateLimit, withRunbooks } from "../../support/runbooks.ts";
import { ana, ben, slackViolationsOf } from "../../support/test-env.ts";
import { binding, rbac, role, rule, user } from "./roles.ts";

const rules = [
  { name: "not-data", when: { verbs: ["who-can", "changes"], namespaces: "data" }, deny: "Ask the data team." },
];

test("checks bypass lists rights and outside changes, as far as the person may see them", async (t) => {
  const testEnv = await startLinkedTestEnv(t, { config: withRunbooks({}, rules) });
  const { objects } = testEnv.cluster;
  const reads = [rule(`${rbac} apps`, "*", "get list"), rule("core", "namespaces configmaps secrets", "get list")];
  for (const object of [
    ...leftoverRights,
    role("audit", reads),
    binding("audit", "audit", [user("oidc:ana@acme.example")]),
  ])
    objects.put(object as never);
  await testEnv.startBot({ pace: noRateLimit });
  objects.edit(
    { kind: "Deployment", namespace: "shop", name: "checkout" },
    { spec: { minReadySeconds: 7 } },
    "kubectl-edit",
  );
  await requestAndComplete(testEnv, ana, "scale shop/search 4");
  const countCalls = (): number => {
    const calls = testEnv.cluster
      .requests()
      .filter((call) => /rbac\.authorization|accessreviews/.test(JSON.stringify(call)));
    testEnv.cluster.forgetRequests();
    return calls.length;
  };
  countCalls();
  const answer = await sendCommand(testEnv, ana, "checks bypass production:shop/");
  assert.match(
    answer,
    /Group acme:first-admins can do anything.*Delete the binding.*Deployment shop\/checkout was changed outside the bot by kubectl-edit.*Service account shop\/release-pipeline/s,
  );
  assert.match(answer, /User oidc:ana@acme.example can read Secrets.*system:masters.*EKS access entries/s);
  assert.doesNotMatch(answer, /countersign:approved|User countersign|contractors|shop\/search was|incomplete/);

  const calls = countCalls();
  const subjects = Array.from({ length: 200 }, (_, n) => user(`user-${n}`));
  objects.put(binding("shop/many", "edit", subjects) as never);
  assert.match(await sendCommand(testEnv, ana, "checks bypass production:shop/"), /200 new, 5 known.*190 more new/s);
  assert.ok(calls > 0 && countCalls() < calls + subjects.length / 10);

  const denied = await sendCommand(testEnv, ana, "checks bypass production:data/");
  assert.match(denied, /0 new, 0 known, 0 fine \(incomplete\).*not-data denies “who-can”.*not-data denies “changes”/s);
  assert.doesNotMatch(await sendCommand(testEnv, ana, "checks bypass"), /contractors/);

  const unreadable = await sendCommand(testEnv, ben, "checks bypass production:shop/");
  assert.match(unreadable, /0 fine \(incomplete\).*Not checked \(bypass\): clusterroles/s);
  assert.doesNotMatch(unreadable, /first-admins|release-pipeline can/);
  assert.deepEqual(slackViolationsOf(testEnv.slack), []);
});
