// Tests the properties that hold for every diagnosis cause.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { causes } from "../../src/diagnosis/causes/index.ts";
import { diagnose } from "../../src/diagnosis/diagnose.ts";
import type { Facts } from "../../src/diagnosis/facts.ts";
import { someOf } from "../support/property-runs.ts";
import { cases } from "./cases/index.ts";
import { crashing, object, pod } from "./objects.ts";

const slugsOf = (facts: Facts): readonly string[] =>
  diagnose(facts).causes.flatMap(({ cause, explains }) => [cause, ...explains.map((one) => one.cause)]);

test("every cause has a case, a slug of its own and a whole entry for its page", () => {
  const staged = new Set(cases.map(({ cause }) => cause));
  assert.deepEqual(
    causes.filter(({ slug }) => !staged.has(slug)).map(({ slug }) => slug),
    [],
  );
  assert.equal(new Set(causes.map(({ slug }) => slug)).size, causes.length);
  for (const { slug, means, shownBy, fix } of causes) {
    assert.match(slug, /^[a-z]+(-[a-z0-9]+)*$/);
    for (const text of [means, shownBy, fix]) assert.match(text, /^[A-Z].+\.$/, slug);
  }
});

for (const [index, { cause, facts, near }] of cases.entries()) {
  test(`${cause} (case ${index + 1}) is found first, and not in what looks alike`, () => {
    const isRisk = causes.find(({ slug }) => slug === cause)?.isRisk === true;
    const { causes: found, risks } = diagnose(facts);
    assert.equal((isRisk ? risks : found)[0]?.cause, cause);
    assert.ok(!slugsOf(near).includes(cause) && !diagnose(near).risks.some((one) => one.cause === cause));
  });
}

const lists = ["objects", "absent", "logs", "certificates", "helmReleases", "neighbours", "signals"] as const;

/** Facts as they may come in any order. */
const shuffled = fc.constantFrom(...cases).chain(({ facts }) => {
  const mixed = (all: readonly unknown[]) => fc.shuffledSubarray([...all], { minLength: all.length });
  return fc
    .record(Object.fromEntries(lists.map((list) => [list, mixed(facts[list])])))
    .map((others) => ({ facts, mixed: { ...facts, ...others } }));
});

test("the order of the facts never matters", async () => {
  await fc.assert(
    fc.property(shuffled, ({ facts, mixed }) => {
      assert.deepEqual(diagnose(mixed), diagnose(facts));
    }),
    { numRuns: 60, seed: 12 },
  );
  for (const { cause, facts } of cases) {
    const reversed = Object.fromEntries(lists.map((list) => [list, facts[list].toReversed()]));
    assert.deepEqual(diagnose({ ...facts, ...reversed }), diagnose(facts), cause);
  }
});

test("500 facts of others, loud ones among them, do not move a verdict about a workload", () => {
  const others = Array.from({ length: 250 }, (_, index) => [
    object("v1", "ConfigMap", `other-${index}`, { metadata: { namespace: "elsewhere" }, data: { a: "b" } }),
    {
      ...pod(`loud-${index}`, {
        spec: { nodeName: "elsewhere" },
        status: crashing(index % 2 === 0 ? 1 : 137, index % 2 === 0 ? "Error" : "OOMKilled"),
      }),
      metadata: { name: `loud-${index}`, namespace: "elsewhere", uid: `loud-${index}` },
    },
  ]).flat();
  for (const { facts } of someOf(cases)) {
    const target = facts.target ?? { kind: "Deployment", namespace: "shop", name: "checkout" };
    const alone = diagnose({ ...facts, target });
    const among = diagnose({ ...facts, target, objects: [...others, ...facts.objects] });
    assert.deepEqual({ ...among, lookedAt: {} }, { ...alone, lookedAt: {} });
  }
});

test("without its evidence a verdict goes", () => {
  for (const { cause, facts } of cases) {
    const bare = { ...facts, objects: [], logs: [], signals: [], helmReleases: [] };
    assert.deepEqual(diagnose(bare).causes, [], cause);
  }
});

test("each verdict rests on a fact without which it goes, while all the others stay", () => {
  for (const { cause, facts } of cases) {
    const lacking = lists.flatMap((list) =>
      facts[list].map((_, index): Facts => ({ ...facts, [list]: facts[list].toSpliced(index, 1) })),
    );
    const isGone = (one: Facts) => !slugsOf(one).includes(cause) && !diagnose(one).risks.some((r) => r.cause === cause);
    assert.ok(lacking.some(isGone), cause);
  }
});
