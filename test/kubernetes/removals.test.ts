// Tests what the garbage collector is expected to delete after a deletion, and what is said of kinds that can't be listed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findRemovals } from "../../src/kubernetes/forecast/removals.ts";
import { createSurroundings } from "../../src/kubernetes/forecast/surroundings.ts";
import { found, kindNamed, readerOf, unlisted } from "./listed-objects.ts";

const configMaps = kindNamed("ConfigMap");
const pods = kindNamed("Pod");
const secrets = kindNamed("Secret");
const namespaces = kindNamed("Namespace", "", { namespaced: false });

const job = found(kindNamed("Job", "batch"), "import");
const settings = found(configMaps, "settings");
const node = found(kindNamed("Node", "", { namespaced: false }), "node-1");

function owned(kind, name: string, owners, controller = false) {
  const ownerReferences = owners.map(({ kind, name, uid }) => ({ kind: kind.kind, name, uid, controller }));
  return found(kind, name, { metadata: { ownerReferences } });
}

const deletion = ({ live }, body = {}) => ({
  operation: "delete",
  object: live.ref,
  before: live.object,
  after: null,
  call: { body },
});
const update = (one) => ({ ...deletion(one), operation: "update", after: one.live.object });

/** One line for each finding. A part shares the rules of the object that the plan deletes. */
async function forecast(changes, objects): Promise<readonly string[]> {
  const writes = changes.map((cause) => ({ ...cause, cause }));
  const { findings } = await findRemovals(createSurroundings(readerOf(objects), writes, () => true));
  return findings.map(({ risk, affected }) => {
    if (risk !== undefined) return risk.says;
    return `${affected.name || `any ${affected.kind.kind}`}${affected.relation?.sharesRules ? " as a part" : ""}`;
  });
}

test("an object with two owners goes only if both go, and is listed once", async () => {
  const objects = [owned(configMaps, "shared", [job, settings])];
  assert.deepEqual(await forecast([deletion(job), deletion(settings)], objects), ["shared"]);
  assert.deepEqual(await forecast([deletion(job), update(settings)], objects), []);
});

test("two references with one uid are one owner", async () => {
  const objects = [owned(configMaps, "input", [job, { ...job, name: "alias" }])];
  assert.deepEqual(await forecast([deletion(job)], objects), ["input"]);
});

test("dependents stay if their owner is updated, or deleted without them", async () => {
  const objects = [owned(configMaps, "input", [job])];
  assert.deepEqual(await forecast([deletion(job)], objects), ["input"]);
  assert.deepEqual(await forecast([update(job)], objects), []);
  assert.deepEqual(await forecast([deletion(job, { propagationPolicy: "Orphan" })], objects), []);
});

test("a Job's pods count as deleted even if they can't be listed, and other such kinds are warned of once", async () => {
  const objects = [owned(configMaps, "input", [job]), unlisted(pods), unlisted(secrets)];
  assert.deepEqual(await forecast([deletion(job)], objects), [
    "If Job import owns secrets, they are deleted too. They can't all be listed.",
    "input",
    "any Pod as a part",
  ]);
});

test("what a controller made is a part of its owner, unless it is a claim or a node owns it", async () => {
  const claims = kindNamed("PersistentVolumeClaim");
  assert.deepEqual(await forecast([deletion(job)], [owned(configMaps, "input", [job], true)]), ["input as a part"]);
  assert.ok((await forecast([deletion(job)], [owned(claims, "data", [job], true)])).includes("data"));
  assert.ok((await forecast([deletion(node)], [owned(configMaps, "input", [node], true)])).includes("input"));
});

test("the contents of a Namespace are added only if it goes with its owner, since the plan lists the others", async () => {
  const tenant = found(kindNamed("Tenant", "acme.example", { namespaced: false }), "acme");
  const shop = owned(namespaces, "shop", [tenant]);
  assert.deepEqual(await forecast([deletion(tenant)], [shop, settings]), ["shop", "settings"]);
  assert.deepEqual(await forecast([deletion(shop)], [shop, settings]), []);
});

test("a namespace is not searched for events, for kinds that can't be deleted, or for those of the cluster", async () => {
  const kinds = [kindNamed("Event"), kindNamed("PodMetric", "metrics.k8s.io", { verbs: ["get", "list"] }), namespaces];
  assert.deepEqual(await forecast([deletion(job)], [settings, ...kinds.map(unlisted)]), []);
});
