// Tests which Namespaces a write of a Flux app or of its source may get pruned.
import assert from "node:assert/strict";
import { test } from "node:test";
import { listSourceUsers } from "../../src/kubernetes/affected/apps.ts";
import { findPrunedBy } from "../../src/kubernetes/affected/pruning.ts";
import { found, kindNamed, readerOf, unlisted } from "./listed-objects.ts";

const namespaces = kindNamed("Namespace", "", { namespaced: false });
const kustomizations = kindNamed("Kustomization", "kustomize.toolkit.fluxcd.io");
const lookAlikes = kindNamed("Kustomization", "acme.example");
const buckets = kindNamed("Bucket", "source.toolkit.fluxcd.io");

const bank = found(namespaces, "bank");
const source = found(buckets, "files");
const fromSource = { prune: true, sourceRef: { kind: "Bucket", name: "files" } };

function app(name: string, deployed, spec = { prune: true }, kind = kustomizations) {
  const entries = deployed.map((one) => ({ id: [one.namespace, one.name, one.kind.group, one.kind.kind].join("_") }));
  return found(kind, name, { spec, status: { inventory: { entries } } });
}

function annotate({ live: { ref, object } }, key = "reconcile.fluxcd.io/requestedAt") {
  const after = { ...object, metadata: { ...object.metadata, annotations: { [key]: "now" } } };
  return { operation: "update", object: ref, before: object, after };
}

async function prunedBy(change, objects): Promise<readonly string[]> {
  const affected = await findPrunedBy(readerOf([bank, ...objects]), change);
  return affected.filter(({ name }) => name !== "").map(({ name }) => name);
}

test("a sync may prune each listed Namespace that is not marked to stay", async () => {
  const kept = found(namespaces, "kept", { metadata: { labels: { "kustomize.toolkit.fluxcd.io/prune": "disabled" } } });
  const root = app("root", [bank, kept]);
  assert.deepEqual(await prunedBy(annotate(root), [root, kept]), ["bank"]);
});

test("an app that does not prune, and a resource that only looks like an app, prune nothing", async () => {
  for (const root of [app("root", [bank], { prune: false }), app("root", [bank], { prune: true }, lookAlikes)])
    assert.deepEqual(await prunedBy(annotate(root), [root]), []);
});

test("a sync reaches the Namespaces of child apps once each, and a note reaches none", async () => {
  const child = app("child", [bank]);
  const middle = app("middle", [child]);
  const root = app("root", [middle, child]);
  assert.deepEqual(await prunedBy(annotate(root), [root, middle, child]), ["bank"]);
  assert.deepEqual(await prunedBy(annotate(root, "note"), [root, middle, child]), []);
});

test("a fetch of a source reaches the Namespaces of the apps that use it", async () => {
  assert.deepEqual(await prunedBy(annotate(source), [app("root", [bank], fromSource)]), ["bank"]);
  assert.deepEqual(await prunedBy(annotate(source), [app("root", [bank])]), []);
});

test("the users of a source are Flux's own apps, and such a kind that can't be listed is a gap", async () => {
  const root = app("root", [], fromSource);
  const releases = unlisted(kindNamed("HelmRelease", "helm.toolkit.fluxcd.io"));
  const reader = readerOf([root, releases, unlisted(buckets), unlisted(lookAlikes)]);

  const { fed, gaps } = await listSourceUsers(reader, "production", [source.live.object]);
  assert.deepEqual({ fed, gaps }, { fed: [root], gaps: [releases] });
});

test("an app without Namespaces and child apps costs no further call", async () => {
  const root = app("root", [source]);
  const reader = { ...readerOf([root]), kinds: () => assert.fail("the cluster was asked") };
  assert.deepEqual(await findPrunedBy(reader, annotate(root)), []);
});

test("an app that is created with a sync has deployed nothing yet, and is not looked up", async () => {
  const { live } = found(kindNamed("Application", "argoproj.io"), "root", { operation: { sync: { prune: true } } });
  const creation = { operation: "create", object: live.ref, before: null, after: live.object };
  const reader = { clusters: { get: () => assert.fail("the cluster was asked") } };
  assert.deepEqual(await findPrunedBy(reader, creation), []);
});
