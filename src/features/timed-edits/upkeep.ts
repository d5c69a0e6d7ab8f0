// What happens to timed edits when the store is restored, or a cluster is renamed.

import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { Rename } from "../../core/records/known-clusters.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { dropFields, formatByHand } from "./record.ts";

/** The value may have been kept, or given a later end, after the backup was taken. So people decide. */
export async function endAfterRestore(deps: Deps, tx: Tx): Promise<void> {
  for (const edit of await tx.timedEdits.all()) {
    const message = `The bot will NOT return this, because its store was restored. Check whether the temporary value is still there. ${formatByHand(deps, edit)}`;
    await dropFields(deps, tx, edit, { message, to: "everybody", isFailure: true });
  }
}

export async function renameTimedEdits(tx: Tx, rename: Rename): Promise<void> {
  const moved = (object: ObjectRef): ObjectRef => ({ ...object, cluster: rename(object.cluster) });
  const renamed = (name: string): string => name.replace(/^[^:]+(?=:)/, (cluster) => rename(cluster));
  for (const edit of await tx.timedEdits.all()) {
    const { object, scope, invocation } = edit;
    const target = renamed(invocation.args.target ?? "");
    await tx.timedEdits.put({
      ...edit,
      object: moved(object),
      restarts: edit.restarts?.map((restart) => ({ ...restart, object: renamed(restart.object) })),
      scope: { ...scope, objects: scope.objects.map(moved) },
      invocation: { ...invocation, args: { ...invocation.args, target } },
    });
  }
}
