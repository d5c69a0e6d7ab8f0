// Gives the form of `set config` the keys that a ConfigMap has now.

import { mapAt } from "../../../core/json/json.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { PresentValues } from "../../../core/verbs/present-values.ts";
import { readLive } from "../../../kubernetes/live/live.ts";

export const readPresentKeys: PresentValues["read"] = async (clusters, target) => {
  const live = await readLive(clusters, target);
  if (isRefusal(live)) return live;
  const { object } = live;
  const entries = [
    ...Object.entries(mapAt(object, "data")).map(([key, value]) => ({ key, value: String(value) })),
    ...Object.keys(mapAt(object, "binaryData")).map((key) => ({ key, value: null, source: "in binaryData" })),
  ];
  return {
    values: { data: { entries } },
    note: "For a longer value, or a file, type the command with --from-file KEY.",
  };
};
