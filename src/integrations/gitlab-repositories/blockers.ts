// Finds what keeps an open merge request of GitLab from being merged.

import { queueNotAllowed, unblocked, undecidedBlock } from "../system/git/answers.ts";
import type { Calls } from "../system/git/calls.ts";
import { blockOfChecks, type CheckResult } from "../system/git/checks.ts";
import type { Block } from "../system/git/host.ts";
import * as schemas from "./schemas.ts";

/** Maps `detailed_merge_status` to a blocker. Any other status, such as `not_approved`, counts as waiting for a review. */
const statuses: ReadonlyMap<string, Block> = new Map([
  ["mergeable", unblocked],
  ...["unchecked", "checking", "preparing", "approvals_syncing", "not_open"].map(
    (status) => [status, undecidedBlock] as const,
  ),
  ["ci_must_pass", { blockedBy: "checks", statusText: "a pipeline must pass" }],
  ["ci_still_running", { blockedBy: "checks", statusText: "the pipeline has not finished" }],
  ["status_checks_must_pass", { blockedBy: "checks", statusText: "the external status checks must pass" }],
  ["conflict", { blockedBy: "conflict", statusText: "it conflicts with the base branch" }],
  ["need_rebase", { ...undecidedBlock, blockedBy: "behind" }],
]);

const rebaseNotAllowed: Block = {
  blockedBy: "rule",
  statusText: "it is behind its base branch, and the bot lets GitLab rebase it only with `rebase: true`",
};

export async function findBlocker(calls: Calls, request: schemas.MergeRequest): Promise<Block> {
  const project = await calls.read(schemas.project, "");
  if (project.merge_trains_enabled !== true) {
    const block = await findOutsideTrain(calls, request, project);
    return block.blockedBy === "behind" && calls.settings.rebase !== true ? rebaseNotAllowed : block;
  }
  const queue = await readPlace(calls, request);
  if (calls.settings.mergeQueue !== true) return { ...queueNotAllowed, queue };
  const block = queue === "queued" ? unblocked : await findOutsideTrain(calls, request, project);
  // A train tests the merge request on the newest commit by itself.
  return { ...(block.blockedBy === "behind" ? unblocked : block), queue };
}

const isOfTrain = ({ head_pipeline: pipeline }: schemas.MergeRequest): boolean =>
  pipeline ? /^refs\/merge-requests\/\d+\/train$/.test(pipeline.ref) : false;

/** GitLab may accept a merge request for the train, and add it only later. */
async function readPlace(calls: Calls, request: schemas.MergeRequest): Promise<NonNullable<Block["queue"]>> {
  if (request.merge_when_pipeline_succeeds === true) return "queued";
  if ((await calls.find(schemas.anything, `/merge_trains/merge_requests/${request.iid}`)) !== null) return "queued";
  return isOfTrain(request) ? "removed" : "outside";
}

async function findOutsideTrain(calls: Calls, request: schemas.MergeRequest, project: schemas.Project): Promise<Block> {
  const byStatus = blockOfStatus(request.detailed_merge_status);
  if (byStatus.blockedBy === "conflict") return byStatus;
  return (await findPipelineBlocker(calls, request, project)) ?? byStatus;
}

function blockOfStatus(status: string | undefined): Block {
  if (status === undefined) return { blockedBy: "review", statusText: "GitLab does not report detailed_merge_status" };
  return statuses.get(status) ?? { blockedBy: "review", statusText: `its status is “${status.replaceAll("_", " ")}”` };
}

/** `head_pipeline` is the newest one. That of a train is cancelled when the bot takes the merge request out. */
async function findPipelineBlocker(
  calls: Calls,
  request: schemas.MergeRequest,
  project: schemas.Project,
): Promise<Block | null> {
  if (!request.head_pipeline) return null;
  const { id, sha, status: result } = request.head_pipeline;
  if (["success", "skipped"].includes(result) || (isOfTrain(request) && result !== "failed")) return null;
  const isRequired = project.only_allow_merge_if_pipeline_succeeds === true;
  const path = `/repository/commits/${sha}/statuses`;
  const mayIgnore = !isRequired && (result === "failed" || calls.settings.ignoreChecks !== undefined);
  const jobs = mayIgnore
    ? (await calls.all(schemas.statuses, path, { query: { pipeline_id: String(id) } })).map(toCheckResult)
    : [];
  const whole = { name: `pipeline ${id}`, id, state: toState(result) };
  // A pipeline can also fail or wait without a job that does, as for an error in its file.
  const isByJobs = jobs.some(({ state }) => state === whole.state);
  const rules = { isRequired: () => !isByJobs, missing: [], ignored: calls.settings.ignoreChecks };
  return blockOfChecks(isByJobs ? jobs : [whole], rules);
}

const toState = (result: string): CheckResult["state"] =>
  ["failed", "canceled", "skipped"].includes(result) ? "failed" : "pending";

/** A job that was skipped, because an ignored one failed before it, has not passed. */
function toCheckResult({ name, id, status, allow_failure }: schemas.Status): CheckResult {
  const isPassed = status === "success" || allow_failure === true;
  return { name, id, state: isPassed ? "passed" : toState(status) };
}
