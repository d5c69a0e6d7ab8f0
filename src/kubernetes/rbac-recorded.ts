// Generates the RBAC objects of recorded roles: each role, and its binding to the group in which the bot opens shells.

import type { JsonObject } from "../core/json/json.ts";
import { bindings, clusterRole, groupSubject, type Rule } from "./rbac-objects.ts";

export interface RecordedRole {
  /** Its name in the catalogue. */
  readonly name: string;
  readonly clusterRole: string;
  readonly group: string;
  readonly rules: readonly Rule[];
}

/** With `standing`, approvals give no rights. The role then serves only people who may open such shells anyway. */
export function recordedRoleObjects(
  role: RecordedRole,
  { namespaces, standing }: { readonly namespaces: readonly string[] | null; readonly standing: boolean },
): readonly JsonObject[] {
  const bound = standing
    ? []
    : bindings(role.group, role.clusterRole, { namespaces, subject: groupSubject(role.group) });
  return [clusterRole(role.clusterRole, role.rules), ...bound];
}
