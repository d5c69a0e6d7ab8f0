// A verb that only tests know. It shows all that a new verb needs to work with every owner, and with its undo.

import { patchRollouts } from "../../src/changes/drafts/argo-rollout.ts";
import { formatObjectInProse } from "../../src/changes/drafts/change.ts";
import { editDraft } from "../../src/commands/cluster/edits/draft.ts";
import { patchWorkloads } from "../../src/commands/cluster/rights/access.ts";
import { workloads } from "../../src/commands/cluster/workloads/workloads.ts";
import { type JsonObject, textAt } from "../../src/core/json/json.ts";
import { fullName } from "../../src/core/kube/kube.ts";
import { type FieldPath, podSpecPath } from "../../src/core/records/edit.ts";
import { defineChange } from "../../src/core/verbs/action.ts";
import { forFlag, undoIfWorseFlag, viaFlag } from "../../src/core/verbs/edit-flags.ts";
import { target, word } from "../../src/core/verbs/params.ts";
import { valueAt } from "../../src/kubernetes/edits.ts";
import { readWithRollouts } from "../../src/kubernetes/live/with-rollouts.ts";

const name = "LOG_LEVEL";
const containers = [...podSpecPath, "containers"];

/** The path of the variable in the workload's first container. */
function variablePath(workload: JsonObject): FieldPath {
  return [...containers, { name: textAt(valueAt(workload, containers), 0, "name") }, "env", { name }];
}

export const loglevel = defineChange({
  name: "loglevel",
  intent: "other",
  usableBy: [],
  stops: false,
  schema: 1,
  access: [...patchWorkloads, patchRollouts],
  edits: podSpecPath,
  summary: "Set or remove the log level",
  examples: ["loglevel checkout debug", "loglevel checkout none"],
  params: {
    target: target({ kinds: workloads, scope: "object", summary: "the workload" }),
    level: word({ usage: "LEVEL", summary: "the level, or none" }),
    for: forFlag,
    via: viaFlag,
    undoIfWorse: undoIfWorseFlag,
  },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readWithRollouts(clusters, args.target),
  decide: (live, { level }, context) =>
    editDraft(
      {
        live,
        wanted: [{ path: variablePath(live.object), after: level === "none" ? undefined : { name, value: level } }],
        title: () => `Set the log level of ${formatObjectInProse(live.ref)} to ${level}`,
        undo: ([back]) => {
          const args = { target: fullName(live.ref), level: textAt(back?.after, "value") || "none" };
          return { invocation: { verb: "loglevel", args }, says: `Set it to ${args.level} again` };
        },
        alreadySo: `The log level of ${fullName(live.ref)} is ${level} already.`,
      },
      context,
    ),
});
