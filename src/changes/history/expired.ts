// Finds the values in a workload's revisions that were set only for a time. Nothing would return an expired one again.

import type { Json } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { PastChange } from "../../core/ports/past-changes.ts";
import { type Edit, podSpecPath, startsWith } from "../../core/records/edit.ts";
import { allObjectChanges } from "../../core/records/plan.ts";
import type { OwnerName, PlannedReturn, TimedEdit } from "../../core/records/timed-edit.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { valueAt } from "../../kubernetes/edits.ts";
import type { Revision } from "../../kubernetes/history.ts";
import { hasOriginalValue, hasTemporaryValue, isSame, overlaps } from "./timed-fields.ts";

export interface TimedValue extends Pick<PastChange, "credit" | "startedAt" | "timedEndedAt"> {
  /** `after` is the temporary value. */
  readonly field: Edit;
  readonly owner: OwnerName;
  /** false: the object has it, and its return is owed. */
  readonly isExpired: boolean;
}

export interface TimedFacts {
  /** The full name of the edited object, and the object as it is. */
  readonly name: string;
  readonly live: Json;
  /** Newest first. They have the values, which the stored history does not keep. */
  readonly past: readonly PastChange[];
  readonly owed: readonly TimedEdit[];
}

/** Newest first. A value that a later request has made last is left out, and so is one that stays without a return. */
export function listTimedValues({ name, live, past, owed }: TimedFacts): readonly TimedValue[] {
  const owedFields = owed.filter(({ object }) => fullName(object) === name).flatMap(({ fields }) => fields);
  return past.flatMap(({ plan, credit, startedAt, timedEndedAt }, index) => {
    const back = plan.timed?.wayBack;
    if (back === undefined || fullName(back.object) !== name) return [];
    return back.fields
      .filter((field) => !past.slice(0, index).some((later) => makesLast(later, back, field)))
      .map((field) => ({
        field,
        owner: back.owner,
        isExpired: !hasTemporaryValue(live, field),
        credit,
        startedAt,
        timedEndedAt,
      }))
      .filter(({ field, isExpired }) => isExpired || owedFields.some((other) => isSameSetting(field, other)));
  });
}

const isSameSetting = (a: Edit, b: Edit): boolean => overlaps(a.path, b.path) && isSame(a.path, a.after, b.after);

function makesLast({ plan }: PastChange, back: PlannedReturn, field: Edit): boolean {
  if ((plan.timed?.wayBack ?? plan.returns) !== undefined) return false;
  const isKept = plan.takes?.paths.some((path) => overlaps(path, field.path)) === true;
  return allObjectChanges(plan.changes)
    .filter(({ object, after }) => fullName(object) === fullName(back.object) && hasTemporaryValue(after, field))
    .some(({ before }) => isKept || !hasTemporaryValue(before, field));
}

/** The clocks of the bot and of the cluster may differ by this much. */
const skewMs = minuteMs;

export const asWorkload = ({ template }: Pick<Revision, "template">) => ({ spec: { template } });

/** The values that this revision has from a timed edit, one for each field. The same value from another time is its own. */
export function findInRevision(
  values: readonly TimedValue[],
  revision: Revision,
  all: readonly Revision[],
): readonly TimedValue[] {
  const workload = asWorkload(revision);
  const earlier = all.filter(({ createdAt }) => createdAt <= revision.createdAt).map(asWorkload);
  const held = values.filter(({ field }) => hasContainer(workload, field) && hasTemporaryValue(workload, field));
  const isOfItsTime = ({ field, startedAt = 0, timedEndedAt = Infinity }: TimedValue): boolean =>
    revision.createdAt <= timedEndedAt + skewMs &&
    // Kubernetes uses an old revision again if it has the same template.
    (revision.createdAt >= startedAt - skewMs || earlier.some((other) => hasOriginalValue(other, field)));
  return held.filter((value) => {
    const same = held.filter(({ field }) => overlaps(field.path, value.field.path));
    return value === same[0] && same.some(isOfItsTime);
  });
}

/** A revision without the container also lacks a variable that was removed for a time. */
const hasContainer = (workload: Json, { path }: Edit): boolean =>
  startsWith(path, podSpecPath) && valueAt(workload, path.slice(0, podSpecPath.length + 2)) !== undefined;
