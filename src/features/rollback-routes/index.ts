// Routes a typed `rollback` through the workload's owner (Git, Helm, a GitOps app, Argo Rollouts) where that works.
// The request then uses the owner's verb, with that verb's rights.

import { isRefusal } from "../../core/refusal.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { planForWorkload } from "./by-commit.ts";
import { planForRollout } from "./by-owner.ts";
import { rollbackVerb } from "./rollback.ts";
import { withSuspensions } from "./status.ts";

export const rollbackRoutesFeature: Feature = {
  name: "rollback-routes",
  route(planner, invoked, context) {
    const { target } = invoked.targets;
    if (invoked.action.name !== rollbackVerb || target?.kind !== "object") return null;

    const rollback = { planner, invoked, context, ref: target.object };
    return target.object.kind.kind === "Rollout" ? planForRollout(rollback) : planForWorkload(rollback);
  },
  async afterRead(deps, read, answer) {
    return read.invoked.action.name !== "status" || isRefusal(answer) ? answer : withSuspensions(deps, read, answer);
  },
};
