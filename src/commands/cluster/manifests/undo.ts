// Says how an applied manifest is undone: `delete` for what is new, and `patch` for each other object.

import { fullName, typedName } from "../../../core/kube/kube.ts";
import type { Invocation, OfferedUndo, Undo } from "../../../core/records/plan.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { patchBetween } from "../patches/between.ts";
import type { PreparedDocument } from "./apply-object.ts";

const maxCommands = 3;
const maxOffered = 10;
/** A button holds 2,000 characters, with the verb and a reason. */
const maxNamesLength = 1_800;

export function applyUndo(objects: readonly PreparedDocument[]): Undo {
  // An object is deleted before those that it needs.
  const created = objects.filter(({ live }) => live === null).toReversed();
  const because = formatWayBack(created, objects.length);
  if (objects.length > maxOffered || created.map(({ ref }) => typedName(ref)).join().length > maxNamesLength)
    return { kind: "none", because };
  if (created.length === objects.length) return { kind: "none", because, offers: [{ invocation: deletion(created) }] };
  const offers = objects.flatMap((object, change): readonly OfferedUndo[] => {
    const { ref, live, after } = object;
    // A volume can't shrink.
    if (live !== null && ref.kind.kind === "PersistentVolumeClaim") return [];
    const invocation = live === null ? deletion([object]) : after && patchBetween(ref, after, live);
    return invocation === null ? [] : [{ invocation, ...(objects.length > 1 && { change }) }];
  });
  return { kind: "none", because, offers };
}

function deletion(objects: readonly PreparedDocument[]): Invocation {
  const [target = "", ...others] = objects.map(({ ref }) => typedName(ref));
  return { verb: "delete", args: { target, ...(others.length > 0 && { others: others.join(" ") }) } };
}

function formatWayBack(created: readonly PreparedDocument[], count: number): string {
  const reapply = "apply the old manifests again; the diff shows them.";
  if (created.length === 0) return reapply;
  const commands = created.map(({ ref }) => `\`/ops delete ${fullName(ref)}\``);
  return [
    `delete what is new, with ${formatList(commands, maxCommands)}.`,
    ...(created.length < count ? [`For the rest, ${reapply}`] : []),
    ...(created.some(({ ref }) => /^(?:Cron)?Job$/.test(ref.kind.kind)) ? ["What a Job did can't be taken back."] : []),
  ].join(" ");
}
