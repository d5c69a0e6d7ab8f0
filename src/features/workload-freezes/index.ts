// The feature for freezes of one workload: it finds what belongs to the workload, and shows the freeze in `status`.

import { isRefusal } from "../../core/refusal.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { withWorkloadFreezes } from "./status.ts";

export const workloadFreezesFeature: Feature = {
  name: "workload-freezes",
  narrowFreeze: async (deps, freeze, change) => (await import("./narrow.ts")).narrowFreeze(deps, freeze, change),
  afterRead: async (deps, read, answer) =>
    read.invoked.action.name !== "status" || isRefusal(answer) ? answer : withWorkloadFreezes(deps, read, answer),
};
