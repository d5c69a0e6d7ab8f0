// Tests that each verb's plans need only the rights that it declares, which are all that an approval grants.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { rolloutDefinition, seedRollouts } from "../../demo/cluster/seed/rollouts.ts";
import { meshDefinitions, storefront } from "../../demo/cluster/seed/storefront.ts";
import { definitions, sampleApps, surroundings } from "../../demo/gitops/seed.ts";
import { seedQuality } from "../../demo/quality/seed.ts";
import { portalSeed } from "../../demo/secrets/portal.ts";
import { seedSpark, sparkApplication, sparkDefinitions } from "../../demo/spark/seed.ts";
import { verbs } from "../../src/commands/index.ts";
import type { Access } from "../../src/core/kube/access.ts";
import { requiredAccesses } from "../../src/core/kube/call-access.ts";
import { isEviction, pathOf } from "../../src/core/kube/kube.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { openVerbHarness, type VerbHarness } from "./harness.ts";
import { startMs } from "./make.ts";

let bench: VerbHarness;
before(async () => {
  bench = await openVerbHarness({}, [
    rolloutDefinition,
    ...sparkDefinitions,
    ...definitions,
    ...surroundings,
    ...sampleApps,
    ...portalSeed(startMs, 40),
    ...meshDefinitions(),
    ...storefront("readers"),
  ]);
  seedRollouts(bench.sample.objects);
  seedSpark(bench.sample.objects);
  bench.sample.objects.put(sparkApplication("clickstream", "for ever"));
  seedQuality(bench.sample.objects, startMs);
  bench.sample.advance(60_000);
});
after(() => bench.close());

const manifest = `apiVersion: v1
kind: ConfigMap
metadata: { name: made, namespace: shop }
data: { a: "1" }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: checkout-settings, namespace: shop }
data: { added: "1" }
`;

/** Beside the verbs' own examples: other kinds that they work on, and what no example can have. */
const more: readonly (readonly [string, string?])[] = [
  ["restart ds/node-agent"],
  ["sync newsletter"],
  ["scale sts/cart 5"],
  ["set image checkout *=registry.example/checkout:9"],
  ["set image sts/cart *=registry.example/cart:9"],
  ["apply", manifest],
  ["delete configmap/checkout-settings -n shop"],
];

/** What grants access has scenarios of its own, and so has Helm, which makes its calls itself. A promotion is a `set image`. */
const writing = [...verbs.values()].filter(
  ({ name, access = [], group }) =>
    // It writes no object. Its plan reviews exactly the rights that it declares.
    name !== "exec" &&
    !["Helm", "Promotion"].includes(group ?? "") &&
    access.length > 0 &&
    !access.some((rule) => "granted" in rule),
);

function declared(verb: string, { group, resource, subresource, verb: wanted }: Access): boolean {
  return (verbs.get(verb)?.access ?? []).some((rule) => {
    if ("granted" in rule || !rule.verbs.includes(wanted)) return false;
    return "listed" in rule || (rule.group === group && rule.resource === resource && rule.subresource === subresource);
  });
}

/** Plans that could be made, and what takes them back: where it is another verb, it calls the same. */
async function triedBy(verb: string): Promise<readonly string[]> {
  const examples = (verbs.get(verb)?.examples ?? []).map((text) => [text] as const);
  const others = more.filter(([command]) => command === verb || command.startsWith(`${verb} `));
  const tried: string[] = [];
  for (const [command, document] of [...examples, ...others]) {
    const plan = await bench.plan(command, document);
    if (isRefusal(plan)) continue;
    const undo = plan.undo.kind === "command" ? plan.undo.invocation.verb : verb;
    tried.push(verb, undo);
    for (const change of plan.changes) {
      assert.ok(change.kind === "object");
      // Recovery bumps the version of what it can't be sure about.
      const bump = { method: "PATCH", path: pathOf(change.object), guard: "body-metadata" } as const;
      const isEvicted = isEviction(change.call);
      const calls = change.operation === "create" || isEvicted ? [change.call] : [change.call, bump];
      // Nothing brings an evicted pod back.
      for (const access of calls.flatMap(requiredAccesses))
        for (const one of isEvicted ? [verb] : [verb, undo])
          assert.ok(declared(one, access), `${one}: ${JSON.stringify(access)}`);
    }
  }
  return tried;
}

test("no verb's plan takes a right that the verb does not declare, and each is tried by its examples or as an undo", async () => {
  const tried = new Set<string>();
  for (const { name } of writing) for (const one of await triedBy(name)) tried.add(one);
  assert.deepEqual(
    writing.filter(({ name }) => !tried.has(name)).map(({ name }) => name),
    [],
    "none of its examples can be planned on the sample cluster",
  );
});

test("a promotion declares the rights of the `set image` that it plans", () => {
  assert.deepEqual(verbs.get("promotion")?.access, verbs.get("set image")?.access);
});

test("every verb that may change a cluster declares what it takes, and no other verb takes rights", () => {
  const silent = [...verbs.values()].filter(
    ({ kind, needs, access = [] }) => kind === "change" && needs.includes("clusters") && access.length === 0,
  );
  assert.deepEqual(
    silent.map(({ name }) => name),
    ["rotate", "freeze", "unfreeze", "window open", "access review start", "sql"],
    "one only starts steps, one reads backups, and the others change the bot's own settings",
  );
  for (const { name, kind, access } of verbs.values())
    assert.ok((access ?? []).length === 0 || kind === "change", `${name} changes nothing and takes no rights`);
});
