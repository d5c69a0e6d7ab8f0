// Takes from a plan's undo what the cluster would refuse, and says what no undo brings back. It holds for every owner.

import { objectPlace } from "../../changes/object-places.ts";
import { kindTitle, resourceName } from "../../core/kube/kube.ts";
import { type AffectedPlace, placeKey } from "../../core/policy/affected.ts";
import { findCommit } from "../../core/records/git.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { allObjectChanges, type Plan, type Undo } from "../../core/records/plan.ts";
import { judgeReversal } from "../../kubernetes/reversal.ts";

const dataResources: readonly string[] = ["persistentvolumeclaims", "persistentvolumes"];

/** The plan must have its forecast. */
export function limitUndo(plan: Plan): Plan {
  const { undo } = plan;
  // The undo of a commit leaves what waited in the branch.
  const changes = findCommit(plan.changes)?.objects ?? allObjectChanges(plan.changes);
  const deleted = Object.values(plan.affects ?? {})
    .flat()
    .filter(({ operation }) => operation === "delete");

  const effects = { changes, deleted };
  const limited = undo.kind === "command" ? limitCommand(undo, effects) : limitAdvice(undo, effects);
  const applied = plan.applied && isAllGone(effects) && { applied: { ...plan.applied, hasUndo: false } };
  return { ...plan, undo: limited, ...applied };
}

interface Effects {
  readonly changes: readonly PreviewedChange[];
  /** What the cluster deletes after these changes. */
  readonly deleted: readonly AffectedPlace[];
}

function limitCommand(undo: Extract<Undo, { kind: "command" }>, effects: Effects): Undo {
  for (const change of effects.changes) {
    if (isDeletedByUpdate(change, effects)) return { kind: "none", because: `not possible. ${sayDeleted(change)}` };

    const reversal = judgeReversal(change);
    if (reversal.kind === "refused") return { kind: "none", because: `not possible, ${reversal.why}.` };
  }

  const deletesData = effects.changes.some(
    ({ operation, object }) => operation === "delete" && dataResources.includes(resourceName(object)),
  );
  if (deletesData || losesClaims(effects)) return { ...undo, says: `${undo.says}. That restores no data` };
  return losesOthers(effects)
    ? { ...undo, says: `${undo.says}. That restores nothing that the cluster deletes` }
    : undo;
}

/** The verb has said what can be done about its own objects. */
function limitAdvice(undo: Extract<Undo, { kind: "none" }>, effects: Effects): Undo {
  const { changes } = effects;
  const gone = changes.filter((change) => isDeletedByUpdate(change, effects));

  const sentences = [isAllGone(effects) ? "not possible." : undo.because, ...gone.slice(0, 3).map(sayDeleted)];
  if (losesClaims(effects)) sentences.push("The bot can't restore the data of the deleted claims.");
  else if (losesOthers(effects)) sentences.push("The bot can't restore the other objects that are deleted.");
  else if (losesPodsOfNode(effects) && changes.some(({ operation }) => operation === "update"))
    sentences.push("That brings no deleted pod back.");

  return { ...undo, because: sentences.join(" ") };
}

const isAllGone = (effects: Effects): boolean =>
  effects.changes.length > 0 && effects.changes.every((change) => isDeletedByUpdate(change, effects));

const keyOf = ({ object }: PreviewedChange): string => placeKey(objectPlace(object));

/** Such as an object that gets an owner which does not exist. */
function isDeletedByUpdate(change: PreviewedChange, { deleted }: Effects): boolean {
  return change.operation === "update" && deleted.some((place) => placeKey(place) === keyOf(change));
}

const sayDeleted = ({ object }: PreviewedChange): string =>
  `The cluster deletes ${kindTitle(object.kind)} ${object.name}, so it can't be changed back.`;

const losesClaims = ({ deleted }: Effects): boolean =>
  deleted.some(({ resource }) => resource === "persistentvolumeclaims");

const losesPodsOfNode = ({ deleted }: Effects): boolean =>
  deleted.some(({ countsAs = [] }) => countsAs.some(({ verb }) => verb === "drain"));

/** What a controller made, it makes again. */
function losesOthers({ changes, deleted }: Effects): boolean {
  const written = new Set(changes.map(keyOf));
  return deleted.some((place) => !place.isTransient && !place.sharesRules && !written.has(placeKey(place)));
}
