// Lists the edits that return a workload to a revision, and finds the revision before the one that its owner declares.

import { formatObjectInProse } from "../../../changes/drafts/change.ts";
import { at, type JsonObject } from "../../../core/json/json.ts";
import { type Declared, type Edit, type Edits, invertEdits, podSpecPath } from "../../../core/records/edit.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { editsBetween, editsByManifest, isApplied, valueAt } from "../../../kubernetes/edits.ts";
import type { Revision } from "../../../kubernetes/history.ts";
import { shortImage } from "../../../kubernetes/images.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { isRolledBack } from "../workloads/bad-revisions.ts";

const normalizedPodSpec = (template: JsonObject) => at(normalizeObject({ template }), "template", "spec");

/**
 * Leaves out the template's labels and annotations, which hold restarts, checksums and copies of the version.
 * If the revision is the running one, the edits revert whatever the owner declares differently.
 */
export function editsToRevision(
  { live, revisions }: { readonly live: Live; readonly revisions: readonly Revision[] },
  { template }: Revision,
  declared: Declared | undefined,
): Edits {
  const running = { spec: { template: revisions.at(-1)?.template ?? {} } };
  const stored = valueAt(normalizeObject(live.object), podSpecPath);
  // A ReplicaSet has defaults that a Rollout's own template lacks. Skip those that the running revision has too.
  const fields = editsBetween(stored, normalizedPodSpec(template), podSpecPath).filter(
    (edit) => edit.before !== undefined || !isApplied(running, edit),
  );
  if (declared === undefined) return { object: live.ref, fields };
  if (fields.length === 0) {
    const changed = invertEdits(editsToDeclared(template, declared));
    return { object: live.ref, fields: [...changed, ...editsRestoringRemoved(revisions, declared)] };
  }
  return { object: live.ref, fields: fields.map((edit) => ({ ...edit, before: valueAt(declared.object, edit.path) })) };
}

const editsToDeclared = (template: JsonObject, { object }: Declared): readonly Edit[] =>
  editsByManifest(normalizedPodSpec(template), valueAt(object, podSpecPath), podSpecPath);

const findMatchingRevision = (revisions: readonly Revision[], declared: Declared): Revision | undefined =>
  revisions.findLast(({ template }) => editsToDeclared(template, declared).length === 0);

/**
 * The edits that restore running fields which the owner has removed. In a manifest they look like defaults or injected
 * fields, so this compares with the owner's own revision, or the one that the cluster was rolled back from.
 */
function editsRestoringRemoved(revisions: readonly Revision[], declared: Declared): readonly Edit[] {
  const [running, previous] = [revisions.at(-1), revisions.at(-2)];
  if (running === undefined || previous === undefined) return [];
  const matching = findMatchingRevision(revisions, declared);
  const ownerRevision = matching === running ? undefined : matching;
  if (ownerRevision === undefined && !isRolledBack(previous, revisions)) return [];
  return editsBetween(
    normalizedPodSpec((ownerRevision ?? previous).template),
    normalizedPodSpec(running.template),
    podSpecPath,
  )
    .filter(({ path, after }) => after !== undefined && valueAt(declared.object, path) === undefined)
    .filter(({ before }) => ownerRevision !== undefined || before === undefined)
    .map((edit) => ({ ...edit, before: undefined }));
}

/** The newest revision with the pods that the owner declares. */
export function findDeclaredRevision(revisions: readonly Revision[], declared: Declared): Revision | undefined {
  const isRunningRuledOut = editsRestoringRemoved(revisions, declared).length > 0;
  return findMatchingRevision(isRunningRuledOut ? revisions.slice(0, -1) : revisions, declared);
}

/**
 * The revision that runs, if it is the one before the owner's: the owner has a release that it has not deployed yet,
 * or still has the one that the cluster was rolled back from. A revision that fails is never chosen.
 */
export function findRunningPredecessor(revisions: readonly Revision[], declared: Declared): Revision | undefined {
  const [running, previous] = [revisions.at(-1), revisions.at(-2)];
  if (running === undefined || running.problem !== undefined || running.readyPods === 0) return undefined;
  const ownerRevision = findDeclaredRevision(revisions, declared);
  const isBefore =
    ownerRevision === undefined
      ? declared.isAhead
      : ownerRevision === previous && isRolledBack(ownerRevision, revisions);
  return isBefore ? running : undefined;
}

/** The title, undo and highlight for a rollback to the revision that is already running. */
export function formatReturnToRunning(
  { verb, live, name }: { readonly verb: string; readonly live: Live; readonly name: string },
  running: Revision,
  ownerRevision: Revision | undefined,
): Pick<Draft, "title" | "undo" | "highlights"> {
  const from = ownerRevision === undefined ? "" : ` from revision ${ownerRevision.revision}`;
  const images = running.images.map(shortImage).join(", ");
  const podsNote =
    ownerRevision === undefined
      ? "The pods stay as they are, unless the release also removes fields."
      : "The pods stay as they are.";
  return {
    title: `Roll back ${formatObjectInProse(live.ref)}${from} to the running revision ${running.revision} (${images})`,
    undo:
      ownerRevision === undefined
        ? { kind: "none", because: "not possible, what it takes back has never run." }
        : {
            kind: "command",
            invocation: { verb, args: { target: name, to: String(ownerRevision.revision) } },
            says: `Go forward to revision ${ownerRevision.revision} again`,
          },
    highlights: [`${podsNote} To go further back, use --to.`],
  };
}
