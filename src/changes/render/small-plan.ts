// Checks whether a plan's short summary shows everything that its diff would.
import type { Json } from "../../core/json/json.ts";
import type { Plan } from "../../core/records/plan.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { changeSides } from "../../kubernetes/omitted-zeros.ts";

const maxFields = 5;
/** Values up to this length are shown whole. */
const maxValueLength = 70;

export function isSmallPlan({ changes, access }: Plan): boolean {
  const [change] = changes;
  if (access !== undefined || changes.length !== 1 || change?.kind !== "object" || change.operation !== "update")
    return false;
  const { before, after } = changeSides(change);
  const fields = fieldDifferences(before, after);
  return (
    fields.length > 0 &&
    fields.length <= maxFields &&
    fields.every((field) => isShort(field.before) && isShort(field.after))
  );
}

function isShort(value: Json | undefined): boolean {
  if (typeof value === "string") return value.length <= maxValueLength && !value.includes("\n");
  return value === null || typeof value !== "object";
}
