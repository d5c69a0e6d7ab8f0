// Tests that a replanned rollback keeps its revision, and points out a revision that failed or was rolled back.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { helmSample, revisionSecret } from "../../demo/cluster/seed/helm.ts";
import { rolloutDefinition, seedRollouts } from "../../demo/cluster/seed/rollouts.ts";
import { extend } from "../../src/commands/access/extend.ts";
import { checkSyncedSince, withBadRevisionRisk } from "../../src/commands/gitops/apps/argo-revisions.ts";
import { releaseIn } from "../../src/core/records/helm.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { planDigest } from "../../src/dispatch/plan/plan-digest.ts";
import { openVerbHarness } from "./harness.ts";
import { commandContext, plainTextOf, refTo } from "./make.ts";

// Planning a rollback only looks whether the program exists.
const directory = mkdtempSync(join(tmpdir(), "helm-"));
writeFileSync(join(directory, "helm"), "");
const checks = { denies: () => null, risksOf: () => [], memory: async () => null };
const bench = await openVerbHarness({ checks }, [rolloutDefinition, ...helmSample()], directory);
after(async () => {
  await bench.close();
  rmSync(directory, { recursive: true });
});
const { objects } = bench.sample;

const planned = async (command: string, approved?) => {
  const plan = await bench.plan(command, undefined, approved);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  return plan;
};
const badIn = ({ risks }) =>
  risks.filter(({ kind }) => kind === "bad-revision").map(({ level, says }) => `${level} ${says}`);

function store(revision: number, status: string, value: string, description = "Upgrade complete") {
  const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "wiki" }, data: { value } };
  objects.put(revisionSecret({ name: "wiki", revision, status, description, objects: [settings] }));
}

test("Guarantee (delivery): A re-planned Helm rollback keeps its target revision, and a target that failed or was rolled back is a high risk", async () => {
  store(1, "superseded", "one");
  store(2, "deployed", "two");
  const command = "helm rollback wiki -n web";
  const asked = await planned(command);
  assert.deepEqual(badIn(asked), []);
  store(2, "superseded", "two");
  store(3, "deployed", "one", "Rollback to 1");
  assert.match(plainTextOf(await bench.plan(command, undefined, asked.changes)), /^already-done.*back at revision 1/);
  assert.deepEqual(badIn(await planned(command)), ["high Revision 2 was rolled back."]);
  store(3, "superseded", "one", "Rollback to 1");
  store(4, "failed", "four");
  store(5, "deployed", "five");
  assert.equal(releaseIn((await planned(command, asked.changes)).changes)?.base, 1);
  assert.deepEqual(badIn(await planned("helm rollback wiki 4 -n web")), ["high Revision 4 failed."]);
  assert.deepEqual((await bench.read("helm history wiki -n web")).match(/\d \(bad\)/g), ["4 (bad)", "2 (bad)"]);
});

function roll(where, image: string): void {
  const live = JSON.parse(JSON.stringify(objects.get(where)));
  live.spec.template.spec.containers[0].image = image;
  objects.put(live);
  bench.sample.advance(120_000);
}
const imageOf = (where): string => objects.get(where).spec.template.spec.containers[0].image;

for (const where of [
  { kind: "Deployment", namespace: "shop", name: "search" },
  { kind: "StatefulSet", namespace: "shop", name: "cart" },
])
  test(`a ${where.kind} that somebody rolled back with kubectl is not rolled forward`, async () => {
    const [command, good] = [`rollback shop/${where.kind}/${where.name}`, imageOf(where)];
    roll(where, `${good}-next`);
    const asked = await planned(command);
    assert.deepEqual(badIn(asked), []);
    roll(where, good);
    assert.match(plainTextOf(await bench.plan(command, undefined, asked.changes)), /^already-done/);
    assert.match(badIn(await planned(command)).join(), /^high Revision \d+ was rolled back\.$/);
    roll(where, `${good}-next`);
    assert.deepEqual(badIn(await planned(command)), [], "going forward again marks nothing");
  });

test("the revision of a Rollout that was replaced before its promotion is a high risk", async () => {
  seedRollouts(objects);
  bench.sample.advance(60_000);
  const where = { kind: "Rollout", namespace: "releases", name: "recommender" };
  assert.deepEqual(badIn(await planned("undo recommender")), []);
  roll(where, `${imageOf(where)}-fixed`);
  assert.deepEqual(badIn(await planned("undo recommender")), ["high Revision 2 was never fully promoted."]);
  assert.match(await bench.read("history recommender"), /2 \(bad\)/);
});

test("a sync to a commit that was rolled back is a high risk, and one that happened since is not made again", () => {
  const [good, bad] = ["a".repeat(40), "b".repeat(40)];
  const app = (...revisions: string[]) => {
    const deployedAt = new Date(commandContext.requestedAt + 5_000).toISOString();
    const status = { sync: { revision: bad }, history: revisions.map((revision) => ({ revision, deployedAt })) };
    return { ref: refTo("Deployment"), object: { kind: "Application", metadata: { name: "site" }, status } };
  };
  const risks = (to: string | undefined, ...history: string[]) =>
    badIn(withBadRevisionRisk({ risks: [] }, app(...history), to));
  assert.deepEqual(risks(good, good, bad), []);
  for (const to of [bad, "bbbbbbb", undefined])
    assert.deepEqual(risks(to, good, bad, good), ["high Revision bbbbbbb was rolled back."]);
  assert.deepEqual(risks(good, good, bad, good, bad), []);
  assert.equal(checkSyncedSince(app(good, bad, good), good, { ...commandContext, approved: [] })?.code, "already-done");
  assert.equal(checkSyncedSince(app(good, bad), good, { ...commandContext, approved: [] }), null);
});

test("Guarantee (approvals): Approvals stay valid when the target revision is later marked as bad", () => {
  const plan = { verb: "rollback", schema: 1, changes: [], goals: [], risks: [], followUp: null };
  const risks = [{ kind: "bad-revision", level: "high", says: "Revision 2 failed.", object: "" }];
  assert.equal(planDigest({ ...plan, risks }, "key", new Map()), planDigest(plan, "key", new Map()));
});

test("an extension that is planned again keeps the end that was asked for", () => {
  const [hour, beneficiary] = [3_600_000, { name: "Ana" }];
  const again = (lengthMs: number) => {
    const grant = {
      id: "r-4k7m2qx",
      lengthMs,
      beneficiary,
      where: "shop",
      role: "team",
      membership: { target: "github", role: "team", member: { id: "1" } },
    };
    const facts = {
      grant,
      role: { name: "team", maxForMs: 8 * hour },
      asked: { verb: "grant", args: {} },
      objects: [],
      rules: [],
      limits: [],
    };
    return extend.decide(facts, { for: hour }, { ...commandContext, approvedAccess: { lengthMs: 2 * hour } });
  };
  assert.equal(again(1.5 * hour).access.lengthMs, 2 * hour);
  assert.equal(again(2 * hour).code, "already-done");
});
