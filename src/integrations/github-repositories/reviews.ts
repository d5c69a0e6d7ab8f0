// Finds whether GitHub will ask for a review of a commit. Source: docs.github.com, "About code owners" and /rest/repos/rules.

import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import type { Obstacle } from "../../core/ports/git.ts";
import { Calls, type Connection } from "../system/git/calls.ts";
import { hasClass, matchesPath, readCodeOwners, splitEntry } from "../system/git/code-owners.ts";
import type { Host } from "../system/git/host.ts";
import { dependsOnFiles, mayNeedReview, needsReview, surestReview, unclearOwners } from "../system/git/obstacles.ts";

interface Commit {
  readonly host: Host;
  readonly connection: Connection;
  readonly branch: string;
  readonly paths: readonly string[] | undefined;
}

const bypassed = mayNeedReview("the bot is on the bypass list of the rule that requires one");

export async function listReviews(commit: Commit, rules: readonly Json[]): Promise<readonly Obstacle[]> {
  const found: Obstacle[] = [];
  for (const rule of rules) {
    const reviews = await applyRule(commit, at(rule, "parameters") ?? null);
    found.push(...(reviews.length > 0 && (await mayBypass(commit.host.calls, rule)) ? [bypassed] : reviews));
  }
  return surestReview(found);
}

/** The bot asks for no bypass, but GitHub may not apply the rule to it at all. */
export async function mayBypass(calls: Calls, rule: Json): Promise<boolean> {
  const id = numberAt(rule, 0, "ruleset_id");
  const ruleset = id === 0 ? null : await calls.findIfAllowed(`/rulesets/${id}`);
  return !["", "never"].includes(textAt(ruleset, "current_user_can_bypass"));
}

async function applyRule(commit: Commit, parameters: Json): Promise<readonly Obstacle[]> {
  const isOn = (key: string) => at(parameters, key) === true;
  if (numberAt(parameters, 1, "required_approving_review_count") > 0 || isOn("require_last_push_approval"))
    return [needsReview];
  return [
    ...listAt(parameters, "required_reviewers").flatMap((team) => listTeamReviews(team, commit.paths)),
    ...(isOn("require_code_owner_review") ? await listOwnerReviews(commit) : []),
  ];
}

/** GitHub's API calls these patterns fnmatch, and its manual gitignore. A match is sure only if it is one in both. */
function listTeamReviews(team: Json, paths: Commit["paths"]): readonly Obstacle[] {
  if (at(team, "minimum_approvals") === 0) return [];
  const patterns = listAt(team, "file_patterns").map((pattern) => textAt(pattern));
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
    host.calls.findIfAllowed("/codeowners/errors", { ref: branch }),
    new Calls(connection, "").findIfAllowed("/user"),
  ]);
  const invalid = listAt(checked, "errors").map((error) => at(error, "line"));
  const isBot = (owner: string) => owner.toLowerCase() === `@${textAt(bot, "login").toLowerCase()}`;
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
