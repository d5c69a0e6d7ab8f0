// Tests the stored list of clusters through several changes of the configuration, and with replicas that race.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Store } from "../../src/core/ports/store.ts";
import { parseIdentities, withIdentity } from "../../src/core/records/cluster-identity.ts";
import { parseKnownClusters } from "../../src/core/records/stored-clusters.ts";
import { followRenames } from "../../src/dispatch/renames/follow.ts";
import { manualClock, temporaryStore } from "../store/samples.ts";
import { depsOn } from "./on-store.ts";

const clock = manualClock();

function freezeOn(cluster: string, name: string, until: number) {
  const scope = { environments: [], clusters: [cluster], namespaces: [], kinds: [], verbs: [] };
  return { name, scope, from: 0, until, reason: "sale", by: { userId: "U1", name: "ana" } };
}

async function setUp(t: TestContext) {
  const store = await temporaryStore(t, { clock });
  const follow = (on: Store = store) => followRenames(depsOn(on, { clock }));
  const configure = (uids: Readonly<Record<string, string>>) =>
    store.transact(async ({ settings }) => {
      const clusters = Object.keys(uids).map((name) => ({ name, environment: "live" }));
      await settings.set("policy", { source: { clusters } });
      for (const [name, uid] of Object.entries(uids)) {
        const all = parseIdentities(await settings.get("cluster-identities"));
        await settings.set("cluster-identities", withIdentity(all, name, { uid }));
      }
    });
  const known = async () =>
    parseKnownClusters(await store.settings.get("known-clusters")).map(({ name, isRemoved, change }) =>
      [name, isRemoved && "removed", change && "changed"].filter(Boolean).join(" "),
    );
  const recorded = async () => (await store.audit.list({ afterSeq: -1, limit: 100 })).map(({ details }) => details);
  await configure({ east: "a", west: "b", north: "c" });
  await follow();
  return { store, follow, configure, known, recorded };
}

test("each cluster keeps only its own last change, and a removed one stays listed until it is back", async (t) => {
  const { follow, configure, known } = await setUp(t);
  for (const [uids, expected] of [
    [{ paris: "a", north: "c" }, ["paris changed", "north", "west removed changed"]],
    [{ paris: "a", north: "c", west: "b" }, ["paris changed", "north", "west"]],
    [{}, ["paris changed", "north", "west"]],
  ] as const) {
    await configure(uids);
    await follow();
    assert.deepEqual(await known(), expected);
  }
});

test("two replicas record a rename once, without the freezes that are over", async (t) => {
  const { store, follow, configure, recorded } = await setUp(t);
  const freezes = [freezeOn("east", "over", clock.now()), freezeOn("east", "sale", clock.now() + 1)];
  await store.transact((tx) => tx.settings.set("freezes", freezes));
  await configure({ paris: "a", west: "b", north: "c" });
  await Promise.all([follow(), follow()]);
  const [entry, ...more] = await recorded();
  assert.deepEqual(more, []);
  assert.match(JSON.stringify(entry), /It keeps: freeze sale\./);
});

test("a freeze that is set while a rename is prepared follows its cluster too", async (t) => {
  const { store, follow, configure } = await setUp(t);
  await configure({ paris: "a", west: "b", north: "c" });
  const transact = t.mock.fn(store.transact);
  transact.mock.mockImplementationOnce(async (work) => {
    await store.transact((tx) => tx.settings.set("freezes", [freezeOn("east", "late", clock.now() + 1)]));
    return store.transact(work);
  });
  await follow({ ...store, transact });
  assert.deepEqual(await store.settings.get("freezes"), [freezeOn("paris", "late", clock.now() + 1)]);
});
