// Plans a rollback as the command of the workload's owner, and falls back to the plain rollback where that can't run.

import { placesOfChange } from "../../changes/object-places.ts";
import { mapAt } from "../../core/json/json.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { placeContext, planScope } from "../../dispatch/api/policy.ts";
import type { TypedPlan } from "../../dispatch/handling.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { type RollbackRoute, rolloutRollbackRoute } from "../../kubernetes/gitops/rollback-route.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { findRoute } from "./find-route.ts";
import {
  clustersOf,
  findObstacle,
  planBy,
  planCommand,
  planRollback,
  type Rollback,
  rollbackVerb,
  withContext,
} from "./rollback.ts";
import { planWithSuspension } from "./with-suspension.ts";

export async function planForRollout(rollback: Rollback): Promise<TypedPlan> {
  const { planner, invoked, ref } = rollback;
  const live = await readLive(clustersOf(rollback), ref);
  if (isRefusal(live)) return { invoked, plan: live };

  const change = { object: ref, operation: "update", before: live.object, after: live.object } as const;
  const places = placesOfChange(change, placeContext(planner.deps).environmentOf(ref.cluster));
  const route = rolloutRollbackRoute(live.object, ref, invoked.invocation.args.to);
  const plan = (next: Rollback): Promise<TypedPlan> => planThrough(next, route, { places, risks: [] });
  return planWithSuspension(rollback, await plan(rollback), plan);
}

/** `plain` is the rollback of the workload alone. It stays if nobody owns the workload. */
export async function planWithoutCommit(rollback: Rollback, plain: Plan | Refusal): Promise<TypedPlan> {
  const { invoked, ref } = rollback;
  const route = isOwned(plain) ? await findRoute(rollback) : null;
  if (route === null) return { invoked, plan: await planInCluster(rollback, plain) };
  if (route.command === null)
    return { invoked, plan: withoutOwner(await planInCluster(rollback, plain), route.because) };

  // The policy is asked about what the plain rollback would do, even if the owner would revert that.
  const simulated = isRefusal(plain) ? await planRollback(withContext(rollback, { isAhead: true })) : plain;
  if (isRefusal(simulated)) return { invoked, plan: simulated };
  const routed = await planByOwner(rollback, route, simulated);

  // Offering a step that unblocks the owner's route is better than a rollback that the owner reverts.
  if (route.isOnlyWay === true && (await offersStep(rollback, routed))) return { invoked, plan: routed.plan };

  const obstacle = findUncovered(ref, routed) ?? (await findObstacle(rollback, routed));
  if (obstacle === null) return routed;
  const why = `${route.because} The bot can't go through it: ${obstacle}`;
  return { invoked, plan: withoutOwner(await planInCluster(rollback, plain), why) };
}

async function planInCluster(rollback: Rollback, plain: Plan | Refusal): Promise<Plan | Refusal> {
  const { invoked } = rollback;
  const planAgain = async (next: Rollback): Promise<TypedPlan> => ({ invoked, plan: await planRollback(next) });
  return (await planWithSuspension(rollback, { invoked, plan: plain }, planAgain)).plan;
}

function isOwned(plain: Plan | Refusal): boolean {
  if (isRefusal(plain)) return plain.code === "owner-reverts";
  return plain.risks.some(({ kind }) => kind === "gitops-owns" || kind === "helm-owns");
}

function withoutOwner(plain: Plan | Refusal, why: string): Plan | Refusal {
  if (isRefusal(plain)) return { ...plain, message: `${plain.message} ${why}` };
  return { ...plain, notes: [`Only the workload is rolled back. ${why}`, ...plain.notes] };
}

async function planByOwner(rollback: Rollback, route: RollbackRoute, simulated: Plan): Promise<TypedPlan> {
  const scope = planScope(simulated, placeContext(rollback.planner.deps));
  const restoring = withRestoredRevision(rollback, simulated);
  if (simulated.passesTimed === true) return planUpgrade(restoring);

  const whole = await planThrough(restoring, route, scope);
  const passesTimed = !isRefusal(whole.plan) && whole.plan.passesTimed === true;
  return passesTimed ? planUpgrade(restoring) : whole;
}

/** Tells the owner's verb which revision the plain rollback would restore. */
function withRestoredRevision(rollback: Rollback, { restored, changes }: Plan): Rollback {
  const [change] = objectChanges(changes);
  if (restored === undefined || change === undefined) return rollback;

  return withContext(rollback, { restores: { ...restored, template: mapAt(change.after, "spec", "template") } });
}

async function planThrough(
  rollback: Rollback,
  { command, because }: RollbackRoute,
  scope: ReturnType<typeof planScope>,
): Promise<TypedPlan> {
  const { invoked, plan } = await planCommand(rollback, command ?? "");
  if (isRefusal(plan)) return { invoked, plan };

  // The card shows no notes, so the title names the route.
  const title = `Rollback of ${rollback.ref.name} by ${invoked.action.name}: ${plan.title}`;
  const typedAs = { ...rollback.invoked.invocation, ...scope, step: rollbackVerb, verbKind: "change" } as const;
  return { invoked, plan: { ...plan, title, notes: [because, ...plan.notes], typedAs } };
}

/** Where a timed edit is in the way of the owner's previous revision, a Helm upgrade sets the values of the right one. */
async function planUpgrade(rollback: Rollback): Promise<TypedPlan> {
  const { invoked } = rollback;
  const plan = await planBy("helm", rollback);
  if (!isRefusal(plan) && releaseIn(plan.changes) !== undefined) return { invoked, plan };

  const why = isRefusal(plan) && plan.code !== "owner-reverts" ? ` ${plan.message}` : "";
  const message = `Its previous revision differs by a value that was set only for a time.${why}`;
  return { invoked, plan: refuse("unsupported-strategy", message, "") };
}

/** Whether the owner's command is refused with the offer of another one, which this person could request. */
async function offersStep(rollback: Rollback, { plan }: TypedPlan): Promise<boolean> {
  const step = isRefusal(plan) ? plan.choices?.[0] : undefined;
  if (step === undefined) return false;

  return (await findObstacle(rollback, await planCommand(rollback, step.command))) === null;
}

/** The last revision of a release may have been about another of its workloads. Says so, or returns null. */
function findUncovered(ref: ObjectRef, { plan }: TypedPlan): string | null {
  const release = isRefusal(plan) ? undefined : releaseIn(plan.changes);
  if (release === undefined) return null;

  const change = release.objects.find(({ object }) => object.uid === ref.uid);
  if (change?.operation === "delete") return `Revision ${release.base} would delete ${ref.name}.`;

  const fields = change === undefined ? [] : fieldDifferences(change.before, change.after);
  const changesTemplate = fields.some(({ path }) => path.startsWith("spec.template."));
  return changesTemplate ? null : `Revision ${release.base} has the same pod template for ${ref.name}.`;
}
