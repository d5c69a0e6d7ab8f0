// Tells the form of `expand` the present size.

import { isRefusal } from "../../../core/refusal.ts";
import type { PresentValues } from "../../../core/verbs/present-values.ts";
import { claimCapacity } from "../../../kubernetes/judges/expanded.ts";
import { readLive } from "../../../kubernetes/live/live.ts";

/** The field stays empty, because the present size is never the one to send. */
export const presentSize: PresentValues = {
  params: [],
  async read(clusters, target) {
    const live = await readLive(clusters, target);
    if (isRefusal(live)) return live;
    return { values: {}, note: `It has ${claimCapacity(live.object) || "no volume"} now, and can never shrink.` };
  },
};
