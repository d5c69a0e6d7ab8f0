// Finds whether GitHub will ask for a review of a commit. Source: docs.github.com, "About code owners" and /rest/repos/rules.

import type { Obstacle } from "../../core/ports/git.ts";
import { Calls, type Connection } from "../system/git/calls.ts";
import { hasClass, matchesPath, readCodeOwners, splitEntry } from "../system/git/code-owners.ts";
import type { Host } from "../system/git/host.ts";
import { dependsOnFiles, mayNeedReview, needsReview, surestReview, unclearOwners } from "../system/git/obstacles.ts";
import type { ReviewRule } from "./protection.ts";
import type { TeamReview } from "./rule-schemas.ts";
import * as schemas from "./schemas.ts";

interface Commit {
  readonly host: Host;
  readonly connection: Connection;
  readonly branch: string;
  readonly paths: readonly string[] | undefined;
}

const bypassed = mayNeedReview("the bot is on the bypass list of the rule that requires one");

export async function listReviews(commit: Commit, rules: readonly ReviewRule[]): Promise<readonly Obstacle[]> {
  const found: Obstacle[] = [];
  for (const rule of rules) {
    const reviews = await applyRule(commit, rule);
    found.push(...(reviews.length > 0 && (await mayBypass(commit.host.calls, rule.ruleset_id)) ? [bypassed] : reviews));
  }
  return surestReview(found);
}

/** The bot asks for no bypass, but GitHub may not apply the rule to it at all. */
export async function mayBypass(calls: Calls, rulesetId: number | undefined): Promise<boolean> {
  if (rulesetId === undefined) return false;
  const mode = (await calls.findIfAllowed(schemas.ruleset, `/rulesets/${rulesetId}`))?.current_user_can_bypass;
  return mode !== undefined && mode !== "never";
}

async function applyRule(commit: Commit, { parameters }: ReviewRule): Promise<readonly Obstacle[]> {
  if (parameters === undefined) return [needsReview];
  if (parameters.required_approving_review_count > 0 || parameters.require_last_push_approval) return [needsReview];

  const teams = parameters.required_reviewers ?? [];
  return [
    ...teams.flatMap((team) => listTeamReviews(team, commit.paths)),
    ...(parameters.require_code_owner_review ? await listOwnerReviews(commit) : []),
  ];
}

/** GitHub's API calls these patterns fnmatch, and its manual gitignore. A match is sure only if it is one in both. */
function listTeamReviews(team: TeamReview, paths: Commit["paths"]): readonly Obstacle[] {
  if (team.minimum_approvals === 0) return [];
  const patterns = team.file_patterns;
  if (paths === undefined || patterns.length === 0) return [dependsOnFiles];
  return paths.flatMap((path) => {
    const last = patterns.findLast((pattern) => covers(pattern.replace(/^!/, ""), path));
    if (last === undefined || (last.startsWith("!") && !hasClass(last))) return [];
    return !hasClass(last) && (last === "*" || matchesPath(last, path)) ? [needsReview] : [dependsOnFiles];
  });
}

async function listOwnerReviews({ host, connection, branch, paths }: Commit): Promise<readonly Obstacle[]> {
  const lines = await readCodeOwners(host, branch, [".github/CODEOWNERS", "CODEOWNERS", "docs/CODEOWNERS"]);
  if (lines === null) return [unclearOwners];
  const entries = lines.map((line, index) => ({ line: index + 1, ...splitEntry(line.replace(/\s#.*/, "")) }));
  if (paths === undefined) return entries.some(({ words }) => words.length > 0) ? [dependsOnFiles] : [];
  const deciding = paths.flatMap((path) => entries.findLast(({ pattern }) => covers(pattern, path)) ?? []);
  if (deciding.length === 0) return [];
  const [checked, bot] = await Promise.all([
    host.calls.findIfAllowed(schemas.codeOwnerErrors, "/codeowners/errors", { ref: branch }),
    new Calls(connection, "").findIfAllowed(schemas.user, "/user"),
  ]);
  const invalid = checked?.errors.map(({ line }) => line) ?? [];
  const isBot = (owner: string) => bot !== null && owner.toLowerCase() === `@${bot.login.toLowerCase()}`;
  return deciding.flatMap(({ line, pattern, words }) => {
    // GitHub skips an invalid line, an owner without write access, and the author.
    if (invalid.includes(line) || hasClass(pattern) || words.some((word) => !word.includes("@")))
      return [unclearOwners];
    return words.length === 0 ? [] : [words.every(isBot) ? unclearOwners : needsReview];
  });
}

/** As in .gitignore, but `docs/*` covers no deeper file. */
function covers(pattern: string, path: string): boolean {
  if (pattern === "") return false;
  const rooted = /\/./.test(pattern) ? pattern : `**/${pattern}`;
  const isFile = !pattern.endsWith("/") && matchesPath(rooted, path);
  return isFile || (!pattern.endsWith("/*") && matchesPath(`${rooted}/**/*`, path));
}
