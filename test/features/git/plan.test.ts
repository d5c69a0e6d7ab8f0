// Tests the pure parts of planning a commit: the expected live object and the followed sources.
import assert from "node:assert/strict";
import { test } from "node:test";
import { followedSources } from "../../../src/features/git/plan/follows.ts";
import { mergeValue } from "../../../src/features/git/plan/objects.ts";

test("the expected object keeps defaults and injected containers, and loses what Git drops", () => {
  const live = { gone: 1, default: 1, containers: [{ name: "app", image: "a:1", pull: "Always" }, { name: "mesh" }] };
  const old = { gone: 1, containers: [{ name: "app", image: "a:1" }] };
  assert.deepEqual(mergeValue(live, old, { containers: [{ name: "app", image: "a:2" }] }), {
    default: 1,
    containers: [{ name: "app", image: "a:2", pull: "Always" }, { name: "mesh" }],
  });
});

test("the source with values comes before the chart, and a Flux tag is no branch", () => {
  const repository = { matches: (url: string) => url.startsWith("ours") };
  const revisions = (object: object, related: readonly object[] = []) =>
    followedSources({ object, related } as never, [repository as never]).map((one) => one.revision);
  const sources = [
    { repoURL: "ours/chart", targetRevision: "v1" },
    { repoURL: "theirs", targetRevision: "x" },
    { repoURL: "ours/values", targetRevision: "main", ref: "values" },
  ];
  assert.deepEqual(revisions({ kind: "Application", spec: { sources } }), ["main", "v1"]);
  const flux = (ref: object) =>
    revisions({ kind: "Kustomization" }, [{ kind: "GitRepository", spec: { url: "ours", ref } }]);
  assert.deepEqual([{ branch: "main" }, { branch: "main", tag: "main" }, {}].flatMap(flux), [
    "main",
    "refs/tags/main",
    "master",
  ]);
});
