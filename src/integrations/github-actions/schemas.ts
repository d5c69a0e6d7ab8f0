// The schemas of GitHub's answers about workflows, runs and deployments. Source: GitHub's OpenAPI description.

import type { Parsed, Zod } from "../system/answer-schema.ts";

/** Of a run, a job or a step. It has no conclusion until it is over. */
const progress = (z: Zod) => z.object({ status: z.nullable(z.string()), conclusion: z.nullable(z.string()) });
export type Progress = Parsed<typeof progress>;

/** A run names no account that is deleted. */
const actor = (z: Zod) => z.nullish(z.object({ login: z.nonEmpty() }));

export const run = (z: Zod) =>
  z.extend(progress(z), {
    id: z.id(),
    run_attempt: z.id(),
    path: z.string(),
    display_title: z.string(),
    event: z.string(),
    head_sha: z.nonEmpty(),
    head_branch: z.nullable(z.string()),
    // Null if it was a fork that is deleted.
    head_repository: z.nullable(z.object({ full_name: z.string() })),
    actor: actor(z),
    triggering_actor: actor(z),
    created_at: z.timeMs(),
    html_url: z.string(),
  });
export type Run = Parsed<typeof run>;

export const runs = (z: Zod) => z.array(run(z));

export const runPage = (z: Zod) => z.object({ workflow_runs: runs(z) });

const step = (z: Zod) => z.extend(progress(z), { name: z.string(), completed_at: z.nullish(z.timeMs()) });

/** A job that has not started may have no steps. */
export const jobs = (z: Zod) =>
  z.array(z.extend(progress(z), { id: z.id(), name: z.string(), steps: z.optional(z.array(step(z))) }));

export const dispatched = (z: Zod) => z.object({ workflow_run_id: z.id() });

export const workflowPage = (z: Zod) => z.object({ workflows: z.array(z.unknown()) });

export const repository = (z: Zod) => z.object({ default_branch: z.nonEmpty() });

export const file = (z: Zod) => z.object({ content: z.string() });

/** A ref, or an annotated tag. */
export const ref = (z: Zod) => z.object({ object: z.object({ type: z.string(), sha: z.nonEmpty() }) });

const commit = (z: Zod) =>
  z.object({
    sha: z.nonEmpty(),
    commit: z.object({ message: z.string(), author: z.nullable(z.object({ name: z.optional(z.string()) })) }),
  });

export const comparison = (z: Zod) =>
  z.object({ ahead_by: z.number(), behind_by: z.number(), commits: z.array(commit(z)), html_url: z.string() });
export type Comparison = Parsed<typeof comparison>;

export const environments = (z: Zod) => z.array(z.object({ name: z.nonEmpty() }));

export const protectionRules = (z: Zod) =>
  z.object({
    custom_deployment_protection_rules: z.array(z.object({ enabled: z.boolean(), app: z.object({ id: z.id() }) })),
  });

export const pendingDeployments = (z: Zod) => z.array(z.object({ environment: z.object({ name: z.nonEmpty() }) }));

export const deployments = (z: Zod) => z.array(z.object({ id: z.id(), sha: z.nonEmpty(), created_at: z.timeMs() }));

/** `target_url` is the older name of `log_url`. Whoever reports a status need not give a link. */
export const deploymentStatuses = (z: Zod) =>
  z.array(z.object({ state: z.string(), log_url: z.nullish(z.string()), target_url: z.nullish(z.string()) }));
export type DeploymentStatus = Parsed<typeof deploymentStatuses>[number];
