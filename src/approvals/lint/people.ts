// Checks that the groups in a policy rule exist and can meet the rule's sign-in requirements.

import type { PolicyProblem } from "../../core/config/config.ts";
import type { GroupName } from "../../core/ids.ts";
import { assurances } from "../../core/person.ts";
import type { Match } from "../../core/policy/match.ts";
import type { GroupConfig, Requirement, Rule } from "../../core/policy/policy.ts";
import { requiresSignIn } from "../policy/match-who.ts";
import { requiresLinkedAccount } from "../quorum/assurance.ts";
import { groupsOf } from "../quorum/quorum.ts";
import { type NeedContext, reachProblems } from "./need.ts";

type Path = readonly (string | number)[];

/** Denials and freezes also apply to people who are not signed in, so an assurance there has no meaning. */
export function assuranceProblems(match: Match, path: Path): readonly PolicyProblem[] {
  const says = "What restricts holds for everybody, however well they are known; leave the assurance out";
  const { assurance, beneficiary } = match;
  return [
    ...(assurance === undefined ? [] : [{ path: [...path, "assurance"], says, came: assurance }]),
    ...(beneficiary?.assurance === undefined
      ? []
      : [{ path: [...path, "beneficiary", "assurance"], says, came: beneficiary.assurance }]),
  ];
}

/** From `linked` on, or with a step-up, Slack's user groups do not count: its admins edit them. */
export function tierProblems(requirement: Requirement, path: Path, asked: NeedContext): readonly PolicyProblem[] {
  const { groups, requesters } = asked;
  const { assurance = "none", stepUp, need } = requirement;
  if (stepUp === undefined && assurances.indexOf(assurance) < assurances.indexOf("linked")) return [];
  const strong = groups.map((group) => ({ ...group, slackUserGroup: null }));
  if (reachProblems(need, path, asked).length > 0) return [];
  if (reachProblems(need, path, { groups: strong, requesters }).length === 0) return [];
  const inSlack = groups.filter((group) => group.slackUserGroup !== null && groupsOf(need).includes(group.name));
  const names = inSlack.map((group) => group.name).join(", ");
  const says = `Only Slack's user groups could give these approvals (${names}), and at this tier they do not count, since Slack's admins edit them: write members, or groups of the identity provider`;
  return [{ path, says }];
}

/** Warns where Slack user groups count differently than an admin may expect. */
export function slackGroupProblems(
  { match, effect }: Rule,
  path: Path,
  groups: readonly GroupConfig[],
): readonly PolicyProblem[] {
  if (effect.kind === "deny" || !requiresSignIn(match)) return [];
  const inSlack = (names: readonly GroupName[]) =>
    groups.filter(({ name, slackUserGroup }) => slackUserGroup !== null && names.includes(name));
  const isOnlySlack = ({ members, idpGroups = [], groups: inner = [] }: GroupConfig) =>
    members.length + idpGroups.length + inner.length === 0;
  const unusable = inSlack(match.groups).filter(isOnlySlack);
  const approving =
    effect.kind === "approvals" && !requiresLinkedAccount(effect.requirement)
      ? inSlack(groupsOf(effect.requirement.need))
      : [];
  const names = (some: readonly GroupConfig[]) => some.map(({ name }) => name).join(", ");
  const warning = (key: string, says: string) => [{ path: [...path, key], says, isWarning: true } as const];
  return [
    ...(unusable.length === 0
      ? []
      : warning(
          "when",
          `This rule requires sign-in, so it allows nothing to ${names(unusable)}, which has only a Slack user group. Give the group “members” or “idpGroups”, or write “assurance: directory” here`,
        )),
    ...(approving.length === 0 || (effect.kind === "approvals" && effect.requirement.assurance !== undefined)
      ? []
      : warning(
          "approvals",
          `Whoever Slack's admins add to the user group of ${names(approving)} can approve this. Write “assurance: linked” here to prevent that, or “assurance: directory” to accept it`,
        )),
  ];
}

export function notifyGroupProblems(
  requirement: Requirement,
  path: Path,
  groups: readonly GroupConfig[],
): readonly PolicyProblem[] {
  const known = groups.map((group) => group.name);
  return (requirement.tellGroups ?? []).flatMap((name, index) =>
    known.includes(name)
      ? []
      : [{ path: [...path, "notifyGroups", index], says: `There is no group “${name}”`, came: name, known }],
  );
}
