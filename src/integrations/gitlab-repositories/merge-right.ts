// Finds whether the bot may merge into a branch of GitLab. Source: docs.gitlab.com/api/protected_branches.

import type { Obstacle } from "../../core/ports/git.ts";
import { Calls, type Connection } from "../system/git/calls.ts";
import { mayNotMerge, unknownMergeRight } from "../system/git/obstacles.ts";
import { accessLevel, botAccessLevel, readBot } from "./protection.ts";
import * as schemas from "./schemas.ts";

interface Facts {
  readonly project: schemas.Project;
  readonly branch: schemas.Branch;
  readonly protections: readonly schemas.ProtectedBranch[];
}

/** The most permissive of the matching rules counts, and "Allowed to push and merge" counts too. */
export async function listMergeRight(connection: Connection, calls: Calls, facts: Facts): Promise<readonly Obstacle[]> {
  const { project, branch, protections } = facts;
  if (!branch.protected || branch.can_push === true) return [];

  const allowed = listAllowed(branch, protections);
  const userIds = allowed.flatMap(({ user_id }) => user_id ?? []);
  const groupIds = allowed.flatMap(({ group_id }) => group_id ?? []);
  // An entry for a user or a group has a level too, which means nothing. Level 0 is "No one".
  const roles = allowed.filter(({ user_id, group_id }) => !user_id && !group_id);
  const lowest = Math.min(...roles.map(({ access_level }) => access_level || Infinity));
  if (Math.max(botAccessLevel(project), accessLevel.developer) >= lowest) return [];

  const { id, level } = await readBot(connection, calls, project);
  if (level >= lowest) return [];
  if (id !== null && (userIds.includes(id) || (await isInAnyGroup(connection, id, groupIds)))) return [];

  // A group may hide its members, or inherit them.
  const isUnknown = (level === 0 && lowest < Infinity) || (id === null && userIds.length > 0) || groupIds.length > 0;
  return [isUnknown ? unknownMergeRight : mayNotMerge];
}

function listAllowed(branch: schemas.Branch, protections: Facts["protections"]): readonly schemas.MergeAccess[] {
  const listed = protections.flatMap((rule) => rule.merge_access_levels);
  if (listed.length > 0) return listed;
  return [{ access_level: branch.developers_can_merge ? accessLevel.developer : accessLevel.maintainer }];
}

async function isInAnyGroup(connection: Connection, userId: number, groupIds: readonly number[]): Promise<boolean> {
  const groups = new Calls(connection, "/api/v4/groups");
  for (const group of groupIds)
    if ((await groups.findIfAllowed(schemas.anything, `/${group}/members/${userId}`)) !== null) return true;
  return false;
}
