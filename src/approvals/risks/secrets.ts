// Reports which keys of a Secret change, never their values.

import { sameJson } from "../../core/json/digest.ts";
import { at, isJsonObject, type Json } from "../../core/json/json.ts";
import { isKind, type RiskFamily, riskFact } from "./fact.ts";

/** Values arrive replaced by tags that differ exactly when the values do. */
export const secretRisks: RiskFamily = (change) => {
  if (!isKind(change, "", "Secret") || change.operation === "delete") return [];
  const changed = (["data", "stringData"] as const).flatMap((field) =>
    changedKeys(at(change.before ?? undefined, field), at(change.after ?? undefined, field)),
  );
  if (changed.length === 0) return [];
  const keys = [...new Set(changed)].sort().join(", ");
  const verb = change.operation === "create" ? "is created with" : "gets other";
  return [riskFact("secret-change", "medium", `The Secret ${change.object.name} ${verb} values for ${keys}.`, change)];
};

function changedKeys(before: Json | undefined, after: Json | undefined): readonly string[] {
  const [old, updated] = [isJsonObject(before) ? before : {}, isJsonObject(after) ? after : {}];
  return [...new Set([...Object.keys(old), ...Object.keys(updated)])].filter(
    (key) => !sameJson(at(old, key), at(updated, key)),
  );
}
