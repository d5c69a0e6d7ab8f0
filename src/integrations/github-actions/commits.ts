// Lists the commits between an environment's last successful deployment and a waiting one.
import { type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { safeLine, shortSha } from "./params.ts";
import type { FoundRun } from "./runs.ts";
import { readStatuses } from "./waiting.ts";

const maxDeployments = 30;
const maxCommits = 10;

export async function listUndeployedCommits(
  { repo, run }: FoundRun,
  environment: string,
): Promise<{ readonly sha: string | null; readonly lines: readonly string[] } | Refusal> {
  const deployments = await repo.read("/deployments", "deployments", { environment, per_page: `${maxDeployments}` });
  if (isRefusal(deployments)) return deployments;
  for (const deployment of listAt(deployments)) {
    const statuses = await readStatuses(repo, deployment);
    if (isRefusal(statuses)) return statuses;
    if (!statuses.some((status) => textAt(status, "state") === "success")) continue;
    const sha = textAt(deployment, "sha");
    // The answer holds the diff too and may be too large. That must not make a release impossible.
    const compared = await repo.read(`/compare/${sha}...${run.sha}`, "common history");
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
function commitLines(compared: Json): readonly string[] {
  const [ahead, behind] = [numberAt(compared, 0, "ahead_by"), numberAt(compared, 0, "behind_by")];
  const newest = listAt(compared, "commits").slice(-maxCommits).toReversed();
  return [
    ...(behind > 0 ? [`It removes ${formatCommitCount(behind)} that the last deployment had.`] : []),
    `${formatCommitCount(ahead)} since the last deployment${ahead === 0 ? "." : ":"}`,
    ...newest.map(
      (commit) =>
        `${shortSha(textAt(commit, "sha"))} ${safeLine(textAt(commit, "commit", "message"))} (${safeLine(textAt(commit, "commit", "author", "name"))})`,
    ),
    ...(ahead > newest.length ? [`And ${ahead - newest.length} more: ${textAt(compared, "html_url")}`] : []),
  ];
}
