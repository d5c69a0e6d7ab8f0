// Finds out whether one goal of a plan is reached. Each kind of goal has its own watch.

import type { Cluster, GoalOutcome, Progress } from "../../core/ports/clusters.ts";
import type { Goal } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { clusterConfig } from "../cluster-config.ts";
import type { ExecutionContext } from "../handling.ts";
import { goalWatcher } from "../hooks.ts";
import { watchEffect } from "./apply-effect.ts";
import { verifyFields } from "./verify-fields.ts";
import { verifyJob } from "./verify-job.ts";
import { verifySetting } from "./verify-setting.ts";
import { requesterNameCheck, watchDrain } from "./watch-drain.ts";
import { watchStatus } from "./watch-status.ts";
import { isTemplateGoal, watchTemplate } from "./watch-template.ts";

export interface GoalWatch {
  readonly request: Request;
  readonly signal: AbortSignal;
  readonly progress: (step: Progress) => void;
  /** Starts the time limit, for a goal that first waits for a person. */
  readonly startTimer: () => void;
}

type GoalOf<Kind extends Goal["kind"]> = Extract<Goal, { readonly kind: Kind }>;
type ClusterGoal = Exclude<
  Goal,
  GoalOf<"setting" | "effect" | "procedure" | "commit" | "config" | "canary" | "access">
>;

export async function watchGoal(execution: ExecutionContext, goal: Goal, options: GoalWatch): Promise<GoalOutcome> {
  const { deps } = execution;
  const { request, signal, progress, startTimer } = options;
  const watch = (inner: Goal) => watchGoal(execution, inner, options);

  switch (goal.kind) {
    case "setting":
      return verifySetting(deps, request, goal);
    case "effect":
      return watchEffect(execution, request, goal, { signal, progress });
    case "procedure":
      return goalWatcher(deps, goal.kind)(execution, goal, { request, signal });
    case "commit":
      return goalWatcher(deps, goal.kind)(execution, { ...goal, watch, startTimer }, options).finally(startTimer);
    case "config":
      return goalWatcher(deps, goal.kind)(execution, { ...goal, watch }, options);
    case "canary":
      return goalWatcher(deps, goal.kind)(execution, goal, { request, signal });
    case "access":
      return goalWatcher(deps, goal.kind)(execution, goal, { request, signal });
    default:
      return watchInCluster(execution, goal, options);
  }
}

async function watchInCluster(
  execution: ExecutionContext,
  goal: ClusterGoal,
  options: GoalWatch,
): Promise<GoalOutcome> {
  const { deps, clusters } = execution;
  const { request, signal, progress } = options;
  const { plan } = request;
  const watch = { clock: deps.clock, signal, progress };

  const cluster = clusters.get(goal.object.cluster);
  if (cluster === null) return { kind: "aborted", message: `Cluster ${goal.object.cluster} is no longer configured.` };

  switch (goal.kind) {
    case "endpoints":
      return goalWatcher(deps, goal.kind)(execution, { goal, cluster }, options);
    case "drained":
      return watchDrain(cluster, plan, { ...watch, node: goal.object.name, mayName: requesterNameCheck(execution) });
    case "status":
      return isTemplateGoal(goal) ? watchTemplate(cluster, goal, watch) : watchStatus(cluster, goal, watch);
    case "present": {
      const unstablePaths = clusterConfig(deps, goal.object.cluster)?.unstablePaths ?? [];
      return verifyFields(cluster, plan, goal, { unstablePaths, signal, progress });
    }
    case "rollout":
      return execution.pods.watchRollout(cluster, goal, { ...watch, plan });
    case "complete":
      return watchCompletion(execution, { cluster, goal }, options);
    case "replicas":
    case "gone":
      return cluster.follow(goal, signal, progress);
  }
}

async function watchCompletion(
  execution: ExecutionContext,
  { cluster, goal }: { readonly cluster: Cluster; readonly goal: GoalOf<"complete"> },
  options: GoalWatch,
): Promise<GoalOutcome> {
  const { deps } = execution;
  const { request, signal, progress } = options;
  if (request.plan.isManifest === true) return verifyJob(deps, cluster, goal, options);

  const ended = await cluster.follow(goal, signal, progress);
  if (goal.validates === undefined) return ended;
  const validation = { job: goal.object, dataset: goal.validates, ended };
  return goalWatcher(deps, "validation")(execution, validation, { request, signal });
}
