// Lists what stands between a commit and a branch of Gitea or Forgejo.

import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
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

const mirror = blocked("the repository is a mirror", "The admin of the bot lists the repository that it mirrors.");
const unsigned = blocked(
  "the branch takes only signed commits, and the server has no key to sign the bot's",
  "The server's admin sets `SIGNING_KEY`, and `CRUD_ACTIONS` and `MERGES` to `always`.",
);

export async function listObstacles(host: Host, name: string, preview?: CommitPreview): Promise<readonly Obstacle[]> {
  const { calls } = host;
  const [repository, branch] = await Promise.all([calls.read(""), calls.read(`/branches/${encodePath(name)}`)]);
  if (at(repository, "archived") === true) return [archived];
  if (at(repository, "mirror") === true) return [mirror];
  if (at(repository, "permissions", "push") === false) return [readOnly];
  if (at(branch, "protected") === false) return [];
  const rule = await readAdminRule(calls, branch);
  const patterns = textAt(rule, "protected_file_patterns").split(";");
  const waitsForOwners =
    at(rule, "block_on_official_review_requests") === true && at(branch, "required_approvals") === 0;
  return [
    ...(at(rule, "require_signed_commits") === true && !(await hasSigningKey(calls)) ? [unsigned] : []),
    ...protectedPaths(preview?.paths.filter((path) => patterns.some((one) => matchesFilePattern(one, path))) ?? []),
    ...(calls.settings.delivery === "commit" ? [] : mergeObstacles(calls, branch)),
    ...(calls.settings.delivery !== "commit" && waitsForOwners
      ? await listOwnerReviews(host, repository, preview)
      : []),
  ];
}

/** A pattern is a regular expression for the whole path, and `!` negates it. Only an official reviewer's request blocks. */
async function listOwnerReviews(host: Host, repository: Json, preview?: CommitPreview): Promise<readonly Obstacle[]> {
  const files = ["CODEOWNERS", "docs/CODEOWNERS", ".gitea/CODEOWNERS", ".forgejo/CODEOWNERS"];
  const lines = await readCodeOwners(host, textAt(repository, "default_branch"), files);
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
export async function readAdminRule(calls: Calls, branch: Json): Promise<Json | null> {
  const name = textAt(branch, "effective_branch_protection_name");
  return name === "" ? null : calls.findIfAllowed(`/branch_protections/${encodeURIComponent(name)}`);
}

function mergeObstacles(calls: Calls, branch: Json): readonly Obstacle[] {
  const approvals = numberAt(branch, -1, "required_approvals");
  if (approvals < 0) throw calls.notUnderstood();
  const names = listAt(branch, "status_check_contexts").map((context) => textAt(context));
  const checks = names.length === 0 ? [waitsFor("checks that pass")] : requiredChecks(names);
  return [
    ...(at(branch, "enable_status_check") === true ? checks : []),
    ...(approvals > 0 ? [needsReview] : []),
    ...(at(branch, "user_can_merge") === false ? [mayNotMerge] : []),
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
