// Says how an applied manifest is undone: `delete` for what is new, and `patch` for each other object that can go back.

import { fullName, kindTitle, typedName } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Invocation, OfferedUndo, Undo } from "../../../core/records/plan.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { formatDoubt, judgeReversal, type Update } from "../../../kubernetes/reversal.ts";
import { patchBetween } from "../patches/between.ts";
import { hidesOldValues } from "../patches/hidden.ts";
import type { PreparedDocument } from "./apply-object.ts";

const maxCommands = 3;
const maxOffered = 10;
/** A button holds 2,000 characters, with the verb and a reason. */
const maxNamesLength = 1_800;

/** `hide` hides the copies of a Secret's values, as the card does. */
export function applyUndo(objects: readonly PreparedDocument[], hide: Cluster["hide"]): Undo {
  const hidden = hide(objects.map(({ live, after }) => [live, after]));
  const obstacles = objects.map((object, index) => findObstacle(object, hidden[index]?.[0] ?? null));

  // An object is deleted before those that it needs.
  const created = objects.filter(({ live }) => live === null).toReversed();
  const reversible = objects.filter(({ live }, index) => live !== null && obstacles[index] === null);
  const because = formatWayBack(created, reversible, [...new Set(obstacles.filter((why) => why !== null))]);
  if (objects.length > maxOffered || created.map(({ ref }) => typedName(ref)).join().length > maxNamesLength)
    return { kind: "none", because };
  if (created.length === objects.length) return { kind: "none", because, offers: [{ invocation: deletion(created) }] };

  const offers = objects.flatMap((object, change): readonly OfferedUndo[] => {
    const { ref, live, after } = object;
    if (obstacles[change] !== null) return [];
    const invocation = live === null ? deletion([object]) : after && patchBetween(ref, after, live);
    return invocation === null ? [] : [{ invocation, ...(objects.length > 1 && { change }) }];
  });
  return { kind: "none", because, offers };
}

const toUpdate = ({ ref, live, after }: PreparedDocument): Update => ({ object: ref, before: live, after });

/** Returns a clause that says why the update can't be taken back, or null. */
function findObstacle(object: PreparedDocument, withoutCopies: PreparedDocument["live"]): string | null {
  const { ref, live, after } = object;
  if (live === null || after === null) return null;

  const reversal = judgeReversal(toUpdate(object));
  if (reversal.kind === "refused") return reversal.why;

  const isHidden = hidesOldValues({ before: live, after }, withoutCopies ?? live);
  return isHidden ? `the bot can't restore the hidden values of ${kindTitle(ref.kind)} ${ref.name}` : null;
}

function deletion(objects: readonly PreparedDocument[]): Invocation {
  const [target = "", ...others] = objects.map(({ ref }) => typedName(ref));
  return { verb: "delete", args: { target, ...(others.length > 0 && { others: others.join(" ") }) } };
}

function formatWayBack(
  created: readonly PreparedDocument[],
  reversible: readonly PreparedDocument[],
  obstacles: readonly string[],
): string {
  const why = formatList(obstacles, maxCommands);
  if (created.length + reversible.length === 0) return `not possible, ${why}.`;

  const steps: string[] = [];
  const commands = created.map(({ ref }) => `\`/ops delete ${fullName(ref)}\``);
  if (created.length > 0) steps.push(`delete what is new, with ${formatList(commands, maxCommands)}.`);

  const reapply = `apply the old values again${formatDoubt(reversible.map(toUpdate))}; the diff shows them.`;
  if (reversible.length > 0) steps.push(created.length === 0 ? reapply : `For the rest, ${reapply}`);

  if (created.some(({ ref }) => /^(?:Cron)?Job$/.test(ref.kind.kind)))
    steps.push("What a Job did can't be taken back.");
  return obstacles.length === 0 ? steps.join(" ") : `only in part, as ${why}. Otherwise, ${steps.join(" ")}`;
}
