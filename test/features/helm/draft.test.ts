// Tests what the card says when a Helm upgrade makes a verb's edits.
import assert from "node:assert/strict";
import { test } from "node:test";
import { upgradeDraft } from "../../../src/features/helm/draft.ts";
import { changeFrom, deployment, refOf } from "../git/plan/samples.ts";

const workload = (name: string, image: string, replicas = 2) => ({
  ...deployment(replicas, { template: { spec: { containers: [{ name: "app", image }] } } }),
  metadata: { name, namespace: "shop", uid: name },
});

const newImage = (name: string) => changeFrom(workload(name, "app:1"), workload(name, "app:2"));

/** Sets the image of `web`. */
function draftFor(objects: readonly object[], risks: readonly object[] = []) {
  const edit = {
    action: { name: "set image", params: { via: {} } },
    invocation: { verb: "set image", args: {} },
    edits: { object: refOf(workload("web", "app:1")), fields: [] },
  };
  const parts = {
    found: { current: { objects: [] } },
    own: { draft: { title: "Set the image", risks, goals: [], undo: { kind: "none" } }, changes: [] },
    upgrade: { title: "Upgrade shop", risks: [], goals: [] },
    change: { kind: "release", action: "upgrade", namespace: "shop", objects, hooks: [] },
  };
  return upgradeDraft({ deps: {} } as never, edit as never, parts as never).draft;
}

test("the card names each other workload that gets a new image", () => {
  const scaled = changeFrom(workload("queue", "app:1"), workload("queue", "app:1", 3));
  assert.deepEqual(draftFor([newImage("web"), scaled]).highlights, ["Upgrade shop."]);
  assert.deepEqual(draftFor([newImage("web"), newImage("mail"), scaled]).highlights, [
    "Upgrade shop.",
    "The upgrade also gives a new image to prod:shop/deployment/mail.",
  ]);
});

test("an edit that has no undo gets none through Helm", () => {
  assert.deepEqual(draftFor([newImage("web")]).undo, { kind: "none" });
});

test("the verb's risks stay, except those of having an owner and those that the upgrade shows itself", () => {
  const restart = { kind: "all-pods-restart", object: "prod:shop/deployment/web" };
  const kept = [
    { ...restart, kind: "bad-revision" },
    { ...restart, object: "prod:shop/deployment/mail" },
    { ...restart, isKnown: true },
  ];
  assert.deepEqual(draftFor([newImage("web")], [restart, { ...restart, kind: "helm-owns" }, ...kept]).risks, kept);
});
