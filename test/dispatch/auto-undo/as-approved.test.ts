// Tests which plan counts as the approved undo of a change through Git or Helm.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ownerUndoDigest } from "../../../src/changes/inverse.ts";
import type { PlannedChange } from "../../../src/core/records/plan.ts";
import type { Request } from "../../../src/core/records/request.ts";
import { checkAsApproved, notAsApproved } from "../../../src/dispatch/auto-undo/as-approved.ts";
import { makePlan } from "../../approvals/make.ts";
import { update } from "../execute/samples.ts";

const upgrade = {
  kind: "release",
  cluster: "production",
  namespace: "shop",
  name: "checkout",
  action: "upgrade",
  from: { revision: 2, uid: "" },
  fingerprint: "f1",
  hooks: [],
  objects: [update],
} as unknown as PlannedChange;

const invocation = { verb: "scale", args: {} };
const undoIfWorse = { ...invocation, byOwner: { owner: "helm" }, digest: ownerUndoDigest(invocation, upgrade) };
const change = { plan: { changes: [upgrade], undoIfWorse } } as unknown as Request;

const check = (...changes: PlannedChange[]) => checkAsApproved({} as never, change, { ...makePlan("undo"), changes });

test("an undo with a further change after the approved one is refused", async () => {
  assert.equal(await check(upgrade), null);
  assert.equal(await check(upgrade, update), notAsApproved);
});
