// Plans one runbook command against the current state, and lists what that plan can affect.

import { digestOfText, shortDigest } from "../../core/json/digest.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Ports } from "../../core/ports/index.ts";
import { releaseIn } from "../../core/records/helm.ts";
import type { EffectChange, Plan, PlannedChange } from "../../core/records/plan.ts";
import { effectChanges, objectChanges } from "../../core/records/plan.ts";
import type { Command } from "../../core/records/planned-runbook.ts";
import { findPodCommand } from "../../core/records/pod-command.ts";
import { checkNoRollback, findSql } from "../../core/records/sql.ts";
import type { Refusal } from "../../core/refusal.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { takesMoreTargets } from "../../core/verbs/more-targets.ts";
import type { Target } from "../../core/verbs/params.ts";
import { findVerb, type Invoked, isBuiltInKind, readTarget } from "../../dispatch/api/arguments.ts";
import { type PlanInput, planWithOptionalFetch } from "../../dispatch/api/plans.ts";
import { withPolicyCause } from "../../dispatch/api/policy.ts";
import { mayShow } from "../../dispatch/api/reads.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { ExecutionDeps } from "../../dispatch/handling.ts";
import { invoke } from "../../language/parse/invoke.ts";
import { hasMoreTargets } from "../../language/parse/more-targets.ts";
import { listQueryReach } from "../databases/model/query-reach.ts";

export type Planner = Pick<ExecutionDeps, "deps" | "portsFor">;

export interface InvokedStep {
  readonly invoked: Invoked;
  readonly ports: Ports;
}

export async function invokeStep(
  { deps, portsFor }: Planner,
  command: Command,
  commandContext: CommandContext,
): Promise<InvokedStep | Refusal> {
  const { verb, cluster, namespace } = command;
  const action = findVerb(deps, verb);
  if (action === undefined)
    return refuse("no-such-verb", `The command “${verb}” no longer exists.`, "List of commands: `/ops help`");
  const settleContext = { now: commandContext.requestedAt, zone: commandContext.person.zone, cluster, namespace };
  const typed = action.settle?.(command.typed, settleContext) ?? command.typed;
  if (isRefusal(typed)) return typed;
  const ports = portsFor(commandContext.person, action);
  // A channel's namespace is only a hint. A step's namespace is binding, unless the target names its own.
  const targetHasPlace = Object.entries(typed).some(
    ([key, text]) => action.params[key]?.place === "target" && hasPlace(text),
  );
  const parsed = {
    action,
    typed,
    reason: null,
    dryRun: false,
    share: false,
    cluster,
    namespace: targetHasPlace ? null : namespace,
  };
  // A selector would name what it finds.
  const shown = hasMoreTargets(parsed) && { mayShow: (target: Target) => mayShow(deps, commandContext.person, target) };
  const invoked = await invoke(ports.clusters, parsed, { objects: [], cluster, namespace, ...shown });
  return isRefusal(invoked) ? invoked : { invoked, ports };
}

function hasPlace(target: string): boolean {
  const parts = readTarget(target, isBuiltInKind);
  return !isRefusal(parts) && (parts.namespace !== null || parts.name === null);
}

export async function planStep(
  deps: Deps,
  { invoked, ports }: InvokedStep,
  context: Pick<PlanInput, "commandContext" | "digestKey"> & { readonly runbook?: string | undefined },
): Promise<Plan | Refusal> {
  const plan = await planWithOptionalFetch(deps, ports, { ...context, invoked, isStep: true });
  if (isRefusal(plan)) return withPolicyCause(deps, invoked, plan);
  if (plan.followUp === null) return checkNoRollback(plan.changes) ?? plan;
  return refuse("bad-argument", "The chart's definitions must be created first.", "Apply them in a step of their own.");
}

/** Replaces the targets with their full names, so that nothing is guessed again when the step runs. */
export function withExactTargets(command: Command, { action, invocation, targets }: Invoked): Command {
  if (takesMoreTargets(action)) return { ...command, typed: invocation.args };
  const exact = Object.entries(invocation.args).filter(([key]) => Object.hasOwn(targets, key));
  return { ...command, typed: { ...command.typed, ...Object.fromEntries(exact) } };
}

export function targetObjects({ targets }: Invoked): readonly ObjectRef[] {
  return Object.values(targets).flatMap((target) => (target.kind === "object" ? [target.object] : []));
}

/**
 * Returns the targets, or the changed objects if there are no targets. An object that does not exist yet has no uid, so
 * its cluster's uid is used.
 */
export async function affectedTargets(
  { invoked, ports }: InvokedStep,
  changes: readonly PlannedChange[],
  { isUndo = false } = {},
): Promise<readonly string[] | Refusal> {
  const targets = targetObjects(invoked);
  const reach = effectChanges(changes).map(
    ({ system, identity = "" }) => `${system} (${shortDigest(digestOfText(identity))})`,
  );
  // `foundBy` names a workflow's commit, so a branch that has moved needs new approvals.
  reach.push(...effectChanges(changes).flatMap(({ foundBy }) => foundBy ?? []));
  reach.push(...effectChanges(changes).flatMap((change) => pluginReach(change, isUndo)));
  // Pods come and go, but the approval of a named command holds only for what its entry ran at that time.
  const { name, version, workload } = findPodCommand(effectChanges(changes)) ?? {};
  if (workload !== undefined) reach.push(`${fullName(workload)} by the command ${name} (version ${version})`);
  const sql = findSql(effectChanges(changes));
  if (sql !== null) reach.push(...listQueryReach(sql));
  const release = releaseIn(changes);
  if (release !== undefined) {
    const uid = (await ports.clusters.get(release.cluster)?.identity()) ?? "";
    if (isRefusal(uid)) return uid;
    reach.push(`Helm release ${release.namespace}/${release.name} on ${release.cluster} (uid ${uid})`);
    // A version can be published again. Without --version an upgrade keeps the running chart, whichever that is by then.
    const { chart, action } = release;
    if (chart !== undefined && (action === "install" || invoked.invocation.args.version !== undefined))
      reach.push(`chart ${chart.name} ${chart.version} (${chart.digest})`);
  }
  for (const object of targets.length > 0 ? targets : objectChanges(changes).map((change) => change.object)) {
    const uid = object.uid || ((await ports.clusters.get(object.cluster)?.identity()) ?? "");
    if (isRefusal(uid)) return uid;
    reach.push(`${object.uid === "" ? `new objects on ${object.cluster}` : fullName(object)} (uid ${uid})`);
  }
  return [...new Set(reach)].sort();
}

/**
 * A plugin may find another target for the same words. What it creates may have a new name in each run, and an undo
 * gets its target from the step that ran.
 */
function pluginReach({ plugin, on, counts }: EffectChange, isUndo: boolean): readonly string[] {
  if (plugin === undefined) return [];
  const through = `through the plugin ${plugin.name}`;
  const version = `something ${through} (code ${plugin.sha256}, settings ${plugin.settings})`;
  const target = counts?.operation === "create" ? "something new" : `“${on}”`;
  return isUndo ? [version] : [version, `${target} ${through}`];
}
