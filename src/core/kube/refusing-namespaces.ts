// Reads from the binding of an admission policy in which namespaces it refuses.

import { type JsonObject, listAt } from "../json/json.ts";

/** Empty for a binding that only warns. */
export function refusingNamespaces(binding: JsonObject | null): readonly string[] {
  if (binding === null || !listAt(binding, "spec", "validationActions").includes("Deny")) return [];
  return listAt(binding, "spec", "matchResources", "namespaceSelector", "matchExpressions", 0, "values").map(String);
}
