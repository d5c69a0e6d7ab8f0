// The feature for upgrade windows: it announces a window, and reports which versions changed during it.
import type { Feature } from "../../dispatch/feature.ts";
import { advanceWindow } from "./job.ts";
import { renameWindows, syncWindowWithFreeze } from "./stored.ts";

export const upgradesFeature: Feature = {
  name: "upgrades",
  jobs: { window: advanceWindow },
  // The kernel lists each window as a freeze.
  clusterRecords: { list: async () => [], rename: (_deps, tx, rename) => renameWindows(tx, rename) },
  async onSetting(deps, tx, request, change) {
    if (change.setting === "freezes") await syncWindowWithFreeze(deps, tx, request, change);
  },
};
