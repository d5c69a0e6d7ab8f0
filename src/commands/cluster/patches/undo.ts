// Says how a patch is undone.

import { type Json, type JsonObject, textAt } from "../../../core/json/json.ts";
import { resourceName, typedName } from "../../../core/kube/kube.ts";
import { startsWith } from "../../../core/records/edit.ts";
import type { Undo } from "../../../core/records/plan.ts";
import { formatDoubt, judgeReversal } from "../../../kubernetes/reversal.ts";
import { taintsOnlyIn } from "../../../kubernetes/taints.ts";
import { patchBetween } from "./between.ts";
import { listEdits } from "./edits.ts";
import { hidesOldValues } from "./hidden.ts";
import type { Patched } from "./observe.ts";

/** `old` is the object with the values to restore. */
export function patchUndo({ live: { ref }, after, hide }: Patched, old: JsonObject): Undo {
  const paths = listEdits(old, after).map(({ path }) => path);
  if (textAt(after, "metadata", "deletionTimestamp") !== "") return { kind: "none", because: "it is being deleted." };

  const update = { object: ref, before: old, after };
  const reversal = judgeReversal(update);
  if (reversal.kind === "refused") return { kind: "none", because: `not possible, ${reversal.why}.` };
  if (hidesOldValues(update, hide(old)))
    return { kind: "none", because: "not possible, the bot can't restore hidden values." };

  const isTaint = resourceName(ref) === "nodes" && paths.every((path) => startsWith(path, ["spec", "taints"]));
  const taints = isTaint ? taintsBetween(after, old) : "";
  const invocation =
    taints === ""
      ? patchBetween(ref, hide(after), hide(old))
      : { verb: "patch", args: { target: typedName(ref), taints } };
  const doubt = formatDoubt([update]);
  if (invocation === null)
    return {
      kind: "none",
      because: `apply the old values again${doubt}; the diff shows them. No command can hold them.`,
    };

  const evicts = taintsOnlyIn(after, old).some((taint) => textAt(taint, "effect") === "NoExecute");
  const says = evicts ? "Remove the taint. That brings no deleted pod back" : `Patch it back${doubt}`;
  return { kind: "command", invocation, says };
}

/** Names each taint, so that those that the cluster sets in the meantime stay. */
function taintsBetween(from: JsonObject, to: JsonObject): string {
  const name = (taint: Json) => `${textAt(taint, "key")}:${textAt(taint, "effect")}`;
  const added = taintsOnlyIn(to, from);
  const removed = taintsOnlyIn(from, to)
    .map(name)
    .filter((one) => !added.map(name).includes(one));
  return [
    ...added.map((taint) => name(taint).replace(":", `=${textAt(taint, "value")}:`)),
    ...removed.map((one) => `${one}-`),
  ].join();
}
