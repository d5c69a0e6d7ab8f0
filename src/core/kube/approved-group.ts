// Names the cluster group that an approved request adds to a person. Write bindings name only these groups.

import { type Installation, objectNameOf } from "./installation.ts";

export const approvedPrefixOf = (installation: Installation): string => objectNameOf(installation, "approved:");

/** Matches the approval groups of any bot. Only an approval may give such a group, never an IdP. */
export const isApprovedGroup = (name: string): boolean => /^countersign(\.[a-z0-9-]+)?:approved:/.test(name);

export function approvedGroup(role: string, installation: Installation): string {
  return `${approvedPrefixOf(installation)}${role}`;
}
