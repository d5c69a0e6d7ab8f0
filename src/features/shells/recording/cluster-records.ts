// Keeps recordings with their cluster when it is renamed, so that the cluster's rules still decide who watches them.

import { unlimited } from "../../../core/ports/store.ts";
import { plural } from "../../../core/text/plural.ts";
import type { ClusterRecordHooks } from "../../../dispatch/feature.ts";

const recorded = { states: ["open", "ended"], limit: unlimited } as const;

export const recordingRecords: ClusterRecordHooks = {
  async list({ store }, cluster) {
    const { length } = (await store.shells.list(recorded)).filter(({ target }) => target.cluster === cluster);
    return length === 0 ? [] : [{ what: `${length} ${plural(length, "recording")}`, onRename: "follows" }];
  },
  async rename(_deps, tx, rename) {
    for (const shell of await tx.shells.list(recorded)) {
      const cluster = rename(shell.target.cluster);
      if (cluster !== shell.target.cluster) await tx.shells.put({ ...shell, target: { ...shell.target, cluster } });
    }
  },
};
