// Implements the pipelines port on GitHub: reads CI results, lists waiting deployments and rejects them.

import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import type { SendOutcome } from "../../core/ports/effects.ts";
import type { Pipelines, WaitingDeployment } from "../../core/ports/pipelines.ts";
import type { CiCondition, CiResult, Commit } from "../../core/records/ci.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { chooseRepository, type GitHub, isSameName, type Repository, repositoryClient } from "./client.ts";
import { readRun, readRuns, resolveCommit, toRun } from "./runs.ts";
import * as schemas from "./schemas.ts";
import { listWaitingDeployments, stillWaits } from "./waiting.ts";

export function pipelines(github: GitHub): Pipelines {
  const { protects, repositories, isSigned } = github;
  return {
    result: (condition, commit) => readCiResult(github, condition, commit),
    gate:
      protects === undefined
        ? null
        : {
            ...protects,
            repositories,
            isSigned,
            waiting: (repository, run) => listWaiting(repositoryClient(github, repository), run),
            reject: (deployment, why) => reject(repositoryClient(github, deployment.repository), deployment, why),
          },
  };
}

/** Other events test a merge or a fork, or take inputs that can skip the tests. */
const trustedEvents = ["push", "merge_group", "schedule"];

async function readCiResult(
  github: GitHub,
  { workflow, branch }: CiCondition,
  commit: Commit | undefined,
): Promise<CiResult | null> {
  const [owner, name, file] = workflow.split("/");
  const repo = chooseRepository(github, `${owner}/${name}`);
  if (isRefusal(repo)) return null;
  const planned = commit !== undefined && isSameName(commit.repository, repo.name) ? commit.sha : "";
  const sha = branch === undefined ? planned : await resolveCommit(repo, `refs/heads/${branch}`);
  if (isRefusal(sha) || sha === "") return null;
  const runs = await readRuns(repo, file, { head_sha: sha, per_page: "50", ...(branch && { branch }) });
  if (isRefusal(runs)) return null;
  const newest = runs.find((run) => run.sha === sha && trustedEvents.includes(run.event));
  return newest?.state === "success" ? "passed" : "not-passed";
}

async function listWaiting(
  repo: Repository,
  id: number | undefined,
): Promise<readonly (WaitingDeployment | Refusal)[]> {
  const listed =
    id === undefined ? await repo.list(schemas.runs, "/actions/runs", "workflow_runs", { status: "waiting" }) : [];
  if (isRefusal(listed)) return [listed];
  const runs = id === undefined ? listed.map(toRun).toReversed() : [await readRun(repo, id)];
  return (
    await mapConcurrently(runs, 4, async (run) => (isRefusal(run) ? run : listWaitingDeployments({ repo, run })))
  ).flat();
}

async function reject(
  repo: Repository,
  { run: id, key, environment }: WaitingDeployment,
  why: string,
): Promise<SendOutcome> {
  const run = await readRun(repo, id);
  const isWaiting = isRefusal(run) ? run : await stillWaits({ repo, run }, key);
  if (isWaiting !== true)
    return { kind: "refused", refusal: isWaiting || repo.github.api.message("the deployment no longer waits") };
  return repo.post(`/actions/runs/${id}/deployment_protection_rule`, {
    environment_name: environment,
    state: "rejected",
    comment: `Countersign: ${why}`,
  });
}
