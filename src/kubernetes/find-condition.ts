// Finds one condition in a Kubernetes object's status.

import { type Json, listAt, textAt } from "../core/json/json.ts";

export const findCondition = (object: Json, type: string): Json | undefined =>
  listAt(object, "status", "conditions").find((item) => textAt(item, "type") === type);

export const isTrue = (object: Json, type: string): boolean => textAt(findCondition(object, type), "status") === "True";
