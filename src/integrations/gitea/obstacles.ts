// Lists what stands between a commit and a branch of Gitea or Forgejo.

import type { CommitPreview, Obstacle } from "../../core/ports/git.ts";
import { type Calls, encodePath, Refused } from "../system/git/calls.ts";
import { readCodeOwners, splitEntry } from "../system/git/code-owners.ts";
import type { Host } from "../system/git/host.ts";
import {
  archived,
  blocked,
  dependsOnFiles,
  mayNeedReview,
  mayNotMerge,
  needsReview,
  protectedPaths,
  readOnly,
  requiredChecks,
  unclearOwners,
  waitsFor,
} from "../system/git/obstacles.ts";
import { matches } from "../system/git/text-rules.ts";
import * as schemas from "./schemas.ts";

const mirror = blocked("the repository is a mirror", "The admin of the bot lists the repository that it mirrors.");
const unsigned = blocked(
  "the branch takes only signed commits, and the server has no key to sign the bot's",
  "The server's admin sets `SIGNING_KEY`, and `CRUD_ACTIONS` and `MERGES` to `always`.",
);

export async function listObstacles(host: Host, name: string, preview?: CommitPreview): Promise<readonly Obstacle[]> {
  const { calls } = host;
  const [repository, branch] = await Promise.all([
    calls.read(schemas.repository, ""),
    calls.read(schemas.branch, `/branches/${encodePath(name)}`),
  ]);
  if (repository.archived) return [archived];
  if (repository.mirror) return [mirror];
  if (!repository.permissions.push) return [readOnly];
  if (!branch.protected) return [];

  const rule = await readAdminRule(calls, branch);
  const ofCommit = rule === null ? [] : await commitObstacles(calls, rule, preview);
  if (calls.settings.delivery === "commit") return ofCommit;

  const waitsForOwners = rule?.block_on_official_review_requests === true && branch.required_approvals === 0;
  const ownerReviews = waitsForOwners ? await listOwnerReviews(host, repository.default_branch, preview) : [];
  return [...ofCommit, ...mergeObstacles(branch), ...ownerReviews];
}

async function commitObstacles(
  calls: Calls,
  rule: schemas.BranchProtection,
  preview?: CommitPreview,
): Promise<readonly Obstacle[]> {
  const patterns = rule.protected_file_patterns.split(";");
  const forbidden = preview?.paths.filter((path) => patterns.some((one) => matchesFilePattern(one, path))) ?? [];
  const lacksKey = rule.require_signed_commits && !(await hasSigningKey(calls));
  return [...(lacksKey ? [unsigned] : []), ...protectedPaths(forbidden)];
}

/** A pattern is a regular expression for the whole path, and `!` negates it. Only an official reviewer's request blocks. */
async function listOwnerReviews(
  host: Host,
  defaultBranch: string,
  preview?: CommitPreview,
): Promise<readonly Obstacle[]> {
  const files = ["CODEOWNERS", "docs/CODEOWNERS", ".gitea/CODEOWNERS", ".forgejo/CODEOWNERS"];
  const lines = await readCodeOwners(host, defaultBranch, files);
  if (lines === null) return [unclearOwners];
  for (const { pattern } of lines.map(splitEntry).filter(({ words }) => words.length > 0)) {
    if (preview === undefined) return [dependsOnFiles];
    const rule = { operator: "regex", pattern: `^${pattern.replace(/^!?\/?/, "").replaceAll("\\\\", "\\")}$` };
    for (const path of preview.paths)
      if ((await matches(rule, path)) !== pattern.startsWith("!")) return [mayNeedReview("CODEOWNERS covers a file")];
  }
  return [];
}

/** Only an admin of the repository is told the rule's name, and may read all of it. */
export async function readAdminRule(calls: Calls, branch: schemas.Branch): Promise<schemas.BranchProtection | null> {
  const name = branch.effective_branch_protection_name;
  return name === ""
    ? null
    : calls.findIfAllowed(schemas.branchProtection, `/branch_protections/${encodeURIComponent(name)}`);
}

function mergeObstacles(branch: schemas.Branch): readonly Obstacle[] {
  const names = branch.status_check_contexts;
  const checks = names.length === 0 ? [waitsFor("checks that pass")] : requiredChecks(names);
  return [
    ...(branch.enable_status_check ? checks : []),
    ...(branch.required_approvals > 0 ? [needsReview] : []),
    ...(branch.user_can_merge ? [] : [mayNotMerge]),
  ];
}

/** Gitea signs the commits that it makes for the bot with its own GPG or SSH key. */
async function hasSigningKey(calls: Calls): Promise<boolean> {
  for (const path of ["/signing-key.gpg", "/signing-key.pub"]) {
    const answer = await calls.send({ method: "GET", path });
    if (answer.kind === "refused") throw new Refused(answer.refusal);
    if (answer.status === 200 && answer.text?.trim()) return true;
  }
  return false;
}

/** Gitea ignores case, and its `*` stops at a dot as well as at a slash. Classes and alternatives match nothing here. */
function matchesFilePattern(pattern: string, path: string): boolean {
  const name = path.toLowerCase();
  let ends = [0];
  for (const part of pattern
    .trim()
    .toLowerCase()
    .match(/\*\*|./gs) ?? [])
    ends = [...new Set(ends.flatMap((start) => endsAfter(part, name, start)))];
  return ends.includes(name.length);
}

/** The places in `name` at which a part of a pattern can end, if it begins at `start`. */
function endsAfter(part: string, name: string, start: number): readonly number[] {
  const rest = name.slice(start);
  const plainLength = rest.search(/[./]|$/);
  if (part.startsWith("*"))
    return Array.from({ length: (part === "**" ? rest.length : plainLength) + 1 }, (_, length) => start + length);
  return (part === "?" ? plainLength > 0 : rest.startsWith(part)) ? [start + 1] : [];
}
