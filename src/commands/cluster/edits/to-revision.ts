// Lists the edits that give a workload the pods of a revision, and says which revision came before the owner's values.

import { at, type JsonObject } from "../../../core/json/json.ts";
import { type Declared, type Edit, type Edits, invertEdits, podSpecPath } from "../../../core/records/edit.ts";
import { editsBetween, editsByManifest, valueAt } from "../../../kubernetes/edits.ts";
import type { Revision } from "../../../kubernetes/history.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { isRolledBack } from "../workloads/bad-revisions.ts";

const podSpecIn = (template: JsonObject) => at(normalizeObject({ template }), "template", "spec");

/**
 * Leaves out the template's labels and annotations: they hold restarts, checksums and copies of the version.
 * A return to the pods that run takes back what the owner declares otherwise.
 */
export function editsToRevision(live: Live, { template }: Revision, declared: Declared | undefined): Edits {
  const wanted = podSpecIn(template);
  const fields = editsBetween(valueAt(normalizeObject(live.object), podSpecPath), wanted, podSpecPath);
  if (declared === undefined) return { object: live.ref, fields };
  if (fields.length === 0) return { object: live.ref, fields: invertEdits(differences(template, declared)) };
  return { object: live.ref, fields: fields.map((edit) => ({ ...edit, before: valueAt(declared.object, edit.path) })) };
}

const differences = (template: JsonObject, { object }: Declared): readonly Edit[] =>
  editsByManifest(podSpecIn(template), valueAt(object, podSpecPath), podSpecPath);

/** The newest revision with the pods that the owner declares. */
export const findDeclared = (revisions: readonly Revision[], declared: Declared): Revision | undefined =>
  revisions.findLast(({ template }) => differences(template, declared).length === 0);

/**
 * The revision that runs, if it is the one before the owner's: the owner has a release that it has not deployed yet,
 * or still has the one that the cluster was rolled back from. A revision that fails is never chosen.
 */
export function findRunningBefore(revisions: readonly Revision[], declared: Declared): Revision | undefined {
  const [running, previous] = [revisions.at(-1), revisions.at(-2)];
  if (running === undefined || running.problem !== undefined || running.readyPods === 0) return undefined;
  const owners = findDeclared(revisions, declared);
  const isBefore = owners === undefined ? declared.isAhead : owners === previous && isRolledBack(owners, revisions);
  return isBefore ? running : undefined;
}
