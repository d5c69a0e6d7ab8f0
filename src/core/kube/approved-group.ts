// Names the cluster group that an approved request adds to a person. Write bindings name only these groups.

import { botObjectName, type Installation } from "./installation.ts";

export const approvedGroupPrefix = (installation: Installation): string => botObjectName(installation, "approved:");

/** Matches the approval groups of any bot. Only an approval may give such a group, never an IdP. */
export const isApprovedGroup = (name: string): boolean => /^countersign(\.[a-z0-9-]+)?:approved:/.test(name);

export function approvedGroup(role: string, installation: Installation): string {
  return `${approvedGroupPrefix(installation)}${role}`;
}
