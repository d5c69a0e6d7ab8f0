// Tests that a recent change counts as evidence only if the failing pods use the changed object.
import assert from "node:assert/strict";
import { test } from "node:test";
import { diagnose } from "../../../src/commands/diagnose/diagnose.ts";
import type { UsedChange } from "../../../src/commands/diagnose/facts.ts";
import { usedChanges } from "../../../src/commands/diagnose/gather/of-changes.ts";
import type { Cluster } from "../../../src/core/ports/clusters.ts";
import type { RecentChange, SeenChanges } from "../../../src/core/ports/recent-changes.ts";
import { HandClock } from "../../support/hand-clock.ts";
import { crashing, deployment, event, factsOf, now, pod, replicaSet, waiting } from "./objects.ts";

const minutesAgo = (minutes: number): number => now - minutes * 60_000;
const settings = { kind: "ConfigMap", namespace: "shop", name: "settings" };
const uses = { envFrom: [{ configMapRef: { name: "settings" } }] };
/** Fails for nine minutes. */
const failing = pod("checkout-1-a", { status: crashing(), container: uses });
const facts = factsOf([deployment(1, 0), replicaSet(1, 3_000), failing]);
const podNamed = (name: string) => ({ kind: "Pod", namespace: "shop", name });

const change = (more: Partial<UsedChange> = {}): UsedChange => ({
  object: settings,
  isDeletion: false,
  at: minutesAgo(13),
  by: "deploy-bot",
  pods: [podNamed("checkout-1-a")],
  ...more,
});
const evidence = (...changes: readonly UsedChange[]): readonly string[] =>
  (diagnose({ ...facts, changes }).causes[0]?.evidence ?? []).map(({ says }) => says).slice(1);

test("who changed a ConfigMap of the failing pods shortly before is named", () => {
  assert.deepEqual(evidence(change()), ["deploy-bot changed ConfigMap settings 4 minutes before."]);
  assert.deepEqual(evidence(change({ by: null })), ["ConfigMap settings was changed 4 minutes before."]);
});

test("a change that other pods use, that came later or long before, is no evidence", () => {
  assert.deepEqual(evidence(change({ pods: [podNamed("search-1-a")] })), []);
  assert.deepEqual(evidence(change({ at: minutesAgo(8) }), change({ at: minutesAgo(120) })), []);
});

test("a ConfigMap that is missing was deleted, and when", () => {
  const status = waiting("CreateContainerConfigError", 'configmap "settings" not found');
  const stuck = pod("checkout-1-a", { status, container: uses });
  const said = event(stuck, "Failed", 'Error: configmap "settings" not found', 9);
  const changes = [change({ isDeletion: true, by: null, at: minutesAgo(10) })];
  const [cause] = diagnose({ ...factsOf([deployment(1, 0), replicaSet(1, 3_000), stuck, said]), changes }).causes;
  assert.equal(cause?.cause, "missing-configmap");
  assert.ok(cause?.evidence.some(({ says }) => says === "ConfigMap settings was deleted a minute before."));
});

test("only what pods use is asked for, and a cluster that does not say keeps nobody waiting", async () => {
  const clock = new HandClock();
  const seen: RecentChange = {
    ...settings,
    what: "changed",
    at: 5,
    firstAt: 5,
    times: 1,
    by: "countersign",
    request: "r-4k7m2qx",
  };
  const answer = { changes: [seen] } as unknown as SeenChanges;
  const cluster = (changes: Cluster["changes"]) => ({ changes }) as Cluster;
  const found = await usedChanges(
    cluster(async ({ about }) => {
      assert.deepEqual(about, [settings]);
      return answer;
    }),
    clock,
    facts,
  );
  assert.deepEqual(
    found.map(({ by, pods }) => [by, pods]),
    [["Request r-4k7m2qx", [podNamed("checkout-1-a")]]],
  );
  const late = usedChanges(
    cluster(() => new Promise(() => undefined)),
    clock,
    facts,
  );
  clock.advance(1_000);
  assert.deepEqual(await late, []);
});
