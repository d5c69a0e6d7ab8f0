// Describes a change of one Kubernetes object for the policy and the digest.

import { fullName } from "../core/kube/kube.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { sendsSecretData } from "../core/records/secret-input.ts";
import { type FieldDifference, fieldDifferences } from "../kubernetes/diff.ts";
import { changeSides } from "../kubernetes/omitted-zeros.ts";
import type { ChangeView } from "./change-view.ts";
import { changedLines } from "./changed-lines.ts";
import { briefValue, operationLine, valueText } from "./format.ts";
import { displayedObject, displayedPath } from "./hidden-change.ts";
import { objectContent } from "./object-content.ts";
import { placesOfChange } from "./object-places.ts";

export function objectView(change: PreviewedChange): ChangeView {
  const { object, call } = change;
  const name = fullName(displayedObject(change));
  const exactName = `${name}${object.uid === "" ? "" : ` (uid ${object.uid.slice(0, 8)})`}`;
  return {
    name,
    exactName,
    recorded: fullName(object),
    lock: fullName(object),
    typed: displayedObject(change).name,
    lines: () => changedFields(change).map((f) => `${f.path}: ${briefValue(f.before)} → ${briefValue(f.after)}`),
    call: () => ({
      content: { ...call, query: { ...call.query } },
      summary: `${call.method} ${displayedPath(change)}`,
    }),
    places: ({ environmentOf, namespace = object.namespace }) =>
      placesOfChange({ ...change, object: { ...object, namespace } }, environmentOf(object.cluster)),
    content: (context) => objectContent(change, context),
    holdsSecrets: sendsSecretData(change),
    risks: () => [],
  };
}

export function changedFields(change: PreviewedChange): readonly FieldDifference[] {
  const { before, after } = changeSides(change);
  return fieldDifferences(before, after);
}

/** The changed fields, in the words of `shorten` where it has any. None for an object that is created or deleted. */
export function fieldLines(
  change: PreviewedChange,
  shorten?: (field: FieldDifference) => readonly string[] | null,
): readonly string[] {
  if (change.operation !== "update") return [];
  const lines = changedFields(change).flatMap(
    (field) =>
      shorten?.(field) ??
      changedLines(change, field) ??
      ((field.path === "operation" && operationLine(field)) ||
        `${field.path}: ${valueText(field.before)} → ${valueText(field.after)}`),
  );
  return lines.length === 0 ? ["no visible field changes"] : lines;
}
