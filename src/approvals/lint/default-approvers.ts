// Checks that the policy's groups can give the approvals that have no `from`.

import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import { hasDefaultApprovers, openToWorkspace, wholeWorkspace } from "../../core/policy/approvers.ts";
import type { Rule } from "../../core/policy/policy.ts";
import { needsWorkspaceToChange } from "../simulate/way-to-change.ts";

const advice = `Without “from”, only members of the file's groups count: add members, or write “from: ${wholeWorkspace}”`;

/** `check` finds the problems of a rule's approvals. Those that the whole workspace would not have are objections. */
export function withDefaultApprovers(
  rule: Rule,
  path: PolicyProblem["path"],
  { policy }: PolicyFacts,
  check: (rule: Rule) => readonly PolicyProblem[],
): readonly PolicyProblem[] {
  if (!hasDefaultApprovers(rule)) return check(rule);

  const inAnyCase = check(openToWorkspace(rule));
  if (inAnyCase.some(({ isWarning }) => isWarning !== true)) return inAnyCase;
  if (policy.groups.length === 0) return [{ path, message: `There are no groups. ${advice}`, isObjection: true }];

  return check(rule).map((problem) =>
    problem.isWarning ? problem : { ...problem, message: `${problem.message}. ${advice}`, isObjection: true },
  );
}

/** Several rules together may ask for more people than any of them alone. */
export function lockoutProblems({ policy, issuer, schedules = [] }: PolicyFacts): readonly PolicyProblem[] {
  const identity = issuer === undefined ? null : { provider: { issuer } };
  const onCall = { schedules: schedules.map((name) => ({ name })) };
  if (!needsWorkspaceToChange({ policy, identity, onCall })) return [];

  const message = `Too few people could approve “policy apply”, so nobody could change this policy. ${advice}`;
  return [{ path: ["policy", "rules"], message, isObjection: true }];
}
