// Tests which goals of a verb are still watched when a Helm upgrade makes its edits.
import assert from "node:assert/strict";
import { test } from "node:test";
import { upgradeDraft } from "../../../src/features/helm/draft.ts";
import { refTo } from "../../commands/make.ts";
import { kind } from "../../dispatch/clusters.ts";

const statusOf = (resource, group, name) => ({
  kind: "status",
  object: { ...refTo("Deployment"), kind: kind(resource, group, { kind: name, shortNames: [] }) },
});

test("the verb's goal for an autoscaler stays, and the upgrade's goal for a Rollout replaces the verb's", () => {
  const autoscaler = statusOf("horizontalpodautoscalers", "autoscaling", "HorizontalPodAutoscaler");
  const rollout = statusOf("rollouts", "argoproj.io", "Rollout");
  const ofUpgrade = { ...rollout, expected: { after: "release" } };
  const edit = {
    action: { name: "scale", params: { via: {} } },
    invocation: { verb: "scale", args: {} },
    edits: { object: rollout.object, fields: [] },
  };
  const parts = {
    found: { current: { objects: [] } },
    own: { draft: { title: "Scale", risks: [], goals: [rollout, autoscaler], undo: { kind: "none" } }, changes: [] },
    upgrade: { title: "Upgrade shop", risks: [], goals: [ofUpgrade] },
    change: { kind: "release", action: "upgrade", namespace: "shop", objects: [], hooks: [] },
  };
  assert.deepEqual(upgradeDraft({ deps: {} }, edit, parts).draft.goals, [ofUpgrade, autoscaler]);
});
