// Says how an applied manifest is undone. `delete` takes one object, so no single command does it.

import { fullName } from "../../../core/kube/kube.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import type { Undo } from "../../../core/records/plan.ts";
import { formatList } from "../../../core/text/format-list.ts";

const maxCommands = 3;

export function applyUndo(changes: readonly ObjectChange[]): Undo {
  const created = changes.filter(({ operation }) => operation === "create").map(({ object }) => object);
  const reapply = "apply the old manifests again; the diff shows them.";
  if (created.length === 0) return { kind: "none", because: reapply };
  // An object is deleted before those that it needs.
  const commands = created.toReversed().map((object) => `\`/ops delete ${fullName(object)}\``);
  const sentences = [
    `delete what is new, with ${formatList(commands, maxCommands)}.`,
    ...(created.length < changes.length ? [`For the rest, ${reapply}`] : []),
    ...(created.some(({ kind }) => /^(?:Cron)?Job$/.test(kind.kind)) ? ["What a Job did can't be taken back."] : []),
  ];
  return { kind: "none", because: sentences.join(" ") };
}
