// Resolves nested groups of the policy and finds cycles among them.
import type { GroupName } from "../ids.ts";
import type { GroupConfig } from "./policy.ts";

type Groups = readonly Pick<GroupConfig, "name" | "groups">[];

/** Returns these groups and every group that contains one of them, in the policy's order. */
export function withParentGroups(groups: Groups, names: Iterable<GroupName>): readonly GroupName[] {
  const found = new Set(names);
  let before = -1;
  while (before !== found.size) {
    before = found.size;
    for (const group of groups) if (group.groups?.some((inner) => found.has(inner)) === true) found.add(group.name);
  }
  return groups.map(({ name }) => name).filter((name) => found.has(name));
}

/** Returns this group and every group nested in it. */
export function withNestedGroups(groups: Groups, name: GroupName): readonly GroupName[] {
  const found = new Set([name]);
  // The loop also visits the entries that it adds.
  for (const each of found)
    for (const inner of groups.find((group) => group.name === each)?.groups ?? []) found.add(inner);
  return [...found];
}

/** Returns one path for each cycle of groups, such as `["platform", "sre", "platform"]`. */
export function findGroupCycles(groups: Groups): readonly (readonly GroupName[])[] {
  const reported = new Set<GroupName>();
  const cycles: GroupName[][] = [];
  for (const { name } of groups) {
    const path = reported.has(name) ? null : findPath(groups, [name], name, new Set());
    if (path === null) continue;
    for (const group of path) reported.add(group);
    cycles.push(path);
  }
  return cycles;
}

function findPath(
  groups: Groups,
  path: readonly GroupName[],
  goal: GroupName,
  seen: Set<GroupName>,
): GroupName[] | null {
  const current = path.at(-1);
  for (const inner of groups.find((group) => group.name === current)?.groups ?? []) {
    if (inner === goal) return [...path, inner];
    if (seen.has(inner)) continue;
    seen.add(inner);
    const cycle = findPath(groups, [...path, inner], goal, seen);
    if (cycle !== null) return cycle;
  }
  return null;
}
