// Tests which folder of a repository a Kustomization builds through an ArtifactGenerator, and which commit it has applied.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import {
  findGeneratedFolder,
  listGeneratedFolders,
  toGitRevision,
} from "../../src/kubernetes/gitops/artifact-generator.ts";

const sourceRef = { kind: "ExternalArtifact", name: "apps" };
const copy = (from: string, to: string, more: JsonObject = {}) => ({
  from: `@repo/${from}`,
  to: `@artifact/${to}`,
  ...more,
});
const example = [copy("apps/base/**", "base/"), copy("apps/production/**", "production/")];

function generatedApp(
  copies: readonly JsonObject[],
  path = "./production",
  entry: JsonObject = {},
  kind = "Kustomization",
) {
  const sources = ["repo", "other"].map((alias) => ({ alias, kind: "GitRepository", name: alias }));
  const artifacts = [
    { name: "rest", copy: [copy("rest/**", "")] },
    { name: "apps", originRevision: "@repo", copy: copies, ...entry },
  ];
  return {
    object: { kind, spec: { sourceRef, path } },
    related: [{ kind: "ArtifactGenerator", metadata: { name: "fleet" }, spec: { sources, artifacts } }],
  };
}

test("an artifact that is a part of one folder is built from that folder", () => {
  const cases = [
    [generatedApp(example), "apps/production"],
    [generatedApp([copy("infrastructure/**", "")], "./configs/"), "infrastructure/configs"],
    [generatedApp([copy("**", "")], ""), "."],
    [generatedApp([copy("apps/production/", ""), copy("apps/base/a.yaml", "base/")]), "apps/production"],
    [generatedApp(example, "production", { originRevision: "", revision: "@repo" }), "apps/production"],
  ] as const;
  for (const [app, folder] of cases) assert.deepEqual(findGeneratedFolder(app), { folder });
});

test("Guarantee (git): An app of any other generator is refused, and counts as reading all that is copied", () => {
  const moved = /ArtifactGenerator fleet, which renames, merges or excludes/;
  const cases = [
    [generatedApp([copy("apps/prod/**", "production/")]), moved],
    [generatedApp([copy("apps/myproduction/**", "production/")]), moved],
    [generatedApp([...example, copy("shared/base/**", "base/")]), moved],
    [generatedApp([...example, copy("apps/base/a.yaml", "base/b.yaml")]), moved],
    [generatedApp([copy("apps/**", "", { exclude: ["*.yaml"] })]), moved],
    [generatedApp([copy("apps/**", "", { strategy: "Merge" })]), moved],
    [generatedApp([copy("apps/*/app.yaml", "")]), moved],
    [generatedApp([...example, { from: "@other/apps/x/**", to: "@artifact/x/" }]), /one GitRepository/],
    [generatedApp(example, "./"), /path as a whole/],
    [generatedApp(example, "production", { originRevision: "" }), /lacks “originRevision: "@repo"”/],
    [generatedApp(example, "production", {}, "HelmRelease"), /only for a Kustomization/],
    [{ ...generatedApp(example), related: [] }, /no ArtifactGenerator/],
  ] as const;
  for (const [app, why] of cases) assert.match(Object.values(findGeneratedFolder(app)).join(), why);
  assert.deepEqual(listGeneratedFolders(generatedApp([...example, copy("x/a*/b", "")])), [
    "apps/base",
    "apps/production",
    "x",
  ]);
});

test("the digest of an artifact stands for the commit that the status names with it", () => {
  const status = {
    lastAppliedRevision: "latest@sha256:1",
    lastAppliedOriginRevision: "main@sha1:a",
    history: [{ metadata: { revision: "latest@sha256:2", originRevision: "main@sha1:b" } }],
  };
  const revisions = ["latest@sha256:1", "latest@sha256:2", "latest@sha256:3", "main@sha1:c"];
  assert.deepEqual(
    revisions.map((revision) => toGitRevision({ spec: { sourceRef }, status }, revision)),
    ["main@sha1:a", "main@sha1:b", "", "main@sha1:c"],
  );
});
