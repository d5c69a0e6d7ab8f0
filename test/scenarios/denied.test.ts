// Tests that a denied user learns nothing from the refusal: no similar names, no state and no plan.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { sharedTestEnv, withPolicy } from "../support/shared-test-env.ts";
import { ana, dev } from "../support/test-env.ts";

const policy = `policy:
  rules:
    - name: platform-in-shop
      when: { actions: change, namespaces: shop, groups: platform }
      approvals: { count: 1, from: [payments-leads, platform] }
      limits: { replicas: 20 }
    - name: may-stay
      when: { verbs: delete, kinds: configmap }
      deny: Nothing is deleted here.
    - name: platform-looks
      when: { actions: read, namespaces: shop, groups: platform }
      allow: true
`;

const testEnv = await sharedTestEnv({ config: withPolicy(policy) });
await testEnv.startBot();

const never: readonly (readonly [string, string])[] = [
  ["rollback chekcout", "rollback"],
  ["scale shop/payments 3", "scale"],
  ["restart shop/payments --dry-run", "restart"],
  ["delete ns/shop", "delete"],
  ["status chekcout", "status"],
  ["logs shop/checkot", "logs"],
  ["get pods -n shop", "get"],
];
for (const [text, verb] of never)
  test(`${text}, by somebody whom no rule lets, is refused before anything is looked for`, async () => {
    const answer = await sendCommand(testEnv, dev, text);
    assert.match(answer, new RegExp(`You may not use “${verb}”: no policy rule`));
    assert.doesNotMatch(answer, /Did you mean|already|Dry run|checkout|3 to/);
  });

test("a dry run of what one may not ask for shows no plan", async () => {
  const [set] = testEnv.cluster.objects.list("StatefulSet", "data");
  const answer = await sendCommand(testEnv, ana, `restart data/${set?.metadata.name} --dry-run`);
  assert.match(answer, /You may not use “restart” on production:data/);
  assert.doesNotMatch(answer, /Dry run|restartedAt/);
});

test("a dry run of what one may only look at does, with the reason", async () => {
  const answer = await sendCommand(testEnv, ana, "delete cm/checkout-settings -n shop --dry-run");
  assert.match(answer, /Dry run: .*It would be refused: .*may-stay/s);
});

test("a dry run of what one may ask for does, and says by what number it is too much", async () => {
  assert.match(
    await sendCommand(testEnv, ana, "scale shop/payments 5 --dry-run"),
    /Dry run: Scale payments.*It would need 1 approval from/s,
  );
  assert.match(
    await sendCommand(testEnv, ana, "scale shop/payments 40 --dry-run"),
    /Dry run: Scale payments.*It would be refused: 40 replicas; rule platform-in-shop allows at most 20/s,
  );
});
