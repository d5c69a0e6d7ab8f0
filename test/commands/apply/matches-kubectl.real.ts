// Tests on a real cluster that `apply` gives the same objects as `kubectl apply --server-side`.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startTestCluster } from "../../cluster/start.ts";
import type { TestCluster } from "../../cluster/test-cluster.ts";
import { type ByBot, openByBot } from "./by-bot.ts";
import { type ByKubectl, type Objects, openKubectl } from "./by-kubectl.ts";
import { cases } from "./cases.ts";
import { comparable, withoutOwners } from "./comparable.ts";

const theirs = "apply-kubectl";
const ours = "apply-ours";
let cluster: TestCluster;
let kubectl: ByKubectl;
let us: ByBot;
let left: Objects;
let refused: ReadonlySet<string>;

before(async () => {
  cluster = await startTestCluster();
  kubectl = await openKubectl(cluster);
  us = await openByBot(cluster.kubeconfig("admin"));
  for (const namespace of [theirs, ours]) await kubectl.make(namespace);
  refused = await kubectl.apply(theirs);
  left = await kubectl.objects(theirs);
});
after(async () => {
  await us?.close();
  await cluster?.stop();
});

for (const one of cases)
  test(one.name, async () => {
    const outcome = await us.apply(one, ours);
    const [found, wanted] = [(await kubectl.objects(ours)).get(one.name), left.get(one.name)].map((object) =>
      comparable(object ?? {}),
    );
    if (outcome.startsWith("already-so")) return assert.deepEqual(withoutOwners(found), withoutOwners(wanted));
    if (refused.has(one.name)) assert.match(outcome, /^field-conflict/);
    else assert.equal(outcome, "written");
    return assert.deepEqual(found, wanted);
  });
