// Checks that the approvals a policy rule requires can ever be given.
import type { PolicyProblem } from "../../core/config/config.ts";
import type { GroupName } from "../../core/ids.ts";
import { asHumanId } from "../../core/ids.ts";
import { asksWorkspace } from "../../core/policy/approvers.ts";
import { withNestedGroups, withParentGroups } from "../../core/policy/groups.ts";
import type { GroupConfig, Need, Requirement } from "../../core/policy/policy.ts";
import { counted } from "../../core/text/plural.ts";
import { isZone } from "../../core/time/zone.ts";
import { couldEverMeet, countAlternatives } from "../quorum/feasibility.ts";
import { needGroups, type Voter } from "../quorum/quorum.ts";

type Path = readonly (string | number)[];

/** Each alternative of a need is solved separately. A rule with more than this is unreadable. */
const maxAlternatives = 64;

export interface NeedContext {
  readonly groups: readonly GroupConfig[];
  /** The groups whose members may request under the rule. Empty means everybody. */
  readonly requesters: readonly GroupName[];
}

export function needProblems(requirement: Requirement, path: Path, context: NeedContext): readonly PolicyProblem[] {
  const { groups } = context;
  const problems = [
    ...countProblems(requirement.need, path),
    ...hoursProblems(requirement, path),
    ...unknownGroupProblems(needGroups(requirement.need), path, groups),
    ...unknownGroupProblems(requirement.vetoGroups, [...path, "veto"], groups),
    ...unknownGroupProblems(requirement.escalateTo ?? [], [...path, "escalateTo"], groups),
    ...reminderProblems(requirement, path),
  ];
  if (!Number.isInteger(requirement.denyThreshold) || requirement.denyThreshold < 1)
    problems.push({
      path: [...path, "denials"],
      message: "The number of denials that end a request must be at least 1",
    });
  if (countAlternatives(requirement.need) > maxAlternatives)
    problems.push({ path, message: `It can be met in more than ${maxAlternatives} ways; write several rules instead` });
  return problems.length > 0 ? problems : feasibilityProblems(requirement.need, path, context);
}

function reminderProblems({ rings, expiresInMs }: Requirement, path: Path): readonly PolicyProblem[] {
  if (rings === undefined) return [];
  const [remind, escalate] = rings;
  if (remind < escalate && escalate < expiresInMs) return [];
  return [
    {
      path: [...path, "rings"],
      message: "People are reminded first, then it is escalated, and both before it expires",
    },
  ];
}

function hoursProblems({ hours = [] }: Requirement, path: Path): readonly PolicyProblem[] {
  return hours.flat().flatMap(({ zone }, index) =>
    isZone(zone)
      ? []
      : [
          {
            path: [...path, "hours", index, "timeZone"],
            message: `“${zone}” is not an IANA time zone; write one such as Europe/Berlin or UTC`,
            actual: zone,
          },
        ],
  );
}

function countProblems(need: Need, path: Path): readonly PolicyProblem[] {
  if (need.kind === "votes") {
    if (Number.isInteger(need.count) && need.count >= 1) return distinctProblems(need, path);
    return [{ path, message: `${need.count} approvals are asked for; ask for at least 1, or write “allow: true”` }];
  }
  if (need.of.length === 0)
    return [{ path: [...path, need.kind], message: `“${need.kind}” is empty; write what is needed` }];
  return need.of.flatMap((part, index) => countProblems(part, [...path, need.kind, index]));
}

function distinctProblems(need: Extract<Need, { kind: "votes" }>, path: Path): readonly PolicyProblem[] {
  const { count, groups, distinctGroups = 1 } = need;
  if (distinctGroups <= 1) return [];
  const at = [...path, "distinctGroups"];
  if (distinctGroups > count)
    return [
      { path: at, message: `${count} approvals can't come from ${distinctGroups} different groups; raise “count”` },
    ];
  const groupCount = new Set(groups).size;
  if (distinctGroups <= groupCount) return [];
  const names = counted(groupCount, "group");
  return [{ path: at, message: `“from” names ${names}, so approvals can't come from ${distinctGroups} of them` }];
}

function unknownGroupProblems(
  names: readonly GroupName[],
  path: Path,
  groups: readonly GroupConfig[],
): readonly PolicyProblem[] {
  const known = groups.map((group) => group.name);
  return names
    .filter((name) => !known.includes(name))
    .map((name) => ({ path, message: `There is no group “${name}”`, actual: name, known }));
}

/**
 * Tries the need with everybody in the file voting. A Slack or IdP group may hold anybody, so it counts as having
 * enough members. Then tries again without each possible requester, whose own vote does not count.
 */
export function feasibilityProblems(
  need: Need,
  path: Path,
  { groups, requesters }: NeedContext,
): readonly PolicyProblem[] {
  const people = groupVoters(groups, need);
  if (!couldEverMeet(need, people))
    return [{ path, message: `Nobody could ever give these approvals: ${formatGroupSizes(needGroups(need), groups)}` }];
  const mayRequest = ({ groups: own }: Voter): boolean =>
    requesters.length === 0 || requesters.some((group) => own.includes(group));
  // People in the same groups get the same answer. Trying each of them would take quadratic time.
  const alike = Map.groupBy(people, (person) => JSON.stringify(person.groups));
  const samples = [...alike.values()].flatMap((same) => same.slice(0, 1));
  const blocked = samples.find(
    (person) =>
      mayRequest(person) &&
      !couldEverMeet(
        need,
        people.filter((other) => other.human !== person.human),
      ),
  );
  if (blocked === undefined) return [];
  const who = blocked.human.replace(/^slack:/, "");
  return [
    {
      path,
      message: `When ${who} asks, nobody could ever give these approvals, since one's own does not count: ${formatGroupSizes(needGroups(need), groups)}`,
    },
  ];
}

function groupVoters(groups: readonly GroupConfig[], need: Need): readonly Voter[] {
  const people = new Map<string, Set<GroupName>>();
  const join = (member: string, group: GroupName | null) => {
    const memberships = people.get(member) ?? new Set<GroupName>();
    if (group !== null) memberships.add(group);
    people.set(member, memberships);
  };
  const max = maxPeople(need) + 1;
  for (const group of groups) {
    // A member of a group is also a member of every group that contains it.
    const joinAll = (who: string) => {
      for (const name of withParentGroups(groups, [group.name])) join(who, name);
    };
    for (const member of group.members) joinAll(`slack:${member}`);
    for (const source of [group.slackUserGroup ?? [], group.idpGroups ?? []].flat())
      for (let index = 0; index < max; index += 1) joinAll(`member ${index} of ${source}`);
  }
  if (asksWorkspace(need)) for (let index = 0; index < max; index += 1) join(`anybody ${index}`, null);
  return [...people].map(([member, memberships]) => ({ human: asHumanId(member), groups: [...memberships] }));
}

function maxPeople(need: Need): number {
  return need.kind === "votes" ? need.count : need.of.reduce((sum, part) => sum + maxPeople(part), 0);
}

function formatGroupSizes(names: readonly GroupName[], groups: readonly GroupConfig[]): string {
  const sizes = names.map((name) => {
    const within = new Set(withNestedGroups(groups, name));
    const count = new Set(groups.flatMap((group) => (within.has(group.name) ? group.members : []))).size;
    return `${name} has ${counted(count, "member")}`;
  });
  return sizes.join(", ");
}
