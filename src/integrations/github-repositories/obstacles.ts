// Lists what stands between a commit and a branch of GitHub. Source: docs.github.com/rest/repos/rules.

import { posix } from "node:path";
import type { CommitPreview, Obstacle } from "../../core/ports/git.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { type Connection, encodePath } from "../system/git/calls.ts";
import type { Host } from "../system/git/host.ts";
import {
  archived,
  blocked,
  mayNotMerge,
  protectedPaths,
  queueObstacle,
  readOnly,
  requiredChecks,
  unknownMergeRight,
  unknownRule,
  waitsFor,
} from "../system/git/obstacles.ts";
import { checkText } from "../system/git/text-rules.ts";
import type { Github } from "./graphql.ts";
import { chooseMethod, harmlessRules, type Protection, readProtection } from "./protection.ts";
import { listReviews, mayBypass } from "./reviews.ts";
import { type Pattern, type Rule, ruleList } from "./rule-schemas.ts";
import * as schemas from "./schemas.ts";

interface Write {
  readonly host: Host;
  readonly connection: Connection;
  readonly branch: string;
  readonly authKind: "app" | "token";
  readonly isInstalled: (repository: schemas.Repository) => Promise<boolean>;
  readonly preview: CommitPreview | undefined;
}

const unsigned = blocked(
  "the branch takes only signed commits, and GitHub signs the bot's only if it acts as an App",
  "The admin of the bot configures `app` in place of `tokenEnv`.",
);
const noMethod = blocked(
  "no merge method fits both the repository and the branch's rules",
  "The repository's owner can allow squash merging.",
);
const classicRule = unknownRule(
  "the branch has a classic protection rule, and only an admin can read whether it requires a review",
);

/** `Protection` covers these, or `contentObstacles` does, or they don't hinder the bot. */
const coveredRules = [
  ...harmlessRules,
  ...["merge_queue", "pull_request", "required_status_checks", "required_signatures", "copilot_code_review"],
  ...["commit_message_pattern", "branch_name_pattern", "file_path_restriction", "file_extension_restriction"],
  ...["max_file_path_length", "max_file_size"],
];

export async function listObstacles(github: Github, write: Write): Promise<readonly Obstacle[]> {
  const { calls } = github;
  const { branch, preview, authKind } = write;
  const repository = await calls.read(schemas.repository, "");
  if (repository.archived) return [archived];
  // For an App's token, also one that is given as `tokenEnv`, GitHub denies even the right to read.
  const isApp = authKind === "app" || repository.permissions?.pull === false;
  if (await isReadOnly(write, repository)) return [readOnly];

  const isDirect = calls.settings.delivery === "commit";
  const pushedTo = isDirect ? branch : preview?.ownBranch;
  // Rules are listed also for a branch that does not exist yet, with those for every push.
  const [protection, pushRules] = await Promise.all([
    isDirect ? null : readProtection(github, branch),
    pushedTo === undefined
      ? null
      : calls.findIfAllowed(ruleList, `/rules/branches/${encodePath(pushedTo)}`, { per_page: "100" }),
  ]);
  const rules = [...(protection?.rules ?? []), ...(pushRules ?? [])];
  const needsSignatures = protection?.needsSignatures || rules.some(({ type }) => type === "required_signatures");
  const ofContent = await Promise.all(rules.map((rule) => contentObstacles(rule, preview)));
  const ofName = await Promise.all(
    (isDirect || pushRules === null ? [] : pushRules).map((rule) => nameObstacles(rule, preview)),
  );
  return [
    // GitHub signs the commits that an App makes through its API, and not those of a person's token.
    ...(needsSignatures && !isApp ? [unsigned] : []),
    ...ofContent.flat(),
    ...ofName.flat(),
    ...(protection === null ? [] : await mergeObstacles(write, protection, repository)),
  ];
}

async function isReadOnly({ authKind, isInstalled }: Write, repository: schemas.Repository): Promise<boolean> {
  if (authKind === "app") return !repository.private && !(await isInstalled(repository));
  return repository.permissions?.pull === true && !repository.permissions.push;
}

async function mergeObstacles(
  write: Write,
  protection: Protection,
  repository: schemas.Repository,
): Promise<readonly Obstacle[]> {
  const { calls } = write.host;
  const { hasMergeQueue, mayHideReview, rules } = protection;
  const [missingRights, reviews, bypasses] = await Promise.all([
    listMissingRights(write.host, write.branch),
    listReviews({ ...write, paths: write.preview?.paths }, protection.reviewRules),
    Promise.all(rules.filter(({ type }) => type === "update").map((rule) => mayBypass(calls, rule.ruleset_id))),
  ]);
  return [
    ...missingRights,
    ...requiredChecks(protection.checks),
    ...(reviews.length === 0 && mayHideReview ? [classicRule] : reviews),
    ...(hasMergeQueue ? [queueObstacle(calls.settings, "the branch has a merge queue")] : []),
    ...(protection.queueDoubt === null ? [] : [unknownRule(protection.queueDoubt)]),
    ...(!hasMergeQueue && chooseMethod(protection, repository) === undefined ? [noMethod] : []),
    ...rules.flatMap(({ type }) => {
      if (type === "workflows") return [waitsFor("workflows that pass")];
      if (type === "update") return [bypasses.includes(false) ? mayNotMerge : unknownMergeRight];
      if (coveredRules.includes(type)) return [];
      return [unknownRule(`the bot can't tell what the branch's rule “${oneLine(type, 60)}” requires`)];
    }),
  ];
}

const toTextRule = ({ operator, pattern, negate }: Pattern) => ({ operator, pattern, isNegated: negate === true });

async function contentObstacles(rule: Rule, preview: CommitPreview | undefined): Promise<readonly Obstacle[]> {
  if (rule.kind === "commit_message_pattern")
    return checkText({ of: "message", ...toTextRule(rule.parameters) }, preview);
  return protectedPaths(preview?.paths.filter((path) => isRestricted(rule, path)) ?? []);
}

function isRestricted(rule: Rule, path: string): boolean {
  switch (rule.kind) {
    case "file_path_restriction":
      return rule.parameters.restricted_file_paths.some((pattern) => posix.matchesGlob(path, pattern));
    case "file_extension_restriction":
      return rule.parameters.restricted_file_extensions.some((ending) => path.endsWith(ending.replace(/^\*/, "")));
    case "max_file_path_length":
      return path.length > rule.parameters.max_file_path_length;
    default:
      return false;
  }
}

async function nameObstacles(rule: Rule, preview: CommitPreview | undefined): Promise<readonly Obstacle[]> {
  if (rule.kind === "branch_name_pattern")
    return checkText({ of: "ownBranch", ...toTextRule(rule.parameters) }, preview);
  if (rule.type !== "creation") return [];
  // The list does not say whether the bot is among those whom the rule lets create branches.
  const hint = "The request fails unless the bot is exempt. The admin of the bot can set `branchTemplate`.";
  return [{ kind: "unknown", message: "a rule restricts who may create the pull request's branch", hint }];
}

const rights = [
  {
    path: "check-runs",
    name: "Checks",
    hint: "If GitHub does not offer it for a fine-grained token, the admin of the bot configures `app`, or a classic token.",
  },
  { path: "status", name: "Commit statuses", hint: "The admin of the bot gives the token that permission." },
];

/** Finds out before a pull request whether the bot's token may read its checks. */
async function listMissingRights(host: Host, branch: string): Promise<readonly Obstacle[]> {
  const head = await host.branchHead(branch);
  if (head === null) return [];
  const found = rights.map(async ({ path, name, hint }) => {
    const answer = await host.calls.send({ method: "GET", path: `/commits/${head}/${path}`, query: { per_page: "1" } });
    // A rate limit is a 403 too.
    const isDenied = answer.kind === "refused" && answer.status === 403 && answer.refusal.code !== "target-unreachable";
    return isDenied ? [blocked(`the bot's token lacks the permission “${name}: read”, which a merge needs`, hint)] : [];
  });
  return (await Promise.all(found)).flat();
}
