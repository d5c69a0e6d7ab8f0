// Moves the watches that people began when their cluster is renamed. The configuration decides about the others.
import { isOrMayBeConfigured } from "../../../core/records/known-clusters.ts";
import { parseKnownClusters } from "../../../core/records/stored-clusters.ts";
import type { Watch } from "../../../core/records/watch.ts";
import { counted } from "../../../core/text/plural.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { ClusterRecordHooks } from "../../../dispatch/feature.ts";
import { putWatch, removeWatch, signalWatchesChanged, watchId } from "./stored.ts";

const isFromCommand = ({ source }: Watch): boolean => source === "command";

export const watchRecords: ClusterRecordHooks = {
  async list({ store }, cluster) {
    const { length } = (await store.watches.all()).filter(
      (watch) => isFromCommand(watch) && watch.scope.cluster === cluster,
    );
    return length === 0 ? [] : [{ what: counted(length, "watch"), onRename: "follows" }];
  },
  async rename(deps, tx, rename) {
    const moving = (await tx.watches.all()).filter(
      (watch) => isFromCommand(watch) && rename(watch.scope.cluster) !== watch.scope.cluster,
    );
    // Remove all of them first, because if two names swap, one watch's new id can be another's old id.
    for (const watch of moving)
      await removeWatch(deps, tx, watch, { actor: null, message: "It goes on under its cluster's new name." });
    for (const watch of moving) {
      const scope = { ...watch.scope, cluster: rename(watch.scope.cluster) };
      await putWatch(deps, tx, { ...watch, id: watchId("command", watch.channelId, scope), scope }, null);
    }
  },
  afterRename: signalWatchesChanged,
};

/** Whether this process lacks the watch's cluster, which may still turn up under this name or another. */
export async function awaitsCluster({ store, clusters }: Deps, { scope }: Watch): Promise<boolean> {
  if (clusters.get(scope.cluster) !== null) return false;
  return isOrMayBeConfigured(parseKnownClusters(await store.settings.get("known-clusters")), scope.cluster);
}
