// Names the objects and fields of writes, and tells which writes replace which.

import type { Locator } from "../../core/kube/kube.ts";
import type { ChangedObject } from "../../core/ports/recent-changes.ts";
import type { FieldPath } from "../../core/records/edit.ts";
import type { Write } from "../../core/records/workload-history.ts";

export const toChangedObject = ({ kind, namespace, name }: Locator): ChangedObject => ({
  kind: kind.kind,
  namespace: namespace ?? "",
  name,
});

export const isSameObject = (a: ChangedObject, b: ChangedObject): boolean =>
  a.name === b.name && a.kind === b.kind && a.namespace === b.namespace;

/** Spells a path as the watches' log of writes does. */
export function fieldName(path: FieldPath): string {
  const steps = path.map((step) => {
    if (typeof step === "string" && /^[\w-]+$/.test(step)) return `.${step}`;
    return `[${typeof step === "object" ? step.name : step}]`;
  });
  return steps.join("").replace(/^\./, "");
}

export const isWithin = (field: string, parent: string): boolean =>
  field === parent || field.startsWith(`${parent}.`) || field.startsWith(`${parent}[`);

export interface Standing {
  /** Whether later writes have replaced none, some or all of its fields. */
  readonly kind: "holds" | "partly-replaced" | "replaced";
  readonly by: readonly Write[];
}

export function findStanding(write: Write, writes: readonly Write[]): Standing {
  const overlaps = (other: string): boolean =>
    write.fields.some((field) => isWithin(field, other) || isWithin(other, field));
  const by = writes.filter(
    ({ at, object, fields }) => at > write.at && isSameObject(object, write.object) && fields.some(overlaps),
  );
  if (by.length === 0) return { kind: "holds", by };
  const written = by.flatMap(({ fields }) => fields);
  // A variable is added as a whole, and changed by its value.
  const isReplaced = (field: string): boolean =>
    written.some((other) => isWithin(field, other) || other === `${field}.value`);
  return { kind: write.fields.every(isReplaced) ? "replaced" : "partly-replaced", by };
}
