// Checks that the apps render at a commit what was approved, before the bot commits on it, syncs it or says "done".

import { findCommit } from "../../../core/records/git.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { type Difference, findDifferenceAfter, findDifferenceBefore } from "./difference.ts";
import { findCause } from "./drift.ts";
import { type BoundCommit, readBranch } from "./render-apps.ts";

const detailsHint = ({ id }: Request): string => `See what was approved: \`/ops request ${id}\``;

export async function openBoundCommit(
  { deps, clusters }: Pick<ExecutionContext, "deps" | "clusters">,
  request: Request,
): Promise<BoundCommit | Refusal> {
  const change = findCommit(request.plan.changes);
  const repository = deps.systems
    .repositories()
    .find(({ identity, settings }) => identity === change?.identity && settings.name === change.repository);
  if (change === undefined || repository === undefined)
    return refuse("target-unreachable", "The repository is no longer configured.", detailsHint(request));
  const branch = await readBranch(repository, change.branch);
  return isRefusal(branch) ? branch : { deps, clusters, change, branch, digestKey: request.digestKey };
}

/** For a commit that has the edit. Refuses with `plan-drifted` if a render differs, or with another code if it fails. */
export async function checkRendered(
  execution: ExecutionContext,
  request: Request,
  commit: string,
): Promise<Refusal | null> {
  const bound = await openBoundCommit(execution, request);
  if (isRefusal(bound)) return bound;
  const difference = await findDifferenceAfter(bound, commit);
  if (difference === null || isRefusal(difference)) return difference;
  const { base } = bound.change;
  const listed = await bound.branch.repository.commitsBetween(base, commit);
  const parent = isRefusal(listed) ? undefined : listed.commits.find(({ id }) => id === commit)?.parents[0];
  return refuseDrift(request, { commit, difference, cause: await findCause(bound, parent ?? base) });
}

/** The same for a head that is to get the edit. */
export async function checkHead(
  execution: ExecutionContext,
  request: Request,
  commit: string,
): Promise<Refusal | null> {
  const bound = await openBoundCommit(execution, request);
  if (isRefusal(bound)) return bound;
  const difference = await findDifferenceBefore(bound, commit);
  if (difference === null || isRefusal(difference)) return difference;
  return refuseDrift(request, { commit, difference, cause: await findCause(bound, commit) });
}

interface Drift {
  readonly commit: string;
  readonly difference: Difference;
  readonly cause: string | null;
}

function refuseDrift(request: Request, { commit, difference: { what, wholeApp }, cause }: Drift): Refusal {
  const summary =
    wholeApp === undefined ? "the change is not what was approved" : `${wholeApp} renders more than was approved`;
  const detail = cause ?? (wholeApp === undefined ? `Somebody has changed ${oneLine(what, 200)}.` : "");
  return refuse("plan-drifted", `At ${commit.slice(0, 7)}, ${summary}. ${detail}`.trim(), detailsHint(request));
}
