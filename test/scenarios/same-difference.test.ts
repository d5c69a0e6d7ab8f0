// Sends the same difference by every way in, and compares what the policy and the card make of it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isExempt } from "../../src/changes/exceptions.ts";
import { verbs } from "../../src/commands/index.ts";
import { parseRequestId } from "../../src/core/ids.ts";
import { ownerRisks } from "../../src/core/records/git.ts";
import type { Request } from "../../src/core/records/request.ts";
import { requestIn, saysOf, sendCommand } from "../support/chat.ts";
import { chloe, dev, eve, withStore } from "../support/test-env.ts";
import { type Difference, differences, namespace } from "./ways/differences.ts";
import { startWaysIn, type WayIn, waysIn } from "./ways/ways-in.ts";

const approvals = { count: 1, from: "security" };
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "restart", when: { verbs: "restart" }, approvals },
  ...differences.flatMap(({ name, when }) => [
    { name, when, approvals },
    { name: `no-${name}`, when: { ...when, groups: "payments-leads" }, deny: `Leads change no ${name}.` },
  ]),
];

/** These say who else writes the object, or how it is sent, and not what the difference does. */
const risksOfTheWay = [...ownerRisks, "takes-fields"];

const risksOf = ({ plan }: Request): readonly string[] =>
  [...new Set(plan.risks.map(({ kind }) => kind))].filter((kind) => !risksOfTheWay.includes(kind)).toSorted();

/** An agent's proposal always needs a person's approval besides. */
const rulesOf = ({ rules }: Request): readonly string[] =>
  rules.filter((rule) => rule !== "built-in:agents").toSorted();

function expectedRules({ name, command, restarts }: Difference, { isOwnVerb }: WayIn): readonly string[] {
  const own = [...verbs.values()].find((verb) => command.startsWith(`${verb.name} `));
  const isSpared = isOwnVerb === true && isExempt(own?.intent, "restart");
  return restarts && !isSpared ? [name, "restart"].toSorted() : [name];
}

test("Guarantee (policy): The same difference meets the same rules, freezes and risks by every way in", async (t) => {
  const { env, send, request } = await startWaysIn(t, rules);
  const requested = new Map<Difference, { readonly way: WayIn; readonly id: string }[]>();

  async function complete(command: string): Promise<void> {
    const id = requestIn(await sendCommand(env, eve, command));
    await env.slack.waitForMessage(saysOf(id, "is done and verified"), 60_000);
  }

  for (const difference of differences) {
    const { name, freeze } = difference;

    await t.test(`${name}: the same denial`, async () => {
      for (const way of waysIn(difference))
        assert.match(await send(chloe, way), new RegExp(`Leads change no ${name}`), `by ${way.name}`);
    });

    await t.test(`${name}: the same freeze`, async (one) => {
      await complete(`freeze production/${namespace} ${freeze} --name ${name} because the ${name} is audited`);
      one.after(() => complete(`unfreeze ${name} because it is over`));
      for (const way of waysIn(difference))
        assert.match(await send(dev, way), new RegExp(`the ${name} is audited`), `by ${way.name}`);
    });

    await t.test(`${name}: each way makes a request`, async () => {
      const all = [];
      for (const way of waysIn(difference)) all.push({ way, id: await request(dev, way) });
      requested.set(difference, all);
    });
  }

  await env.stopBot();
  await withStore(env.directory, async (store) => {
    for (const [difference, all] of requested)
      await t.test(`${difference.name}: the same approvals and kinds of risk`, async () => {
        const [found, expected] = [new Map<string, object>(), new Map<string, object>()];
        let risks: readonly string[] | undefined;
        for (const { way, id } of all) {
          const stored = (await store.requests.get(parseRequestId(id) ?? assert.fail(id))) ?? assert.fail(id);
          assert.match(stored.plan.title, way.title ?? /./);
          risks ??= risksOf(stored);
          found.set(way.name, { rules: rulesOf(stored), risks: risksOf(stored) });
          expected.set(way.name, { rules: expectedRules(difference, way), risks });
        }
        assert.deepEqual(found, expected);
        if (difference.risk !== undefined) assert.ok(risks?.includes(difference.risk), String(risks));
      });
  });
});
