// Tests what is said of a changed cluster, and the records that no scenario moves.
import assert from "node:assert/strict";
import { test } from "node:test";
import { asClusterName } from "../../src/core/ids.ts";
import type { Json } from "../../src/core/json/json.ts";
import type { StoredFreeze } from "../../src/core/records/freezes.ts";
import { compareClusters } from "../../src/dispatch/renames/compare.ts";
import { describeChange } from "../../src/dispatch/renames/describe.ts";
import { renameRecords } from "../../src/dispatch/renames/records.ts";
import { recordOutcome } from "../../src/dispatch/temporary/record-undo.ts";
import { accessReviewsFeature } from "../../src/features/access-reviews/index.ts";
import { upgradesFeature } from "../../src/features/upgrades/index.ts";
import { nextId, sharedStore } from "./on-store.ts";
import { jobDeps } from "./scripted-object.ts";
import { sampleTemporaryChange } from "./temporary/samples.ts";

const store = await sharedStore();

const everywhere = { environments: [], clusters: [], namespaces: [], kinds: [], verbs: [] };
const freezeOf = (name: string, scope: object): StoredFreeze => ({
  name,
  scope: { ...everywhere, ...scope },
  from: 0,
  until: 1,
  reason: "sale",
  by: { userId: "U1", name: "ana" },
});
const freezes = [
  freezeOf("own", { clusters: ["eu-1"] }),
  freezeOf("wide", { environments: ["live"] }),
  freezeOf("all", {}),
];
const source = { policy: { freezes: [{ name: "nights", when: { clusters: "eu-*" } }] } };
const records = [{ what: "grant r-1", onRename: "clean-up" }] as const;

/** Each as `name:environment:uid`. */
function said(before: string, after: string): string {
  const listOf = (text: string) =>
    text.split(" ").map((one) => {
      const [name = "", environment = "", uid = ""] = one.split(":");
      return { name, environment, uid };
    });
  return compareClusters(listOf(before), listOf(after))
    .flatMap((change) => describeChange(change, { freezes, records, source })?.message ?? [])
    .join(" ");
}

const cases = [
  ["a first answer changes nothing", "eu-1:live:", "eu-1:live:a", /^$/],
  ["a pattern that still matches is not named", "eu-1:live:a", "eu-2:live:a", /keeps: freeze own, grant r-1\.$/],
  ["a pattern that stops matching is named", "eu-1:live:a", "paris:live:a", /for it: the policy's freeze nights\.$/],
  ["a new name in a new environment loses that freeze", "eu-1:live:a", "eu-2:test:", /as eu-2: freeze wide\.$/],
  [
    "a cluster that never answered can't follow",
    "eu-1:live:",
    "eu-2:live:",
    /Ending for it: freeze own, freeze wide\./,
  ],
  ["a second name lacks the first one's freeze", "eu-1:live:a", "eu-1:live:a eu-2:live:a", /for eu-2: freeze own\.$/],
  ["the remaining name of two takes over", "eu-1:live:a eu-2:live:a", "eu-2:live:a", /now called eu-2\. It keeps/],
  [
    "a replaced cluster keeps its grant",
    "eu-1:live:a",
    "eu-1:live:b",
    /there: grant r-1\. Staying with the name: freeze own/,
  ],
] as const;

for (const [name, before, after, expected] of cases) test(name, () => assert.match(said(before, after), expected));

test("a known name that gets another cluster's uid is its second name, and a removal is reported once", () => {
  const cluster = (name: string, uid: string) => ({ name, environment: "live", uid });
  const kinds = (...lists: Parameters<typeof compareClusters>) => compareClusters(...lists).map(({ kind }) => kind);
  const [one, two] = [cluster("eu-1", "a"), cluster("eu-2", "b")];
  assert.deepEqual(kinds([one, two], [one, { ...two, uid: "a" }]), ["second-name", "replaced"]);
  assert.deepEqual(kinds([one, { ...two, isRemoved: true }], [one]), []);
  const [removed] = compareClusters([one], [two, cluster("eu-3", "")]);
  assert.deepEqual(removed, { kind: "removed", from: one, candidates: [cluster("eu-3", "")] });
});

test("a canary goes back in its renamed cluster, and what was read under the old name ends nothing", async () => {
  const workload = { kind: "Deployment", name: "new", uid: "u2" };
  const canary = { to: "new", workload, server: "m", steps: [10], everyMs: 1, maxErrorPercent: 1, minRequests: 1 };
  const [plain, shifting] = [sampleTemporaryChange(nextId()), sampleTemporaryChange(nextId(), { canary })];
  const deps = jobDeps(store, { features: [] });
  await store.transact(async (tx) => {
    for (const one of [plain, shifting]) await tx.temporaryChanges.put(one);
    await renameRecords(deps, tx, asClusterName);
    assert.equal((await tx.temporaryChanges.get(shifting.id))?.ending, null, "its cluster kept its name");
    await renameRecords(deps, tx, () => asClusterName("paris"));
  });
  await recordOutcome(deps, plain, "gone");
  const now = await Promise.all([plain, shifting].map(({ id }) => store.temporaryChanges.get(id)));
  assert.deepEqual(
    now.map((one) => [one?.object.cluster, one?.ending?.why, one?.outcome]),
    [
      ["paris", undefined, null],
      ["paris", "Its cluster was renamed.", null],
    ],
  );
});

test("an upgrade window and an access review follow their cluster", async () => {
  const stored = (cluster: string) => {
    const place = { environments: [], clusters: [cluster], namespaces: [] };
    const window = { scope: place, channelId: "C1" };
    return {
      freezes: [{ ...freezeOf("w", { environments: ["live"] }), window }] as unknown as Json,
      "upgrade-windows": [{ name: "w", place, before: { running: [{ cluster }] } }],
      campaign: { state: "open", cluster, items: [{ access: { kind: "binding", object: { cluster } } }] },
    };
  };
  const names = ["freezes", "upgrade-windows", "campaign"] as const;
  const deps = jobDeps(store, { features: [upgradesFeature, accessReviewsFeature] });
  await store.transact(async (tx) => {
    for (const name of names) await tx.settings.set(name, stored("east")[name]);
    await renameRecords(deps, tx, (name) => asClusterName(name === "east" ? "paris" : name));
  });
  for (const name of names) assert.deepEqual(await store.settings.get(name), stored("paris")[name]);
});
