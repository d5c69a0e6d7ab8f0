// Follows the release that a problem began with: whether a later one fails, and whether it has been replaced.
import type { BlamedRelease } from "../../../../core/messages/message.ts";
import type { Cluster } from "../../../../core/ports/clusters.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import { rolloutStatus } from "../../../../kubernetes/rollout-status.ts";
import { templateDigest } from "../../../../kubernetes/template-digest.ts";
import { locate } from "../releases/change-check.ts";
import { parseWorkloadKey } from "./workload-key.ts";

/** The cluster's clock and the bot's differ. */
const skewMs = 30_000;

interface EarlierProblem {
  readonly root: string;
  readonly workloads: readonly string[];
  readonly release: BlamedRelease | null;
  readonly notice: { readonly since: number };
}

/** Whether `release` is later than the release that the notice began with. */
export function isLaterRelease(
  release: BlamedRelease | null,
  { root, workloads, release: before, notice }: EarlierProblem,
): boolean {
  if (release === null || (root !== release.workload && workloads.join() !== release.workload)) return false;
  return before?.workload === release.workload
    ? before.revision !== release.revision
    : release.at > notice.since + skewMs;
}

/** Whether another template has been rolled out completely. A Rollout may not have its template, so it never counts. */
export async function isReplaced(cluster: Cluster, { workload, template }: BlamedRelease): Promise<boolean> {
  const workloadName = parseWorkloadKey(workload);
  const locator = workloadName.kind === "Deployment" ? await locate({ cluster }, workloadName) : null;
  const object = locator === null ? null : await cluster.read(locator);
  if (object === null || isRefusal(object)) return false;
  return templateDigest(object) !== template && rolloutStatus(object).kind === "done";
}
