// Tests what an owner gets when it has a verb decided again from its own values.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Owner } from "../../../src/core/ports/owner.ts";
import { replicasPath } from "../../../src/core/records/edit.ts";
import type { Draft } from "../../../src/core/records/plan.ts";
import { isRefusal, type Refusal } from "../../../src/core/refusal.ts";
import { routeEdits } from "../../../src/dispatch/plan/route-edits.ts";
import { makePlan } from "../../approvals/make.ts";
import { commandContext, refTo } from "../../commands/make.ts";
import { forbidden } from "../execute/samples.ts";

/** A scale to 5. As in a cluster, a Scale leaves out zero replicas. */
function scaleDraft(from: number, live: number): Draft {
  const plan = makePlan("Scale to 5");
  const before = { kind: "Scale", spec: live === 0 ? {} : { replicas: live } };
  const edits = { object: refTo("Deployment"), fields: [{ path: replicasPath, before: from, after: 5 }] };
  return { ...plan, changes: [{ ...plan.changes[0], before }], edits } as Draft;
}

function route({ inGit = 3, live = 3, lacking = null as Refusal | null, action = { edits: [] } as object }) {
  const gitOwner: Owner = ({ decideFrom }) => decideFrom({ object: {}, isAhead: false });
  const ports = { clusters: { get: () => ({ mayWrite: async () => lacking }) }, gitOwner };
  const decide = async () => scaleDraft(inGit, live);
  const input = { action: action as never, args: {}, commandContext, digestKey: "key", decide };
  return routeEdits(ports as never, input, { draft: scaleDraft(live, live), changes: [] });
}

test("a verb that returns edits without declaring them is a fault", async () => {
  await assert.rejects(route({ action: { name: "scale" } }), /scale returns edits, and does not declare them/);
});

test("an owner gets no draft if the requester may not make the call", async () => {
  assert.equal(await route({ lacking: forbidden }), forbidden);
});

test("edits are marked if the cluster has other replicas than the owner, also where one of them has none", async () => {
  for (const inGit of [0, 3])
    for (const live of [0, 3, 4]) {
      const routed = await route({ inGit, live });
      assert.ok(!isRefusal(routed));
      assert.equal(routed.draft.edits?.differsInCluster === true, inGit !== live, `${inGit} in Git, ${live} live`);
    }
});
