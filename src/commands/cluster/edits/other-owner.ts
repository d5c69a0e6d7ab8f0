// Refuses an edit of a field that an operator would reset, and says where to change it instead.

import { isJsonObject, type Json, type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import { fullName, typedName } from "../../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../../core/policy/built-in-groups.ts";
import type { FieldPath } from "../../../core/records/edit.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { controllerReference, isName } from "../../../kubernetes/gitops/claimed-owners.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { isOperatorManager } from "../../../kubernetes/manager-names.ts";
import { type Fields, isElement } from "../../../kubernetes/owned-fields.ts";
import { managedWrites } from "../../../kubernetes/writers.ts";

export type Operator =
  | { readonly by: "reference"; readonly kind: string; readonly group: string; readonly name: string }
  | { readonly by: "manager"; readonly name: string };

/** Call it in `decide`, with the object that is written and the paths of the wanted edits. */
export function checkOtherOwner({ object, ref }: Live, paths: readonly FieldPath[]): Refusal | null {
  const operator = findOperator(object, paths);
  if (operator === null) return null;
  if (operator.by === "manager")
    return refuse(
      "operator-owns",
      `The operator “${operator.name}” sets this in ${fullName(ref)}, and would reset it.`,
      `Change it in that operator's settings. Who else owns it: \`/ops owner ${typedName(ref)}\``,
    );
  const { kind, group, name } = operator;
  // An owner is in the namespace of its object or in none, and `describe` ignores -n for the latter.
  const command = `describe ${kind.toLowerCase()}.${group}/${name} --cluster ${ref.cluster}${ref.namespace ? ` -n ${ref.namespace}` : ""}`;
  const isTypable = [kind.toLowerCase(), group, name].every(isName);
  return refuse(
    "operator-owns",
    `${kind} ${name} controls ${fullName(ref)}, and its operator would reset the change.`,
    `Change the ${kind} instead, with \`/ops apply\`.${isTypable ? ` See it: \`/ops ${command}\`` : ""}`,
  );
}

/** The operator that would reset one of these fields. Git and Helm are no operators: edits can go through them. */
export function findOperator(object: JsonObject, paths: readonly FieldPath[]): Operator | null {
  const reference = controllerReference(object);
  const [group = "", version] = textAt(reference, "apiVersion").split("/");
  // Kubernetes' own controllers leave what they have created alone, as a StatefulSet does its claims.
  if (version !== undefined && !isBuiltInGroup(group) && resetsFields(object, textAt(reference, "uid"), paths))
    return { by: "reference", kind: textAt(reference, "kind"), group, name: textAt(reference, "name") };
  const manager = managedWrites(object).find(
    (entry) => isOperatorManager(textAt(entry, "manager")) && paths.some((path) => manages(entry, path)),
  );
  return manager === undefined ? null : { by: "manager", name: textAt(manager, "manager") };
}

/**
 * An operator that uses server-side apply resets only its own fields. One that updates writes the whole `spec` or
 * `data`, so it also removes what others add. One that has only adopted the object resets nothing.
 */
function resetsFields(object: JsonObject, ownerUid: string, paths: readonly FieldPath[]): boolean {
  const writes = managedWrites(object).filter((entry) => {
    const references = mapAt(entry, "fieldsV1", "f:metadata", "f:ownerReferences");
    return Object.keys(references).some((element) => isElement(element, { uid: ownerUid }, -1));
  });
  const isReset = (entry: Json, path: FieldPath): boolean =>
    manages(entry, textAt(entry, "operation") === "Apply" ? path : path.slice(0, 1));
  return writes.length === 0 || writes.some((entry) => paths.some((path) => isReset(entry, path)));
}

/** Whether an entry of managedFields has the field, or something in it. */
function manages(entry: Json, path: FieldPath): boolean {
  let fields: Fields = mapAt(entry, "fieldsV1");
  for (const step of path) {
    const element =
      typeof step === "string"
        ? `f:${step}`
        : Object.keys(fields).find((key) => typeof step === "object" && isElement(key, step, -1));
    const below = element !== undefined && Object.hasOwn(fields, element) ? fields[element] : undefined;
    if (!isJsonObject(below)) return false;
    fields = below;
  }
  return true;
}
