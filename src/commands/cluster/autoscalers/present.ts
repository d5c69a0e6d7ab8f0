// Gives the form of `autoscale` the present bounds.

import { isRefusal } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import type { PresentValues } from "../../../core/verbs/present-values.ts";
import { readBounds } from "../../../kubernetes/autoscalers/bounds.ts";
import { readAutoscaled } from "./read.ts";

export const presentBounds: PresentValues = {
  params: ["min", "max"],
  async read(clusters, target) {
    const found = await readAutoscaled(clusters, target);
    if (isRefusal(found)) return found;
    const { autoscaler, workload, replicas } = found;
    const { min, max } = readBounds(autoscaler.object);
    return {
      values: { min: { text: String(min) }, max: { text: String(max) } },
      readFrom: [autoscaler.ref, workload.ref],
      note: `${workload.ref.name} has ${counted(replicas, "replica")} now.`,
    };
  },
};
