// Matches labels against a Kubernetes label selector.

import { isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";

/**
 * metav1.LabelSelector (apimachinery pkg/apis/meta/v1/helpers.go): absent matches nothing, empty matches everything, all parts
 * must hold. An operator that is not known matches nothing.
 */
export function selectorMatches(selector: Json | undefined, labels: JsonObject): boolean {
  if (!isJsonObject(selector)) return false;
  for (const [key, value] of Object.entries(mapAt(selector, "matchLabels"))) {
    if (labels[key] !== value) return false;
  }
  return listAt(selector, "matchExpressions").every((expression) => expressionHolds(expression, labels));
}

function expressionHolds(expression: Json, labels: JsonObject): boolean {
  const key = textAt(expression, "key");
  const has = Object.hasOwn(labels, key);
  const value = labels[key] ?? null;
  switch (textAt(expression, "operator")) {
    case "In":
      return has && listAt(expression, "values").includes(value);
    case "NotIn":
      return !has || !listAt(expression, "values").includes(value);
    case "Exists":
      return has;
    case "DoesNotExist":
      return !has;
    default:
      return false;
  }
}
