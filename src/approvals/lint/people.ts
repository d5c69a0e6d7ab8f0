// Checks that the groups in a policy rule exist and can meet the rule's sign-in requirements.

import type { PolicyProblem } from "../../core/config/config.ts";
import type { GroupName } from "../../core/ids.ts";
import { assurances } from "../../core/person.ts";
import { withNestedGroups } from "../../core/policy/groups.ts";
import type { Match, PersonMatch } from "../../core/policy/match.ts";
import type { GroupConfig, Requirement, Rule } from "../../core/policy/policy.ts";
import { requiresSignIn } from "../policy/match-who.ts";
import { requiresLinkedAccount } from "../quorum/assurance.ts";
import { needGroups } from "../quorum/quorum.ts";
import { feasibilityProblems, type NeedContext } from "./need.ts";

type Path = readonly (string | number)[];

/** Denials and freezes also apply to people who are not signed in, so an assurance there has no meaning. */
export function assuranceProblems(match: Match, path: Path): readonly PolicyProblem[] {
  const message = "What restricts holds for everybody, however well they are known; leave the assurance out";
  const { assurance, beneficiary } = match;
  return [
    ...(assurance === undefined ? [] : [{ path: [...path, "assurance"], message, actual: assurance }]),
    ...(beneficiary?.assurance === undefined
      ? []
      : [{ path: [...path, "beneficiary", "assurance"], message, actual: beneficiary.assurance }]),
  ];
}

/** With assurance `linked` or higher, or a step-up, Slack's user groups do not count, since Slack's admins can edit them. */
export function verifiedApproverProblems(
  requirement: Requirement,
  path: Path,
  context: NeedContext,
): readonly PolicyProblem[] {
  const { groups, requesters } = context;
  const { assurance = "none", stepUp, need } = requirement;
  if (stepUp === undefined && assurances.indexOf(assurance) < assurances.indexOf("linked")) return [];
  const verifiedGroups = groups.map((group) => ({ ...group, slackUserGroup: null }));
  if (feasibilityProblems(need, path, context).length > 0) return [];
  if (feasibilityProblems(need, path, { groups: verifiedGroups, requesters }).length === 0) return [];
  const slackGroups = groups.filter((group) => group.slackUserGroup !== null && needGroups(need).includes(group.name));
  const names = slackGroups.map((group) => group.name).join(", ");
  const message = `Only Slack's user groups could give these approvals (${names}), and at this tier they do not count, since Slack's admins edit them: write members, or groups of the identity provider`;
  return [{ path, message }];
}

/** Warns where Slack user groups count differently than an admin may expect. */
export function slackGroupProblems(
  { match, effect }: Rule,
  path: Path,
  groups: readonly GroupConfig[],
): readonly PolicyProblem[] {
  if (effect.kind === "deny") return [];
  const isDefault = effect.kind === "approvals" && effect.requirement.assurance === undefined;
  const approving =
    isDefault && requiresSignIn(match) && !requiresLinkedAccount(effect.requirement)
      ? needGroups(effect.requirement.need).filter((name) => groupWithSubgroups(groups, name).some(hasSlackGroup))
      : [];
  const message = `Whoever Slack's admins add to the user group of ${approving.join(", ")} can approve this. Write “assurance: linked” here to prevent that, or “assurance: directory” to accept it`;
  return [
    ...slackOnlyProblems(match, [...path, "when"], groups),
    ...slackOnlyProblems(match.beneficiary ?? { groups: [] }, [...path, "when", "beneficiary"], groups),
    ...(approving.length === 0 ? [] : [{ path: [...path, "approvals"], message, isWarning: true } as const]),
  ];
}

/** Warns of groups that can never meet a demand for sign-in, since all their members come from Slack's user groups. */
export function slackOnlyProblems(
  match: Pick<PersonMatch, "groups" | "assurance">,
  path: Path,
  groups: readonly GroupConfig[],
): readonly PolicyProblem[] {
  const isOnlySlack = (all: readonly GroupConfig[]): boolean =>
    all.some(hasSlackGroup) && all.every(({ members, idpGroups = [] }) => members.length + idpGroups.length === 0);
  const unusable = requiresSignIn(match)
    ? match.groups.filter((name) => isOnlySlack(groupWithSubgroups(groups, name)))
    : [];
  const message = `This rule requires sign-in, so it allows nothing to ${unusable.join(", ")}, which has only a Slack user group. Give the group “members” or “idpGroups”, or write “assurance: directory” here`;
  return unusable.length === 0 ? [] : [{ path, message, isWarning: true }];
}

/** The group and all that it includes. */
function groupWithSubgroups(groups: readonly GroupConfig[], name: GroupName): readonly GroupConfig[] {
  const names = withNestedGroups(groups, name);
  return groups.filter((group) => names.includes(group.name));
}

const hasSlackGroup = ({ slackUserGroup }: GroupConfig): boolean => slackUserGroup !== null;

export function notifyGroupProblems(
  requirement: Requirement,
  path: Path,
  groups: readonly GroupConfig[],
): readonly PolicyProblem[] {
  const known = groups.map((group) => group.name);
  return (requirement.tellGroups ?? []).flatMap((name, index) =>
    known.includes(name)
      ? []
      : [{ path: [...path, "notifyGroups", index], message: `There is no group “${name}”`, actual: name, known }],
  );
}
