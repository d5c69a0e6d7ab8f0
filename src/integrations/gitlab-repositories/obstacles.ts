// Lists what stands between a commit and a branch of GitLab. Source: docs.gitlab.com/api/project_push_rules.

import type { CommitPreview, Obstacle } from "../../core/ports/git.ts";
import { Calls, type Connection } from "../system/git/calls.ts";
import type { Host } from "../system/git/host.ts";
import * as obstacles from "../system/git/obstacles.ts";
import { checkText, matches, type TextRule } from "../system/git/text-rules.ts";
import { listMergeRight } from "./merge-right.ts";
import { accessLevel, botAccessLevel, branchPath, readBranchRules, readPushRule } from "./protection.ts";
import { listReviews } from "./reviews.ts";
import * as schemas from "./schemas.ts";

const wrongScope = obstacles.blocked(
  "the bot's token lacks the scope `api`",
  "The admin of the bot gives it a token with that scope.",
);
const needsSignOff = obstacles.blocked(
  "a commit needs a Signed-off-by line, which the bot does not give",
  "The project's maintainer can turn that push rule off.",
);
const needsRebase: Obstacle = {
  kind: "wait",
  message: "the project merges only branches that are up to date",
  hint: "The request fails if the branch moves meanwhile, unless the admin of the bot sets `rebase: true`.",
};

/** GitLab exempts the commits that it makes itself, such as the bot's, from the rule that rejects unsigned ones. */
export async function listObstacles(
  connection: Connection,
  host: Host,
  { branch, preview }: { readonly branch: string; readonly preview: CommitPreview | undefined },
): Promise<readonly Obstacle[]> {
  const { calls } = host;
  if (await lacksScope(connection)) return [wrongScope];
  const [project, pushRule] = await Promise.all([calls.read(schemas.project, ""), readPushRule(calls)]);
  if (project.archived === true) return [obstacles.archived];
  const level = botAccessLevel(project);
  if (level > 0 && level < accessLevel.developer) return [obstacles.readOnly];

  const isDirect = calls.settings.delivery === "commit";
  const byPushRule = pushRule && preview ? await checkPushRule(calls, pushRule, preview) : [];
  return [
    ...byPushRule,
    ...(pushRule?.reject_non_dco_commits === true ? [needsSignOff] : []),
    ...(isDirect ? [] : await mergeObstacles(connection, host, { project, branch, paths: preview?.paths })),
  ];
}

async function checkPushRule(
  calls: Calls,
  rule: schemas.PushRule,
  preview: CommitPreview,
): Promise<readonly Obstacle[]> {
  const found: Obstacle[] = [];
  const check = async (of: TextRule["of"], pattern: string, isNegated: boolean) =>
    found.push(...(await checkText({ of, operator: "regex", pattern, isNegated }, preview)));

  const hasOwnBranch = calls.settings.delivery !== "commit";
  if (rule.commit_message_regex) await check("message", `(?m)${rule.commit_message_regex}`, false);
  if (rule.commit_message_negative_regex) await check("message", `(?m)${rule.commit_message_negative_regex}`, true);
  if (rule.branch_name_regex && hasOwnBranch) await check("ownBranch", rule.branch_name_regex, false);
  if (!rule.file_name_regex) return found;

  const forbidden: string[] = [];
  for (const path of preview.paths)
    if (await matches({ operator: "regex", pattern: rule.file_name_regex }, path)) forbidden.push(path);
  return [...found, ...obstacles.protectedPaths(forbidden)];
}

/** An OAuth token, and any token before GitLab 15.5, can't read its scopes. */
async function lacksScope(connection: Connection): Promise<boolean> {
  const token = await new Calls(connection, "/api/v4").findIfAllowed(schemas.token, "/personal_access_tokens/self");
  if (token === null) return false;
  // A fine-grained token has its rights elsewhere.
  return token.scopes.includes("read_api") && !token.scopes.includes("api");
}

interface Merge {
  readonly project: schemas.Project;
  readonly branch: string;
  readonly paths: readonly string[] | undefined;
}

async function mergeObstacles(connection: Connection, host: Host, merge: Merge): Promise<readonly Obstacle[]> {
  const { calls } = host;
  const { project, branch } = merge;
  const found = await calls.read(schemas.branch, branchPath(branch));
  const rules = await readBranchRules(calls, branch, found);
  const isLinear = ["ff", "rebase_merge"].includes(project.merge_method);
  return [
    ...(project.only_allow_merge_if_pipeline_succeeds ? [obstacles.waitsFor("a pipeline that passes")] : []),
    ...(project.only_allow_merge_if_all_status_checks_passed ? [obstacles.waitsFor("its external status checks")] : []),
    ...(await listReviews(host, rules, merge)),
    ...(await listMergeRight(connection, calls, { ...rules, project, branch: found })),
    ...(project.merge_trains_enabled ? [obstacles.queueObstacle(calls.settings, "the project has merge trains")] : []),
    ...(isLinear && !project.merge_trains_enabled && calls.settings.rebase !== true ? [needsRebase] : []),
  ];
}
