// Lists the commits between an environment's last successful deployment and a waiting one.

import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { safeLine, shortSha } from "./params.ts";
import type { FoundRun } from "./runs.ts";
import * as schemas from "./schemas.ts";
import { readStatuses } from "./waiting.ts";

const maxDeployments = 30;
const maxCommits = 10;

export async function listUndeployedCommits(
  { repo, run }: FoundRun,
  environment: string,
): Promise<{ readonly sha: string | null; readonly lines: readonly string[] } | Refusal> {
  const deployments = await repo.read(schemas.deployments, "/deployments", "deployments", {
    environment,
    per_page: `${maxDeployments}`,
  });
  if (isRefusal(deployments)) return deployments;
  for (const { id, sha } of deployments) {
    const statuses = await readStatuses(repo, id);
    if (isRefusal(statuses)) return statuses;
    if (!statuses.some(({ state }) => state === "success")) continue;
    // The answer holds the diff too and may be too large. That must not make a release impossible.
    const compared = await repo.read(schemas.comparison, `/compare/${sha}...${run.sha}`, "common history");
    return {
      sha,
      lines: isRefusal(compared)
        ? [`The commits since ${shortSha(sha)} can't be listed: read them in GitHub. ${compared.message}`]
        : commitLines(compared),
    };
  }
  return {
    sha: null,
    lines: [
      `No commits are listed: there is no successful deployment among the last ${maxDeployments} to ${environment}.`,
    ],
  };
}

const formatCommitCount = (count: number): string => counted(count, "commit");

/** Without paging GitHub lists 250 commits at most, and the newest last. */
function commitLines(compared: schemas.Comparison): readonly string[] {
  const { ahead_by: ahead, behind_by: behind } = compared;
  const newest = compared.commits.slice(-maxCommits).toReversed();
  return [
    ...(behind > 0 ? [`It removes ${formatCommitCount(behind)} that the last deployment had.`] : []),
    `${formatCommitCount(ahead)} since the last deployment${ahead === 0 ? "." : ":"}`,
    ...newest.map(
      ({ sha, commit }) =>
        `${shortSha(sha)} ${safeLine(commit.message)} (${safeLine(commit.author?.name ?? "unknown")})`,
    ),
    ...(ahead > newest.length ? [`And ${ahead - newest.length} more: ${compared.html_url}`] : []),
  ];
}
