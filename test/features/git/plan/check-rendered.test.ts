// Tests that a commit passes only if its apps render what was approved, and that a failure is not reported as a drift.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../../src/core/json/json.ts";
import type { Clusters } from "../../../../src/core/ports/clusters.ts";
import type { GitRepository } from "../../../../src/core/ports/git.ts";
import { type Refusal, refuse } from "../../../../src/core/refusal.ts";
import { checkRendered } from "../../../../src/features/git/plan/check-rendered.ts";
import { fingerprintOf } from "../../../../src/features/git/plan/fingerprint.ts";
import {
  application,
  clusterDown,
  clustersWith,
  configMap,
  deployment,
  head,
  hostDown,
  refOf,
  repositoryWith,
} from "./samples.ts";

const shop = application("shop");
const approved = [deployment(3)];
const broken = refuse("unsupported-strategy", "The chart can't be rendered.", "Fix it in Git.");
const commit = {
  kind: "commit",
  identity: repositoryWith().identity,
  repository: repositoryWith().settings.name,
  branch: "main",
  apps: [{ app: refOf(shop), fingerprint: fingerprintOf(approved, "key") }],
};

interface Case {
  /** What the renderer answers, in turn. The last answer repeats. */
  readonly renders?: readonly (readonly JsonObject[] | Refusal)[];
  readonly repository?: GitRepository;
  readonly clusters?: Clusters;
  readonly changes?: readonly object[];
}

function check({ renders = [approved], repository = repositoryWith(), changes = [commit], clusters }: Case) {
  const left = [...renders];
  const renderer = { render: async () => left.shift() ?? renders.at(-1) };
  const deps = { renderer, systems: { repositories: () => [repository] } };
  const request = { id: "r-0000001", plan: { changes }, digestKey: "key" };
  return checkRendered({ deps, clusters: clusters ?? clustersWith([shop]) } as never, request as never, head);
}

test("a first render that matches the approval is enough", async () => {
  assert.equal(await check({ renders: [approved, broken] }), null);
});

test("a field that differs in each render is no drift", async () => {
  assert.equal(await check({ renders: [[deployment(3, { seed: 1 })], [deployment(3, { seed: 2 })]] }), null);
});

test("a render with more than was approved is a drift", async () => {
  assert.equal((await check({ renders: [[...approved, configMap("more")]] }))?.code, "plan-drifted");
});

test("a render that fails is refused with its own reason", async () => {
  assert.deepEqual(await check({ renders: [broken, approved] }), broken);
  assert.deepEqual(await check({ renders: [[deployment(4)], broken] }), broken);
});

test("nothing passes while the Git host or the app can't be read", async () => {
  assert.deepEqual(await check({ repository: repositoryWith({ head: async () => hostDown }) }), hostDown);
  assert.deepEqual(await check({ clusters: clustersWith([shop], { unreadable: "Application" }) }), clusterDown);
});

test("nothing passes without the approved repository, even if another server has one of its name", async () => {
  for (const one of [{ repository: repositoryWith({ identity: "https://other.example.com" }) }, { changes: [] }])
    assert.equal((await check(one))?.message, "The repository is no longer configured.");
});

test("another repository on the same server does not stand in for the approved one", async () => {
  const repository = repositoryWith({ settings: { ...repositoryWith().settings, name: "acme/other" } });
  assert.equal((await check({ repository }))?.message, "The repository is no longer configured.");
});

test("nothing passes while the cluster can't say which APIs the app is rendered for", async () => {
  const clusters = clustersWith([shop]);
  assert.equal(await check({ clusters }), null);
  Object.assign(clusters.get("prod") ?? {}, { kinds: async () => clusterDown });
  assert.deepEqual(await check({ clusters }), clusterDown);
});
