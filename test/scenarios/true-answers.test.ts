// Tests on the whole bot that reads are decided by what they show, and that `unfreeze` and `delete` say what is so.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana } from "../support/test-env.ts";

const rules = `  rules:
    - { name: no-secrets, when: { verbs: get, kinds: secret }, deny: No Secrets. }
    - { name: no-events, when: { verbs: get, kinds: event.events.k8s.io }, deny: No events. }
    - { name: closed, when: { actions: read, namespaces: billing }, deny: Closed. }
    - { name: not-this, when: { verbs: describe, kinds: pod, names: cart-1 }, deny: Not this. }
    - { name: freezing, when: { verbs: [freeze, unfreeze] }, allow: true, replaces: two-people }
`;
const testEnv = await sharedTestEnv({
  config: (text) => `${text.replace("  rules:\n", rules)}limits: { commandsPerMinute: 1000 }\n`,
});
await testEnv.startBot();
const ask = (line: string): Promise<string> => sendCommand(testEnv, ana, line);

async function expectAnswers(expected: Readonly<Record<string, RegExp>>): Promise<void> {
  const wrong: string[] = [];
  for (const [line, pattern] of Object.entries(expected)) {
    const answer = await ask(line);
    if (!pattern.test(answer)) wrong.push(`${line}: ${answer.slice(0, 900)}`);
  }
  assert.deepEqual(wrong, []);
}

test("Guarantee (policy): A denial of get for one kind holds for that kind, and for no other", () =>
  expectAnswers({
    "get pods -n shop": /cart-0/,
    "get all -n shop": /cart-0/,
    "get api-resources -n shop": /configmaps/,
    "can-i get pods -n shop": /Yes/,
    "get secrets -n shop": /No Secrets/,
    "get pods,secret -n shop -o name": /No Secrets/,
    "can-i get secrets -n shop": /No: No Secrets/,
    "get events -n shop": /no-events/,
    "get pods -n billing": /Closed/,
    "get pods -A": /Closed/,
  }));

test("Guarantee (policy): A description names no related pod that a rule denies", async () => {
  let described = "";
  for (const node of ["node-1", "node-2", "node-3"])
    described += await ask(`describe node ${node} | grep -E 'billing|cart-|Left out'`);

  assert.match(described, /shop +cart-0/);
  assert.match(described, /Left out: \d+ that the policy denies you/);
  assert.doesNotMatch(described, /billing +\w|cart-1/);

  await expectAnswers({
    "describe shop/pvc/data-cart-0": /Used By\W+cart-0/,
    "describe shop/pvc/data-cart-1": /Used By\W+Left out: 1 that the policy denies you/,
  });
});

test("unfreeze takes the place that freeze took, and ends no wider or narrower freeze", async () => {
  await ask("freeze production/shop --name one because of the count");
  await testEnv.idle();
  await expectAnswers({
    "unfreeze production/shop --dry-run": /End the freeze of production\/shop \(one,/,
    "unfreeze production:shop/ --dry-run": /End the freeze of production\/shop \(one,/,
    "unfreeze production": /No freeze is of exactly “production”.*one \(production\/shop/,
    "unfreeze shop": /These overlap it: one/,
    "unfreeze production/data": /no freeze of “production\/data” that a person has set/,
  });

  await ask("freeze production/shop --verbs scale --name two because of the count");
  await testEnv.idle();
  await expectAnswers({ "unfreeze production/shop": /has 2 freezes: one .*two /s });

  await ask("unfreeze one because it is counted");
  await testEnv.idle();
  await ask("unfreeze production/shop because it is counted");
  await testEnv.idle();
  await expectAnswers({ "unfreeze production/shop": /that a person has set/ });
});

test("delete of several objects says what the controller does, and which of them a manifest brings back", () =>
  expectAnswers({
    "delete pods -l app.kubernetes.io/name=payments -n shop --dry-run":
      /Undo: not possible\. The ReplicaSet starts new pods, with other names, until it has enough\./,
    "delete shop/service/checkout shop/pod/cart-0 --dry-run":
      /Undo: apply the manifest of Service checkout again\..*The rest has no undo\. The StatefulSet starts/,
    "delete shop/statefulset/cart shop/pod/cart-0 --dry-run": /Nothing replaces a pod whose workload is deleted too/,
  }));
