// Reads the result of a `validate` Job after it ends, since a Job that succeeded may still have failed its checks.

import type { ObjectRef } from "../../core/kube/kube.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { Validation } from "../../core/records/quality.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { ExecutionContext } from "../../dispatch/handling.ts";
import { resolveDatasetRef } from "./gate.ts";
import { readDataset, shortName } from "./model/dataset.ts";
import { formatValidationResult, hasPassed } from "./model/gate.ts";
import { datasetsPort } from "./port.ts";

interface ValidationWatch {
  readonly job: ObjectRef;
  /** The name of its CronJob. */
  readonly dataset: string;
  /** How the Job itself ended. */
  readonly ended: GoalOutcome;
  readonly signal: AbortSignal;
}

const retryDelayMs = 2_000;
const maxTries = 30;

export async function watchValidationResult(execution: ExecutionContext, watch: ValidationWatch): Promise<GoalOutcome> {
  const { job, dataset, ended, signal } = watch;
  if (ended.kind === "aborted") return ended;
  for (let tries = 1; ; tries++) {
    const result = await readValidation(execution, watch);
    if (result !== undefined && !isRefusal(result)) {
      const isPassed = hasPassed(result) && ended.kind === "reached";
      const name = shortName({ ...job, name: dataset });
      return {
        kind: isPassed ? "reached" : "failed",
        message: `${name} has ${isPassed ? "" : "not "}passed. ${formatValidationResult(result)}`,
      };
    }
    if (result?.code !== "cluster-unreachable" || tries === maxTries || signal.aborted) {
      const message = `${ended.message} Its result could not be read. ${result?.message ?? "The Job is gone."}`;
      return { kind: ended.kind === "failed" ? "failed" : "aborted", message };
    }
    await execution.deps.clock.wait(retryDelayMs, signal);
  }
}

/** Reads with the requester's own rights, because an approval lets nobody read a log. */
async function readValidation(
  { deps, requester }: ExecutionContext,
  { job, dataset }: ValidationWatch,
): Promise<Validation | undefined | Refusal> {
  if (isRefusal(requester)) return requester;
  const clusters = deps.clusters.as({ kind: "person", person: requester, role: null });
  const ref = await resolveDatasetRef(deps, `${job.cluster}:${job.namespace}/${dataset}`);
  const live = isRefusal(ref) ? ref : await readDataset(clusters, ref);
  const validations = isRefusal(live) ? live : await datasetsPort(deps, requester).validations(live);
  return isRefusal(validations) ? validations : validations.ended.find((validation) => validation.job === job.name);
}
