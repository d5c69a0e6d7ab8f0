// Finds a return that the object's other fields rule out: an autoscaler's minimum can't be above its maximum.

import type { KubeObject } from "../../core/kube/kube.ts";
import { invertEdits } from "../../core/records/edit.ts";
import type { TimedEdit } from "../../core/records/timed-edit.ts";
import { readBounds } from "../../kubernetes/autoscalers/bounds.ts";
import { applyEdits } from "../../kubernetes/edits.ts";
import { hasTemporaryValue } from "./timed-fields.ts";

type Returning = Pick<TimedEdit, "fields">;

interface Conflict {
  /** `queued`: the return of another timed edit ends the conflict. */
  readonly kind: "queued" | "blocked";
  readonly why: string;
}

/** It names no other request, since that may be private. */
export function findConflict(edit: Returning, object: KubeObject, others: readonly Returning[]): Conflict | null {
  const { min, max } = boundsAfter(object, [edit]);
  if (min <= max) return null;
  const why = `The return would put the minimum (${min}) above the maximum (${max})`;
  const last = boundsAfter(object, [edit, ...others]);
  return last.min <= last.max
    ? { kind: "queued", why: `${why}, so it waits until the other bound has returned.` }
    : { kind: "blocked", why: `${why}, so it can't run. Set both bounds with \`/ops autoscale\`` };
}

function boundsAfter(object: KubeObject, returns: readonly Returning[]) {
  const fields = returns.flatMap((edit) => edit.fields).filter((field) => hasTemporaryValue(object, field));
  return readBounds(applyEdits(object, invertEdits(fields)));
}
