// Finds whether GitLab will ask for an approval of a commit. Source: docs.gitlab.com/user/project/codeowners/reference.

import type { Obstacle } from "../../core/ports/git.ts";
import { hasClass, matchesPath, readCodeOwners, splitEntry } from "../system/git/code-owners.ts";
import type { Host } from "../system/git/host.ts";
import { dependsOnFiles, mayNeedReview, needsReview, surestReview, unclearOwners } from "../system/git/obstacles.ts";
import type { BranchRules } from "./protection.ts";
import type { ApprovalRule } from "./schemas.ts";

/** GitLab waives a rule that nobody can meet, and its REST API does not say which owners are valid. */
const needsOwner: Obstacle = {
  kind: "person",
  message: "the branch requires a review by a code owner",
  hint: "Somebody must also approve the pull request on the Git host, unless none of the owners may approve there.",
};

export async function listReviews(
  host: Host,
  { approvalRules, needsOwners }: BranchRules,
  { branch, paths }: { readonly branch: string; readonly paths: readonly string[] | undefined },
): Promise<readonly Obstacle[]> {
  const byRules = approvalRules.map(toReview);
  if (!needsOwners || byRules.includes(needsReview)) return surestReview(byRules);
  const lines = await readCodeOwners(host, branch, ["CODEOWNERS", "docs/CODEOWNERS", ".gitlab/CODEOWNERS"]);
  return surestReview([...(lines === null ? [unclearOwners] : listOwnerReviews(lines, paths)), ...byRules]);
}

function toReview(rule: ApprovalRule): Obstacle {
  if (rule.rule_type === "report_approver") return mayNeedReview("a rule depends on the pipeline's reports");
  const hasNobody = rule.rule_type === "regular" && rule.eligible_approvers?.length === 0;
  return hasNobody ? mayNeedReview("its approval rule shows nobody who may approve") : needsReview;
}

interface Entry {
  readonly section: string;
  readonly pattern: string;
  readonly isRequired: boolean;
}

/** In each section the last matching entry counts, unless any entry excludes the path. */
function listOwnerReviews(lines: readonly string[], paths: readonly string[] | undefined): readonly Obstacle[] {
  const entries = parseEntries(lines);
  if (paths === undefined) return entries.some(({ isRequired }) => isRequired) ? [dependsOnFiles] : [];
  return paths.flatMap((path) => {
    const matching = entries.filter(({ pattern }) => covers(pattern.replace(/^!/, ""), path));
    return [...Map.groupBy(matching, ({ section }) => section).values()].flatMap((section) => {
      if (section.some(({ pattern }) => hasClass(pattern))) return [unclearOwners];
      const isExcluded = section.some(({ pattern }) => pattern.startsWith("!"));
      return !isExcluded && section.at(-1)?.isRequired ? [needsOwner] : [];
    });
  });
}

/** `^[Name][2] @owner` begins an optional section with default owners. It is required if any heading of its name is. */
function parseEntries(lines: readonly string[]): readonly Entry[] {
  const required = new Set([""]);
  let heading = { section: "", owners: "" };
  const entries = lines.flatMap((line) => {
    const [, optional, name, owners = ""] = /^(\^)?\[([^\]]+)\](?:\[\d*\])?(.*)$/.exec(line) ?? [];
    if (name !== undefined) heading = { section: name.toLowerCase(), owners };
    if (name !== undefined && optional === undefined) required.add(heading.section);
    const { pattern, words } = splitEntry(line);
    return name !== undefined || pattern === ""
      ? []
      : [{ ...heading, pattern, owners: words.join(" ") || heading.owners }];
  });
  return entries.map((entry) => ({ ...entry, isRequired: required.has(entry.section) && entry.owners.includes("@") }));
}

/** Unlike on GitHub, only a slash at its start roots a pattern, and only one at its end covers a folder's files. */
function covers(pattern: string, path: string): boolean {
  const rooted = pattern.startsWith("/") ? pattern : `**/${pattern}`;
  return matchesPath(rooted.endsWith("/") ? `${rooted}**/*` : rooted.replace(/\*\*$/, "*"), path);
}
