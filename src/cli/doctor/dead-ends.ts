// Checks that somebody could use each cluster, get each rule's approvals, and change the policy.

import { needsSignIn } from "../../approvals/lint/sign-in.ts";
import { requiresSignIn } from "../../approvals/policy/match-who.ts";
import { allowingRules } from "../../approvals/policy/may-ever.ts";
import { requiresLinkedAccount } from "../../approvals/quorum/assurance.ts";
import {
  checkPolicyCanChange,
  type GroupMembers,
  knownRequesters,
  matchingRequesters,
  missingApprovals,
} from "../../approvals/simulate/who-could-act.ts";
import { verbs } from "../../commands/index.ts";
import type { Config } from "../../core/config/config.ts";
import type { PolicyRequester, Rule } from "../../core/policy/policy.ts";
import { isRefusal } from "../../core/refusal.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { type Check, type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";

const addSignInHint = "Add “identity” (docs/operate/sign-in.md)";

export const checkDeadEnds: Check = async (context) => {
  const { config } = context;
  const members = await readMembers(context);
  return [...signInFindings(config), ...(members === null ? [] : peopleFindings(config, members))];
};

/** Returns null if a group can't be read. `checkGroups` reports that. */
export async function readMembers({ config, slack }: CheckContext): Promise<GroupMembers | null> {
  const open = slack?.open ?? null;
  if (open === null) return null;
  const members = new Map<string, readonly string[]>();
  for (const group of config.policy.groups) {
    const found = await open.directory([group]).members(group.name);
    if (isRefusal(found)) return null;
    members.set(
      group.name,
      found.map(({ userId }) => userId),
    );
  }
  return members;
}

function signInFindings({ identity, clusters, policy }: Config): readonly Finding[] {
  if (identity !== null) return [];
  const findings = clusters
    .filter(needsSignIn)
    .map(({ name }) =>
      fail(
        `people in ${name}`,
        "Nobody can use this cluster: “impersonation” needs a sign-in, and none is configured.",
        `${addSignInHint}, or name one user for everybody in impersonation.unlinked, or remove “impersonation” and apply: countersign rbac --cluster ${name}`,
      ),
    );
  const permitting = policy.rules.filter(({ effect }) => effect.kind !== "deny");
  if (permitting.length === 0 || !permitting.every(({ match }) => requiresSignIn(match))) return findings;
  const message = "Nobody can do anything: every rule needs a sign-in, and none is configured.";
  return [...findings, fail("rules", message, `${addSignInHint}, or remove “assurance” from the rules.`)];
}

function peopleFindings(config: Config, members: GroupMembers): readonly Finding[] {
  const people = knownRequesters(config, members);
  const lockout = checkPolicyCanChange(config, members, systemClock.now());
  return [
    ...requesterFindings(config, people),
    ...config.policy.rules.flatMap((rule) => approvalFindings(config, rule, people)),
    lockout === null
      ? ok("policy changes", "Somebody can ask for a change of the policy, and others can approve it.")
      : fail(
          "policy changes",
          `Nobody could change the policy. ${lockout}`,
          "Add a rule with “verbs: policy apply” and approvals that others than the requester can give: docs/policy/policy-changes.md",
        ),
  ];
}

/** Fails if every rule that allows reads, or changes, in clusters is for groups without people. */
function requesterFindings(
  { policy, clusters, identity }: Config,
  people: readonly PolicyRequester[],
): readonly Finding[] {
  const clusterVerbs = [...verbs.values()].filter(({ needs }) => needs.includes("clusters"));
  return (["read", "change"] as const).flatMap((kind) => {
    const kindVerbs = clusterVerbs.filter((verb) => verb.kind === kind);
    const rules = [
      ...new Set(clusters.flatMap((cluster) => kindVerbs.flatMap((verb) => allowingRules(policy, verb, cluster)))),
    ];
    if (rules.length === 0 || rules.some(({ match }) => matchingRequesters(match, people).length > 0)) return [];
    const lacksSignIn = identity === null && rules.some(({ match }) => requiresSignIn(match));
    const why = lacksSignIn ? "need a sign-in, and none is configured" : "are for groups in which nobody counts";
    return [
      fail(
        "rules",
        `Nobody can ${kind === "read" ? "read" : "change"} anything: the rules for that (${rules.map(({ name }) => name).join(", ")}) ${why}.`,
        lacksSignIn
          ? `${addSignInHint}, or remove “assurance” from these rules.`
          : "Add people to their groups. Where a rule needs a sign-in, Slack's user groups do not count.",
      ),
    ];
  });
}

function approvalFindings({ identity }: Config, rule: Rule, people: readonly PolicyRequester[]): readonly Finding[] {
  if (rule.effect.kind !== "approvals") return [];
  const { requirement } = rule.effect;
  const topic = `rule ${rule.name}`;
  if (identity === null && requiresLinkedAccount(requirement))
    return [
      fail(
        topic,
        "Nobody can approve: approvers must be signed in, and no sign-in is configured.",
        `${addSignInHint}, or remove “assurance” and “stepUp” from its approvals.`,
      ),
    ];
  const gaps = matchingRequesters(rule.match, people).map((requester) =>
    missingApprovals(requirement, requester, people),
  );
  const missing = gaps.find((gap) => gap !== null);
  if (missing === undefined) return [];
  const fix = "Add people to these groups, or ask for fewer approvals. A requester's own approval never counts.";
  return gaps.includes(null)
    ? [warn(topic, `When one of its approvers asks, too few people are left for ${missing}.`, fix)]
    : [fail(topic, `No request could be approved: too few people are left for ${missing}.`, fix)];
}
