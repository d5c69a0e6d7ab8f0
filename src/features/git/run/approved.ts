// Checks that a commit is still what was approved, and builds its files.

import { createHash } from "node:crypto";
import type { NewCommit } from "../../../core/ports/git.ts";
import { applySplices, findCommit } from "../../../core/records/git.ts";
import type { Plan } from "../../../core/records/plan.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { planAgain } from "../../../dispatch/execute/context.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { formatRequestAgainHint } from "../../../dispatch/parse/command-text.ts";
import { checkRendered } from "../plan/check-rendered.ts";
import type { CommitRun } from "./run.ts";

export const hashOf = (content: string | Uint8Array): string => createHash("sha256").update(content).digest("hex");

interface ApprovedHead {
  readonly head: string;
  readonly plan: Plan;
}

/** Plans again, and gives the head of the branch for which the plan has the approved digest. */
export async function approvedHead(
  execution: ExecutionContext,
  run: CommitRun,
  request: Request,
): Promise<ApprovedHead | Refusal> {
  if (run.index > 0) return headAfterChanges(execution, run, request);
  const plan = await planAgain(execution, request);
  if (isRefusal(plan)) return plan;
  const head = findCommit(plan.changes)?.base;
  if (plan.digest === request.plan.digest && head !== undefined) return { head, plan };
  const message = "The files, or what they would deploy, changed after the approval.";
  return refuse("plan-drifted", message, formatRequestAgainHint(execution.deps.verbs, request));
}

/** After the plan's earlier changes, the verb finds nothing left to plan, so this compares the files and the render instead. */
async function headAfterChanges(
  execution: ExecutionContext,
  run: CommitRun,
  request: Request,
): Promise<ApprovedHead | Refusal> {
  const head = await run.repository.head(run.change.branch);
  if (isRefusal(head)) return head;
  if (head === null) return refuse("plan-drifted", `The branch ${run.change.branch} is gone.`, "Change it in Git.");
  const files = await approvedFiles(run, head.commit);
  if (isRefusal(files)) return files;
  const edited = new Map(files.map(({ path, after }) => [path, after]));
  return (await checkRendered(execution, request, head.commit, edited)) ?? { head: head.commit, plan: request.plan };
}

export async function approvedFiles(
  { change, repository }: CommitRun,
  head: string,
): Promise<NewCommit["files"] | Refusal> {
  const files: NewCommit["files"][number][] = [];
  for (const { path, splices, ...hashes } of change.files) {
    const before = await repository.readFile(head, path);
    if (isRefusal(before)) return before;
    const after = applySplices(before ?? "", splices);
    if (before === null || hashOf(before) !== hashes.before || hashOf(after) !== hashes.after)
      return refuse("plan-drifted", `${path} is not what was approved.`, "Request the change again.");
    files.push({ path, before, after });
  }
  return files;
}
