// Tests `reach` on the whole demo: its two pairs, questions, and rules at the other end.
import assert from "node:assert/strict";
import { test } from "node:test";
import { seedNetworkPolicy } from "../../demo/cluster/seed/network.ts";
import { sendCommand } from "../support/chat.ts";
import { ana, ben, finn } from "../support/test-env.ts";
import { sharedWholeDemo } from "../support/whole-demo.ts";

const testEnv = await sharedWholeDemo((config) => ({
  ...config,
  policy: {
    rules: [
      { name: "reads", when: { actions: ["read", "own"] }, allow: true },
      { name: "no-data", when: { verbs: "reach", namespaces: "data", subjects: ben }, deny: "Not data." },
      {
        name: "no-policies",
        when: { verbs: "get", kinds: "networkpolicy.networking.k8s.io", subjects: finn },
        deny: "No.",
      },
    ],
  },
  limits: { commandsPerMinute: 1_000 },
}));
seedNetworkPolicy(testEnv.cluster.objects, Date.now());

for (const [user, text, expected] of [
  [ana, "reach checkout payments", /checkout can reach payments:80.*Rule 1 of payments-callers allows it/s],
  [
    ana,
    "reach cart <http://payments.shop:80|payments.shop:80>",
    /cart can't reach.*isolated by payments-callers.*name: cart/s,
  ],
  [ana, "why can't cart connect to payments?", /cart can't reach payments:80/],
  [ana, "can checkout talk to payments on port 80", /checkout can reach payments:80/],
  [ana, "cart can't reach payments", /cart can't reach payments:80/],
  [ana, "reach cart to payments", /cart can't reach payments:80/],
  [ana, "reach checkout payments 80", /checkout can reach payments:80/],
  [ana, "reach deployment checkout payments", /checkout can reach payments:80/],
  [ana, "reach check payments", /checkout can reach payments:80/],
  [ana, "reach invoices payments", /invoices can't reach.*template was judged/s],
  [ana, "can cart reach the database", /Can't tell whether cart reaches data\/postgres:80.*The pods in data/s],
  [ana, "reach cart postgres", /short name resolves only.*postgres\.data/s],
  [ben, "reach cart postgres.data", /Can't tell.*rule no-data denies/s],
  [finn, "reach checkout payments", /Can't tell.*rule no-policies denies/s],
])
  test(text, async () => assert.match(await sendCommand(testEnv, user, text), expected));
