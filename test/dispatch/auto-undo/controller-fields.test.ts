// Tests that an annotation which a controller raises with each change does not keep an undo from being exact.
import assert from "node:assert/strict";
import { test } from "node:test";
import { changedFields } from "../../../src/changes/undo-fields.ts";
import { onlyReverts } from "../../../src/dispatch/auto-undo/by-owner.ts";

for (const [what, key, isIgnored] of [
  ["an undo need not restore a DaemonSet's generation", "deprecated.daemonset.template.generation", true],
  ["an undo must restore any other annotation", "acme.example/generation", false],
] as const)
  test(what, () => {
    const state = (generation: string, image: string) => ({
      metadata: { annotations: { [key]: generation } },
      spec: { template: { spec: { containers: [{ name: "agent", image }] } } },
    });
    const change = { before: state("1", "agent:v1"), after: state("2", "agent:v2") };
    const undo = { before: change.after, after: state("3", "agent:v1") };

    assert.equal(onlyReverts(undo, change), isIgnored);
    assert.equal(changedFields(change).length, isIgnored ? 1 : 2);
  });
