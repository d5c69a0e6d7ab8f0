// Tests the pure parts of planning a commit: the wanted fields, the expected live object and the followed sources.
import assert from "node:assert/strict";
import { test } from "node:test";
import { followedBy } from "../../../src/features/git/plan/follows.ts";
import { merged } from "../../../src/features/git/plan/objects.ts";
import { wantedFields } from "../../../src/features/git/plan/wanted-fields.ts";

const wanted = (before: object, after: object) => wantedFields({ before, after } as never);
const workload = (containers: readonly object[], annotations = {}) => ({
  spec: { replicas: 2, template: { metadata: { annotations }, spec: { containers } } },
});
const app = (image: string, value: string) => ({ name: "app", image, env: [{ name: "MODE", value }] });

test("a rollback wants each changed value of the pods, and no annotation", () => {
  const container = ["spec", "template", "spec", "containers", { name: "app" }];
  assert.deepEqual(wanted(workload([app("a:2", "new")], { at: "2" }), workload([app("a:1", "old")])), [
    { path: [...container, "image"], live: "a:2", value: "a:1" },
    { path: [...container, "env", { name: "MODE" }, "value"], live: "new", value: "old" },
  ]);
});

test("a field that is added or removed is refused by its name", () => {
  const before = workload([app("a:2", "new"), { name: "proxy", image: "p:1" }]);
  assert.match(JSON.stringify(wanted(before, workload([app("a:1", "new")]))), /spec\.containers is added/);
});

test("a scale to zero wants the zero that the Scale leaves out", () => {
  assert.deepEqual(wanted({ spec: { replicas: 2 } }, { spec: {} }), [
    { path: ["spec", "replicas"], live: 2, value: 0 },
  ]);
});

test("the expected object keeps defaults and injected containers, and loses what Git drops", () => {
  const live = { gone: 1, default: 1, containers: [{ name: "app", image: "a:1", pull: "Always" }, { name: "mesh" }] };
  const old = { gone: 1, containers: [{ name: "app", image: "a:1" }] };
  assert.deepEqual(merged(live, old, { containers: [{ name: "app", image: "a:2" }] }), {
    default: 1,
    containers: [{ name: "app", image: "a:2", pull: "Always" }, { name: "mesh" }],
  });
});

test("the source with values comes before the chart, and a Flux tag is no branch", () => {
  const repository = { matches: (url: string) => url.startsWith("ours") };
  const revisions = (object: object, related: readonly object[] = []) =>
    followedBy({ object, related } as never, [repository as never]).map((one) => one.revision);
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
