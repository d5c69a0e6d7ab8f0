// Binds an approval to fields that a call uses but does not write, such as the source of a sync.
import { digestOf } from "../core/json/digest.ts";
import { at, type JsonObject } from "../core/json/json.ts";
import { fullName } from "../core/kube/kube.ts";
import type { ObjectChange } from "../core/records/object-change.ts";
import { type Change, objectChanges } from "../core/records/plan.ts";
import { fieldDifferences } from "../kubernetes/diff.ts";
import { briefValue } from "./format.ts";

type BeforeState = Pick<ObjectChange, "before">;

const valueAt = ({ before }: BeforeState, field: string) => at(before, ...field.split("."));

const boundValues = (change: BeforeState, fields: readonly string[]): JsonObject =>
  Object.fromEntries(fields.map((field) => [field, valueAt(change, field) ?? null]));

/** Returns the bound fields' part of the digest. It is empty for a change without bound fields. */
export function boundContent({ bound, before }: ObjectChange): JsonObject {
  return bound === undefined
    ? {}
    : { bound: { fields: boundValues({ before }, bound.fields), facts: bound.facts ?? {} } };
}

/**
 * A plan that was stored without `bound` still holds its whole object. While those fields are as they were, the change is planned
 * again without `bound`, so the digest and the votes stay.
 */
export function withApprovedBinding(change: Change, approved: readonly Change[] = []): Change {
  if (change.kind !== "object" || change.bound === undefined) return change;
  const { bound, ...unbound } = change;
  const stored = objectChanges(approved).find(({ object }) => fullName(object) === fullName(change.object));
  if (stored === undefined || stored.bound !== undefined) return change;
  return digestOf(boundValues(stored, bound.fields)) === digestOf(boundValues(change, bound.fields)) ? unbound : change;
}

/** Any other field may hold a password, as Helm values and addresses do. */
const plainFields = /\.(?:image|path|targetRevision|chart|version|namespace|targetNamespace|project|schedule)$/;
const valuesPathPattern = /\.(?:values|valuesObject|substitute|sparkConf|hadoopConf)\b/;

/** Lists how the bound fields differ between two plans, one line for each field. */
export function boundDifferences(oldChange: ObjectChange, newChange: ObjectChange): readonly string[] {
  const fields = (newChange.bound?.fields ?? []).flatMap((field) => {
    const sideOf = (change: BeforeState): JsonObject => {
      const value = valueAt(change, field);
      return value === undefined ? {} : { value };
    };
    return fieldDifferences(sideOf(oldChange), sideOf(newChange)).map(({ path: inner, before, after }) => {
      const path = `${field}${inner.slice("value".length)}`;
      const isPlain =
        plainFields.test(path) && !valuesPathPattern.test(path) && [before, after].every((v) => typeof v !== "object");
      return isPlain ? `${path}: ${briefValue(before)} → ${briefValue(after)}` : `${path} changed`;
    });
  });
  const facts = Object.entries(oldChange.bound?.facts ?? {})
    .filter(([name, value]) => newChange.bound?.facts?.[name] !== value)
    .map(([name, value]) => `${name}: ${value} → ${briefValue(newChange.bound?.facts?.[name])}`);
  return [...fields, ...facts];
}
