// The feature for edits that last for a time: it plans their return with them, and requests it when the time is over.

import { toExpiringEdits } from "../../changes/render/timed-edit.ts";
import { fullName } from "../../core/kube/kube.ts";
import { detailOf, isRefusal } from "../../core/refusal.ts";
import { lengthArgument } from "../../core/verbs/edit-length.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { watchForWrites } from "./wake-on-write.ts";

/** Each `import()` resolves its path again, which is a twentieth of the work of a `status`. */
let statusModule: typeof import("./status.ts") | undefined;

/** Most changes and answers have nothing to do with a timed edit, so the other files are loaded when they are needed. */
export const timedEditsFeature: Feature = {
  name: "timed-edits",
  ports:
    ({ deps }) =>
    () => ({
      async timedEdits(planning) {
        const { args, commandContext } = planning.input;
        if (commandContext.returns !== undefined)
          return (await import("./plan/return.ts")).planReturn(deps, planning, commandContext.returns);
        const plan = await planning.build(planning.ports, planning.input);
        const edits = isRefusal(plan) ? detailOf(plan, "edits")?.edits : plan.edits;
        const isTimed = lengthArgument(args) !== undefined;
        if (!isTimed && (edits === undefined || commandContext.isAhead === true)) return plan;
        const name = edits && fullName(edits.object);
        const others = (await deps.store.timedEdits.all()).filter(
          ({ id, object }) => fullName(object) === name && id !== commandContext.requestId,
        );
        if (!isTimed && others.length === 0) return plan;
        const planned = await (await import("./plan/change.ts")).planWithTime({ ...planning, deps }, plan, others);
        if (isRefusal(planned)) return planned;
        return (await import("./plan/obstacles.ts")).withObstacles({ ...planning, deps }, planned, others);
      },
    }),
  run: ({ deps }, signal) => watchForWrites(deps, signal),
  jobs: { return: async (commandDeps, job) => (await import("./job.ts")).advanceTimedEdit(commandDeps, job) },
  async onRecorded(deps, tx, request) {
    const { timed, takes, returns } = request.plan;
    if ((timed ?? takes ?? returns) !== undefined) await (await import("./sync.ts")).syncTimedEdits(deps, tx, request);
  },
  cancel: async (deps, id, by) => (await import("./end-early.ts")).endEarly(deps, id, by),
  onRestore: async (deps, tx) => (await import("./upkeep.ts")).endAfterRestore(deps, tx),
  clusterRecords: {
    list: async ({ store }, cluster) =>
      (await store.timedEdits.all())
        .filter(({ object }) => object.cluster === cluster)
        .map(({ id }) => ({ what: `the return of ${id}`, onRename: "clean-up" })),
    rename: async (_deps, tx, rename) => (await import("./upkeep.ts")).renameTimedEdits(tx, rename),
  },
  temporary: async ({ store }) => toExpiringEdits(await store.timedEdits.all()),
  async afterRead(deps, read, answer) {
    if (read.invoked.action.name !== "status" || isRefusal(answer)) return answer;

    statusModule ??= await import("./status.ts");
    return statusModule.withTimedEdits(deps, read, answer);
  },
};
